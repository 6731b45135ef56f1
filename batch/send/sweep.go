package send

import (
	"context"
	"errors"
	"fmt"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

// SweepReport is the result of a sweep.
type SweepReport struct {
	// Uncertain counts, by reason, the effects that the sweep has made uncertain.
	Uncertain map[string]int64
	// Retried counts the abandoned reservations that the sweep has finished.
	Retried int64
	// Released counts the effects that waited behind an earlier effect, and are settled now.
	Released int64 `json:",omitempty"`
	// Withdrawn counts the effects that were never sent, and must not be sent any more.
	Withdrawn int64 `json:",omitempty"`
	// LeftOver counts the abandoned reservations that are still unfinished.
	LeftOver int64
	// LookedUp counts how often a provider answered a look-up of an uncertain effect.
	LookedUp int64
	// Unknown counts, by kind, the reservations that were skipped because this host has no policy for them.
	Unknown map[string]int64
	// NoEvent counts the reservations that were skipped because their event is not in the archive.
	NoEvent int64
	// Stuck has the error for each key whose row the database refuses to change.
	Stuck map[string]string
	// Waiting gives one reason why reservations are still unfinished.
	Waiting message.Message
	// Left lists, by kind, the abandoned reservations that remain after the sweep.
	Left []query.Abandoned
	// OldestSeconds is the age of the oldest reservation that remains.
	OldestSeconds int64
}

// Sweep settles abandoned reservations. An effect that is unsafe to retry becomes uncertain. Any other effect is
// retried without a new replay, or withdrawn if it must not be sent any more. Afterwards Sweep makes the look-ups that
// are due for uncertain effects.
func (s *Sender) Sweep(ctx context.Context) (SweepReport, error) {
	const pageSize = 256
	report := SweepReport{Uncertain: map[string]int64{}}
	var page []ledger.Retakable
	finishPage := func() error {
		defer func() { page = nil }()
		select {
		case <-s.Stopping:
			return record.ErrStopped
		default:
			return s.finishAbandoned(ctx, page, &report)
		}
	}
	swept, err := s.Ledger.Sweep(ctx, ledger.SweepScope{
		Policies: policiesByKind(s.Rules),
		Retry: func(row ledger.Retakable) error {
			failpoint.Hit(failpoint.MidSweep)
			page = append(page, row)
			if len(page) < pageSize {
				return nil
			}
			return finishPage()
		},
	})
	if err == nil && len(page) > 0 {
		err = finishPage()
	}
	for reason, count := range swept.Uncertain {
		report.Uncertain[reason] += count
	}
	report.Unknown = swept.Unknown
	report.Stuck = swept.Stuck
	if errors.Is(err, record.ErrStopped) {
		return report, nil
	}
	if err != nil {
		return report, fmt.Errorf("sweep: %w", err)
	}
	if _, err := s.lookUpPage(ctx, &report); err != nil {
		return report, err
	}
	return report, s.listRemaining(ctx, &report)
}

func (r *SweepReport) countUnfinished(reason message.Message) {
	r.LeftOver++
	// The report can show only one reason for waiting. Suppose that effect A waits for a closed provider, and effect B
	// waits behind A. The closed provider is the real cause, so a reason such as B's never replaces one that the report
	// already has.
	hidesCause := reason.IsBehind() && !r.Waiting.IsZero()
	if !reason.IsZero() && !hidesCause {
		r.Waiting = reason
	}
}

// countWithdrawal counts the result of an attempt to withdraw an effect. stateAfter is the effect's state in the ledger
// after the attempt, or empty if the effect has no row any more.
func (r *SweepReport) countWithdrawal(stateAfter ledger.State, reason message.Word) {
	switch stateAfter {
	case ledger.Uncertain:
		r.Uncertain[string(reason)]++
	case ledger.Reserved:
		r.countUnfinished(message.Reasoned(string(reason), message.Message{}))
	default:
		r.Withdrawn++
	}
}

// WatchClock checks whether the database's clock was set forward. If so, it extends the reservations, so that calls in
// flight do not count as abandoned. See [ledger.Ledger.WatchClock].
func (s *Sender) WatchClock(ctx context.Context) error {
	return s.Ledger.WatchClock(ctx, policiesByKind(s.Rules))
}

func (s *Sender) listRemaining(ctx context.Context, report *SweepReport) (err error) {
	report.Left, err = s.Reader.Abandoned(ctx)
	if err != nil || len(report.Left) == 0 {
		return err
	}
	now, err := s.Reader.Now(ctx)
	for _, ofKind := range report.Left {
		report.OldestSeconds = max(report.OldestSeconds, int64(now.Sub(ofKind.Since)/time.Second))
	}
	return err
}

// Resend makes one more attempt at an effect that a reviewer has released. It returns true if the effect cannot be sent
// now, and the caller has to try again later.
func (s *Sender) Resend(ctx context.Context, key string) (wait bool, err error) {
	row, isReleased, err := s.Ledger.Released(ctx, key)
	if err != nil || !isReleased || !row.Resend {
		// If err is nil, there is nothing to resend: the effect was sent meanwhile, or a reviewer has changed the
		// decision.
		return false, err
	}
	report := SweepReport{Uncertain: map[string]int64{}}
	if err := s.finishAbandoned(ctx, []ledger.Retakable{row}, &report); err != nil {
		return true, err
	}
	if report.NoEvent > 0 {
		return true, message.Refuse(message.EventNotFound(row.EventID), record.ErrNotFound)
	}
	if !report.Waiting.IsZero() {
		s.Log.Info("re-send waits", "effect", key, "why", report.Waiting)
	}
	return report.LeftOver > 0, nil
}

// Message sums the report up for a person.
func (r SweepReport) Message() message.Message {
	summary := message.Sweep{
		Settled: r.Retried + r.Released + r.Withdrawn, Deferred: r.LeftOver, LookedUp: r.LookedUp, NoEvent: r.NoEvent,
		OldestFor: time.Duration(r.OldestSeconds) * time.Second,
	}
	for _, count := range r.Uncertain {
		summary.Moved += count
	}
	for _, count := range r.Unknown {
		summary.Unknown += count
	}
	return summary.Message()
}
