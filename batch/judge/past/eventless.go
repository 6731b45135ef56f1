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
		where {{.IsPresent "stored"}} and not exists (select from evento_arquivado where pedido_id = {{.PlainKey "stored"}})
	), eventless as materialized (
		select {{.PlainKey "stored"}} as key from suspect stored where {{.ArchivedKey "stored"}} is null)
	select (select count(*) from eventless), array(select key from eventless order by key limit 100)`, nil)

// checkTable finds what no comparison of events can show: events that a fold may lack, and rows without an event. The
// search for those costs a tenth of the whole command. So it waits for a comparison that may show that there are none.
func (v *Verifier) checkTable(ctx context.Context, h replay.Handler, s record.Scope, report *Report) error {
	table, err := v.Reader.Table(ctx, h)
	if err != nil || table == nil {
		return err
	}
	if table.Folds() {
		if err := v.Pool.QueryRow(ctx, "select "+archive.RejectingSourceSQL).Scan(&report.Rejecting); err != nil {
			return fmt.Errorf("look for rejected messages: %w", err)
		}
	}
	isWholeArchive := s.From == nil && s.To == nil && s.FirstPos == nil && s.LastPos == nil &&
		len(s.Orders)+len(s.Types) == 0
	if !isWholeArchive {
		return nil
	}
	report.awaitsEventless, err = MayScanAllRows(ctx, v.Pool, table)
	if err != nil || report.awaitsEventless {
		return err
	}
	return v.findEventless(ctx, h, report)
}

func (v *Verifier) findEventless(ctx context.Context, h replay.Handler, report *Report) error {
	table, err := v.Reader.Table(ctx, h)
	if err == nil {
		err = db.LongTx(ctx, v.Pool, func(tx pgx.Tx) error {
			return tx.QueryRow(ctx, eventlessSQL(table)).Scan(&report.EventlessN, &report.Eventless)
		})
	}
	if err != nil {
		return fmt.Errorf("look for rows without an event: %w", err)
	}
	return nil
}
