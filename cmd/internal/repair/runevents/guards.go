package runevents

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

// judgePlan finds what stands between a shown plan and its approval, and warns of it.
func (r *repairing) judgePlan(ctx context.Context, plan record.ApprovalPreview) (*PlanFacts, error) {
	simulation := plan.Simulation
	var err error
	r.uncovered, err = r.Opened.UncoveredKinds(ctx, plan)
	if err != nil {
		return nil, err
	}
	facts := &PlanFacts{
		HasUnseenKinds:    len(r.unseenKinds(plan)) > 0,
		IsIncomplete:      isIncomplete(simulation),
		IsDoubted:         slices.ContainsFunc(plan.Drift, message.CodeInDoubt(simulation.Handler).Equal),
		IsStale:           r.copyAge.IsStale(),
		NeedsSecondPerson: r.NeedsSecondPerson(simulation),
	}
	r.warnOfCopy()
	mayBeForgotten, err := r.nameForgottenRuns(ctx, plan)
	if err != nil {
		return nil, err
	}
	err = db.LongTx(ctx, r.Pool, func(tx pgx.Tx) error {
		dropsEffects, err := r.warnOfDropped(ctx, tx, plan)
		if err != nil {
			return err
		}
		facts.IsEmpty = !facts.IsIncomplete && !hasWork(plan) && !dropsEffects
		if facts.IsEmpty {
			return nil
		}
		facts.Departs, err = r.history.Departs(ctx, tx, simulation, r.functions)
		if err != nil {
			return err
		}
		if err := r.judgeReversal(ctx, tx, simulation, facts); err != nil {
			return err
		}
		// A repair knows more about a repeat than the approval does, so it has the first word.
		facts.MayRepeat, err = r.nameRepeats(ctx, tx, plan.WithRepeats())
		facts.MayRepeat = facts.MayRepeat || mayBeForgotten
		return err
	})
	return facts, err
}

// isIncomplete reports whether a simulation lacks something. Its possible repeats are a question of the approval.
func isIncomplete(simulation record.Replay) bool {
	isOfEvents := func(lack message.Message) bool { return lack.Code() != message.WouldRepeat(0).Code() }
	lacks := simulation.Lacks()
	return simulation.State != record.Done && (len(lacks) == 0 || slices.ContainsFunc(lacks, isOfEvents))
}

// nameForgottenRuns notes that a restore may have lost an earlier run of this repair, unless a person rules that out.
func (r *repairing) nameForgottenRuns(ctx context.Context, plan record.ApprovalPreview) (mayRepeat bool, err error) {
	recoveredAt, err := r.RecoveryAgainstNothingSent(ctx)
	if err != nil || recoveredAt == nil || slices.Contains(r.Accepted, string(slips.ForgottenRun)) {
		return false, err
	}
	var kinds []string
	for _, toSend := range plan.Sends {
		if !r.isStatement(plan.Rules[toSend.Kind].Provider) { // The restore has undone what a statement wrote.
			kinds = append(kinds, toSend.Kind)
		}
	}
	if kinds == nil {
		return false, nil
	}
	r.Warn(session.ForgottenRuns, *recoveredAt, strings.Join(kinds, ", "))
	r.Need(needs.UnseenTime, 0, "", bilingual.Text{
		"Nothing was sent. If this repair did not run in the lost time, add --accept %s.",
		"Nada foi enviado. Se este reparo não rodou no tempo perdido, acrescente --accept %s.",
	}, string(slips.ForgottenRun))
	return true, nil
}

// hasWork reports whether an apply of the plan would do anything. An effect that is too old or held, or that a repair
// file may have sent, counts as work although it is not sent, because only an apply hands it to a person.
func hasWork(plan record.ApprovalPreview) bool {
	isOfAge := func(warning message.Message) bool { return warning.Code() == message.WouldBeTooOld("", 0, 0).Code() }
	goesToReview := slices.ContainsFunc(plan.Warnings, isOfAge) || plan.AsSheet().Holds(record.HoldForestalled) ||
		plan.HasOpenQuestion()
	return len(plan.Sends) > 0 || plan.Totals.New+plan.Totals.Changed > 0 || goesToReview
}

