package send

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"reprise.dev/reprise/batch/internal/kinds"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// sentEffect is an effect that was sent for an event of the chunk, with its correct content.
type sentEffect struct {
	replay.Thread
	event int
	rule  replay.Rule
	truth json.RawMessage // nil: nothing should have been sent
	next  replay.Correction
}

// sent returns the effect with the content for its provider.
func (t *task) sent() ledger.Effect {
	e := t.effect
	if t.corrects != nil {
		e.Content = t.corrects.Body()
	}
	return e
}

func inOrder(tasks, more []task) []task {
	if len(more) > 0 {
		tasks = append(tasks, more...)
		slices.SortStableFunc(tasks, func(a, b task) int { return cmp.Compare(a.event, b.event) })
	}
	return tasks
}

// barCorrections bars effects of a correcting kind that an event wants directly: their keys belong to this replay's
// corrections.
func barCorrections(r *Run, tasks []task) {
	if len(r.Corrections) == 0 {
		return
	}
	for i := range tasks {
		if kind := tasks[i].effect.Kind; r.Corrections[kind] != "" {
			tasks[i].bar(message.NewError(message.OnlyCorrects(kind, r.Corrections[kind])))
		}
	}
}

// findThreads notes the effects whose next correction is to be determined: those that were sent before this replay, and
// those whose correction had to finish an earlier attempt with an outdated value. It leaves out unsettled ones, because
// the provider may not have received them.
func (w *work) findThreads() {
	if len(w.Corrections) == 0 {
		return
	}
	for i := range w.tasks {
		t := &w.tasks[i]
		if t.followed || t.status.Standing != ledger.AlreadyDone {
			continue
		}
		t.followed = true
		switch s := t.status; {
		case t.corrects != nil && t.corrects.Behind:
			w.threads = append(w.threads, *t.thread)
		case t.rule.Correction == "" && t.rule.Retraction == "":
		case t.wasSent() && (s.Execution != w.Execution || s.Differs):
			e := &t.effect
			w.threads = append(w.threads, sentEffect{
				event: t.event, rule: *t.rule, truth: e.Content,
				Thread: replay.Thread{
					EventID: e.EventID, Kind: e.Kind, Part: e.Part, First: s.Content, Right: !s.Differs,
				},
			})
		}
	}
}

func (t *task) wasSent() bool {
	return t.status.Result == ledger.Applied || t.status.Result == ledger.Confirmed
}

// unwanted lists the effects that were sent for events that want none now. Unsettled ones are returned as doubts.
func (s *Sender) unwanted(ctx context.Context, r *Run, chunk []projection.Event) (list []sentEffect, doubts []task,
	err error,
) {
	var retracted []string
	for _, kind := range kinds.Owned(r.Handler, s.Handlers, r.Rules) {
		if rule := r.Rules[kind]; (rule.Retraction != "" || r.Checks) && rule.Mode == replay.ModeApply {
			retracted = append(retracted, replay.KindNames(r.Rules, kind)...)
		}
	}
	if len(retracted) == 0 || len(r.Corrections) == 0 && !r.Checks {
		return nil, nil, nil
	}
	var events, names []string
	place, wanted := map[string]int{}, map[string]bool{}
	for i := range chunk {
		p := &chunk[i]
		if p.Fate == projection.Passed || p.Fate == projection.Poison {
			continue // their results are unknown
		}
		if p.RowMarked {
			continue
		}
		place[p.ID] = i
		for _, kind := range retracted {
			events, names = append(events, p.ID), append(names, kind)
		}
		for _, w := range p.Effects {
			wanted[ledger.PartKey(p.ID, replay.StoredKind(r.Rules, w.Kind), w.Part)] = true
		}
	}
	entries, err := s.Ledger.Entries(ctx, events, names)
	if err != nil {
		return nil, nil, fmt.Errorf("look for effects to retract: %w", err)
	}
	for _, entry := range entries {
		event, rule := place[entry.EventID], r.Rules[entry.Kind]
		doubt := task{event: event, rule: &rule, outcome: uncertain, effect: ledger.Effect{
			EventID: entry.EventID, Kind: entry.Kind, Part: entry.Part, Execution: r.Execution,
		}, status: ledger.Status{Standing: ledger.AlreadyUncertain, Differs: true, Content: entry.Content}}
		switch key := ledger.PartKey(entry.EventID, replay.StoredKind(r.Rules, entry.Kind), entry.Part); {
		case wanted[key], rule.Retraction == "" && !kinds.WasWanted(entry):
		case entry.WasSent():
			wanted[key] = true // one retraction, under however many names it was sent
			list = append(list, sentEffect{event: event, rule: rule, Thread: replay.Thread{
				EventID: entry.EventID, Kind: entry.Kind, Part: entry.Part, First: entry.Content,
			}})
		case entry.State == ledger.Uncertain:
			doubts = append(doubts, doubt)
		case entry.State == ledger.Reserved && entry.MayHaveLeft:
			doubt.drop(elsewhere, message.WithdrawnUnwanted)
			doubt.status.Standing, doubt.status.Execution = ledger.InFlight, entry.Execution
			doubts = append(doubts, doubt)
		}
	}
	return list, doubts, nil
}

