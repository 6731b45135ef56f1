package show

import (
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// DescribeLeftover returns the line of a group, such as "refund: 1 refused, 400 charge_disputed (row 90); cents 500".
func (r *Printer) DescribeLeftover(group *counts.Leftover) string {
	said := r.nameOfKind(group.Kind) + ": " + r.outcomes(map[rowstore.Outcome]int64{group.Outcome: group.Count})
	said += ", " + r.AnswerOf(group) + " (" + r.tenantsOf(group) + r.rowsOf(group) + ")"
	if sums := r.sums(group.Sums); sums != "" {
		said += "; " + sums
	}
	if group.HeldCount > 0 {
		said += r.Session.Out.Say(bilingual.Text{"; %s more {waits|wait} behind", "; mais %s {espera|esperam} atrás"}, group.HeldCount)
	}
	return said
}

// NoteFor proposes the note of a decision. No erasure reaches a note, so it has no number from the provider's words.
func (r *Printer) NoteFor(group *counts.Leftover) string {
	blanked := *group
	blanked.Cause = group.Blanked
	return r.AnswerOf(&blanked)
}

// AnswerOf returns the status and the provider's words, or else the ledger's reason.
func (r *Printer) AnswerOf(group *counts.Leftover) string {
	out := r.Session.Out
	cause := group.Cause
	if group.HasSeveralCauses {
		cause = out.S(bilingual.Text{"and various words", "e palavras diversas"})
	}
	if group.Outcome == rowstore.Unsent {
		return cause
	}
	if status, isStatus := strings.CutPrefix(group.Reason, "resposta-"); isStatus && strings.Trim(status, "0123456789") == "" {
		return strings.TrimSpace(status + " " + cause)
	}
	return strings.TrimSuffix(out.Word(group.Reason)+": "+cause, ": ")
}

func (r *Printer) rowsOf(group *counts.Leftover) string {
	var names []string
	for _, row := range group.Rows {
		names = append(names, text.CleanLine(strings.TrimSpace(row.ID+" "+text.Truncate(row.Recipient, widestCell))))
	}
	said := r.someNames(names, group.Count)
	switch {
	case group.Step != nil && group.Step.Per != "":
		return text.CleanLine(group.Step.Per) + " " + said
	case group.Count == 1:
		return r.Session.Out.Say(bilingual.Text{"row %s", "linha %s"}, said)
	}
	return r.Session.Out.Say(bilingual.Text{"rows %s", "linhas %s"}, said)
}

// nameOfKind returns the name of a step or its undo. It needs only the kind, so it also serves for a step that the file
// no longer has.
func (r *Printer) nameOfKind(kind string) string {
	name, isUndo := strings.CutSuffix(strings.TrimPrefix(kind, r.File.Name+"."), ".undo")
	if isUndo {
		return r.Session.Out.Say(bilingual.Text{"undo of %s", "undo de %s"}, name)
	}
	return name
}

// someNames lists as many rows as fit a short line. It writes a ledger's key as its step and its row.
func (r *Printer) someNames(names []string, all int64) string {
	const widestList = 100
	if r.Session.Verbose {
		return sheet.SomeKeys(names, all)
	}
	var shown []string
	var width int
	for _, name := range names {
		name = r.withoutKey(name)
		width += text.Width(name) + len(", ")
		if width > widestList && len(shown) > 0 {
			break
		}
		shown = append(shown, name)
	}
	return sheet.SomeKeys(shown, all)
}

func (r *Printer) withoutKey(name string) string {
	event, kind, _ := ledger.SplitKey(name)
	if !strings.HasPrefix(kind, r.File.Name+".") || !strings.HasPrefix(event, r.File.Name) {
		return name
	}
	list, row, _ := strings.Cut(event, "/")
	if strings.Contains(list, "#") {
		return r.Session.Out.Say(bilingual.Text{"%s of a group", "%s de um grupo"}, r.nameOfKind(kind))
	}
	return r.Session.Out.Say(bilingual.Text{"%s of row %s", "%s da linha %s"}, r.nameOfKind(kind), row)
}

// linesOfLeftovers has each group with the commands that settle all of it, and then the need's advice.
func (r *Printer) linesOfLeftovers(need needs.Need, open needs.List) (lines []needs.Way) {
	for _, group := range need.Leftovers {
		lines = append(lines, needs.Way{What: r.DescribeLeftover(group)})
		if r.Session.Verbose {
			lines = append(lines, needs.Way{What: "  " + sheet.SomeKeys(firstKeysOf(group), group.Count)})
		}
		for _, remark := range r.RemarksOn(group) {
			lines = append(lines, needs.Way{What: "  " + remark})
		}
		commands, selected := r.commandsFor(need, group, open)
		if selected < group.Count || (group.Outcome == rowstore.Unsent && selected < group.Count+group.HeldCount) {
			lines = append(lines, needs.Way{What: "  " + r.Session.Out.Say(bilingual.Text{
				"These commands name only the first %s. The next run names the others.",
				"Estes comandos indicam só %s. A próxima execução indica os outros.",
			}, selected)})
		}
		for _, command := range commands {
			lines = append(lines, needs.Way{Command: command})
		}
	}
	return append(lines, needs.Way{What: need.Said})
}

// RemarksOn returns how a team's command could have spared a group its doubt, until when its calls can still act, and
// from when a resend can work.
func (r *Printer) RemarksOn(group *counts.Leftover) (remarks []string) {
	out := r.Session.Out
	if group.Reason == ledger.ReasonUnknown && group.Step != nil && len(group.Step.Provider.Command) > 0 {
		remarks = append(remarks, out.S(bilingual.Text{
			"The command has failed without a result. Where nothing can have left, as at a refused connection, let it return not_sent.",
			"O comando falhou sem um resultado. Onde nada pode ter saído, como em uma conexão recusada, faça-o devolver not_sent.",
		}))
	}
	if slices.Contains(provider.ReasonsOfAddress, group.Reason) {
		remarks = append(remarks, out.Say(bilingual.Text{"Here %s.", "Aqui %s."}, message.Word(group.Reason).Explain(out.Language)))
	}
	if group.Reason == sheet.FailedReceipt {
		remarks = append(remarks, out.S(bilingual.Text{
			"The provider has only repeated its first answer, so the resend did nothing. Ask it whether that receipt has failed.",
			"O provedor só repetiu a primeira resposta, e o reenvio nada fez. Pergunte a ele se esse recibo falhou.",
		}))
	} else if time.Now().Before(group.QuarantineEnd) {
		remarks = append(remarks, out.Say(bilingual.Text{
			"A call may still arrive until %s. A list can confirm at once; anything else needs a list or an answer from after that time.",
			"Uma chamada ainda pode chegar até %s. Uma lista confirma já; o resto precisa de uma lista ou resposta posterior a esse horário.",
		}, group.QuarantineEnd.Add(time.Second)))
	}
	if group.Reason == string(message.ValueChanged) || group.Reason == string(message.UndoOverwrites) {
		remarks = append(remarks, out.Say(bilingual.Text{
			`Here %s. "reprise review show KEY" has the values.`, `Aqui %s. "reprise review show CHAVE" tem os valores.`,
		}, message.Word(group.Reason).Explain(out.Language)))
	}
	if group.Reason == string(message.OtherCredential) {
		remarks = append(remarks, out.Say(bilingual.Text{"Here %s.", "Aqui %s."}, message.OtherCredential.Explain(out.Language)))
	}
	if group.IsOfChangedRows() {
		remarks = append(remarks, out.S(bilingual.Text{
			"The first attempt may have changed the row, or somebody else may have done the step, which a resend would then repeat.",
			"A primeira tentativa pode ter mudado a linha, ou outra pessoa pode ter feito o passo, e então um reenvio o repetiria.",
		}))
	} else if time.Now().Before(group.RepeatsUntil) {
		remarks = append(remarks, out.Say(text.ResendWorksFrom, group.RepeatsUntil))
	}
	return remarks
}
