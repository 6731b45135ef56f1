package runevents

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema/bilingual"
)

// prove compares the scope with state and ledger, and notes what is still open. last is the newest replay.
func (r *repairing) prove(ctx context.Context, last record.Replay) error {
	h, err := r.Handler(last.Handler)
	if err != nil {
		return err
	}
	before := len(r.Report.Needs)
	if err := r.sendResends(ctx, last); err != nil {
		return err
	}
	began := time.Now()
	proof, err := service.Verify(ctx, r.App, h, last.Scope, "")
	if err != nil {
		return err
	}
	r.Report.Proof = &proof
	r.Heading(bilingual.Text{"Proof", "Prova"})
	if r.Verbose || !proof.OK() {
		err = r.Out.Verified(proof, h, time.Since(began))
	} else {
		withoutVersions := proof
		withoutVersions.Comparison.Versions = nil // A repair is not about deploys.
		err = r.Out.Proof(withoutVersions, h)
	}
	if err != nil {
		return err
	}
	if err := r.nameUnsettled(ctx, last); err != nil {
		return err
	}
	if err := r.nameUndecided(ctx, last); err != nil {
		return err
	}
	if err := r.nameOwed(ctx, last); err != nil {
		return err
	}
	if _, err := r.nameDrift(ctx, last); err != nil {
		return err
	}
	isExplained, differences := len(r.Report.Needs) > before, proof.Comparison.Differences
	switch {
	case repair.IsUnfinished(last) || last.State != record.Done && !isExplained:
		r.Need(needs.Unfinished, 0, "reprise replay show "+last.ID, bilingual.Text{
			"%s has not done everything. Once the cause is gone, run this command again.",
			"%s não fez tudo. Quando a causa acabar, repita este comando.",
		}, last.ID)
	case !r.leftOut().IsZero() && (proof.WrongN > 0 || !isExplained && differences.Repairable(last.Rules)):
		if err := r.nameLeftOut(ctx, last); err != nil {
			return err
		}
	case proof.OK() && !isExplained && differences.Repairable(last.Rules):
		r.Need(needs.Proof, 0, "", bilingual.Text{
			"The proof above still finds differences. Run this command again to plan their repair.",
			"A prova acima ainda encontra diferenças. Repita este comando para planejar o reparo delas.",
		})
	case !proof.OK():
		r.Need(needs.Proof, 0, "", bilingual.Text{
			"The proof above still finds differences.", "A prova acima ainda encontra diferenças.",
		})
	case !isExplained && differences.OtherValue+differences.Unwanted > 0:
		r.Need(needs.Uncorrected, differences.OtherValue+differences.Unwanted, "", bilingual.Text{
			"%s {effect was|effects were} sent with another value, or {is|are} not wanted. If the handler reads rows " +
				"that were mended since, take those from the event's payload. If it is right, give the kind a " +
				"correction or a retraction; for a statement, that needs a statement of its own. Then run this command again.",
			"%s {efeito saiu|efeitos saíram} com outro valor, ou não {é desejado|são desejados}. Se o manipulador lê " +
				"linhas que foram corrigidas depois, tire-as do payload do evento. Se ele está certo, dê ao tipo uma " +
				"correction ou uma retraction; para um comando, isso exige um comando próprio. Depois repita este comando.",
		}, differences.OtherValue+differences.Unwanted)
	}
	r.nameUnplanned()
	if err := r.nameUnproven(ctx, proof, last); err != nil {
		return err
	}
	if err := r.nameSeededDoubts(ctx); err != nil {
		return err
	}
	return r.nameUnread(ctx, last.Scope)
}

// leftOut returns what this run has left out of its scope.
func (r *repairing) leftOut() record.Exclusion {
	if r.Report.Plan != nil {
		return r.Report.Plan.LeftOut
	}
	return r.history.LeftOut
}

const seededDoubtsSQL = `
	select count(*) from efeito_aplicado
	where estado = 'incerto' and tipo_efeito = any($1::text[]) and starts_with(execucao_id, 'semeadura/')`

