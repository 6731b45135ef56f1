package doubts

import (
	"context"
	"slices"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/proof"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/repair/show"
	"reprise.dev/reprise/schema/bilingual"
)

// doubtEdits raises the doubts that follow from an edit of the file, and warns of the rows that ran under an earlier
// file and that this plan does not mend.
func (p *Detector) doubtEdits(ctx context.Context) error {
	if p.List != rowstore.Rows {
		return nil
	}
	history, err := p.Printer.Planner.ReadHistory(ctx)
	if err != nil || !history.IsEdited {
		return err
	}
	hasChangedID, err := history.HasChangedID(ctx)
	if err != nil {
		return err
	}
	if hasChangedID {
		p.doubt(slips.ChangedID, bilingual.Text{
			"the id has changed since steps have run, so a repaired row that the query finds under another id gets them " +
				"again. Select the former id, or leave those rows out",
			"o id mudou desde que passos foram executados, e uma linha reparada que a consulta encontra com outro id os " +
				"recebe de novo. Selecione o id anterior, ou deixe essas linhas de fora",
		})
	}
	survey, err := proof.NewSurvey(ctx, p.Printer.Planner, nil)
	if err == nil && survey.EarlierFile.Count > 0 && !p.Printer.IsRedo {
		p.Session.Warn(bilingual.Text{
			"%s {row|rows} ran under an earlier file, and this plan does not mend {it|them}; the proof will name {it|them}: %s",
			"%s {linha foi executada|linhas foram executadas} com um arquivo anterior, e este plano não {a|as} corrige; a " +
				"prova vai {apontá-la|apontá-las}: %s",
		}, survey.EarlierFile.Count, show.SomeKeys(survey.EarlierFile))
	}
	if err == nil && survey.ToldBefore.Count > 0 {
		p.doubt(slips.ReplacedStep, bilingual.Text{
			"%s {row was|rows were} in a group whose step the file has changed, and would now get {its|their} first own " +
				"step. If that would pay twice, leave {it|them} out: %s",
			"%s {linha esteve|linhas estiveram} em um grupo cujo passo o arquivo mudou, e agora {receberia|receberiam} o " +
				"primeiro passo próprio. Se isso pagaria duas vezes, {deixe-a|deixe-as} de fora: %s",
		}, survey.ToldBefore.Count, p.ApprovalWithout(survey.ToldBefore, acceptsReplacedStep))
	}
	return err
}

const acceptsReplacedStep = " --accept " + string(slips.ReplacedStep)

// doubtPlannedValues raises the doubts about rows and groups that have begun, and that would go on with their planned
// values.
func (p *Detector) doubtPlannedValues(context.Context) error {
	frozen := p.Tally.Frozen
	if frozen.Changed.Count > 0 {
		p.doubt(slips.ChangedValues, bilingual.Text{
			"%s {row has|rows have} begun, and would go on with planned values that the query no longer has: %s",
			"%s {linha começou, e continuaria|linhas começaram, e continuariam} com valores planejados que a consulta não tem mais: %s",
		}, frozen.Changed.Count, show.SomeKeys(frozen.Changed))
		p.showValueChanges(frozen.Examples)
	}
	p.doubtUnconfirmedRows()
	if frozen.Lacking.Count > 0 {
		p.doubt(slips.AddedStep, bilingual.Text{
			"%s {row gets|rows get} an added step, although the query no longer finds {it|them}; if somebody has done " +
				"that step by hand, it happens twice: %s",
			"%s {linha recebe|linhas recebem} um passo acrescentado, embora a consulta não {a|as} encontre mais; se alguém " +
				"fez esse passo à mão, ele acontece duas vezes: %s",
		}, frozen.Lacking.Count, show.SomeKeys(frozen.Lacking))
	}
	for _, change := range frozen.Given {
		p.Session.Warn(bilingual.Text{
			"%s: a reviewer has set %s to %s, in place of %s", "%s: um revisor pôs %s como %s, no lugar de %s",
		}, change.Row, change.Column, show.AsCell(gjson.ParseBytes(change.Found)),
			show.AsCell(gjson.ParseBytes(change.Planned)))
	}
	// Once a look-up has confirmed a text, the statement that notes its receipt overtakes nothing.
	isInSequence := func(count *counts.StepCount) bool {
		return count.Work() > 0 && (count.Step.Provider.Concurrency == 1 || !count.Step.IsStatement())
	}
	isOverdue := p.KeepsSequence() && p.Tally.Overdue.Count > 0 && slices.ContainsFunc(p.Tally.Steps, isInSequence)
	if isOverdue {
		p.doubt(slips.LateRow, bilingual.Text{
			"%s {row|rows} would leave after later ones that have gone already: %s",
			"%s {linha sairia|linhas sairiam} depois de outras posteriores que já saíram: %s",
		}, p.Tally.Overdue.Count, show.SomeKeys(p.Tally.Overdue))
	}
	if overtaking := p.Tally.Overtaking; overtaking.Count > 0 {
		p.doubt(slips.LateRow, bilingual.Text{
			"the file no longer keeps its approved sequence, so rows would leave before an uncertain or refused one: %s",
			"o arquivo não mantém mais a sequência aprovada, e linhas sairiam antes de uma incerta ou recusada: %s",
		}, show.SomeKeys(overtaking))
	}
	if p.List == rowstore.Groups && p.Tally.Replaced.Count > 0 {
		p.doubt(slips.ReplacedStep, bilingual.Text{
			"%s {row|rows} of these groups {has|have} had a step that the file no longer gives {it|them}: %s. If the " +
				"group's step would pay twice, leave such groups out, and mend their other rows by hand: %s",
			"%s {linha destes grupos teve|linhas destes grupos tiveram} um passo que o arquivo não {lhe|lhes} dá mais: %s. Se o " +
				"passo do grupo pagaria duas vezes, deixe esses grupos de fora, e corrija à mão as outras linhas deles: %s",
		}, p.Tally.Replaced.Count, show.SomeKeys(p.Tally.Replaced),
			p.ApprovalWithout(p.Tally.KeysOfReplaced, acceptsReplacedStep))
	}
	p.doubtEmptyGroups()
	if p.MayThwartUndo {
		p.doubt(slips.UndoneGroup, bilingual.Text{
			"%s undone {group gets its|groups get their} steps again: %s. To finish an undo instead, add --undo",
			"%s {grupo desfeito recebe|grupos desfeitos recebem} os passos de novo: %s. Para terminar um undo, acrescente --undo",
		}, p.Tally.Retold.Count, show.SomeKeys(p.Tally.Retold))
	}
	return nil
}

