package projection

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// Expectation is what decisions say about an effect, beyond its expected content. Most effects have the zero value.
type Expectation struct {
	// Stays says that the effect is right as it was sent, although the handler now gives another content, or no such
	// effect.
	Stays bool
	// Held says that the effect needs a correction that only a person can word, because today's text would contradict
	// accepted numbers.
	Held bool
	// Untold says that the effect has not been sent, and that its row keeps accepted numbers which the present code
	// cannot give.
	Untold bool
	// Reworded are the members that differ from what was told only because a correction has today's wording.
	Reworded []string
}

// effectName identifies an effect of an event. The kind is the stored one.
type effectName struct{ kind, part string }

// Expectation returns what was decided about one of the event's effects. kind is its stored name.
func (e *Event) Expectation(kind, part string) Expectation {
	if e.decided == nil {
		return Expectation{}
	}
	return e.decided.effects[effectName{kind, part}]
}

// StayingEffects counts the effects of the event that stay as they were told.
func (e *Event) StayingEffects() (count int64) {
	if e.decided == nil {
		return 0
	}
	for _, expectation := range e.decided.effects {
		if expectation.Stays {
			count++
		}
	}
	return count
}

func (e *Event) setExpectation(name effectName, expectation Expectation) {
	if e.decided.effects == nil {
		e.decided.effects = map[effectName]Expectation{}
	}
	e.decided.effects[name] = expectation
}

// toldReader reads the decided values of a handler's effects. A decision stores only the names of members, because the
// ledger has the values that were sent.
type toldReader struct {
	*Reader
	Ledger *ledger.Ledger
	Rules  map[string]record.Rule
}

// coveredEvent is an event from before some decision, with what the decisions cover.
type coveredEvent struct {
	*Event
	// members has the accepted members, by the stored name of their kind.
	members accepted.Members
	// byKey has the overridden members, by the key of their effect.
	byKey    accepted.Members
	newKinds []string
	// rowStays says that the event's key has accepted values from this event or a later one.
	rowStays bool
	// acceptances are the acceptances that cover the event. The field members is the union of theirs.
	acceptances []coveringAcceptance
}

// coveringAcceptance is an acceptance that came after an event.
type coveringAcceptance struct {
	*accepted.Acceptance
	// keepsRow says that the acceptance has stored the key's row at the event's version or a later one.
	keepsRow bool
}

// membersFor returns the accepted members of an effect that the ledger has. An effect that was first reserved after an
// acceptance has the values of the new code, which nobody decided to keep, so a later fix still reaches it. That does
// not hold for the effects of a row that the acceptance keeps, which must agree with that row.
func (c coveredEvent) membersFor(entry ledger.Entry) (members accepted.Members) {
	for _, a := range c.acceptances {
		if a.keepsRow || !entry.FirstAttempt.After(a.InForceSince) {
			members = joinMembers(members, a.Members)
		}
	}
	return members
}

// ExpectEffects turns the effects that the handler gave for a chunk into the expected ones, under their stored names.
// The reader is nil for events that no handler takes, about which nothing can have been decided.
func (r *Reader) ExpectEffects(ctx context.Context, q db.Querier, effects *ledger.Ledger, rules map[string]record.Rule,
	chunk []Event,
) error {
	if err := UseStoredKinds(ctx, effects, rules, chunk); err != nil || len(chunk) == 0 || r == nil {
		return err
	}
	reader := toldReader{Reader: r, Ledger: effects, Rules: rules}
	decisions, err := r.Accepted.Read(ctx, q, r.Handler.Name(), r.Table, func() []string { return keysOf(chunk) })
	if err != nil || decisions.None() {
		return err
	}
	var covered []coveredEvent
	for i := range chunk {
		if c, is := reader.coverEvent(&chunk[i], decisions); is {
			covered = append(covered, c)
		}
	}
	told, err := reader.readTold(ctx, q, covered)
	if err != nil {
		return fmt.Errorf("what accepted effects told: %w", err)
	}
	for _, c := range covered {
		reader.expectOf(c, told)
	}
	return nil
}

