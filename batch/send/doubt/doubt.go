// Package doubt lists the effects that may have been sent without a record: after a restore, or before there was a
// ledger. It asks the handlers, so that nobody has to decide about an effect that no event wants. The database keeps
// the range too, and makes any other effect in it uncertain when something first tries to send it.
//
// # Without the configuration
//
// A host that lacks a handler has to doubt every kind of effect of that handler's events, because a deploy of the lost
// time may have added one. The types of those events come from the replays and processes of the last two days, or else
// from the effects of the newest events. If the host's own configuration sends nothing, all other types are in doubt
// too. The recovery is refused if the database knows only the name of a live consumer's handler, or no handler at all.
package doubt

import (
	"context"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/kinds"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/ledger"
)

// Any stands for every type of event, or every kind of effect, in a range whose effects are not listed.
const Any = ""

// Range selects events of one handler, with the kinds of effect that are in doubt for them.
type Range struct {
	Handler   replay.Handler
	Kinds     []string
	From, To  *time.Time // nil: without that end
	Positions *string    // an int8multirange; nil: any
	Types     []string   // none: all that the handler takes
	Orders    []string   // none: any
}

// KindsOf returns every kind that a handler may have sent. It may return one that it does not declare.
func KindsOf(h replay.Handler, all record.Handlers, rules map[string]record.Rule) []string {
	return slices.Concat(h.Kinds(), kinds.Unclaimed(h, all, rules))
}

func (r Range) types() []string {
	if len(r.Types) > 0 && slices.Contains(r.Handler.Types(), Any) {
		return r.Types
	}
	return slices.DeleteFunc(slices.Clone(r.Handler.Types()), func(t string) bool {
		return len(r.Types) > 0 && !slices.Contains(r.Types, t)
	})
}

// Pairs returns each type of event with each kind of effect, as the database stores them.
func (r Range) Pairs() (types, effects []string) {
	for _, t := range r.types() {
		for _, kind := range r.Kinds {
			types, effects = append(types, t), append(effects, kind)
		}
	}
	return types, effects
}

// Page has some effects of a range, whether or not the ledger knows them.
type Page struct{ Keys, Events, Kinds []string }

// Mark makes those effects uncertain that the ledger does not know, and returns their number. record is that of a seed;
// nil after a restore.
func (p Page) Mark(ctx context.Context, q db.Querier, record *int64) (marked int64, err error) {
	err = q.QueryRow(ctx, `select efeito_duvida_anota($1, $2, $3, $4)`, record, p.Keys, p.Events, p.Kinds).Scan(&marked)
	return marked, err
}

const (
	pageSize = 5000

	inPeriod = ` (@from::timestamptz is null or ocorrido_em >= @from) and (@to::timestamptz is null or ocorrido_em < @to)`
	ofOrders = ` and (coalesce(cardinality(@orders::text[]), 0) = 0 or pedido_id = any(@orders))`
	// spanSQL bounds the positions of a period and of orders, so that the pages do not read the whole archive.
	spanSQL = `
		select coalesce(int8multirange(int8range(min(posicao), max(posicao), '[]')), '{}')::text
		from (select posicao from evento_arquivado where` + inPeriod + ofOrders + ` offset 0) e having count(*) > 0`
	pageSQL = `
		select e.posicao from unnest(@positions::text::int8multirange * int8multirange(int8range(@after::bigint, null, '()'))) r,
			lateral (select posicao from evento_arquivado
				where posicao >= lower(r) and posicao < coalesce(upper(r), 9223372036854775807) and` + inPeriod + `
					and tipo = any(@types::text[])` + ofOrders + `
					and octet_length(id) between 1 and 512
				order by posicao limit @page) e
		order by 1 limit @page`
)

// Lister asks handlers for the effects of ranges.
type Lister struct {
	Pool   *pgxpool.Pool
	Reader *query.Reader
	Rules  map[string]record.Rule
}

