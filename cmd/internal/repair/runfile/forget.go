package runfile

import (
	"context"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/schema/bilingual"
)

// Even a run that only shows a plan has to record its export, because the plan is made from the ledger. The export may
// be the wrong one, so this file lets a person take the record back until something is approved.

// tellOfForgetting prints how to take an export back, if this run has recorded one and has approved nothing since.
func (r *fileRun) tellOfForgetting() {
	seeded := r.session.Report.Seed
	hasRecordedSteps := seeded != nil && seeded.Applied && seeded.New+seeded.Settled > 0
	if hasRecordedSteps && !r.hasApprovedExport {
		out := r.session.Out
		out.Hint(out.S(bilingual.Text{
			"If the export was wrong, take it back before anything is approved:",
			"Se a exportação estava errada, retire-a antes que algo seja aprovado:",
		}), r.show.Command("--forget-sent"))
	}
}

func (r *fileRun) forgetExports(ctx context.Context) error {
	session := r.session
	var steps *int64
	err := session.Noted(ctx, func() error {
		return session.Pool.QueryRow(ctx, `select semeadura_desfaz($1, $2)`, r.file.Name, app.Origin(session.Version)).Scan(&steps)
	})
	switch {
	case err != nil:
		return bilingual.Errorf("take back the exports of %s: %w", "retirar as exportações de %s: %w", r.file.Name, err)
	case steps == nil:
		return bilingual.Errorf(
			"nothing was taken back: %s has recorded no export since it last approved or sent something",
			"nada foi retirado: %s não registrou nenhuma exportação desde que aprovou ou enviou algo pela última vez",
			r.file.Name).Because(record.ErrState)
	}
	session.Report.Outcome = "done"
	r.show.Report.Forgotten = steps
	session.Out.Line(bilingual.Text{
		"%s {step no longer counts|steps no longer count} as sent. Run the repair again, with the right export if there is one.",
		"%s {passo deixa de contar como enviado|passos deixam de contar como enviados}. Repita o reparo, com a exportação certa, se houver.",
	}, *steps)
	// The export may have made the account complete, which is no longer true. So a stored account is renewed.
	var hasAccount bool
	err = session.Pool.QueryRow(ctx, `select conta is not null from reparo where nome = $1`, r.file.Name).Scan(&hasAccount)
	if err != nil || !hasAccount {
		return err
	}
	if err := r.planner.SetAtRest(ctx, false); err != nil {
		return err
	}
	if err := r.planner.Read(ctx); err != nil {
		return err
	}
	return r.storeAccountAtStop(ctx)
}
