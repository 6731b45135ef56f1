package runevents

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/bilingual"
)

// A canary shows at most this many answers.
const canaryAnswers = 10

// passCanary settles a canary, and gives the apply its next limit.
func (r *repairing) passCanary(ctx context.Context) error {
	apply := *r.facts.Apply
	if err := r.settleCanary(ctx, apply.ID); err != nil {
		return err
	}
	isRepeated, err := r.repeatLostCanary(ctx, apply)
	if err != nil || isRepeated {
		return err
	}
	return r.releaseRest(ctx, apply)
}

// settleCanary waits for the leases of a canary, and sweeps what an earlier run has left. An apply without a limit does
// both itself, but one that has reached its limit ends without doing so. Calls that have failed in this run are not
// tried again.
func (r *repairing) settleCanary(ctx context.Context, apply string) error {
	line := r.StatusLine()
	reserved, err := repair.ReservationsOf(ctx, r.Pool, apply)
	for err == nil && reserved.Leased > 0 && sleep.For(ctx, session.Poll) {
		line.Show(r.Out.Say(bilingual.Text{
			"%s {call is|calls are} reserved until %s", "%s {chamada está reservada|chamadas estão reservadas} até %s",
		}, reserved.Leased, reserved.Until))
		reserved, err = repair.ReservationsOf(ctx, r.Pool, apply)
	}
	line.Done()
	err = cmp.Or(ctx.Err(), err)
	if err != nil || !r.isResumed || reserved.Open+reserved.Free == 0 {
		return err
	}
	if !r.facts.MaySend {
		return r.StopUntilRunner("reprise sweep")
	}
	return r.sweepLedger(ctx)
}

// repeatLostCanary sends another canary if a process was killed after it had taken the whole limit, and before any of
// those effects reached the ledger.
func (r *repairing) repeatLostCanary(ctx context.Context, apply record.Replay) (isRepeated bool, err error) {
	if !r.isResumed || r.Canary == 0 || !repair.HasMetLimit(apply) {
		return false, nil
	}
	answers, err := repair.Answers(ctx, r.Pool, apply.ID, 1)
	if err != nil || len(answers) > 0 {
		return false, err
	}
	limit := apply.Limits.Effects + r.Canary
	if r.NeedsSecondPerson(apply) {
		return false, r.stopForSecondPerson(fmt.Sprintf("reprise replay resume %s --limit-effects %d", apply.ID, limit))
	}
	question := bilingual.Text{
		"The canary was interrupted before it left. Send it now?", "O canário foi interrompido antes de sair. Enviá-lo agora?",
	}
	if err := r.Confirm(ctx, exit.Refused, question); err != nil {
		return false, err
	}
	r.isResumed = false // The new canary is this run's own.
	return true, r.changeLimit(ctx, limit)
}

// changeLimit resumes the apply with another limit; 0 is none.
func (r *repairing) changeLimit(ctx context.Context, limit int64) error {
	return r.Noted(ctx, func() error {
		resumed, err := r.Opened.Resume(ctx, r.facts.Apply.ID, &record.Limits{Effects: limit})
		if err == nil {
			r.setApply(&resumed)
			r.facts.IsWorked = false
		}
		return err
	})
}

// releaseRest shows the answers to a canary, asks, and lifts the limit.
func (r *repairing) releaseRest(ctx context.Context, apply record.Replay) error {
	isGood, err := r.showCanary(ctx, apply)
	if err != nil {
		return err
	}
	if r.Canary > 0 {
		if hasDrifted, err := r.nameDrift(ctx, apply); err != nil || hasDrifted {
			return cmp.Or(err, r.Exit())
		}
	}
	if !isGood && r.Canary > 0 {
		if err := r.nameUnsettled(ctx, apply); err != nil {
			return err
		}
		r.nameWithdrawnRefusals(apply)
		return r.Stop(needs.Canary, 0, "", bilingual.Text{
			"The canary did not go well, so the rest was not sent. Settle it and run this command again, or add " +
				"--canary 0 to send the rest anyway.",
			"O canário não foi bem, por isso o resto não foi enviado. Resolva isso e repita este comando, ou " +
				"acrescente --canary 0 para enviar o resto mesmo assim.",
		})
	}
	if r.NeedsSecondPerson(apply) {
		return r.stopForSecondPerson("reprise replay resume " + apply.ID + " --limit-effects 0")
	}
	if err := r.Confirm(ctx, exit.Partial, bilingual.Text{"Send the rest?", "Enviar o resto?"}); err != nil {
		return err
	}
	return r.changeLimit(ctx, 0)
}

