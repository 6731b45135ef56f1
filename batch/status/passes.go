package status

import (
	"context"
	"slices"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/passes"
)

// Passes describes the passes that serve a database in place of a daemon.
type Passes struct {
	Last    time.Time     // start of the newest
	Next    time.Time     // when the next one is expected
	Every   time.Duration // 0: not known yet
	Overdue bool
}

// passes finds out whether passes serve the database, and whether the next is overdue or the last went wrong.
func (r *reader) passes(ctx context.Context) error {
	last, err := passes.Last(ctx, r.from)
	if err != nil || !last.Serves() || r.served(roleRun) {
		return err
	}
	p := &Passes{Last: last.Starts[0], Next: last.Next(), Every: last.Every}
	r.Passes = p
	if r.served(rolePass) {
		return nil
	}
	// Between passes no replay moves.
	r.Needs = slices.DeleteFunc(r.Needs, func(f Finding) bool { return f.Kind == Stalled })
	f := Finding{Kind: Pass, Since: new(last.Seen()), Command: "reprise run --once"}
	switch p.Overdue = r.At.Sub(p.Next) > last.Grace(); {
	case p.Overdue:
		f.What, f.Since = message.PassOverdue(p.Last), &p.Next
	case last.Ended == nil:
		f.What = message.PassDied(p.Last)
	case !last.Error.IsZero():
		f.What = message.PassFailed(last.Error)
	default:
		r.leftBy(last)
		return nil
	}
	r.need(f)
	return nil
}

// leftBy describes the replays that wait for the next pass. Rare passes may never meet a provider's sending hours: one
// that they have left waiting twice, and for a day, needs a person.
func (r *reader) leftBy(last *passes.Pass) {
	rare := last.Interval() > time.Hour && len(last.Starts) > 1
	for i, a := range r.Active {
		if a.Does != record.Stalled || !a.Replay.Abilities().RunsAnywhere {
			continue
		}
		r.Active[i].Does = record.Waiting
		one := a.Replay
		said := slices.ContainsFunc(r.Needs, func(f Finding) bool { return f.Subject == one.ID })
		if rare && !said && !one.Waiting.IsZero() && one.CreatedAt.Before(last.Starts[1]) &&
			r.At.Sub(one.CreatedAt) > 24*time.Hour {
			r.need(Finding{
				Kind: Waits, Subject: one.ID, What: message.About(message.Text(one.ID), one.Waiting),
				Since: &one.CreatedAt, Command: "reprise replay run " + one.ID,
			})
		}
	}
}