// corrections reads the earlier corrections, and lists the missing ones and those that another process sent first.
// It gives up the unsent ones that no longer say the truth.
func (s *Sender) corrections(ctx context.Context, w *work) ([]task, error) {
	r, list := w.Run, w.threads
	var tasks []task
	var events, names []string
	for _, t := range list {
		for _, kind := range replay.KindNames(r.Rules, t.rule.Correction, t.rule.Retraction) {
			events, names = append(events, t.EventID), append(names, kind)
		}
	}
	entries, err := s.Ledger.Entries(ctx, events, names)
	if err != nil {
		return nil, fmt.Errorf("look for corrections: %w", err)
	}
	later := replay.Threads(r.Corrections, entries)
	for i := range list {
		t := &list[i]
		t.Follow(r.Rules, later)
		t.next = t.Next(t.rule, t.truth, r.Execution)
	}
	if err := s.readFirst(ctx, r, list); err != nil {
		return nil, err
	}
	for i := range list {
		t := &list[i]
		expectation := w.chunk[t.event].Expectation(replay.StoredKind(r.Rules, t.Kind), t.Part)
		if expectation.Stays && !t.next.Behind && !t.begun() && !t.correctedBy(r.Execution) {
			t.next = replay.Correction{Of: t.next.Of, Told: t.next.Told}
			continue // another apply may have been told to correct it
		}
		next := t.next
		if t.truth == nil && t.rule.Retraction == "" { // nothing can be done about it
			if next.Differs {
				w.strays = append(w.strays, *t)
			}
			continue
		}
		for _, e := range t.Later {
			unsent := e.State == ledger.Reserved && !e.MayHaveLeft || e.Result == ledger.Refused
			if unsent && (e.Kind != next.Kind || e.Part != next.Part) {
				w.giveUp(e.Key, message.WithdrawnUnwanted)
			}
		}
		if next.Kind == "" {
			continue
		}
		rule, _ := replay.RuleOf(r.Rules, next.Kind)
		c := task{event: t.event, rule: &rule, corrects: &next, thread: t, effect: ledger.Effect{
			EventID: t.EventID, Kind: next.Kind, Part: next.Part, Execution: r.Execution, Content: next.Content,
			Policy: rule.Policy,
		}}
		retracts := slices.Contains(replay.KindNames(r.Rules, t.rule.Retraction), next.Kind)
		c.misfit = !next.Behind && retracts != (t.truth == nil)
		if next.Differs {
			w.applyRule(&c)
		}
		if next.Differs && expectation.Held && c.outcome == undecided && !t.begun() {
			c.bar(message.NewError(message.CorrectionHeld()))
		}
		begun := func(e ledger.Entry) bool { return e.State == ledger.Reserved && e.Key == c.effect.Key() }
		if c.dropped != "" && slices.ContainsFunc(t.Later, begun) {
			w.giveUp(c.effect.Key(), c.dropped)
		}
		isUncertain := func(e ledger.Entry) bool { return e.State == ledger.Uncertain && e.Key == c.effect.Key() }
		if c.dropped != "" && slices.ContainsFunc(t.Later, isUncertain) {
			c.status.Standing = ledger.AlreadyUncertain
		}
		tasks = append(tasks, c)
	}
	return tasks, nil
}

