package lifecycle

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
)

var previewSQL = `
	select count(*) as events, count(distinct event.pedido_id) as orders, coalesce(min(event.posicao), 0) as first,
		coalesce(max(event.posicao), 0) as last, min(event.ocorrido_em) as first_at, max(event.ocorrido_em) as last_at,
		count(*) filter (where event.tipo = any(@types)) as wanted
	from evento_arquivado event where` + scopesql.HasEvent

// registeredSQL counts the known effects of a kind: those with the event's own key, and those with parts, which have an
// index.
var registeredSQL = `
	select count(*), count(*) filter (where estado = 'incerto') from (
		select entry.estado
		from evento_arquivado event join efeito_aplicado entry on entry.chave = event.id || ':' || @kind
		where` + scopesql.HasEvent + `
		union all
		select entry.estado from efeito_aplicado entry join evento_arquivado event on event.id = entry.evento_id
		where entry.tipo_efeito = @kind
			and entry.chave <> entry.evento_id || ':' || entry.tipo_efeito and` + scopesql.HasEvent + `) known`

// scopeExtent describes the events of a scope.
type scopeExtent struct {
	Events, Orders, First, Last int64
	FirstAt, LastAt             *time.Time
	// Wanted counts the events that the handler takes.
	Wanted int64
}

// Preview describes a replay before it is queued.
func (s Keeper) Preview(ctx context.Context, request record.Request) (record.Preview, error) {
	request, err := s.CompleteRequest(request)
	if err != nil {
		return record.Preview{}, err
	}
	handler, err := s.Handlers.Get(request.Handler)
	if err != nil {
		return record.Preview{}, err
	}
	var found scopeExtent
	err = db.LongTx(ctx, s.Pool, func(tx pgx.Tx) (err error) {
		found, err = db.One[scopeExtent](ctx, tx, previewSQL,
			scopesql.Args(request.Scope, pgx.StrictNamedArgs{"types": handler.Types()}))
		return err
	})
	if err != nil {
		return record.Preview{}, fmt.Errorf("preview: %w", err)
	}
	request.Partitions = cmp.Or(request.Partitions, record.DefaultPartitions)
	preview := record.Preview{
		Request: request, Events: found.Events, Orders: found.Orders, First: found.First, Last: found.Last,
		FirstAt: found.FirstAt, LastAt: found.LastAt,
		UTCFrom: query.InUTC(request.Scope).From, UTCTo: query.InUTC(request.Scope).To,
	}
	for _, kind := range handler.Kinds() {
		rule, known := record.RuleOf(s.Rules, kind)
		ofKind := record.KindPreview{Kind: kind, Rule: rule, Wanted: found.Wanted}
		err := db.LongTx(ctx, s.Pool, func(tx pgx.Tx) error {
			return tx.QueryRow(ctx, registeredSQL, scopesql.Args(request.Scope, pgx.StrictNamedArgs{"kind": kind})).
				Scan(&ofKind.Registered, &ofKind.Uncertain)
		})
		if err != nil {
			return record.Preview{}, fmt.Errorf("preview: effects %s: %w", kind, err)
		}
		if !known {
			preview.Warnings = append(preview.Warnings, message.UnknownKind(kind))
		}
		preview.Kinds = append(preview.Kinds, ofKind)
	}
	switch {
	case preview.Events == 0:
		preview.Warnings = append(preview.Warnings, message.NoEvents())
	case found.Wanted == 0:
		preview.Warnings = append(preview.Warnings, message.NoneTaken(handler.Name(), handler.Types()))
	}
	if former, _, err := s.FormerConsumer(ctx, handler); err != nil {
		return record.Preview{}, err
	} else if !former.IsZero() {
		preview.Warnings = append(preview.Warnings, former)
	}
	if request.Mode == record.Apply {
		preview.Overlaps, err = s.overlappingApplies(ctx, request.Handler, preview.First, preview.Last)
		if err != nil {
			return record.Preview{}, err
		}
		again, err := s.suppressedBefore(ctx, preview.First, preview.Last)
		if err != nil {
			return record.Preview{}, err
		}
		preview.Warnings = append(preview.Warnings, again...)
		standing, err := s.ReadCodeStanding(ctx, s.Pool, handler.Name())
		if err != nil {
			return record.Preview{}, fmt.Errorf("preview: %w", err)
		}
		if standing.Doubted {
			preview.Warnings = append(preview.Warnings, message.CodeInDoubt(handler.Name()))
		}
	}
	return preview, nil
}

const overlappingSQL = `
		select id from reprocessamento
		where modo = 'aplicar' and estado in ('executando', 'pausado') and faixa && int8range(@first, @last, '[]')
			and manipulador = @handler
		order by id`

// overlappingApplies lists a handler's unfinished applies on positions of this range.
func (s Keeper) overlappingApplies(ctx context.Context, handler string, first, last int64) ([]string, error) {
	rows, err := s.Pool.Query(ctx, overlappingSQL,
		pgx.StrictNamedArgs{"first": first, "last": last, "handler": handler})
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
func (s Keeper) suppressedBefore(ctx context.Context, first, last int64) ([]message.Message, error) {
	type earlierApply struct {
		ID     string
		Policy map[string]record.Rule
	}
	earlier, err := db.Collect(ctx, s.Pool, pgx.RowToStructByName[earlierApply], earlierSQL, first, last)
	if err != nil {
		return nil, fmt.Errorf("earlier applies: %w", err)
	}
	var warnings []message.Message
	for _, other := range earlier {
		for kind, now := range s.Rules {
			before, ok := other.Policy[kind]
			wasSuppressed := !ok || before.Mode == record.ModeSuppress
			if now.Mode == record.ModeApply && now.StoredAs == "" && wasSuppressed {
				warnings = append(warnings, message.SuppressedBefore(other.ID, kind))
			}
		}
	}
	return warnings, nil
}