// warnOfDropped names the effects that an unfinished apply has, and that the plan lacks. Under --yes it does the same
// for the plan that was shown last.
func (r *repairing) warnOfDropped(ctx context.Context, tx pgx.Tx, plan record.ApprovalPreview) (drops bool, err error) {
	var earlierPlans []string
	for _, apply := range r.history.Unfinished {
		earlierPlans = append(earlierPlans, apply.Simulation)
	}
	if shown := r.history.Unapproved(); r.Yes && shown != "" && shown != plan.Simulation.ID {
		earlierPlans = append(earlierPlans, shown)
	}
	for _, earlier := range earlierPlans {
		dropped, err := repair.Dropped(ctx, tx, earlier, plan.Simulation.ID, plan.LeftOut)
		if err != nil {
			return false, err
		}
		if dropped.Count > 0 {
			drops = true
			r.Out.Fact(session.LabelWarning, bilingual.Text{
				"this plan lacks %s unsent {effect|effects} that %s had: %s",
				"este plano não tem %s {efeito não enviado|efeitos não enviados} que %s tinha: %s",
			}, dropped.Count, earlier, sheet.SomeKeys(dropped.First, dropped.Count))
		}
	}
	return drops, nil
}

// judgeReversal warns of a plan that takes back what a repair has done. If the configuration is the same, such a plan
// comes about by itself when somebody mends the rows in which a query has found the bug, so --yes never agrees to it.
// If the configuration has changed, --yes agrees once the plan has been shown.
func (r *repairing) judgeReversal(ctx context.Context, tx pgx.Tx, simulation record.Replay, facts *PlanFacts,
) error {
	reversed, err := repair.Reversed(ctx, tx, simulation)
	if err != nil || len(reversed) == 0 {
		return err
	}
	r.Out.Fact(session.LabelWarning, bilingual.Text{
		"this plan changes or takes back what %s did. If the handler reads rows that were mended since, take those " +
			"from the event's payload",
		"este plano altera ou desfaz o que %s fez. Se o manipulador lê linhas que foram corrigidas depois, tire-as " +
			"do payload do evento",
	}, reversed[0].ID)
	hasSameSettings := func(apply record.Replay) bool { return len(r.Opened.Differences(apply)) == 0 }
	facts.IsReversal = slices.ContainsFunc(reversed, hasSameSettings)
	isUnseen := simulation.ID == r.history.NextID
	facts.Departs = facts.Departs || (isUnseen && !facts.IsReversal)
	return nil
}

