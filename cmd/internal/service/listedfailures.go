package service

import (
	"context"
	"errors"
	"path/filepath"
	"slices"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	noteReceiptsSQL = `
		select efeito_falha_listada(array_agg("Key"), array_agg("Receipt"))
		from jsonb_to_recordset($1) line("Key" text, "Receipt" text)`

	// reopenSQL asks once about each failed receipt. An earlier release has not noted the receipt, so its question
	// stands for all failures that were known by then. No failure is sure here, because nobody has named the columns by
	// which it was matched.
	reopenSQL = `
		select semeadura_reabre(semeadura_registra(@note, '', @origin), json_agg(json_build_object(
			'chave', "Key", 'vista', "Version", 'certa', false, 'saida', "Time", 'linha', "Place", 'recibo', "Receipt")),
			@corrections)
		from jsonb_to_recordset(@lines) line("Key" text, "Version" timestamptz, "Place" text, "Time" timestamptz, "Receipt" text)
		where not exists (select from efeito_ocorrencia asked
			where chave = "Key" and tipo = 'falhou-depois' and (resposta ->> 'recibo' = "Receipt"
				or not resposta ? 'recibo' and (resposta ->> 'saida')::timestamptz >= "Time"))
		having count(*) > 0`
)

// NoteFailures tells the ledger of the failures that a list shows, and returns how many effects that has put before a
// reviewer again. It sends and decides nothing.
func (d Service) NoteFailures(ctx context.Context, failures match.Failures, note string) (reopened int64, err error) {
	if len(failures.OfOpen) > 0 {
		if _, err := d.App.Pool.Exec(ctx, noteReceiptsSQL, db.JSON(failures.OfOpen)); err != nil {
			return 0, bilingual.Errorf("record the receipts of failed lines: %w",
				"registrar os recibos das linhas que falharam: %w", err)
		}
	}
	lines := slices.Concat(failures.OfDone, failures.MadeUpFor)
	if len(lines) == 0 {
		return 0, nil
	}
	err = d.App.Pool.QueryRow(ctx, reopenSQL, pgx.StrictNamedArgs{
		"note": note, "origin": app.Origin(d.App.Version), "lines": db.JSON(lines),
		"corrections": db.JSON(record.Corrections(d.App.Config.Rules())),
	}).Scan(&reopened)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return 0, bilingual.Errorf("put failed effects before a reviewer: %w",
			"levar a um revisor os efeitos que falharam: %w", err)
	}
	return reopened, nil
}

// NoteFailuresIfAllowed is for a person who may go on to resend an effect without deciding anything by the list.
// Without a reviewer's rights they can do neither, and may still look at the list.
func (d Service) NoteFailuresIfAllowed(ctx context.Context, preview match.Preview) (reopened int64, err error) {
	reopened, err = d.NoteFailures(ctx, preview.Failures, "the provider's list "+filepath.Base(preview.File))
	if refusal, is := errors.AsType[*pgconn.PgError](err); is && refusal.Code == pgerrcode.InsufficientPrivilege {
		return 0, nil
	}
	return reopened, err
}

// isFailedReceiptSQL takes the receipt alone, or as a member of the provider's answer.
const isFailedReceiptSQL = `
	select exists (select from efeito_ocorrencia, lateral (select resposta ->> 'recibo') failed(receipt)
		where chave = @key and tipo in ('falha-listada', 'falhou-depois') and failed.receipt <> ''
			and (btrim(@receipt::text, ' "<>') = failed.receipt or strpos(@receipt, to_json(failed.receipt)::text) > 0))`

// WarnOfFailedReceipt tells a reviewer who confirms an effect with a receipt that a list has shown as failed. The
// reviewer may know better than the list, so the decision stands.
func (d Service) WarnOfFailedReceipt(ctx context.Context, key, receipt string) error {
	var hasFailed bool
	err := d.App.Pool.QueryRow(ctx, isFailedReceiptSQL, pgx.StrictNamedArgs{"key": key, "receipt": receipt}).
		Scan(&hasFailed)
	if hasFailed {
		d.App.Tell(bilingual.Errorf(
			"warning: the provider's list has shown the receipt %s as failed, and a confirmed effect is never sent again. "+
				`If nothing has made up for it, take the confirmation back with "reprise review undo"`,
			"atenção: a lista do provedor mostrou o recibo %s como falho, e um efeito confirmado nunca é reenviado. "+
				`Se nada o compensou, desfaça a confirmação com "reprise review undo"`, receipt))
	}
	return err
}