// nameWithdrawnRefusals notes the refused effects among a canary's answers, unless the run has named refusals already.
// No other count has a refusal that a sweep has withdrawn.
func (r *repairing) nameWithdrawnRefusals(apply record.Replay) {
	var refused repair.Keys
	for _, answer := range r.Report.Answers {
		if answer.Outcome == string(repair.Refused) && !r.Report.Needs.Has(needs.Refused) {
			refused.Count++
			refused.First = append(refused.First, answer.Key)
		}
	}
	r.NeedKeys(needs.Refused, refused, "reprise effects --outcome refused --replay "+apply.ID, bilingual.Text{
		`%s {effect was|effects were} refused: %s. Name {it|them} to "reprise review resend" or "reprise review discard".`,
		`%s {efeito foi recusado|efeitos foram recusados}: %s. {Informe-o|Informe-os} a "reprise review resend" ou ` +
			`"reprise review discard".`,
	})
}

const failuresOfCodeSQL = `select count(*) from reprocessamento_falha where execucao_id = $1 and motivo_msg ->> 'codigo' = $2`

// showCanary prints the provider's answers. A canary is good if a call has succeeded, no other is unsettled, and no
// more events have failed than the plan showed.
func (r *repairing) showCanary(ctx context.Context, apply record.Replay) (isGood bool, err error) {
	err = db.LongTx(ctx, r.Pool, func(tx pgx.Tx) (err error) {
		r.Report.Answers, err = repair.Answers(ctx, tx, apply.ID, canaryAnswers)
		return err
	})
	if err != nil {
		return false, err
	}
	simulation, err := r.Opened.Replay(ctx, apply.Simulation)
	if err != nil {
		return false, err
	}
	r.Heading(bilingual.Text{"Canary %s", "Canário %s"}, apply.ID)
	for _, a := range r.Report.Answers {
		said := r.Out.Say(canaryOutcomes[a.Outcome], a.Key)
		if a.Reason != "" {
			said += r.Out.Say(bilingual.Text{" (%s)", " (%s)"}, a.Reason)
		}
		if len(a.Answer) > 0 {
			said += ": " + r.Out.Value(a.Answer)
		}
		r.Out.Line(bilingual.Text{"    %s", "    %s"}, said)
	}
	for _, kind := range slices.Sorted(maps.Keys(simulation.Summary.Effects)) {
		hasAllAnswers := len(r.Report.Answers) < canaryAnswers
		if hasAllAnswers && simulation.Summary.Effects[kind].Applied > 0 && !r.hasAnswerOf(kind) {
			r.Out.Line(bilingual.Text{"    the canary has no %s", "    o canário não tem nenhum %s"}, kind)
		}
	}
	isApplied := func(answer repair.Answer) bool { return answer.Outcome == repair.Applied }
	hasArrived := slices.ContainsFunc(r.Report.Answers, isApplied) &&
		!slices.ContainsFunc(r.Report.Answers, r.spoilsCanary)
	// A row that stays as somebody has edited it says nothing of the provider or the handler.
	var edited int64
	code := string(message.RowEdited().Code())
	if err := r.Pool.QueryRow(ctx, failuresOfCodeSQL, apply.ID, code).Scan(&edited); err != nil {
		return false, err
	}
	if !hasArrived || session.FailedEvents(apply)-edited > session.FailedEvents(simulation) {
		r.Out.Undone(*apply.Summary)
		return false, service.NameFailures(ctx, r.App, apply)
	}
	return true, nil
}

// spoilsCanary is false for the failure of a tenant, once another has passed.
func (r *repairing) spoilsCanary(answer repair.Answer) bool {
	isOfOther := func(other repair.Answer) bool {
		return other.Outcome == repair.Applied && other.Tenant != answer.Tenant
	}
	isOfTenant := answer.Tenant != "" && slices.ContainsFunc(r.Report.Answers, isOfOther)
	return answer.Outcome != repair.Applied && answer.Outcome != "discarded" && !isOfTenant
}

func (r *repairing) hasAnswerOf(kind string) bool {
	return slices.ContainsFunc(r.Report.Answers, func(a repair.Answer) bool {
		_, its, _ := ledger.SplitKey(a.Key)
		return its == kind
	})
}

var canaryOutcomes = map[string]bilingual.Text{
	"applied":   {"%s was sent", "%s foi enviado"},
	"refused":   {"%s was refused", "%s foi recusado"},
	"uncertain": {"%s may have been sent", "%s pode ter sido enviado"},
	"discarded": {"%s was discarded", "%s foi descartado"},
	"reserved":  {"%s has not succeeded", "%s não teve sucesso"},
}
