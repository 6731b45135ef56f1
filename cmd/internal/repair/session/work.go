package session

import (
	"context"
	"errors"
	"time"

	"reprise.dev/reprise/batch/base/process"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/bilingual"
)

// Poll is how often a repair looks at what another process holds.
const Poll = time.Second / 2

// Work runs a replay to its end, with progress. If a runner has taken it up first, it watches that one.
func (s *Session) Work(ctx context.Context, one record.Replay) (record.Replay, error) {
	if one.State == record.Done {
		return one, nil
	}
	s.IsAttended = !s.WaitsForRetries
	// An engine stops with its replay, so each replay gets a new one.
	runner, _, err := s.Runner(ctx)
	if err != nil {
		return one, err
	}
	runner.Sources(s.Config.OpenSources(s.Pool, s.Log))
	line := s.StatusLine()
	defer line.Done()
	watch := func(p record.Progress) { line.Show(s.ProgressLine(p)) }
	for {
		ended, refusal := runner.Replay(ctx, one.ID, watch)
		if refusal == nil {
			return ended, nil
		}
		if !errors.Is(refusal, record.ErrHeld) {
			return one, refusal
		}
		if !sleep.For(ctx, Poll) {
			return one, ctx.Err()
		}
		p, err := s.Opened.Progress(ctx, one.ID)
		switch {
		case err != nil:
			return one, err
		case p.Replay.Holder != "" || one.FinishedAt != nil: // It is another person's, or overlaps another apply.
			return one, refusal
		case p.Replay.FinishedAt != nil:
			return p.Replay, nil
		}
		watch(p)
	}
}

// ProgressLine returns the line that shows a replay's progress. For a repair file it has the repair's name, because the
// replay's id means nothing to a reader.
func (s *Session) ProgressLine(progress record.Progress) string {
	out := s.Out
	if s.IsOfFile && !s.Verbose {
		progress.Replay.ID = progress.Replay.Handler
		out.IsOfRepairFile = true
	}
	return out.ProgressLine(progress)
}

func (s *Session) Cancel(ctx context.Context, id string) error {
	return s.Noted(ctx, func() error { _, err := s.Opened.Cancel(ctx, id); return err })
}

// IsInUse reports whether another process may be at work on a replay. Its open calls are then under way, and not left
// by a crash.
func IsInUse(one record.Replay) bool { return one.Holder != "" && !process.IsDead(one.Holder) }

func (s *Session) TellOfOpenCalls(apply record.Replay, reserved repair.Reservations) {
	if reserved.Open > 0 && !IsInUse(apply) {
		s.Out.Line(bilingual.Text{
			"%s {call has|calls have} no recorded result, as after a crash. The repair waits for the lease, at most " +
				"until %s. What cannot be repeated safely then goes to review.",
			"%s {chamada está|chamadas estão} sem resultado registrado, como após uma queda. O reparo espera a reserva " +
				"vencer, no máximo até %s. O que não pode ser repetido com segurança vai então para a revisão.",
		}, reserved.Open, reserved.Until)
	}
}

// FailedEvents counts what a replay lists as failures.
func FailedEvents(of record.Replay) int64 {
	if of.Summary == nil {
		return 0
	}
	return of.Summary.Poison + of.Summary.AllEffects().Barred
}
