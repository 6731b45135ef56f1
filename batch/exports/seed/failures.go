package seed

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/failpoint"
)

// A provider may accept a message that fails later. An export that shows this puts the effect before a reviewer again,
// who may resend the sure failures in bulk.
const (
	stageFailuresSQL = `
		insert into semeadura_reaberta select * from jsonb_populate_recordset(null::semeadura_reaberta, $1::jsonb)
		on conflict do nothing`
	stageReceiptsSQL = `
		insert into semeadura_listada select * from unnest(@keys::text[], @receipts::text[]) on conflict do nothing`

	// doubtRestoredSQL takes no failure for sure if a restore has come since the effect's last record. The failure may
	// have been reported and made up for in the time that the restore has lost.
	doubtRestoredSQL = `
		update semeadura_reaberta set is_sure = false
		where is_sure and version < (select max(criado_em) from efeito_revisao where decisao = 'recuperar')`

	listedPageSQL = `
		select array_agg(chave), array_agg(recibo), max(chave) from semeadura_listada
		where chave in (select distinct chave from semeadura_listada where chave > @after order by chave limit @size)
		having count(*) > 0`

	reopenedPageSQL = `
		select json_agg(page order by chave)::text, max(chave)
		from (select chave, version as vista, is_sure as certa, saida, recibo,
				coalesce((@files::text[])[arquivo + 1] || ':' || linha, 'an export') as linha
			from semeadura_reaberta where chave > @after order by chave limit @size) page
		having count(*) > 0`
)

// stageFailures stages the done effects that a failed message may be of, and the failed receipts of the open ones. It
// reports whether any failure resembles a done effect.
func (m *logSeed) stageFailures(ctx context.Context) (resembles bool, err error) {
	failures, resembles := m.judgment.LateFailures()
	rows := []map[string]any{}
	for _, failure := range failures {
		row := map[string]any{
			"chave": failure.Effect.Key, "version": failure.Effect.Entry.Version, "is_sure": failure.IsSure,
			"saida": failure.Until.Time(), "arquivo": failure.Line.File, "linha": failure.Line.Number,
		}
		if failure.Receipt != "" {
			row["recibo"] = failure.Receipt
		}
		rows = append(rows, row)
	}
	if _, err := m.stage.tx.Exec(ctx, stageFailuresSQL, db.JSON(rows)); err != nil {
		return false, err
	}
	var keys, receipts []string
	for _, failed := range m.judgment.FailedReceipts() {
		keys = append(keys, failed.Effect.Key)
		receipts = append(receipts, failed.Receipt)
	}
	staged, err := m.stage.tx.Exec(ctx, stageReceiptsSQL, pgx.StrictNamedArgs{"keys": keys, "receipts": receipts})
	m.report.FailedReceipts += staged.RowsAffected()
	return resembles, err
}

// judgeFailures settles which of the staged failures are sure, and tells the report how many done effects go back to
// review.
func (s *stage) judgeFailures(ctx context.Context, report *Report) error {
	if _, err := s.tx.Exec(ctx, doubtRestoredSQL); err != nil {
		return err
	}
	const countSQL = `select count(*) filter (where is_sure), count(*) filter (where not is_sure) from semeadura_reaberta`
	return s.tx.QueryRow(ctx, countSQL).Scan(&report.FailedLater, &report.MayHaveFailed)
}

// reopenFailures makes the staged effects uncertain in the ledger.
func (o *Options) reopenFailures(ctx context.Context, pool *pgxpool.Pool, s *stage, seedID *int64) error {
	corrections := db.JSON(record.Corrections(o.Rules))
	for after := ""; ; {
		var page string
		err := s.tx.QueryRow(ctx, reopenedPageSQL, pgx.StrictNamedArgs{"files": o.Files, "after": after, "size": atOnce}).
			Scan(&page, &after)
		if errors.Is(err, pgx.ErrNoRows) {
			return nil
		}
		if err == nil {
			_, err = pool.Exec(ctx, `select semeadura_reabre($1, $2::text::json, $3::jsonb)`, seedID, page, corrections)
		}
		if err != nil {
			return fmt.Errorf("put failed effects before a reviewer: %w", err)
		}
		failpoint.Hit(failpoint.MidSeed)
	}
}

// noteListedFailures gives the staged receipts to the ledger.
func (s *stage) noteListedFailures(ctx context.Context, pool *pgxpool.Pool) error {
	for after := ""; ; {
		var keys, receipts []string
		err := s.tx.QueryRow(ctx, listedPageSQL, pgx.StrictNamedArgs{"after": after, "size": atOnce}).
			Scan(&keys, &receipts, &after)
		if errors.Is(err, pgx.ErrNoRows) {
			return nil
		}
		if err == nil {
			_, err = pool.Exec(ctx, `select efeito_falha_listada($1, $2)`, keys, receipts)
		}
		if err != nil {
			return fmt.Errorf("record the receipts of failed messages: %w", err)
		}
	}
}
