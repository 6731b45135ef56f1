package main

import (
	"cmp"
	"context"
	"sync"
	"time"

	"reprise.dev/reprise/batch/events/sample"
	"reprise.dev/reprise/ledger"
)

// sequence checks at the provider that no request follows one for a later version of its order. Only an event that was
// archived too late to be waited for is excused.
type sequence struct {
	mu               sync.Mutex
	begun, committed map[string]time.Time      // the archiving of each event
	seen             map[string][]sample.Event // the events of each order that had a request
	pairs            int                       // of requests that had to come in that order
	inversions       []violation
}

func (o *sequence) begin(batch []sample.Event)    { o.note(&o.begun, batch) }
func (o *sequence) archived(batch []sample.Event) { o.note(&o.committed, batch) }

func (o *sequence) note(times *map[string]time.Time, batch []sample.Event) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if *times == nil {
		*times = map[string]time.Time{}
	}
	now := time.Now()
	for _, e := range batch {
		(*times)[e.ID] = cmp.Or((*times)[e.ID], now)
	}
}

// watchOrder starts the watch, and makes the live consumer owe all events before any replay runs.
func (s *site) watchOrder(ctx context.Context) error {
	if !s.Ordered {
		return nil
	}
	o, start, events := &s.order, time.Now(), map[string]sample.Event{}
	o.seen = map[string][]sample.Event{}
	for _, e := range s.archive.events {
		events[ledger.Key(e.ID, notify)] = e
	}
	precedes := func(a, b sample.Event) bool {
		at, archived := o.committed[a.ID]
		return a.Version < b.Version && archived && (at.Before(start) || at.Before(o.begun[b.ID]))
	}
	s.provider.OnRequest(func(key string) {
		o.mu.Lock()
		defer o.mu.Unlock()
		e := events[key]
		for _, other := range o.seen[e.OrderID] {
			if precedes(e, other) {
				o.inversions = append(o.inversions, violation{Promise: "P19", Key: key, What: "came after " + other.ID})
			} else if precedes(other, e) {
				o.pairs++
			}
		}
		o.seen[e.OrderID] = append(o.seen[e.OrderID], e)
	})
	_, err := s.pool.Exec(ctx, `insert into reprocessamento_checkpoint values ('ao-vivo', 0)`)
	return err
}

func (o *sequence) audit(a *audit) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if a.violations = append(a.violations, o.inversions...); o.seen != nil && o.pairs == 0 {
		a.broken("P19", "", "no two effects had an order to keep: this run proves nothing")
	}
}

const (
	// Discards all that may hold others, once its quarantine is over.
	discardSQL = `
		select e.chave from (
			select * from efeito_aplicado where estado = 'incerto' or desfecho = 'recusado' offset 0) e,
			efeito_decide(e.chave, 'descartar', 'it holds others', e.atualizado_em, false, 'chaos', '1 second') d
		where d.situacao = 'decidido'`
	unsentSQL = `
		select e.id || ':' || $1 from evento_arquivado e where tipo = 'pedido.pago'
			and not exists (select from efeito_aplicado where chave = e.id || ':' || $1 and estado <> 'reservado')`
)

// unblockLive: after the decisions the running processes send all that waited, without a new replay.
func (s *site) unblockLive(ctx context.Context, a *audit) error {
	for began := time.Now(); s.Ordered; wait(ctx, 500*time.Millisecond) {
		if err := s.discardHolders(ctx); err != nil {
			return err
		}
		unsent, err := s.strings(ctx, unsentSQL, notify)
		if err != nil || len(unsent) == 0 {
			return err
		}
		if time.Since(began) > max(s.Patience, 3*time.Minute) {
			a.broken("P19", unsent[0], "and %d more still wait after all decisions", len(unsent)-1)
			break
		}
	}
	return nil
}

func (s *site) discardHolders(ctx context.Context) error {
	keys, err := s.strings(ctx, discardSQL)
	s.noted.mu.Lock()
	defer s.noted.mu.Unlock()
	for _, key := range keys {
		s.noted.delivered[key] = s.provider.Delivered(key)
	}
	return err
}
