package send

import (
	"context"

	"reprise.dev/reprise/batch/replay"
)

// predict takes the place of the dispatch in a simulation. An effect that would wait counts as one to send, because an
// approval covers it.
func (s *Sender) predict(ctx context.Context, w *work, _ []*task) error {
	for i := range w.tasks {
		if t := &w.tasks[i]; t.outcome == undecided {
			s.checkOne(ctx, t)
		}
	}
	plan(w.Rules, w.chunk, w.tasks, nil) // what comes after a barred effect is barred
	for i := range w.tasks {
		switch t := &w.tasks[i]; t.outcome {
		case undecided:
			t.outcome, t.blocked = applied, t.blocked || t.hold != nil && t.hold.stuck
		case pending:
			t.outcome = elsewhere
		}
	}
	w.over = true
	return ctx.Err()
}

func (t *task) countOrder(c *replay.EffectCounters) {
	if t.outcome != applied {
		return
	}
	if t.blocked {
		c.Blocked++
	}
	if t.earlierMissing {
		c.EarlierMissing++
	}
	if t.laterSent {
		c.LaterSent++
	}
}