// coverEvent returns what the decisions say about an event's effects, if they say anything.
func (r toldReader) coverEvent(event *Event, decisions accepted.Decisions) (covered coveredEvent, is bool) {
	isDoneAlready := event.decided != nil && event.decided.effectsDone
	if event.Fate == Passed || event.Fate == Poison || isDoneAlready {
		return covered, false
	}
	covered.Event = event
	overrides := decisions.Overrides[event.Order]
	for i, acceptance := range decisions.Acceptances {
		// A row may have been ahead of the archive, and then its events are from before the acceptance too.
		inRow := decisions.KeepsRow(acceptance, event.Order, event.Version)
		// A later step may have kept a fold's row with this event in it. Its message has told that row's numbers.
		if !inRow && r.Table != nil && r.Table.Folds() {
			inRow = decisions.SomeStepKeepsRow(acceptance.Change, event.Order, event.Version)
		}
		// An event whose row the new code has yet to write counts as a later one, so that its messages agree with it.
		rowComesLater := event.Leads() && !event.Delete &&
			decisions.RowComesLater(acceptance.Change, event.Order, event.Version, event.Position)
		isLater := event.Position > acceptance.UpTo || rowComesLater
		if isLater && !inRow {
			continue
		}
		covered.members = joinMembers(covered.members, acceptance.Members)
		covered.acceptances = append(covered.acceptances, coveringAcceptance{&decisions.Acceptances[i], inRow})
		covered.rowStays = covered.rowStays || inRow
		for kind, members := range acceptance.Members {
			if event.Position <= acceptance.Reached && slices.Contains(members, change.New) {
				covered.newKinds = append(covered.newKinds, kind)
			}
		}
	}
	for _, o := range overrides {
		covered.byKey = joinMembers(covered.byKey, o.Effects)
	}
	return covered, len(r.kindsOf(covered)) > 0
}

// joinMembers returns the members of both. It changes neither, because many events share them.
func joinMembers(some, more accepted.Members) accepted.Members {
	if len(some) == 0 {
		return more
	}
	all := maps.Clone(some)
	for kind, members := range more {
		all[kind] = slices.Concat(all[kind], members)
	}
	return all
}