// nameRepeats notes the effects of a plan that may have left before, under keys that the ledger cannot connect with
// theirs.
func (r *repairing) nameRepeats(ctx context.Context, tx pgx.Tx, plan record.ApprovalPreview) (bool, error) {
	h, err := r.Handler(plan.Simulation.Handler)
	if err != nil {
		return false, err
	}
	var renamed, regrouped, moved repair.Keys
	if len(r.copiedTables(h)) > 0 {
		renamed, err = repair.SentUnderOtherIDs(ctx, tx, plan, h)
		if err != nil {
			return false, err
		}
	}
	groupsEvents, err := r.warnOfOtherEvents(ctx, tx, h)
	if err == nil && groupsEvents {
		regrouped, err = repair.SentForPurgedEvents(ctx, tx, plan, h)
	}
	if err == nil && groupsEvents {
		moved, err = repair.MovedToOtherEvents(ctx, tx, plan.Simulation, plan.LeftOut)
	}
	r.NeedKeys(needs.MovedEffects, moved, r.approvalOfStop(plan), bilingual.Text{
		"%s {effect|effects} may have left already, or be owed, for another event of the same group, which the query no " +
			"longer returns: %s. Nothing was sent. Hang each effect on the event with the lowest position. If an owed " +
			`effect covers the same rows, mend the query's tables, or give it up with "reprise review discard --owed". ` +
			"Otherwise approve the plan, with --without-order for what would happen twice, and run this command again.",
		"%s {efeito pode|efeitos podem} já ter saído, ou {ser devido|ser devidos}, por outro evento do mesmo grupo, que a " +
			"consulta não devolve mais: %s. Nada foi enviado. Prenda cada efeito ao evento de menor posição. Se um efeito " +
			`devido cobre as mesmas linhas, corrija as tabelas da consulta, ou desista dele com "reprise review discard ` +
			`--owed". Senão, aprove o plano, com --without-order para o que aconteceria duas vezes, e repita este comando.`,
	})
	r.NeedKeys(needs.RenamedSource, renamed, r.approvalOfStop(plan), bilingual.Text{
		"%s {effect seems|effects seem} to have left already, when a source read the same rows under another type: %s. " +
			"Nothing was sent. Give the source its former rows.type and rows.id. If the rows are others, approve the plan " +
			"and run this command again.",
		"%s {efeito parece|efeitos parecem} já ter saído, quando uma fonte leu as mesmas linhas com outro tipo: %s. " +
			"Nada foi enviado. Devolva à fonte o rows.type e o rows.id anteriores. Se as linhas são outras, aprove o " +
			"plano e repita este comando.",
	})
	r.NeedKeys(needs.PurgedEvents, regrouped, r.approvalOfStop(plan), bilingual.Text{
		"%s {effect|effects} may have left already with an event that is purged now, because the query reads several " +
			"events for one effect: %s. Nothing was sent. If none has left, approve the plan and run this command again; " +
			"--without-order leaves out those that have.",
		"%s {efeito pode|efeitos podem} já ter saído com um evento que foi expurgado, porque a consulta lê vários " +
			"eventos para um efeito: %s. Nada foi enviado. Se nenhum saiu, aprove o plano e repita este comando; " +
			"--without-order deixa de fora os que saíram.",
	})
	return renamed.Count+regrouped.Count+moved.Count > 0, err
}

// warnOfOtherEvents reports whether the handler is a query that reads several events for one effect. Such a query sees
// the whole archive, so it warns if that has more than the scope.
func (r *repairing) warnOfOtherEvents(ctx context.Context, tx pgx.Tx, h replay.Handler) (bool, error) {
	groupsEvents, err := repair.ReadsOtherEvents(ctx, h)
	if err != nil || !groupsEvents {
		return false, err
	}
	seesMore, err := repair.HasEventsOutside(ctx, tx, r.Request.Scope, h.Types())
	if seesMore {
		r.Warn(bilingual.Text{
			"the query groups or joins events, and sees those outside the scope too. So a sum may include other days, and " +
				"an effect that hangs on an event outside is not sent. Repeat the scope in the query, as a condition on " +
				"reprise_events",
			"a consulta agrupa ou junta eventos, e vê também os de fora do escopo. Uma soma pode então incluir outros " +
				"dias, e um efeito preso a um evento de fora não é enviado. Repita o escopo na consulta, como condição " +
				"sobre reprise_events",
		})
	}
	return true, err
}

// copiedTables returns the sources whose events are copies of ordinary rows, and are taken by a handler.
func (r *repairing) copiedTables(h replay.Handler) []*source.Source {
	return slices.DeleteFunc(r.Config.OpenSources(r.Pool, r.Log), func(s *source.Source) bool {
		return !slices.Contains(h.Types(), r.Config.Sources[s.Name].Rows.Type)
	})
}

