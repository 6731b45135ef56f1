package send

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/failpoint"
)

// SweepReport is the result of a sweep.
type SweepReport struct {
	Uncertain     map[string]int64  // moved to state uncertain, by reason
	Retried       int64             // abandoned or given back, and finished now
	Released      int64             `json:",omitempty"` // waited behind an earlier effect, and are settled now
	Withdrawn     int64             `json:",omitempty"` // never left, and must not any more
	LeftOver      int64             // abandoned or given back, and still unfinished
	LookedUp      int64             // look-ups of uncertain effects that the provider answered
	Unknown       map[string]int64  // left alone for lack of a policy on this host, by kind
	NoEvent       int64             // left alone because their event is not in the archive
	Stuck         map[string]string // rows that the database refuses to change, by key, with the error
	Waiting       message.Message   // why some are unfinished
	Left          []query.Abandoned // effects that stay reserved, by kind
	OldestSeconds int64             // age of the oldest of them
}

// Sweep settles abandoned reservations. Those that must not be repeated become uncertain; the others are finished from
// their archived event, without a new replay, or withdrawn. Then it makes the due look-ups of uncertain effects.
func (s *Sender) Sweep(ctx context.Context) (SweepReport, error) {
	const page = 256
	report := SweepReport{Uncertain: map[string]int64{}}
	var rows []ledger.Retakable
	work := func() error {
		defer func() { rows = nil }()
		select {
		case <-s.Stopping:
			return replay.ErrStopped
		default:
			return s.finish(ctx, rows, &report)
		}
	}
	found, err := s.Ledger.Sweep(ctx, ledger.SweepScope{
		Policies: policies(s.Rules),
		Retry: func(row ledger.Retakable) error {
			failpoint.Hit(failpoint.MidSweep)
			if rows = append(rows, row); len(rows) < page {
				return nil
			}
			return work()
		},
	})
	if err == nil && len(rows) > 0 {
		err = work()
	}
	for reason, n := range found.Uncertain {
		report.Uncertain[reason] += n
	}
	report.Unknown, report.Stuck = found.Unknown, found.Stuck
	if errors.Is(err, replay.ErrStopped) {
		return report, nil
	}
	if err != nil {
		return report, fmt.Errorf("sweep: %w", err)
	}
	if _, err = s.lookUp(ctx, &report); err != nil {
		return report, err
	}
	return report, s.findLeft(ctx, &report)
}

// leave counts an effect that stays unfinished.
func (r *SweepReport) leave(why message.Message) {
	// What waits behind another effect must not hide why that one waits.
	hidesCause := why.IsBehind() && !r.Waiting.IsZero()
	if r.LeftOver++; !why.IsZero() && !hidesCause {
		r.Waiting = why
	}
}

// withdrew counts a withdrawal by the state of the row that is left; "": none is.
func (r *SweepReport) withdrew(left ledger.State, why message.Word) {
	switch left {
	case ledger.Uncertain:
		r.Uncertain[string(why)]++
	case ledger.Reserved:
		r.leave(message.Reasoned(string(why), message.Message{}))
	default:
		r.Withdrawn++
	}
}

// WatchClock protects calls in flight if the database's clock was set forward; see [ledger.Ledger.WatchClock].
func (s *Sender) WatchClock(ctx context.Context) error {
	return s.Ledger.WatchClock(ctx, policies(s.Rules))
}

func (s *Sender) findLeft(ctx context.Context, report *SweepReport) error {
	var err error
	if report.Left, err = s.Reader.Abandoned(ctx); err != nil || len(report.Left) == 0 {
		return err
	}
	now, err := s.Reader.Now(ctx)
	for _, left := range report.Left {
		report.OldestSeconds = max(report.OldestSeconds, int64(now.Sub(left.Since)/time.Second))
	}
	return err
}

// LookUp makes all due look-ups of uncertain effects.
func (s *Sender) LookUp(ctx context.Context) error {
	for {
		if more, err := s.lookUp(ctx, &SweepReport{}); err != nil || !more {
			return err
		}
	}
}

// lookUp makes due look-ups; more reports that others may be due. An unreachable provider is one incident, not one for
// each effect: after some failures in a row the rest waits for the next sweep.
func (s *Sender) lookUp(ctx context.Context, report *SweepReport) (more bool, err error) {
	const atOnce, most, enough = 16, 500, 16
	due, err := s.Ledger.DueLookUps(ctx, most)
	if err != nil {
		return false, fmt.Errorf("due look-ups: %w", err)
	}
	var unreachable atomic.Int64
	var mu sync.Mutex
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(atOnce)
	for _, u := range due {
		provider, ok := s.Providers[s.Rules[u.Kind].Provider]
		if !ok || unreachable.Load() >= enough {
			continue
		}
		group.Go(func() error {
			answer, err := provider.LookUp(ctx, u.Key)
			if err != nil {
				return fmt.Errorf("look up %s: %w", u.Key, err)
			}
			err = s.Ledger.RecordLookUp(ctx, u.Key, u.Version, answer)
			mu.Lock()
			defer mu.Unlock()
			switch {
			case schema.RefusedRow(err):
				s.Log.Error("the answer to a look-up cannot be recorded", "effect", u.Key, "error", err)
				if report.Stuck == nil {
					report.Stuck = map[string]string{}
				}
				report.Stuck[u.Key] = err.Error()
				return nil
			case answer.Verdict == ledger.Unreachable:
				unreachable.Add(1)
			default:
				unreachable.Store(0)
				report.LookedUp++
			}
			return err
		})
	}
	return len(due) == most, group.Wait()
}

// Resend makes the one send that a reviewer allowed; wait reports that it is not possible now.
func (s *Sender) Resend(ctx context.Context, key string) (wait bool, err error) {
	row, ok, err := s.Ledger.Released(ctx, key)
	if err != nil || !ok || !row.Resend {
		return false, err // already sent, or decided again
	}
	report := SweepReport{Uncertain: map[string]int64{}}
	if err := s.finish(ctx, []ledger.Retakable{row}, &report); err != nil {
		return true, err
	}
	if report.NoEvent > 0 {
		return true, message.Refuse(message.EventNotFound(row.EventID), replay.ErrNotFound)
	}
	if !report.Waiting.IsZero() {
		s.Log.Info("re-send waits", "effect", key, "why", report.Waiting)
	}
	return report.LeftOver > 0, nil
}

// Message describes the sweep as a list.
func (r SweepReport) Message() message.Message {
	s := message.Sweep{
		Settled: r.Retried + r.Released + r.Withdrawn, Deferred: r.LeftOver, LookedUp: r.LookedUp, NoEvent: r.NoEvent,
		OldestFor: time.Duration(r.OldestSeconds) * time.Second,
	}
	for _, n := range r.Uncertain {
		s.Moved += n
	}
	for _, n := range r.Unknown {
		s.Unknown += n
	}
	return s.Message()
}
