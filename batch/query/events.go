package query

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

const eventColumns = `
	posicao as position, id, tipo as type, pedido_id as order_id, versao as version, payload,
	case when isfinite(ocorrido_em) then ocorrido_em else 'epoch' end as occurred_at, metadados_origem as metadata`

// Event reads an archived event by its id.
func (s *Reader) Event(ctx context.Context, id string) (replay.Event, error) {
	ev, err := readEvent(ctx, s.pool, id)
	if db.IsNoRows(err) {
		return ev, message.Refuse(message.EventNotFound(id), record.ErrNotFound)
	}
	return ev, err
}

const (
	historyPage = 1000 // events
	historySQL  = `select ` + eventColumns + `
	from evento_arquivado where pedido_id = $1 and ($2::bigint is null or versao > $2) order by versao limit $3`
)

// OrderHistoryPages gives all archived events of an order, oldest version first, and no page is empty. No statement is
// open while visit runs, so visit may wait for a person.
func (s *Reader) OrderHistoryPages(ctx context.Context, order string, visit func([]replay.Event) error) error {
	for after := (*int64)(nil); ; {
		page, err := db.Collect(ctx, s.pool, pgx.RowToStructByName[replay.Event], historySQL, order, after, historyPage)
		if err != nil {
			return fmt.Errorf("history of order %s: %w", order, err)
		}
		if len(page) == 0 {
			return nil
		}
		after = new(page[len(page)-1].Version)
		if err := visit(page); err != nil || len(page) < historyPage {
			return err
		}
	}
}

// EventsUpTo returns the events that lead an order from one version to another, without a limit.
func (s *Reader) EventsUpTo(ctx context.Context, order string, after, version int64) ([]replay.Event, error) {
	events, err := db.Collect(ctx, s.pool, pgx.RowToStructByName[replay.Event], `select `+eventColumns+
		` from evento_arquivado where pedido_id = $1 and versao > $2 and versao <= $3 order by versao`, order, after, version)
	if err != nil {
		return nil, fmt.Errorf("events of order %s: %w", order, err)
	}
	return events, nil
}

// readEvent reads one event by its id.
func readEvent(ctx context.Context, q db.Querier, id string) (replay.Event, error) {
	ev, err := db.One[replay.Event](ctx, q, `select `+eventColumns+` from evento_arquivado where id = $1`, id)
	if err != nil {
		return replay.Event{}, bilingual.Errorf("event %s: %w", "evento %s: %w", id, err)
	}
	return ev, nil
}