// compareCopy compares the archived rows of the scope with their tables.
func (r *repairing) compareCopy(ctx context.Context) error {
	h, err := r.Handler(r.Request.Handler)
	if err != nil {
		return err
	}
	line := r.StatusLine()
	defer line.Done()
	check := repair.CopyCheck{Database: r.Pool, Handler: h, Rules: r.Config.Rules(), Scope: r.Request.Scope}
	for _, table := range r.copiedTables(h) {
		err := check.Compare(ctx, table, r.began, func(rows int64) {
			line.Show(r.Out.Say(bilingual.Text{
				"%s: %s {row|rows} compared with the archive", "%s: %s {linha comparada|linhas comparadas} com o arquivo",
			}, table.Name, rows))
		})
		if err != nil {
			return err
		}
	}
	r.copyAge = check.Age
	return nil
}

func (r *repairing) warnOfCopy() {
	if age := r.copyAge; age.Edited+age.Deleted > 0 {
		r.Warn(bilingual.Text{
			"since the rows were archived, %s {has|have} changed and %s {was|were} deleted; the plan goes by the archived ones",
			"desde que as linhas foram arquivadas, %s {mudou|mudaram} e %s {foi apagada|foram apagadas}; o plano segue as arquivadas",
		}, age.Edited, age.Deleted)
	}
	if outdated := r.copyAge.Outdated; outdated.Count > 0 {
		r.Warn(bilingual.Text{
			"today's rows give %s {effect|effects} another content: %s",
			"as linhas de hoje dão outro conteúdo a %s {efeito|efeitos}: %s",
		}, outdated.Count, sheet.SomeKeys(outdated.First, outdated.Count))
	}
	if unplanned := r.copyAge.Unplanned; unplanned.Count > 0 {
		r.Warn(bilingual.Text{
			"today's rows want %s {effect|effects} that the plan lacks: %s",
			"as linhas de hoje pedem %s {efeito|efeitos} que o plano não tem: %s",
		}, unplanned.Count, sheet.SomeKeys(unplanned.First, unplanned.Count))
	}
	for _, name := range slices.Sorted(maps.Keys(r.copyAge.Unarchived)) {
		rows := r.copyAge.Unarchived[name]
		r.Warn(bilingual.Text{
			"the plan lacks %s {row|rows} that the archive does not have: %s",
			"o plano não tem %s {linha|linhas} que o arquivo não tem: %s",
		}, rows.Count, sheet.SomeKeys(rows.First, rows.Count))
	}
}

// nameUnplanned notes the effects that only today's rows want.
func (r *repairing) nameUnplanned() {
	for _, name := range slices.Sorted(maps.Keys(r.copyAge.Unarchived)) {
		pull := "reprise source pull " + console.ShellWord(name) + " --again"
		r.NeedKeys(needs.UnarchivedRows, r.copyAge.Unarchived[name], pull, bilingual.Text{
			"%s {row|rows} of the scope came into the table after the source had read past {it|them}: %s. " +
				"Archive {it|them}, and run this command again.",
			"%s {linha do escopo entrou|linhas do escopo entraram} na tabela depois que a fonte passou por {ela|elas}: %s. " +
				"{Arquive-a|Arquive-as}, e repita este comando.",
		})
	}
	r.NeedKeys(needs.StaleRows, r.copyAge.Unplanned, "", bilingual.Text{
		"Today's rows want %s {effect|effects} that their archived copies do not: %s. Have the query join the table by " +
			"the row's id, in place of the payload. A row whose archived time lies outside the window needs a repair with " +
			"--order. If nothing has left yet, a source with a new name and rows.type copies the table anew.",
		"As linhas de hoje pedem %s {efeito|efeitos} que as cópias arquivadas não pedem: %s. Faça a consulta juntar a " +
			"tabela pelo id da linha, em vez do payload. Uma linha cujo horário arquivado fica fora da janela precisa de um " +
			"reparo com --order. Se nada saiu ainda, uma fonte com novo nome e rows.type copia a tabela de novo.",
	})
}

