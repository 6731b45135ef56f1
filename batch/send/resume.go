package send

import (
	"context"
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// Events that are resumed at a time, for each reason and provider.
const (
	leastPage = 256
	mostPage  = 2048
)

// Resume takes effects from the run's queue whose turn may have come, and treats them like those of a new chunk.
func (s *Sender) Resume(ctx context.Context, r *Run) (Settled, error) {
	q := r.Queue
	q.page = min(max(q.page, leastPage), mostPage, s.Chunk)
	positions, err := s.due(ctx, r)
	if err != nil || len(positions) == 0 {
		return Settled{}, err
	}
	chunk, err := s.recompute(ctx, r, positions)
	if err != nil {
		return Settled{}, err
	}
	w, err := s.begin(ctx, r, chunk)
	if err != nil {
		return Settled{}, err
	}
	if w.before, err = s.waitersAt(ctx, q, positions); err != nil {
		return Settled{}, err
	}
	w.turn = q.Turn
	w.narrow()
	if err := s.carryOut(ctx, w); err != nil {
		return Settled{}, err
	}
	queued := r.compare(w.before, w.park())
	q.page = 2 * len(queued.gone)
	return Settled{
		Blocked: w.blocked, Moved: queued.moved, Cut: w.cut,
		chunk: w.chunk, tasks: w.tasks, queued: queued, resumed: true,
	}, nil
}

// threadOf names an effect together with its corrections.
func (r *Run) threadOf(key string) string {
	event, kind, _ := ledger.SplitKey(key)
	if corrected := r.Corrections[kind]; corrected != "" {
		return ledger.PartKey(event, corrected, replay.Corrected(ledger.PartOf(key)))
	}
	return ledger.PartKey(event, replay.StoredKind(r.Rules, kind), ledger.PartOf(key))
}

// narrow restricts the work to the effects that wait, with their corrections. The others of their events are counted
// already.
func (w *work) narrow() {
	w.resumed, w.changed, w.putOff = true, map[int]bool{}, map[string]bool{}
	threads, originals := map[string]bool{}, map[string]bool{}
	for _, x := range w.before {
		w.putOff[x.Key] = x.putOff()
		thread := w.threadOf(x.Key)
		threads[thread], originals[thread] = true, originals[thread] || w.Corrections[x.Kind] == ""
	}
	w.threads = slices.DeleteFunc(w.threads, func(t sentEffect) bool { return !threads[w.threadOf(t.Key())] })
	for i := range w.tasks {
		t := &w.tasks[i]
		if t.passive = t.outcome == barred; !t.passive {
			thread := w.threadOf(t.effect.Key())
			t.passive, t.followed = !originals[thread], !threads[thread]
			delete(originals, thread)
		}
	}
	place := make(map[int64]int, len(w.chunk))
	for i := range w.chunk {
		place[w.chunk[i].Position] = i
	}
	var ended []task
	for _, x := range w.before {
		if _, archived := place[x.Position]; !archived {
			id, _, _ := ledger.SplitKey(x.Key)
			place[x.Position] = len(w.chunk)
			w.chunk = append(w.chunk, projection.Event{
				Position: x.Position, ID: id, Fate: projection.Poison, Reason: message.Of(replay.ErrNotFound),
			})
		}
		if event := place[x.Position]; originals[w.threadOf(x.Key)] || w.chunk[event].Fate == projection.Poison {
			ended = append(ended, w.unwantedNow(event, x))
		}
	}
	w.tasks = inOrder(w.tasks, ended)
}

// unwantedNow returns the end of a waiting effect that its event does not lead to any more.
func (w *work) unwantedNow(event int, x waiter) task {
	p := &w.chunk[event]
	rule, ruled := replay.RuleOf(w.Rules, x.Kind)
	t := task{event: event, rule: &rule, effect: ledger.Effect{
		EventID: p.ID, Kind: x.Kind, Part: ledger.PartOf(x.Key), Execution: w.Execution,
	}}
	switch at := w.wants(p, x.Key); {
	case p.Fate == projection.Poison:
		t.bar(message.NewError(p.Reason))
	case at < 0 && w.left != nil && !w.left[x.Key].owned:
		t.bar(message.NewError(message.NoLongerSent(p.ID, x.Kind)))
	case at < 0:
		t.drop(suppressed, message.WithdrawnUnwanted)
		w.changed[event] = w.left == nil
	case !ruled:
		t.bar(message.NewError(message.NoPolicy([]string{x.Kind})))
	default:
		t.effect.Content = p.Effects[at].Content
		w.applyRule(&t)
	}
	return t
}

// wants returns the index of an event's effect that has a key, or that the key corrects; -1 if there is none.
func (r *Run) wants(p *projection.Event, key string) int {
	return slices.IndexFunc(p.Effects, func(e replay.Wanted) bool {
		return r.threadOf(ledger.PartKey(p.ID, e.Kind, e.Part)) == r.threadOf(key)
	})
}

// leavePassive keeps passive tasks from being sent, except new ones that a changed handler returns in place of an
// effect that waited.
func (w *work) leavePassive() {
	for i := range w.tasks {
		if t := &w.tasks[i]; t.passive && !t.outcome.settled() {
			if t.passive = !w.changed[t.event] || t.status.Execution != ""; t.passive {
				t.outcome = elsewhere
			}
		}
	}
}
