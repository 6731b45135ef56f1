package action

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
)

// This file has the choices of an approver that change what the apply does. Only the database can say how, so after
// such a choice the dialog shows a new sheet before it approves anything.

const leftOutField = "without"

// answer is a word that an approver accepts, so that the apply does what it would otherwise hold back.
type answer struct {
	accepted string
	// reason is that of the rows which are held without a question. It may be empty.
	reason        record.HoldReason
	label         bilingual.Text
	holds, letsGo bilingual.Text
}

var (
	leaveRows   = bilingual.Text{"leave them", "deixá-las"}
	rewriteRows = bilingual.Text{"rewrite them", "regravá-las"}
	holdEffects = bilingual.Text{"hold them", "retê-los"}
	sendEffects = bilingual.Text{"send them", "enviá-los"}
)

var answers = []answer{
	{record.AcceptRepair, record.HoldRepaired, bilingual.Text{"a repair's rows", "linhas de reparo"}, leaveRows, rewriteRows},
	{record.AcceptHistory, record.HoldDoubtful, bilingual.Text{"rows in doubt", "linhas em dúvida"}, leaveRows, rewriteRows},
	{record.AcceptEdit, "", bilingual.Text{"edited rows", "linhas editadas"}, leaveRows, rewriteRows},
	{record.AcceptUnversioned, "", bilingual.Text{"rows of version 0", "linhas de versão 0"}, leaveRows, rewriteRows},
	{record.AcceptSource, "", bilingual.Text{"rows of changed events", "linhas de eventos alterados"}, leaveRows, rewriteRows},
	{record.AcceptRepeat, "", bilingual.Text{"possible repeats", "possíveis repetições"}, holdEffects, sendEffects},
	{record.AcceptUnrecorded, "", bilingual.Text{"unrecorded effects", "efeitos sem registro"}, holdEffects, sendEffects},
	{record.AcceptOvertaken, "", bilingual.Text{"overtaken effects", "efeitos ultrapassados"}, holdEffects, sendEffects},
}

// isAskedFor reports whether the sheet holds something back for want of an answer.
func (d approvalDialog) isAskedFor(one answer) bool {
	isOfAnswer := func(question record.Question) bool { return question.Name == one.accepted }
	return slices.ContainsFunc(d.preview.Questions, isOfAnswer) || (one.reason != "" && d.sheet.Holds(one.reason))
}

// choiceFields returns the choices that this sheet allows.
func (d approvalDialog) choiceFields() (fields []form.Field) {
	e := d.env
	if e.IsReadOnly {
		return nil
	}
	if len(d.preview.Sends)+len(d.asked.LeftOut.Kinds) > 0 {
		fields = append(fields, d.kindsField())
	}
	for _, one := range answers {
		field := form.Field{Name: one.accepted, Label: e.S(one.label), Options: []form.Option{
			{Value: no, Label: e.S(one.holds)}, {Value: yes, Label: e.S(one.letsGo)},
		}}
		if slices.Contains(d.asked.Accepted, one.accepted) {
			field.Value = yes
		}
		if field.Value == yes || d.isAskedFor(one) {
			fields = append(fields, field)
		}
	}
	return fields
}

// kindsField asks for the kinds of effect that an apply is not to send.
func (d approvalDialog) kindsField() form.Field {
	e := d.env
	sent := slices.Clone(d.asked.LeftOut.Kinds)
	for _, k := range d.preview.Sends {
		sent = append(sent, k.Kind)
	}
	sent = slices.Compact(slices.Sorted(slices.Values(sent)))
	offered := text.Clean(strings.Join(sent, ", "))
	check := func(typed string) string {
		if slices.ContainsFunc(kindsOf(typed), func(kind string) bool { return !slices.Contains(sent, kind) }) {
			return e.S(text.LeftOutOnlyKinds, offered)
		}
		return ""
	}
	return form.Field{
		Name: leftOutField, Label: e.S(text.LeftOutField), Hint: e.S(text.LeftOutHint, offered), Check: check,
		Value: strings.Join(d.asked.LeftOut.Kinds, ", "),
	}
}

func kindsOf(typed string) []string { return strings.Fields(strings.ReplaceAll(typed, ",", " ")) }

// chosenApproval returns the approval that the present inputs ask for.
func (d approvalDialog) chosenApproval(values form.Values) record.Approval {
	chosen := d.asked
	chosen.LeftOut.Kinds = kindsOf(values[leftOutField])
	chosen.Limits, _ = parseLimit(values["limit"])
	chosen.Accepted = nil
	for _, one := range answers {
		if values[one.accepted] == yes {
			chosen.Accepted = append(chosen.Accepted, one.accepted)
		}
	}
	return chosen
}

// needsNewSheet reports whether the inputs ask for another apply than the sheet describes.
func (d approvalDialog) needsNewSheet(values form.Values) bool {
	chosen := d.chosenApproval(values)
	return !slices.Equal(chosen.LeftOut.Kinds, d.asked.LeftOut.Kinds) ||
		!slices.Equal(chosen.Accepted, d.asked.Accepted)
}