func (r *repairing) stopAtStaleCopy(context.Context) error {
	r.nameUnplanned()
	r.NeedKeys(needs.OutdatedRows, r.copyAge.Outdated, r.approvalOfStop(*r.Report.Plan), bilingual.Text{
		"Today's rows give %s {effect|effects} another content than their archived copies: %s. Nothing was sent. If " +
			"today's values are right, have the query join the table by the row's id. If the archived ones are, repair on " +
			"a terminal, or approve the plan and run this command again.",
		"As linhas de hoje dão a %s {efeito|efeitos} outro conteúdo que as cópias arquivadas: %s. Nada foi enviado. Se os " +
			"valores de hoje estão certos, faça a consulta juntar a tabela pelo id da linha. Se são os arquivados, repare " +
			"num terminal, ou aprove o plano e repita este comando.",
	})
	return r.Exit()
}

// approvalOfStop returns the command that approves a plan in spite of what has stopped this run.
func (r *repairing) approvalOfStop(plan record.ApprovalPreview) string {
	command := r.approvalByHand(plan.WithRepeats())
	isOpenRepeat := func(q record.Question) bool { return q.Name == record.AcceptRepeat && !q.IsAccepted }
	if slices.ContainsFunc(plan.Questions, isOpenRepeat) {
		command += " --accept " + record.AcceptRepeat
	}
	return command + " --accept " + record.AcceptStop
}

// approvalByHand returns the command that approves a plan as this run would.
func (r *repairing) approvalByHand(plan record.ApprovalPreview) string {
	command := fmt.Sprintf("reprise replay approve %s --limit-effects %d", plan.Simulation.ID, r.Canary)
	for _, key := range plan.LeftOut.Orders {
		command += " --without-order " + console.ShellWord(key)
	}
	for _, kind := range plan.LeftOut.Kinds {
		command += " --without-kind " + kind
	}
	for _, question := range plan.Questions {
		if question.IsAccepted && !strings.Contains(command, " --accept "+question.Name) {
			command += " --accept " + question.Name
		}
	}
	if len(r.uncovered) > 0 && len(r.coveredKinds(plan.Rules)) > 0 {
		command += " --accept " + record.AcceptUnrecorded
	}
	return command
}

// stopAtUnseenKinds takes a kind of which the ledger knows nothing for a mistake of the command line. A person could
// not have foreseen that the scope reaches beyond the time that it covers.
func (r *repairing) stopAtUnseenKinds(ctx context.Context) error {
	plan := *r.Report.Plan
	coverage, err := r.Opened.CoveredTimes(ctx)
	if err != nil {
		return err
	}
	for _, k := range r.unseenKinds(plan) {
		need := needs.UnseenKind
		stored := record.StoredKind(plan.Rules, k.Kind)
		isCoveredAtTimes := func(one record.Coverage) bool { return one.Kind == stored && len(one.Periods) > 0 }
		if r.Config.Effects[stored].Log == nil && slices.ContainsFunc(coverage, isCoveredAtTimes) {
			need = needs.UnseenTime
		}
		r.Need(need, k.Effects, "", bilingual.Text{
			"For %s, the ledger cannot tell which of these %s left before. Give a log of that kind " +
				"with --sent FILE, or say --nothing-sent.",
			"De %s, o ledger não sabe quais destes %s já saíram. Informe um log desse tipo com " +
				"--sent ARQUIVO, ou diga --nothing-sent.",
		}, k.Kind, k.Effects)
	}
	return r.Exit()
}

func (r *repairing) stopAtFailedEvents(context.Context) error {
	simulation := r.Report.Plan.Simulation
	return r.Stop(needs.Simulation, simulation.Summary.Poison, "reprise replay show "+simulation.ID, bilingual.Text{
		"The simulation is incomplete, so nothing was sent. Mend the cause, or repair the rest on a terminal.",
		"A simulação está incompleta, por isso nada foi enviado. Corrija a causa, ou repare o resto num terminal.",
	})
}