// kindsOf returns the stored kinds of effect that decisions cover for an event.
func (r toldReader) kindsOf(covered coveredEvent) (kinds []string) {
	for kind := range covered.members {
		if kind != "" {
			kinds = append(kinds, record.StoredKind(r.Rules, kind))
		}
	}
	for key := range covered.byKey {
		event, kind, _ := ledger.SplitKey(key)
		kind = record.StoredKind(r.Rules, kind)
		if event == covered.ID && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// toldEffects is what the ledger and the live consumer's queue have of the covered effects of a chunk.
type toldEffects struct {
	// byEvent has the effects of each event, without their corrections.
	byEvent map[string][]ledger.Entry
	// later has the corrections, by the key of the effect that they correct.
	later map[string][]ledger.Entry
	// waiting has the keys of the effects that the live consumer has put in its queue.
	waiting map[string]bool
}

const waitingSQL = `
	select chave, true from efeito_espera where execucao_id = $1 and posicao = any($2::bigint[])`

// readTold reads what was sent for the covered events, under every name that their kinds have had.
func (r toldReader) readTold(ctx context.Context, q db.Querier, covered []coveredEvent) (told toldEffects, err error) {
	if len(covered) == 0 {
		return told, nil
	}
	var events, kinds []string
	var withNewKinds []int64
	namesOf := map[string][]string{}
	for _, event := range covered {
		for _, kind := range r.kindsOf(event) {
			if namesOf[kind] == nil {
				namesOf[kind] = record.KindNames(r.Rules, kind, r.Rules[kind].Correction, r.Rules[kind].Retraction)
			}
			for _, name := range namesOf[kind] {
				events = append(events, event.ID)
				kinds = append(kinds, name)
			}
		}
		if len(event.newKinds) > 0 {
			withNewKinds = append(withNewKinds, event.Position)
		}
	}
	entries, err := r.Ledger.Entries(ctx, events, kinds)
	if err != nil {
		return told, err
	}
	corrects := record.Corrections(r.Rules)
	told.later = record.Threads(corrects, entries)
	told.byEvent = make(map[string][]ledger.Entry, len(covered))
	for _, entry := range entries {
		if corrects[entry.Kind] == "" {
			told.byEvent[entry.EventID] = append(told.byEvent[entry.EventID], entry)
		}
	}
	if len(withNewKinds) > 0 {
		told.waiting, err = db.Pairs[string, bool](ctx, q, waitingSQL, record.LiveCheckpoint(r.Handler.Name()),
			withNewKinds)
	}
	return told, err
}

// expectOf replaces the effects of one event by the expected ones.
func (r toldReader) expectOf(covered coveredEvent, told toldEffects) {
	stateDecided, _ := covered.StateDecided()
	own := decidedResults{effectsDone: true}
	if covered.decided != nil {
		own.own = covered.decided.own
		own.byHand = covered.decided.byHand
	}
	covered.decided = &own
	entries := told.byEvent[covered.ID]
	expected := make([]replay.Wanted, 0, len(covered.Effects))
	for _, wanted := range covered.Effects {
		name := effectName{record.StoredKind(r.Rules, wanted.Kind), wanted.Part}
		key := ledger.PartKey(covered.ID, wanted.Kind, wanted.Part)
		at := slices.IndexFunc(entries, func(entry ledger.Entry) bool { return entry.Key == key })
		byKind := covered.members
		if at >= 0 {
			byKind = covered.membersFor(entries[at])
		}
		members := valueMembers(slices.Concat(r.membersOf(byKind, name.kind), covered.byKey[key]))
		switch {
		case at < 0 && slices.Contains(covered.newKinds, name.kind) && !told.waiting[key]:
			continue
		case len(members) == 0:
		case at >= 0 && hasAcceptedValues(entries[at], wanted):
			wanted = r.expectTold(covered.Event, wanted, entries[at], told, members)
		case covered.rowStays && accepted.HasNumbers(wanted.Content, members):
			// Without a fold, a row that the present code gives as well shows that its numbers are the right ones.
			covered.setExpectation(name, Expectation{Untold: r.Table.Folds() || stateDecided})
		}
		expected = append(expected, wanted)
	}
	for _, entry := range entries {
		name := effectName{record.StoredKind(r.Rules, entry.Kind), entry.Part}
		isWanted := slices.ContainsFunc(expected, func(w replay.Wanted) bool {
			return name == effectName{record.StoredKind(r.Rules, w.Kind), w.Part}
		})
		kept := slices.Concat(r.membersOf(covered.membersFor(entry), name.kind), covered.byKey[entry.Key])
		if !isWanted && entry.WasSent() && slices.Contains(kept, change.Whole) {
			covered.setExpectation(name, Expectation{Stays: true})
		}
	}
	covered.Effects = expected
}

// hasAcceptedValues reports whether a row of the ledger has an effect's values from before the acceptance. An unsent
// one with just the content of the present code may have got it from a retry since the deploy.
func hasAcceptedValues(entry ledger.Entry, wanted replay.Wanted) bool {
	mayHaveLeftAsStored := entry.MayHaveLeft && !entry.ContentUnknown()
	if entry.State != ledger.Reserved || mayHaveLeftAsStored {
		return true
	}
	computed, err := canonical.JSON(wanted.Content)
	return err == nil && !entry.HasContent(computed)
}

// membersOf returns the accepted members of a kind, under whichever of its names they were accepted.
func (r toldReader) membersOf(byKind accepted.Members, kind string) (members []string) {
	for name, list := range byKind {
		if name != "" && record.StoredKind(r.Rules, name) == kind {
			members = append(members, list...)
		}
	}
	return members
}

// valueMembers drops the names that stand for a whole effect, and not for a member of its content.
func valueMembers(members []string) []string {
	return slices.DeleteFunc(members, func(name string) bool { return name == change.Whole || name == change.New })
}

// expectTold returns an effect with the accepted members of its last message.
func (r toldReader) expectTold(event *Event, wanted replay.Wanted, first ledger.Entry, told toldEffects,
	members []string,
) replay.Wanted {
	name := effectName{record.StoredKind(r.Rules, wanted.Kind), wanted.Part}
	last := first
	for _, correction := range told.later[ledger.PartKey(event.ID, name.kind, name.part)] {
		mayHaveBeenSent := correction.State != ledger.Done && correction.MayHaveLeft
		if correction.WasSent() || mayHaveBeenSent {
			last = correction
		}
	}
	isRetracted := record.StoredKind(r.Rules, last.Kind) == r.Rules[name.kind].Retraction
	computed, err := canonical.JSON(wanted.Content)
	if err != nil || isRetracted || last.HasContent(computed) {
		return wanted
	}
	if len(last.Content) == 0 || canonical.IsPurged(last.Content) {
		// The ledger has at most a hash, which cannot tell in which members the content differs.
		event.setExpectation(name, Expectation{Stays: true})
		return wanted
	}
	content := accepted.ExpectContent(last.Content, computed, members)
	isUnsent := first.State == ledger.Reserved && !first.MayHaveLeft
	event.setExpectation(name, Expectation{
		Stays: content.Stays, Held: content.Held, Untold: content.Held && isUnsent, Reworded: content.Reworded,
	})
	wanted.Content = content.JSON
	return wanted
}
