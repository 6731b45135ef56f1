package send

import (
	"context"
	"fmt"
	"math"
	"slices"
	"sync"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/query"
)

const (
	// surveySQL finds, for each key from some version on, the first version with an uncertain or refused effect, and
	// the last with one that may have left.
	surveySQL = `
		select u.pedido as order,
			min(e.versao) filter (where f.estado <> 'reservado' and not` + isCleared + `) as stuck,
			max(e.versao) filter (
				where f.pode_ter_saido and coalesce(f.desfecho, '') not in ('recusado', 'descartado')) as left
		from unnest(@keys::text[], @from::bigint[]) u(pedido, de), lateral (
			select id, versao from evento_arquivado
			where pedido_id = u.pedido and versao >= u.de and tipo = any(@types::text[]) offset 0) e,` + rowsOfEvent + `
		group by 1`

	// outsideSQL reads the first $11 events outside a scope of each key $8, between the versions $9 and $10. $1 to $6
	// as in [query.InScope]; $7: types.
	outsideSQL = `
		select u.i::int - 1 as span, e.posicao as position, e.versao as version
		from unnest($8::text[], $9::bigint[], $10::bigint[]) with ordinality u(pedido, de, ate, i), lateral (
			select posicao, versao from evento_arquivado e
			where pedido_id = u.pedido and versao >= u.de and versao < u.ate and tipo = any($7::text[])
				and not (` + query.InScope + `)
			order by versao limit $11) e
		order by u.i, e.versao`
)

// keyPast is what a simulation has found out about the versions of a key below some version.
type keyPast struct {
	below int64
	// These are the first version with an uncertain or refused effect, and the first one outside the scope with an
	// effect that was never sent. The greatest number stands for none.
	firstStuck, firstMissing int64
}

// keyPasts remembers the long pasts that simulations have surveyed. Only the handler can tell that an effect was never
// sent, so a past has to be read, but not once for each chunk.
type keyPasts struct {
	mu    sync.Mutex
	known map[simulatedKey]keyPast
}

// simulatedKey is a key in one simulation. The id of a removed simulation can be used again, hence the time.
type simulatedKey struct {
	execution, key string
	createdAt      int64
}

func (p *keyPasts) recall(r *Run, key string) *keyPast {
	p.mu.Lock()
	defer p.mu.Unlock()
	past, isKnown := p.known[simulatedKey{r.Execution, key, r.CreatedAt.UnixMicro()}]
	if !isKnown {
		return &keyPast{below: math.MinInt64, firstStuck: math.MaxInt64, firstMissing: math.MaxInt64}
	}
	return &past
}

func (p *keyPasts) remember(r *Run, key string, past keyPast) {
	const mostKeys = 50_000
	if past.below <= shortPast || r.CreatedAt.IsZero() {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.known == nil || len(p.known) >= mostKeys {
		p.known = map[simulatedKey]keyPast{}
	}
	p.known[simulatedKey{r.Execution, key, r.CreatedAt.UnixMicro()}] = past
}

// surveyOrder notes, for a simulation, which new effects would wait or leave out of order. It reads only ledger and
// archive, so the result does not depend on chunks or on other runs.
func (s *Sender) surveyOrder(ctx context.Context, w *work) error {
	fresh := w.takeUnplaced()
	if len(fresh) == 0 {
		return nil
	}
	pasts := make(map[string]*keyPast, len(fresh))
	var unsurveyed []span
	for key, tasks := range fresh {
		past := s.pasts.recall(w.Run, key)
		pasts[key] = past
		if past.firstMissing == math.MaxInt64 {
			unsurveyed = append(unsurveyed, span{key: key, from: past.below, to: w.version(tasks[len(tasks)-1])})
		}
	}
	stuck, err := s.survey(ctx, w, fresh, func(key string) int64 {
		return min(pasts[key].below, w.version(fresh[key][0]))
	})
	if err != nil {
		return err
	}
	if err := s.findMissing(ctx, w, unsurveyed, pasts); err != nil {
		return err
	}
	for key, version := range stuck {
		pasts[key].firstStuck = min(pasts[key].firstStuck, version)
	}
	for key, past := range pasts {
		for _, t := range fresh[key] {
			t.blocked = past.firstStuck < w.version(t)
			t.earlierMissing = past.firstMissing < w.version(t)
			past.below = max(past.below, w.version(t))
		}
		s.pasts.remember(w.Run, key, *past)
	}
	return nil
}

// findMissing notes the first event outside the scope, in each span, that has an effect which was never sent.
func (s *Sender) findMissing(ctx context.Context, w *work, open []span, pasts map[string]*keyPast) error {
	for len(open) > 0 {
		page := open[:min(len(open), earlierPage/4)]
		open = open[len(page):]
		keys, from, to, _ := columnsOf(page)
		first, last := query.Bounds(w.Scope)
		most := earlierPage / len(page)
		found, err := collect[earlier](ctx, s.Pool, outsideSQL,
			append(query.ScopeArgs(w.Scope, first, last), w.Handler.Types(), keys, from, to, most)...)
		if err != nil {
			return fmt.Errorf("events outside the scope: %w", err)
		}
		missing, err := s.findWanted(ctx, w.Run, found, func(t *task) bool { return t.outcome == undecided })
		if err != nil {
			return err
		}
		for n, events := range bySpan(found) {
			at := slices.IndexFunc(events, func(e earlier) bool { return missing[e.Position] != "" })
			if at < 0 && len(events) == most {
				page[n].from = events[most-1].Version + 1
				open = append(open, page[n])
			}
			if at >= 0 {
				pasts[page[n].key].firstMissing = events[at].Version
			}
		}
	}
	return nil
}

// survey compares tasks with the ledger's effects of the versions of their keys, from some version on. It returns the
// first version of each key that has an uncertain or refused effect.
func (s *Sender) survey(ctx context.Context, w *work, fresh map[string][]*task, from func(key string) int64) (
	map[string]int64, error,
) {
	var keys []string
	var versions []int64
	for key := range fresh {
		keys, versions = append(keys, key), append(versions, from(key))
	}
	found, err := collect[struct {
		Order       string
		Stuck, Left *int64
	}](ctx, s.Pool, surveySQL, w.orderArgs(pgx.NamedArgs{"keys": keys, "from": versions}))
	if err != nil {
		return nil, fmt.Errorf("effects of other versions: %w", err)
	}
	stuck := map[string]int64{}
	for _, key := range found {
		if key.Stuck != nil {
			stuck[key.Order] = *key.Stuck
		}
		for _, t := range fresh[key.Order] {
			t.laterSent = key.Left != nil && *key.Left > w.version(t) && t.corrects == nil
		}
	}
	return stuck, nil
}