func (r *repairing) stopAtDoubtedCode(context.Context) error {
	return r.Stop(needs.DoubtedCode, 0, "reprise change show "+r.Request.Handler, bilingual.Text{
		"The handler's new code may be a new bug, so nothing was sent. Check it, and repair without --yes.",
		"O código novo do manipulador pode ser um novo erro, por isso nada foi enviado. Confira, e repare sem --yes.",
	})
}

func (r *repairing) stopAtNewPlan(context.Context) error {
	if len(r.history.Record) == 0 {
		return r.Stop(needs.NewPlan, 0, "", bilingual.Text{
			"This plan changes what an earlier repair showed or did, so nothing was sent. If it is right, run the same command again.",
			"Este plano altera o que um reparo anterior mostrou ou fez, por isso nada foi enviado. Se estiver certo, repita o comando.",
		})
	}
	return r.Stop(needs.NewPlan, 0, "", bilingual.Text{
		"This plan replaces the one that was shown, so nothing was sent. If it is right, run the same command again.",
		"Este plano substitui o que foi mostrado, por isso nada foi enviado. Se estiver certo, repita o comando.",
	})
}

func (r *repairing) stopForApprover(context.Context) error {
	return r.stopForSecondPerson(r.approvalByHand(*r.Report.Plan))
}

func (r *repairing) stopAtReversal(context.Context) error {
	return r.Stop(needs.Reversal, 0, r.approvalOfStop(*r.Report.Plan), bilingual.Text{
		"Changed data makes this plan take back an earlier repair, so nothing was sent. If the plan is right, " +
			"repair on a terminal without --yes, or approve it and run this command again.",
		"Dados alterados fazem este plano desfazer um reparo anterior, por isso nada foi enviado. Se o plano " +
			"estiver certo, repare num terminal sem --yes, ou aprove-o e repita este comando.",
	})
}

// coveredKinds returns the stored kinds of which the command line says what has left.
func (r *repairing) coveredKinds(rules map[string]record.Rule) (covered []string) {
	corrections := record.Corrections(rules)
	for kind, rule := range rules {
		isSeeded := r.Report.Seed != nil && slices.Contains(r.Report.Seed.Kinds, kind)
		isSaid := r.NothingSent || slices.Contains(r.Accepted, record.AcceptUnrecorded) || isSeeded ||
			(len(r.Sent) > 0 && r.isStatement(rule.Provider))
		if isSaid && rule.Mode == record.ModeApply && rule.StoredAs == "" && corrections[kind] == "" {
			covered = append(covered, kind)
		}
	}
	return covered
}

// unseenKinds counts the effects of which the ledger cannot tell, and about which the command line says nothing.
func (r *repairing) unseenKinds(plan record.ApprovalPreview) []record.UnrecordedKind {
	unseen := slices.Clone(r.uncovered)
	for _, k := range plan.Sends {
		// An export is matched only with the effects that were wanted at the time. So for a kind with a log, an earlier
		// seed says nothing of today's effects.
		hasLog := r.Config.Effects[record.StoredKind(plan.Rules, k.Kind)].Log != nil
		if hasLog && !slices.ContainsFunc(unseen, func(one record.UnrecordedKind) bool { return one.Kind == k.Kind }) {
			unseen = append(unseen, record.UnrecordedKind{Kind: k.Kind, Effects: k.Effects})
		}
	}
	covered := r.coveredKinds(plan.Rules)
	return slices.DeleteFunc(unseen, func(one record.UnrecordedKind) bool {
		return slices.Contains(covered, record.StoredKind(plan.Rules, one.Kind))
	})
}

// isStatement reports whether a provider is a statement in the database, of which no export could tell.
func (r *repairing) isStatement(provider string) bool {
	return r.Config.Providers[provider].Statement != ""
}
