package past

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
)

// eventlessSQL tries the other spellings of a key only for the rows that lack its plain one.
var eventlessSQL = state.ParseSQL(`
	with suspect as materialized (
		select {{.KeyNames}} from {{.Name}} stored
		where {{.IsPresent "stored"}} and not exists (
			select from evento_arquivado where pedido_id = {{.PlainKey "stored"}} and tipo = any(@types::text[]))
	), eventless as materialized (
		select {{.PlainKey "stored"}} as key from suspect stored where not exists (
			select from evento_arquivado
			where pedido_id = {{.ArchivedKey "stored"}} and tipo = any(@types::text[]) offset 0))
	select (select count(*) from eventless), array(select key from eventless order by key limit 100)`, nil)

var countRowsSQL = state.ParseSQL(`select count(*) from {{.Name}} stored where {{.IsPresent "stored"}}`, nil)

// findRejecting looks for rejected messages that may be events of any key of a fold.
func (v *Verifier) findRejecting(ctx context.Context, h replay.Handler, report *Report) error {
	if h.State() == nil || !h.State().Fold {
		return nil
	}
	if err := v.Pool.QueryRow(ctx, "select "+archive.RejectingSourceSQL).Scan(&report.Rejecting); err != nil {
		return fmt.Errorf("look for rejected messages: %w", err)
	}
	return nil
}

// findEventless finds the rows that no comparison of events meets. The search costs a tenth of the whole command, so it
// is spared if the comparison has met as many rows as the table has.
func (v *Verifier) findEventless(ctx context.Context, h replay.Handler, s record.Scope, report *Report) error {
	isWholeArchive := s.From == nil && s.To == nil && s.FirstPos == nil && s.LastPos == nil &&
		len(s.Orders)+len(s.Types) == 0
	table, err := v.Reader.Table(ctx, h)
	if err != nil || table == nil || !isWholeArchive {
		return err
	}
	err = db.LongTx(ctx, v.Pool, func(tx pgx.Tx) error {
		var rows int64
		if err := tx.QueryRow(ctx, countRowsSQL(table)).Scan(&rows); err != nil || rows == report.rowsMet {
			return err
		}
		return tx.QueryRow(ctx, eventlessSQL(table), pgx.StrictNamedArgs{"types": h.Types()}).
			Scan(&report.EventlessN, &report.Eventless)
	})
	if err != nil {
		return fmt.Errorf("look for rows without an event: %w", err)
	}
	return nil
}