// begun reports whether the next correction may have left already. Such a one is finished, whatever was accepted.
func (t *sentEffect) begun() bool {
	return slices.ContainsFunc(t.Later, func(e ledger.Entry) bool { return e.State != ledger.Done && e.MayHaveLeft })
}

// correctedBy reports whether an execution has sent a correction of the effect, which it still has to count.
func (t *sentEffect) correctedBy(execution string) bool {
	return slices.ContainsFunc(t.Later, func(e ledger.Entry) bool { return e.WasSent() && e.Execution == execution })
}

// clearAcceptedDifferences clears the differences of effects that are right as they were told. Most of them have the
// expected content anyway, but of some the ledger has only a hash.
func (w *work) clearAcceptedDifferences() {
	for i := range w.tasks {
		t := &w.tasks[i]
		if t.corrects == nil && t.status.Differs && t.outcome.settled() {
			kind := replay.StoredKind(w.Rules, t.effect.Kind)
			t.status.Differs = !w.chunk[t.event].Expectation(kind, t.effect.Part).Stays
		}
	}
}

// barUntold bars the effects whose right numbers nobody knows: see [projection.Expectation].
func barUntold(r *Run, chunk []projection.Event, tasks []task) {
	for i := range tasks {
		t := &tasks[i]
		if chunk[t.event].Expectation(replay.StoredKind(r.Rules, t.effect.Kind), t.effect.Part).Untold {
			t.bar(message.NewError(message.EffectHeld()))
		}
	}
}

// restored is the reason of an effect that a restore has put in doubt, and left without a content.
const restored = "restaurado"

// mayNeedAnother reports whether a correction in review may have said something else than the truth.
func (t *task) mayNeedAnother() bool {
	return t.corrects != nil && t.outcome == uncertain &&
		(t.corrects.Behind || t.misfit || t.status.Reason == restored && t.corrects.Truth != nil)
}

// readFirst reads the original contents of effects that are correct again but have an unfinished correction, which was
// computed from them.
func (s *Sender) readFirst(ctx context.Context, r *Run, list []sentEffect) error {
	var events, names []string
	wanted := map[string]*sentEffect{}
	for i := range list {
		if t := &list[i]; t.Right && t.next.Kind != "" && t.next.Told == nil {
			events, names = append(events, t.EventID), append(names, t.Kind)
			wanted[t.Key()] = t
		}
	}
	if len(events) == 0 {
		return nil
	}
	entries, err := s.Ledger.Entries(ctx, events, names)
	if err != nil {
		return fmt.Errorf("look for what corrections began with: %w", err)
	}
	for _, entry := range entries {
		if t := wanted[entry.Key]; t != nil {
			t.First = entry.Content
			t.next = t.Next(t.rule, t.truth, r.Execution)
		}
	}
	return nil
}

// compareWithLast makes the tasks compare the correct content with the one sent last, not with the first.
func compareWithLast(tasks []task, list []sentEffect) {
	last := make(map[string]*replay.Correction, len(list))
	for i := range list {
		last[list[i].next.Of] = &list[i].next
	}
	for i := range tasks {
		if t := &tasks[i]; t.corrects == nil {
			if c := last[t.effect.Key()]; c != nil {
				t.status.Differs, t.status.Content = c.Differs, c.Told
			}
		}
	}
}
