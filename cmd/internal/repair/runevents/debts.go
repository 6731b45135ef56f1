package runevents

import (
	"cmp"
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/schema/bilingual"
)

// The proof asks the same handler as the apply does, so it cannot see an effect that the handler has stopped wanting.
// This file names such effects from the record and the ledger.

// nameOwed notes the approved effects of the scope that no run is going to send.
func (r *repairing) nameOwed(ctx context.Context, last record.Replay) error {
	var owed repair.Keys
	err := db.LongTx(ctx, r.Pool, func(tx pgx.Tx) (err error) {
		owed, err = repair.Owed(ctx, tx, last)
		return err
	})
	if err != nil || owed.Count == 0 {
		return err
	}
	h, err := r.Handler(last.Handler)
	if err != nil {
		return err
	}
	groupsEvents, err := repair.ReadsOtherEvents(ctx, h)
	advice := bilingual.Text{
		"%s approved {effect was|effects were} never sent: %s. If the handler should still return {it|them}, mend its " +
			`tables or its query, and run this command again. Otherwise decide with "reprise review resend --owed", which ` +
			`sends what was approved, or "reprise review discard --owed".`,
		"%s {efeito aprovado nunca foi enviado|efeitos aprovados nunca foram enviados}: %s. Se o manipulador ainda deveria " +
			`{devolvê-lo|devolvê-los}, corrija as tabelas ou a consulta dele, e repita este comando. Senão, decida com ` +
			`"reprise review resend --owed", que envia o que foi aprovado, ou "reprise review discard --owed".`,
	}
	if groupsEvents {
		advice[0] += " The query groups events, so check before a resend that no other effect has covered the same rows."
		advice[1] += " A consulta agrupa eventos; antes de reenviar, confira se nenhum outro efeito cobriu as mesmas linhas."
	}
	r.NeedKeys(needs.Owed, owed, "reprise effects --outcome owed", advice)
	return err
}

// sendResends sends the effects of the scope that were resent or given back and that no plan has, or names them.
func (r *repairing) sendResends(ctx context.Context, last record.Replay) error {
	released, err := repair.Unsettled(ctx, r.Pool, last, repair.Free)
	if err == nil && released.Count > 0 && r.facts.MayAct() && r.facts.MaySend && !repair.IsUnfinished(last) {
		if err := r.sweepLedger(ctx); err != nil {
			return err
		}
		released, err = repair.Unsettled(ctx, r.Pool, last, repair.Free)
	}
	if !repair.IsUnfinished(last) {
		r.NeedKeys(needs.Resend, released, "reprise sweep", bilingual.Text{
			"%s {effect was|effects were} resent or given back, and {has|have} not left yet: %s. A runner with the " +
				"configuration that the status names sends {it|them}. Then run this command again.",
			"%s {efeito reenviado ou devolvido ainda não saiu|efeitos reenviados ou devolvidos ainda não saíram}: %s. Um " +
				"executor com a configuração que o status indica {o|os} envia. Depois repita este comando.",
		})
	}
	return err
}

// nameUndecided notes the uncertain and refused effects of the scope that the handler no longer returns. Neither the
// last replay nor the proof has met them.
func (r *repairing) nameUndecided(ctx context.Context, last record.Replay) error {
	for _, outcome := range []repair.OpenOutcome{repair.Uncertain, repair.Refused} {
		if r.Report.Needs.Has(needs.Kind(outcome)) {
			continue
		}
		undecided, err := repair.Unsettled(ctx, r.Pool, last, outcome)
		if err != nil {
			return err
		}
		r.NeedKeys(needs.Kind(outcome), undecided, "reprise effects --outcome "+string(outcome), bilingual.Text{
			`%s {effect|effects} of an earlier apply still {waits|wait} for a decision: %s. Decide with "reprise review ` +
				`decide", then run this command again.`,
			`%s {efeito de uma aplicação anterior ainda espera|efeitos de uma aplicação anterior ainda esperam} uma decisão: ` +
				`%s. Decida com "reprise review decide", e depois repita este comando.`,
		})
	}
	return nil
}