// Each calls visit with each page of the effects that a range's events want, unless their rule would not send them.
// If the handler cannot run on this host, every event is taken to want every kind.
func (l Lister) Each(ctx context.Context, r Range, visit func(Page) error) error {
	if len(r.Kinds) == 0 {
		return nil
	}
	ask, mute := l.asker(ctx, r.Handler) // why the handler cannot be asked
	return l.pages(ctx, r, func(positions []int64) (err error) {
		var chunk []projection.Event
		if mute == nil {
			chunk, mute = ask(positions)
		}
		if mute != nil {
			if chunk, err = l.guess(ctx, r, positions); err != nil {
				return err
			}
		}
		return visit(l.wanted(r, chunk))
	})
}

// Results calls visit with each page of a range's events, with all that the handler makes of them, whatever the rules
// would send. It fails if the handler cannot run on this host.
func (l Lister) Results(ctx context.Context, r Range, visit func([]projection.Event) error) error {
	ask, err := l.asker(ctx, r.Handler)
	if err != nil {
		return err
	}
	return l.pages(ctx, r, func(positions []int64) error {
		chunk, err := ask(positions)
		if err != nil {
			return err
		}
		return visit(chunk)
	})
}

// asker returns a function that computes a handler's results for the events at some positions.
func (l Lister) asker(ctx context.Context, h replay.Handler) (func([]int64) ([]projection.Event, error), error) {
	table, err := l.Reader.Table(ctx, h)
	target := &write.Target{
		Mode: record.Apply, Handler: h, Table: table, Rules: l.Rules, Events: projection.NewReader(h, table),
	}
	writer := write.New(l.Pool, pageSize, slog.New(slog.DiscardHandler))
	return func(positions []int64) ([]projection.Event, error) {
		return writer.Recompute(ctx, target, positions, true)
	}, err
}

// pages calls visit with the positions of a range's events, a page at a time.
func (l Lister) pages(ctx context.Context, r Range, visit func(positions []int64) error) error {
	args := pgx.NamedArgs{
		"from": r.From, "to": r.To, "positions": r.Positions, "types": r.types(), "orders": r.Orders,
		"page": pageSize, "after": int64(math.MinInt64),
	}
	if r.Positions == nil {
		span, err := collect[string](ctx, l.Pool, spanSQL, args)
		if err != nil || len(span) == 0 {
			return err
		}
		args["positions"] = span[0]
	}
	for {
		positions, err := collect[int64](ctx, l.Pool, pageSQL, args)
		if err != nil || len(positions) == 0 {
			return err
		}
		if err := visit(positions); err != nil {
			return err
		}
		args["after"] = positions[len(positions)-1]
	}
}

func (l Lister) guess(ctx context.Context, r Range, positions []int64) ([]projection.Event, error) {
	ids, err := collect[string](ctx, l.Pool, `select id from evento_arquivado where posicao = any(@positions::bigint[])`,
		pgx.NamedArgs{"positions": positions})
	var every []replay.Wanted
	for _, kind := range r.Kinds {
		every = append(every, replay.Wanted{Kind: kind})
	}
	chunk := make([]projection.Event, len(ids))
	for i, id := range ids {
		chunk[i] = projection.Event{ID: id, Effects: every}
	}
	return chunk, err
}

func (l Lister) wanted(r Range, chunk []projection.Event) (page Page) {
	for i := range chunk {
		p := &chunk[i]
		for _, w := range p.Effects {
			kind := record.StoredKind(l.Rules, w.Kind)
			if !WouldLeave(l.Rules, kind, p) || !slices.Contains(r.Kinds, kind) {
				continue
			}
			page.Keys = append(page.Keys, ledger.PartKey(p.ID, kind, w.Part))
			page.Events, page.Kinds = append(page.Events, p.ID), append(page.Kinds, kind)
		}
	}
	return page
}

// WouldLeave reports whether the rule of a kind lets an event's effect be sent.
func WouldLeave(rules map[string]record.Rule, kind string, event *projection.Event) bool {
	rule, hasRule := rules[kind]
	isSuperseded := rule.When == record.WhenWritten && event.Overtaken
	return !isSuperseded && (!hasRule || rule.Mode == record.ModeApply)
}

func collect[T any](ctx context.Context, pool *pgxpool.Pool, sql string, args pgx.NamedArgs) (rows []T, err error) {
	err = db.LongTx(ctx, pool, func(tx pgx.Tx) (err error) {
		rows, err = db.Collect(ctx, tx, pgx.RowTo[T], sql, args)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("events in doubt: %w", err)
	}
	return rows, nil
}
