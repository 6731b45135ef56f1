package send

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/write"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/failpoint"
)

// SweepReport is the result of a sweep.
type SweepReport struct {
	Uncertain     map[string]int64  // moved to state uncertain, by reason
	Retried       int64             // abandoned or given back, and finished now
	Released      int64             `json:",omitempty"` // waited behind an earlier effect, and are settled now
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
// their archived event, without a new replay. Then it makes the due look-ups of uncertain effects.
func (s *Sender) Sweep(ctx context.Context) (SweepReport, error) {
	report := SweepReport{}
	var mu sync.Mutex
	var group sync.WaitGroup
	var silent error // the database stopped answering
	places := make(chan struct{}, 64)
	found, err := s.Ledger.Sweep(ctx, ledger.SweepScope{
		Policies: policies(s.Rules),
		Retry: func(row ledger.Retakable) error {
			select {
			case <-s.Stopping:
				return replay.ErrStopped
			case <-ctx.Done():
				return ctx.Err()
			case places <- struct{}{}:
			}
			mu.Lock()
			down := silent
			mu.Unlock()
			if down != nil {
				<-places
				return down
			}
			group.Go(func() {
				defer func() { <-places }()
				failpoint.Hit(failpoint.MidSweep)
				ctx, cancel := context.WithTimeout(ctx, s.Grace)
				defer cancel()
				ended, why, err := s.redrive(ctx, row)
				mu.Lock()
				defer mu.Unlock()
				if err != nil && ctx.Err() != nil {
					silent = err
				}
				switch {
				case errors.Is(err, replay.ErrNotFound):
					report.NoEvent++
				case ended && err == nil:
					report.Retried++
				default:
					report.LeftOver++
					if err != nil {
						why = message.Of(err)
					}
					if !why.IsZero() {
						report.Waiting = why
					}
				}
			})
			return nil
		},
	})
	group.Wait()
	report.Uncertain, report.Unknown, report.Stuck = found.Uncertain, found.Unknown, found.Stuck
	if errors.Is(err, replay.ErrStopped) {
		return report, nil
	}
	if err == nil {
		err = silent
	}
	if err != nil {
		return report, fmt.Errorf("sweep: %w", err)
	}
	if _, err = s.lookUp(ctx, &report); err != nil {
		return report, err
	}
	return report, s.findLeft(ctx, &report)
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

// sweepHolder holds the places for effects that a sweep or a reviewer sends again.
const sweepHolder = "sweep"

// redrive finishes one effect from its archived event.
func (s *Sender) redrive(ctx context.Context, row ledger.Retakable) (ended bool, why message.Message, err error) {
	rule, ok := s.Rules[row.Kind]
	if !ok {
		return false, message.UnknownKind(row.Kind), nil
	}
	// The ledger ensures that an effect that may have been sent goes to the same provider with the same content. An
	// effect that is computed now, or released by a person, needs a host with the replay's configuration.
	if row.Content == nil || row.Resend {
		if may, err := s.Reader.MayActFor(ctx, row.Execution, row.Resend); err != nil || !may {
			return false, message.LeftToOthers(), err
		}
	}
	// Content that may have been sent, or that a person saw, is sent unchanged; else the archive decides.
	t := task{rule: &rule, effect: ledger.Effect{
		EventID: row.EventID, Kind: row.Kind, Part: row.Part, Execution: row.Execution, Content: row.Content,
		Policy: rule.Policy,
	}}
	if of := replay.Corrections(s.Rules)[row.Kind]; of != "" {
		if t.corrects, err = s.correctionLeft(ctx, row, of); err != nil {
			return false, why, err
		}
		if t.corrects == nil {
			return false, message.NoLongerSent(row.EventID, row.Kind), nil
		}
		t.effect.Content = t.corrects.Content
	} else if row.Content == nil {
		if t.effect.Content, err = s.contentOf(ctx, row.EventID, row.Kind, row.Part); err != nil {
			return false, why, err
		}
		if t.effect.Content == nil {
			return false, message.NoLongerSent(row.EventID, row.Kind), nil
		}
	}
	if err := s.screenLeft(ctx, row, &t); err != nil {
		return false, why, err
	}
	if t.outcome == barred {
		return false, t.barredBecause(), nil
	}
	if why, err := s.holdLeft(ctx, t); err != nil || !why.IsZero() {
		return false, why, err
	}
	r := &Run{Target: write.Target{Execution: row.Execution, Rules: s.Rules}}
	provider, ok := s.Providers[rule.Provider]
	if !ok {
		return false, message.NoProvider(row.Kind, rule.Provider), nil
	}
	release, err := provider.Acquire(ctx, sweepHolder)
	if err != nil {
		var closed *replay.ClosedError
		if errors.As(err, &closed) {
			return false, message.Provider(rule.Provider, closed.Why), nil
		}
		return false, why, err
	}
	if err := s.callOne(ctx, r, &t, provider, func() bool { release(); return false }); err != nil {
		return false, why, err
	}
	if t.outcome == barred {
		return false, t.barredBecause(), nil
	}
	if t.status.Reason != "" {
		why = message.Reasoned(t.status.Reason, message.Message{})
	}
	return t.outcome.settled(), why, nil
}

// contentOf computes the current content of an event's effect, by kind and part; nil if the event wants none.
func (s *Sender) contentOf(ctx context.Context, eventID, kind, part string) (json.RawMessage, error) {
	ev, err := s.Reader.Event(ctx, eventID)
	if err != nil {
		return nil, err
	}
	if replay.IsPurged(ev.Payload) {
		return nil, fmt.Errorf("event %s: %w", eventID, message.NewError(message.PurgedEvent()))
	}
	for _, h := range s.Handlers {
		for _, t := range h.Types() {
			if t != ev.Type {
				continue
			}
			effects, err := s.effectsOf(ctx, h, ev)
			if err != nil {
				return nil, fmt.Errorf("event %s: %w", eventID, err)
			}
			for _, w := range effects {
				if replay.StoredKind(s.Rules, w.Kind) == replay.StoredKind(s.Rules, kind) && w.Part == part {
					return w.Content, nil
				}
			}
		}
	}
	return nil, nil
}

// effectsOf computes the wanted effects of one archived event; for a fold, after all earlier events of its key.
func (s *Sender) effectsOf(ctx context.Context, h replay.Handler, ev replay.Event) ([]replay.Wanted, error) {
	if t := h.State(); t == nil || !t.Fold {
		results, err := projection.Ask(ctx, h, []replay.Event{ev})
		if err != nil {
			return nil, err
		}
		return results[0].Effects, results[0].Err
	}
	table, err := s.Reader.Table(ctx, h)
	if err != nil {
		return nil, err
	}
	key := projection.NewThread(ev.OrderID)
	key.Since, key.Until = ev.Version, ev.Version
	var last projection.Event
	only := replay.Scope{FirstPos: &ev.Position, LastPos: &ev.Position}
	folder := projection.NewFolder(h, table, only, s.Chunk, func(_ context.Context, scoped []projection.Event) error {
		for _, p := range scoped {
			last = p
		}
		return nil
	})
	folder.Live = true
	err = folder.Fold(ctx, s.Pool, []*projection.Thread{key})
	if err == nil && last.Fate == projection.Poison {
		err = message.NewError(last.Reason)
	}
	return last.Effects, err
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
	ended, why, err := s.redrive(ctx, row)
	if !ended && !why.IsZero() {
		s.Log.Info("re-send waits", "effect", key, "why", why)
	}
	return !ended, err
}

// Message describes the sweep as a list.
func (r SweepReport) Message() message.Message {
	s := message.Sweep{
		Settled: r.Retried + r.Released, Deferred: r.LeftOver, LookedUp: r.LookedUp, NoEvent: r.NoEvent,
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
