package throttle

import (
	"context"
	"math"
	"sync"
	"time"
)

// permitLasts is how soon statements notice a change of the throttle or of the lag.
const permitLasts = 250 * time.Millisecond

// Pacer holds the statements of one replay to its throttle. Statements start one by one, and asking the database for
// each would halve their rate. So a pacer admits a batch of them under one permit, and charges their rows together.
// It is safe for concurrent use.
type Pacer struct {
	gate      *Gate
	execution string

	mu        sync.Mutex
	permit    Permit
	askedAt   time.Time
	heldSince time.Time // It is zero unless the replicas hold the statements.
	// uncharged are the rows of the statements that were admitted under the permit.
	uncharged int64
	// expected is the number of rows of the last statement. It stands in for those that have not ended yet.
	expected int64
}

// Pacer returns a pacer for a replay.
func (g *Gate) Pacer(execution string) *Pacer {
	return &Pacer{gate: g, execution: execution, expected: 1}
}

// Admission is the answer of a [Pacer].
type Admission struct {
	Permit
	// HeldFor is how long the replicas have held the statements so far.
	HeldFor time.Duration

	pacer   *Pacer
	counted int64
}

// Admit says whether a statement may start now. If so, call [Admission.Settle] after it.
func (p *Pacer) Admit(ctx context.Context) (Admission, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	isUsedUp := p.uncharged >= int64(p.permit.Rows(math.MaxInt))
	if isUsedUp || p.permit.Wait > 0 || time.Since(p.askedAt) > permitLasts {
		if err := p.renew(ctx); err != nil {
			return Admission{}, err
		}
	}
	if p.permit.Held.IsZero() {
		p.uncharged += p.expected
		return Admission{Permit: p.permit, pacer: p, counted: p.expected}, nil
	}
	if p.heldSince.IsZero() {
		return Admission{Permit: p.permit}, nil
	}
	return Admission{Permit: p.permit, HeldFor: time.Since(p.heldSince)}, nil
}

func (p *Pacer) renew(ctx context.Context) error {
	if p.uncharged > 0 {
		if err := p.gate.Charge(ctx, p.permit, p.uncharged); err != nil {
			return err
		}
		p.uncharged = 0
	}
	permit, err := p.gate.Ask(ctx, p.execution)
	if err != nil {
		return err
	}
	p.permit = permit
	p.askedAt = time.Now()
	if heldByReplicas := !permit.Held.IsZero() && permit.Wait == 0; !heldByReplicas {
		p.heldSince = time.Time{}
	} else if p.heldSince.IsZero() {
		p.heldSince = p.askedAt
	}
	return nil
}

// Settle corrects the count by the rows that the statement has written. One that wrote none counts as a row. It does
// nothing for the zero value.
func (a Admission) Settle(rows int64) {
	if a.pacer == nil {
		return
	}
	a.pacer.mu.Lock()
	defer a.pacer.mu.Unlock()
	a.pacer.expected = max(rows, 1)
	a.pacer.uncharged += a.pacer.expected - a.counted
}
