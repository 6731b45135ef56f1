package send

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/query"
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

const (
	// surveySQL finds, for each key above some version, the first version with an uncertain or refused effect, and the
	// last with one that may have left.
	surveySQL = `
		select u.pedido as order,
			min(e.versao) filter (where f.estado <> 'reservado' and not` + isCleared + `) as stuck,
			max(e.versao) filter (
				where f.pode_ter_saido and coalesce(f.desfecho, '') not in ('recusado', 'descartado')) as left
		from unnest(@keys::text[], @above::bigint[]) u(pedido, acima), lateral (
			select id, versao from evento_arquivado
			where pedido_id = u.pedido and versao > u.acima and tipo = any(@types::text[]) offset 0) e,` + rowsOfEvent + `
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

// surveyOrder notes, for a simulation, which new effects would wait or leave out of order. It reads only ledger and
// archive, so the result does not depend on chunks or on other runs.
func (s *Sender) surveyOrder(ctx context.Context, w *work) error {
	fresh := w.takeUnplaced()
	if len(fresh) == 0 {
		return nil
	}
	if err := s.survey(ctx, w, fresh, func([]*task) int64 { return math.MinInt64 }); err != nil {
		return err
	}
	var open []span
	for key, tasks := range fresh {
		open = append(open, span{key: key, from: math.MinInt64, to: w.version(tasks[len(tasks)-1])})
	}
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
			for _, t := range fresh[page[n].key] {
				t.earlierMissing = at >= 0 && events[at].Version < w.version(t)
			}
		}
	}
	return nil
}

// survey compares tasks with the ledger's effects of the other versions of their keys, above some version.
func (s *Sender) survey(ctx context.Context, w *work, fresh map[string][]*task, above func([]*task) int64) error {
	var keys []string
	var versions []int64
	for key, tasks := range fresh {
		keys, versions = append(keys, key), append(versions, above(tasks))
	}
	found, err := collect[struct {
		Order       string
		Stuck, Left *int64
	}](ctx, s.Pool, surveySQL, w.orderArgs(pgx.NamedArgs{"keys": keys, "above": versions}))
	if err != nil {
		return fmt.Errorf("effects of other versions: %w", err)
	}
	for _, key := range found {
		for _, t := range fresh[key.Order] {
			t.blocked = key.Stuck != nil && *key.Stuck < w.version(t)
			t.laterSent = key.Left != nil && *key.Left > w.version(t) && t.corrects == nil
		}
	}
	return nil
}
