package source

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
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

// absentInScopeSQL returns the indexes of the rows that would be in the scope, and that the archive lacks. Such a row
// has no position, so it is taken for one at the scope's first.
var absentInScopeSQL = `
	select today.ordinal - 1
	from unnest(@ids::text[], @times::timestamptz[]) with ordinality today(id, time, ordinal),
		lateral (select @scope_first::bigint as posicao, @type::text as tipo, today.id as pedido_id,
			today.time as ocorrido_em) event
	where` + scopesql.HasEvent + ` and not exists (select from evento_arquivado where id = today.id offset 0)`

// editedRows are the rows of a batch that differ from their archived events.
type editedRows struct {
	archived, today []replay.Event
	// stillThere counts the scope's events whose rows the batch has, edited or not.
	stillThere int64
}

// Edited reads an ordinary table again up to the cursor, and compares it with the archived events of a scope. For each
// batch, visit gets the number of rows read so far and the events that differ: first as they are archived, and then as
// the table has them today. It also gets the rows of the scope that came in behind the cursor, and so are not archived.
// The result counts the events whose rows are gone. For a log, Edited does nothing.
func (s *Source) Edited(ctx context.Context, scope record.Scope,
	visit func(read int64, archived, today, unarchived []replay.Event) error,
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
	err = s.rereadBatches(ctx, func(session *readSession, batch messageBatch) error {
		var edited editedRows
		var unarchived []replay.Event
		err := db.LongTx(ctx, s.pool, func(tx pgx.Tx) (err error) {
			edited, err = findEdited(ctx, tx, scope, batch)
			if err == nil {
				unarchived, err = session.findUnarchived(ctx, tx, scope, batch)
			}
			return err
		})
		if err != nil {
			return err
		}
		read += int64(len(batch.Messages))
		deleted -= edited.stillThere
		return visit(read, edited.archived, edited.today, unarchived)
	})
	return max(deleted, 0), err
}

func (b *messageBatch) idsAndTimes() (ids []string, times []time.Time) {
	for i := range b.Rows {
		ids = append(ids, string(b.Rows[i].ID))
		times = append(times, time.UnixMicro(b.Rows[i].At.Micros))
	}
	return ids, times
}

// findUnarchived returns the events that the rows of a scope would be, if neither the archive nor the rejects have
// them. A range of positions has no such rows.
func (s *readSession) findUnarchived(ctx context.Context, tx pgx.Tx, scope record.Scope, batch messageBatch) (
	[]replay.Event, error,
) {
	if isOfPositions := scope.From == nil && scope.FirstPos != nil; isOfPositions {
		return nil, nil
	}
	ids, times := batch.idsAndTimes()
	absent, err := db.Collect(ctx, tx, pgx.RowTo[int], absentInScopeSQL,
		scopesql.Args(scope, pgx.StrictNamedArgs{"ids": ids, "times": times, "type": s.config.Rows.Type}))
	if err != nil || len(absent) == 0 {
		return nil, err
	}
	_, isExcused, err := s.findDeviations(ctx, tx, batch)
	var unarchived []replay.Event
	for _, index := range absent {
		if row := &batch.Rows[index]; !isExcused[row.Line.Number] {
			unarchived = append(unarchived, replay.Event{
				// The handler tells the events of one call apart by their positions.
				Position: int64(index) + 1, ID: ids[index], Type: string(row.Kind), OrderID: string(row.Order),
				Version: 1, Payload: slices.Clone(row.Payload), OccurredAt: times[index],
			})
		}
	}
	return unarchived, err
}

func findEdited(ctx context.Context, tx pgx.Tx, scope record.Scope, batch messageBatch) (edited editedRows, err error) {
	ids, times := batch.idsAndTimes()
	var payloads []string
	for i := range batch.Rows {
		payloads = append(payloads, string(batch.Rows[i].Payload))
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