// nameUnproven notes what the proof has found beside the differences that a replay could mend.
func (r *repairing) nameUnproven(ctx context.Context, proof past.Report, last record.Replay) error {
	var refused int64
	for _, counted := range proof.Effects {
		refused += counted.Refused
	}
	// Another host may have withdrawn a refused effect, and no list of refusals has it then. The proof still counts it,
	// because the handler wants it.
	if refused > 0 && !r.Report.Needs.Has(needs.Refused) {
		r.Need(needs.Refused, refused, "reprise effects --outcome refused --replay "+last.ID, bilingual.Text{
			`%s {effect was|effects were} refused; name {it|them} to "reprise review resend" or "reprise review discard".`,
			`%s {efeito foi recusado|efeitos foram recusados}; {informe-o|informe-os} a "reprise review resend" ou ` +
				`"reprise review discard".`,
		}, refused)
	}
	if proof.SkippedN > 0 {
		r.Need(needs.SkippedRows, proof.SkippedN, "", bilingual.Text{
			"%s {row keeps|rows keep} the values of an event that the handler now skips, which no replay can mend. " +
				"Have the handler return the right state or a deletion for that event, or edit the rows as the proof " +
				`shows. "reprise override add KEY --member COLUMN" keeps a row as it is. Then run this command again.`,
			"%s {linha mantém|linhas mantêm} os valores de um evento que o manipulador agora ignora, o que nenhum replay " +
				"corrige. Faça o manipulador devolver o estado certo ou uma exclusão para esse evento, ou edite as linhas " +
				`como a prova mostra. "reprise override add CHAVE --member COLUNA" mantém uma linha como está. Depois ` +
				"repita este comando.",
		}, proof.SkippedN)
	}
	return r.nameRestated(ctx, proof.Restated)
}

// nameRestated notes the effects that ran under another text of their statement, or before a change of its functions.
func (r *repairing) nameRestated(ctx context.Context, byText []record.Restated) error {
	return db.LongTx(ctx, r.Pool, func(tx pgx.Tx) error {
		byFunction, err := r.history.RanOtherFunctions(ctx, tx, r.functions)
		if err != nil {
			return err
		}
		byFunction = slices.DeleteFunc(byFunction, func(found record.Restated) bool {
			isSame := func(other record.Restated) bool { return other.Apply == found.Apply && other.Kind == found.Kind }
			return slices.ContainsFunc(byText, isSame)
		})
		all := slices.Concat(byText, byFunction)
		for _, restated := range all {
			r.NeedKeys(needs.OtherStatement, repair.Keys{Count: restated.Effects, First: restated.Keys},
				"reprise replay acknowledge "+restated.Apply+" --note TEXT", session.OtherStatementAdvice)
		}
		// A run that only shows a plan may have a draft of the configuration, so a changed statement is not recorded
		// for the status. A changed function is, because it is in the database already.
		if !r.facts.MayAct() && len(byFunction) == 0 {
			return nil
		}
		return repair.NoteRestated(ctx, tx, r.Name, all)
	})
}

// nameLeftOut notes that the proof finds differences while an approval has left a part out.
func (r *repairing) nameLeftOut(ctx context.Context, apply record.Replay) error {
	// This run may have resumed an apply, and then it has no plan with the name of the warning.
	plain, err := r.Opened.PreviewOf(ctx, record.Approval{Simulation: cmp.Or(apply.Simulation, apply.ID)})
	if err != nil {
		return err
	}
	if len(plain.Questions) > 0 && apply.Mode == record.Apply {
		question := plain.Questions[0]
		r.Need(needs.LeftOut, question.Keys.Count, "", bilingual.Text{
			"A warning holds back %s. To let that go, run this command with --accept %s. If it needs nothing: " +
				"reprise replay acknowledge %s --note TEXT",
			"Um aviso retém %s. Para liberar isso, execute este comando com --accept %s. Se não precisa de nada: " +
				"reprise replay acknowledge %s --note TEXTO",
		}, question.Keys.String(), question.Name, apply.ID)
		return nil
	}
	r.Need(needs.LeftOut, 0, "reprise effects --outcome owed --reason excluido", bilingual.Text{
		`The proof still finds differences, and an approval has left a part out. If that part needs nothing, close its ` +
			`effects with "reprise review discard --owed --all --reason 'left out'", and keep its rows with "reprise ` +
			`override add". To repair a key after all, run this command with --order KEY; for a kind, use ` +
			`"reprise replay approve".`,
		`A prova ainda encontra diferenças, e uma aprovação deixou uma parte de fora. Se essa parte não precisa de nada, ` +
			`feche os efeitos com "reprise review discard --owed --all --reason excluido", e mantenha as linhas com ` +
			`"reprise override add". Para reparar uma chave afinal, execute este comando com --order CHAVE; para um ` +
			`tipo, use "reprise replay approve".`,
	})
	return nil
}
