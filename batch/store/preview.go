package store

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
)

const previewSQL = `
	select count(*) as events, count(distinct e.pedido_id) as orders, coalesce(min(e.posicao), 0) as first,
		coalesce(max(e.posicao), 0) as last, min(e.ocorrido_em) as first_at, max(e.ocorrido_em) as last_at,
		count(*) filter (where e.tipo = any($7)) as wanted
	from evento_arquivado e where` + query.InScope

// registeredSQL counts the known effects of a kind: those with the event's own key, and those with parts, which have an
// index.
const registeredSQL = `
	select count(*), count(*) filter (where estado = 'incerto') from (
		select f.estado from evento_arquivado e join efeito_aplicado f on f.chave = e.id || ':' || $7
		where` + query.InScope + `
		union all
		select f.estado from efeito_aplicado f join evento_arquivado e on e.id = f.evento_id
		where f.tipo_efeito = $7 and f.chave <> f.evento_id || ':' || f.tipo_efeito and` + query.InScope + `) r`

// extent describes the events of a scope.
type extent struct {
	Events, Orders, First, Last int64
	FirstAt, LastAt             *time.Time
	Wanted                      int64 // events that the handler takes
}

// Preview describes a replay before it is queued.
func (s *Store) Preview(ctx context.Context, q replay.Request) (replay.Preview, error) {
	q, err := s.complete(q)
	if err != nil {
		return replay.Preview{}, err
	}
	h, err := s.handlers.Get(q.Handler)
	if err != nil {
		return replay.Preview{}, err
	}
	first, last := query.Bounds(q.Scope)
	var found extent
	err = db.LongTx(ctx, s.pool, func(tx pgx.Tx) (err error) {
		found, err = db.One[extent](ctx, tx, previewSQL, append(query.ScopeArgs(q.Scope, first, last), h.Types())...)
		return err
	})
	if err != nil {
		return replay.Preview{}, fmt.Errorf("preview: %w", err)
	}
	q.Partitions = cmp.Or(q.Partitions, replay.DefaultPartitions)
	p := replay.Preview{
		Request: q, Events: found.Events, Orders: found.Orders, First: found.First, Last: found.Last,
		FirstAt: found.FirstAt, LastAt: found.LastAt,
		UTCFrom: query.InUTC(q.Scope).From, UTCTo: query.InUTC(q.Scope).To,
	}
	for _, kind := range h.Kinds() {
		rule, known := replay.RuleOf(s.rules, kind)
		k := replay.KindPreview{Kind: kind, Rule: rule, Wanted: found.Wanted}
		err := db.LongTx(ctx, s.pool, func(tx pgx.Tx) error {
			return tx.QueryRow(ctx, registeredSQL, append(query.ScopeArgs(q.Scope, first, last), kind)...).
				Scan(&k.Registered, &k.Uncertain)
		})
		if err != nil {
			return replay.Preview{}, fmt.Errorf("preview: effects %s: %w", kind, err)
		}
		if !known {
			p.Warnings = append(p.Warnings, message.UnknownKind(kind))
		}
		p.Kinds = append(p.Kinds, k)
	}
	switch {
	case p.Events == 0:
		p.Warnings = append(p.Warnings, message.NoEvents())
	case found.Wanted == 0:
		p.Warnings = append(p.Warnings, message.NoneTaken(h.Name(), h.Types()))
	}
	if former, _, err := s.FormerConsumer(ctx, h); err != nil {
		return replay.Preview{}, err
	} else if !former.IsZero() {
		p.Warnings = append(p.Warnings, former)
	}
	if q.Mode == replay.Apply {
		if p.Overlaps, err = s.overlaps(ctx, q.Handler, p.First, p.Last); err != nil {
			return replay.Preview{}, err
		}
		again, err := s.suppressedBefore(ctx, p.First, p.Last)
		if err != nil {
			return replay.Preview{}, err
		}
		p.Warnings = append(p.Warnings, again...)
		standing, err := s.codeStanding(ctx, s.pool, h.Name())
		if err != nil {
			return replay.Preview{}, fmt.Errorf("preview: %w", err)
		}
		if standing.Doubted {
			p.Warnings = append(p.Warnings, message.CodeInDoubt(h.Name()))
		}
	}
	return p, nil
}

// overlaps lists a handler's unfinished applies on positions of this range.
func (s *Store) overlaps(ctx context.Context, handler string, first, last int64) ([]string, error) {
	rows, err := s.pool.Query(ctx, `
		select id from reprocessamento
		where modo = 'aplicar' and estado in ('executando', 'pausado') and faixa && int8range($1, $2, '[]')
			and manipulador = $3
		order by id`, first, last, handler)
	if err != nil {
		return nil, fmt.Errorf("overlapping applies: %w", err)
	}
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

const earlierSQL = `
	select id, politica as policy from reprocessamento
	where modo = 'aplicar' and estado in ('concluido', 'parcial', 'cancelado') and faixa && int8range($1, $2, '[]')
	order by criado_em desc limit 100`

// suppressedBefore warns if an earlier apply over these positions suppressed a kind that would now be sent.
func (s *Store) suppressedBefore(ctx context.Context, first, last int64) ([]message.Message, error) {
	type apply struct {
		ID     string
		Policy map[string]replay.Rule
	}
	earlier, err := db.Collect(ctx, s.pool, pgx.RowToStructByName[apply], earlierSQL, first, last)
	if err != nil {
		return nil, fmt.Errorf("earlier applies: %w", err)
	}
	var warnings []message.Message
	for _, a := range earlier {
		for kind, now := range s.rules {
			before, ok := a.Policy[kind]
			if now.Mode == replay.ModeApply && now.StoredAs == "" && (!ok || before.Mode == replay.ModeSuppress) {
				warnings = append(warnings, message.SuppressedBefore(a.ID, kind))
			}
		}
	}
	return warnings, nil
}