// nameSeededDoubts notes the effects outside the scope that the files have made uncertain.
func (r *repairing) nameSeededDoubts(ctx context.Context) error {
	if r.Report.Needs.Has(needs.Uncertain) || r.Report.Seed == nil || r.Report.Seed.Reviews() == 0 {
		return nil
	}
	var n int64
	err := r.Pool.QueryRow(ctx, seededDoubtsSQL, r.Report.Seed.Kinds).Scan(&n)
	if n > 0 {
		r.Need(needs.Uncertain, n, "reprise review list", bilingual.Text{
			"By the files, %s {effect|effects} outside the scope may have been sent.",
			"Pelos arquivos, %s {efeito fora do escopo pode ter sido enviado|efeitos fora do escopo podem ter sido enviados}.",
		}, n)
	}
	return err
}

// nameUnread notes the sources that may have more events for a window or an order. The proof knows only the archive.
func (r *repairing) nameUnread(ctx context.Context, scope record.Scope) error {
	if isOfPositions := scope.From == nil && scope.FirstPos != nil; isOfPositions {
		return nil
	}
	unread, err := repair.UnreadSources(ctx, r.Pool, slices.Collect(maps.Keys(r.Config.Sources)), r.began)
	for _, name := range unread {
		r.Need(needs.UnreadSource, 0, "reprise source pull "+shellword.Quote(name), bilingual.Text{
			"Source %s could not be read to its end, so events may be missing. Once it can, run this command again.",
			"A fonte %s não pôde ser lida até o fim, e podem faltar eventos. Quando puder, repita este comando.",
		}, name)
	}
	return err
}

// nameDrift notes a handler whose results have changed under its own apply. Such a handler may drop the remaining
// effects of an event, and a later run would correct or retract what is right.
func (r *repairing) nameDrift(ctx context.Context, apply record.Replay) (hasDrifted bool, err error) {
	if apply.Mode != record.Apply {
		return false, nil
	}
	key, err := r.drifted(ctx, apply)
	if key != "" {
		r.Need(needs.DriftingHandler, 0, "", bilingual.Text{
			"The handler no longer returns %s as it was sent, so it may also lose effects that are still owed. Does it " +
				"read a value that the repair changes? Take that from the event's payload, or, if the row has changed " +
				"since it was archived, from a table that the repair leaves alone. Then run this command again.",
			"O manipulador não devolve mais %s como foi enviado, e pode perder também efeitos ainda devidos. Ele lê um " +
				"valor que o reparo altera? Tire-o do payload do evento ou, se a linha mudou desde que foi arquivada, " +
				"de uma tabela que o reparo não altera. Depois repita este comando.",
		}, key)
	}
	return key != "", err
}

func (r *repairing) drifted(ctx context.Context, apply record.Replay) (key string, err error) {
	h, err := r.Handler(apply.Handler)
	if err != nil {
		return "", err
	}
	err = db.LongTx(ctx, r.Pool, func(tx pgx.Tx) (err error) {
		key, err = repair.Drifted(ctx, tx, h, apply)
		return err
	})
	return key, err
}

// nameUnsettled notes the effects and events of a replay that wait for a person.
func (r *repairing) nameUnsettled(ctx context.Context, of record.Replay) error {
	open, err := r.Opened.Undecided(ctx, of.ID)
	if err != nil {
		return err
	}
	if n := open.Uncertain; n > 0 {
		r.Need(needs.Uncertain, n, "reprise review list", session.WithMatchAdvice(n, bilingual.Text{
			"%s {effect|effects} may have been sent. Decide, then run this command again.",
			"%s {efeito pode ter sido enviado|efeitos podem ter sido enviados}. Decida, e depois repita este comando.",
		}), n)
	}
	if n := open.Refused; n > 0 {
		r.Need(needs.Refused, n, "reprise effects --outcome refused --replay "+of.ID, bilingual.Text{
			`%s {effect was|effects were} refused; "reprise review" resends or discards {it|them}.`,
			`%s {efeito foi recusado|efeitos foram recusados}; "reprise review" {o|os} reenvia ou descarta.`,
		}, n)
	}
	if n := session.FailedEvents(of); n > 0 {
		r.Need(needs.FailedEvents, n, "reprise replay show "+of.ID, bilingual.Text{
			"%s {event or effect has|events or effects have} failed, or {differs|differ} from the plan. " +
				"See why, then run this command again.",
			"%s {evento ou efeito falhou|eventos ou efeitos falharam}, ou {difere|diferem} do plano. " +
				"Veja por quê, e depois repita este comando.",
		}, n)
	}
	return nil
}
