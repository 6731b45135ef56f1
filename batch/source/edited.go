package source

import (
	"context"
	"encoding/json"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/scopesql"
	"reprise.dev/reprise/batch/replay"
)

// rowsInScopeSQL returns the archived events of some rows, with the index of each row. A row counts if it is in the
// scope by its archived time, or by the time that it has today. The archived payload is null if the row has not
// changed. An erased or purged event has nothing to compare.
var rowsInScopeSQL = `
	select today.ordinal - 1, scoped.archived, event.posicao, event.id, event.tipo, event.pedido_id, event.versao,
		case when event.payload <> today.payload::jsonb or event.ocorrido_em <> today.time
			then event.payload::text end,
		event.ocorrido_em
	from unnest(@ids::text[], @payloads::text[], @times::timestamptz[])
			with ordinality today(id, payload, time, ordinal),
		lateral (select * from evento_arquivado where id = today.id offset 0) event,
		lateral (select (` + scopesql.HasEvent + `) as archived, (
			select ` + scopesql.HasEvent + `
			from (select event.posicao, event.tipo, event.pedido_id, today.time as ocorrido_em) event
		) as present) scoped
	where (scoped.archived or scoped.present) and event.payload <> expurgo_marca()`

var archivedInScopeSQL = `
	select count(*) from evento_arquivado event
	where event.tipo = @type and event.payload <> expurgo_marca() and` + scopesql.HasEvent

// editedRows are the rows of a batch that differ from their archived events.
type editedRows struct {
	archived, today []replay.Event
	// stillThere counts the scope's events whose rows the batch has, edited or not.
	stillThere int64
}

// Edited reads an ordinary table again, and compares it with the archived events of a scope. For each batch, visit gets
// the number of rows read so far and the events that differ: first as they are archived, and then as the table has them
// today. The result counts the events whose rows are gone. For a log, Edited does nothing.
func (s *Source) Edited(ctx context.Context, scope replay.Scope,
	visit func(read int64, archived, today []replay.Event) error,
) (deleted int64, err error) {
	if !s.config.isOrdinaryTable() {
		return 0, nil
	}
	err = db.LongTx(ctx, s.pool, func(tx pgx.Tx) error {
		args := scopesql.Args(scope, pgx.StrictNamedArgs{"type": s.config.Rows.Type})
		return tx.QueryRow(ctx, archivedInScopeSQL, args).Scan(&deleted)
	})
	if err != nil {
		return 0, err
	}
	var read int64
	err = s.rereadBatches(ctx, func(_ *readSession, batch messageBatch) error {
		var edited editedRows
		err := db.LongTx(ctx, s.pool, func(tx pgx.Tx) (err error) {
			edited, err = findEdited(ctx, tx, scope, batch)
			return err
		})
		if err != nil {
			return err
		}
		read += int64(len(batch.Messages))
		deleted -= edited.stillThere
		return visit(read, edited.archived, edited.today)
	})
	return max(deleted, 0), err
}

func findEdited(ctx context.Context, tx pgx.Tx, scope replay.Scope, batch messageBatch) (edited editedRows, err error) {
	var ids, payloads []string
	var times []time.Time
	for i := range batch.Rows {
		row := &batch.Rows[i]
		ids = append(ids, string(row.ID))
		payloads = append(payloads, string(row.Payload))
		times = append(times, time.UnixMicro(row.At.Micros))
	}
	rows, err := tx.Query(ctx, rowsInScopeSQL,
		scopesql.Args(scope, pgx.StrictNamedArgs{"ids": ids, "payloads": payloads, "times": times}))
	if err != nil {
		return edited, err
	}
	var index int
	var wasInScope bool
	var event replay.Event
	var archivedPayload *string
	columns := []any{
		&index, &wasInScope, &event.Position, &event.ID, &event.Type, &event.OrderID, &event.Version, &archivedPayload,
		&event.OccurredAt,
	}
	_, err = pgx.ForEachRow(rows, columns, func() error {
		if wasInScope {
			edited.stillThere++
		}
		if archivedPayload != nil {
			event.Payload = json.RawMessage(*archivedPayload)
			edited.archived = append(edited.archived, event)
			event.Payload = json.RawMessage(payloads[index])
			event.OccurredAt = times[index]
			edited.today = append(edited.today, event)
		}
		return nil
	})
	return edited, err
}
