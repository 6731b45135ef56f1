package past

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/lag"
)

// Session compares chosen results within its caller's transaction. A check passes it those that its simulation has
// stored, so that a verdict outlasts a deploy.
type Session struct {
	tx   pgx.Tx
	work *rangeWork
}

// NewSession returns a session that tells lag from faults as [lag.Read] does for the same arguments.
func (c *Comparer) NewSession(ctx context.Context, tx pgx.Tx, lagLimit time.Duration, check string) (*Session, error) {
	work := &rangeWork{Comparer: c, Query: Query{Lag: lagLimit, OnlySentKinds: true}, ledgerHasParts: true}
	work.begin()
	var err error
	work.excuse, err = lag.Read(ctx, tx, c.Handler.Name(), lagLimit, check)
	return &Session{tx, work}, err
}

// Now is the database's time when the session began.
func (s *Session) Now() time.Time { return s.work.excuse.Now }

// JudgeStates compares the rows of some states, one for each key. due has the states that lagging rows should have
// without their waiting events, as far as these were found to differ.
func (s *Session) JudgeStates(ctx context.Context, states []*projection.Event, due map[string]*projection.Event,
) ([]JudgedRow, error) {
	expected := make([]ExpectedRow, len(states))
	for i, state := range states {
		expected[i] = ExpectedRow{State: state, Waits: s.work.isLag(state)}
	}
	return s.work.judgeRows(ctx, s.tx, expected, due)
}

// JudgeKeys compares the rows of some keys with what the handler gives for their events in a scope.
func (s *Session) JudgeKeys(ctx context.Context, scope record.Scope, keys []string) (rows []JudgedRow, err error) {
	p := s.work
	scope.Orders = nil
	p.Scope = scope
	p.within = scope
	for page := range slices.Chunk(keys, keysAtOnce) {
		below := make(map[string]int64, len(page))
		for _, key := range page {
			below[key] = math.MaxInt64
		}
		byKey, err := p.rows.NewestBelow(ctx, s.tx, scope, below, func(*projection.Event) bool { return true })
		if err != nil {
			return nil, err
		}
		newest := make([]projection.Event, 0, len(byKey))
		for _, key := range page {
			if event := byKey[key]; event != nil {
				newest = append(newest, *event)
			}
		}
		skipEffects := func(context.Context, pgx.Tx, []projection.Event) error { return nil }
		judged, err := p.judgeEnds(ctx, s.tx, newest, skipEffects)
		if err != nil {
			return nil, err
		}
		rows = append(rows, judged...)
	}
	return rows, nil
}

// EffectFault is an effect that is missing, unwanted, or was sent with another value.
type EffectFault struct {
	Fault record.Fault
	Event *projection.Event
	Key   string
	// IsLag says of a missing effect that the live consumer has yet to reach its event. It is no fault then.
	IsLag bool
}

// JudgeEffects compares the effects of some events with the ledger. They must be the expected ones, under their stored
// names. Of the other effects of those events, the ones of some kinds count as unwanted.
func (s *Session) JudgeEffects(ctx context.Context, events []projection.Event, kinds []string,
) (faults []EffectFault, err error) {
	if err := projection.FindMarked(ctx, s.tx, s.work.Table, events); err != nil {
		return nil, err
	}
	s.work.effectFaults = &faults
	err = s.work.compareEffects(ctx, s.tx, events, kinds)
	return faults, err
}