func (p *Detector) doubtUnconfirmedRows() {
	frozen := p.Tally.Frozen
	if frozen.Unconfirmed.Count > 0 {
		p.doubt(slips.ChangedReading, bilingual.Text{
			"%s {row has|rows have} begun, and the reads no longer confirm {it|them}: %s. If somebody has done the request " +
				`by hand, it would happen twice: give it up with "reprise review decide KEY discard"`,
			"%s {linha começou|linhas começaram}, e as leituras não {a|as} confirmam mais: %s. Se alguém fez a chamada " +
				`à mão, ela aconteceria duas vezes: desista dela com "reprise review decide CHAVE discard"`,
		}, frozen.Unconfirmed.Count, show.SomeKeys(frozen.Unconfirmed))
	}
}

// doubtEmptyGroups is for the rows that would get nothing, although the "when" of a step for groups is true for them.
func (p *Detector) doubtEmptyGroups() {
	for _, count := range p.Tally.Steps {
		if rows := p.Tally.WithoutGroup[count.Kind]; rows != nil {
			p.doubt(slips.EmptyGroups, bilingual.Text{
				"the groups of step %s lack rows for which its when is true, because those skip every step without per: %s. " +
					"If they are owed that step, repair them with a file of their own",
				"os grupos do passo %s não têm linhas para as quais o when dele é verdadeiro, pois elas pulam todos os passos sem per: %s. " +
					"Se esse passo lhes é devido, repare-as com um arquivo próprio",
			}, count.Step.Name, show.SomeKeys(*rows))
		}
	}
}

// doubtUnfinishedTwins raises a doubt if an unfinished repair has an equal step, as when a file was renamed half-way.
// The rows that were repaired under the former name have left the query, so no step would be repeated, but this plan's
// groups lack them.
func (p *Detector) doubtUnfinishedTwins(ctx context.Context) error {
	if p.List != rowstore.Rows {
		return nil
	}
	names, err := p.Printer.Planner.UnfinishedTwins(ctx)
	for _, name := range names {
		p.doubt(slips.OtherRepair, bilingual.Text{
			`repair %s has an equal step, and has begun and not ended. This plan knows nothing of its rows. If it is the same ` +
				`repair, add name = "%[1]s" to the file`,
			`o reparo %s tem um passo igual, e começou e não terminou. Este plano nada sabe das linhas dele. Se é o mesmo ` +
				`reparo, acrescente name = "%[1]s" ao arquivo`,
		}, name)
	}
	return err
}

func (p *Detector) showValueChanges(changes []rowstore.ValueChange) {
	var advice string
	for _, change := range changes {
		p.Session.Warn(bilingual.Text{
			"row %s, step %s: %s is planned as %s, and the query now has %s",
			"linha %s, passo %s: %s está planejado como %s, e a consulta agora tem %s",
		}, change.Row, change.Step, change.Column,
			show.AsCell(gjson.ParseBytes(change.Planned)), show.AsCell(gjson.ParseBytes(change.Found)))
		found := gjson.ParseBytes(change.Found)
		// The advice is not given for a null, because --set cannot put a null in the place of a text.
		if advice != "" || change.Resend == "" || found.Type == gjson.Null {
			continue
		}
		value := found.Raw
		if found.Type == gjson.String {
			value = found.Str
		}
		advice = "reprise review resend " + console.ShellWord(change.Resend) + " --set " + console.ShellWord(change.Column+"="+value)
		if change.IsOfGroup {
			advice += " --order " + console.ShellWord(change.Row)
		}
	}
	if advice != "" {
		p.Session.Out.Way(bilingual.Text{"To send a value of today instead:", "Para enviar um valor de hoje em vez disso:"},
			advice+" --note TEXT")
	}
}

// doubtSharedURLs raises a doubt if a step with the same URL has run for the same ids. Equal steps are left to package
// runfile, which stops at them whatever is accepted.
func (p *Detector) doubtSharedURLs(context.Context) error {
	for _, repeat := range p.Repeats {
		if !repeat.IsEqual {
			p.doubt(slips.OtherRepair, bilingual.Text{
				"%s goes to the same URL as %s, which has run for %s of the same ids: %s",
				"%s vai para a mesma URL que %s, que foi executado para %s dos mesmos ids: %s",
			}, repeat.Step, repeat.Earlier, repeat.Rows.Count, show.SomeKeys(repeat.Rows))
		}
	}
	return nil
}
