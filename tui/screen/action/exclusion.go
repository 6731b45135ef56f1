package action

import (
	"context"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/tui/component/form"
	"reprise.dev/reprise/tui/text"
)

// This file has the choices of an approver that change what the apply does. Only the database can say how, so after
// such a choice the dialog shows a new sheet before it approves anything.

// PartApprover is an [Approver] that can leave keys and kinds of effect out of an apply.
type PartApprover interface {
	PreviewOf(ctx context.Context, a replay.Approval) (replay.ApprovalPreview, error)
	ApproveAs(ctx context.Context, a replay.Approval) (replay.Replay, error)
}

const leftOutField = "without"

// rewritableRows lists the rows that an apply leaves alone unless its approver accepts a word.
var rewritableRows = []struct {
	accepted string
	reason   replay.HoldReason
	label    text.Text
}{
	{replay.AcceptRepair, replay.HoldRepaired, text.Text{"a repair's rows", "linhas de reparo"}},
	{replay.AcceptHistory, replay.HoldDoubtful, text.Text{"rows in doubt", "linhas em dúvida"}},
}

// choiceFields returns the choices that this sheet allows.
func (d approvalDialog) choiceFields() (fields []form.Field) {
	e := d.env
	if _, takesChoices := d.approver.(PartApprover); !takesChoices {
		return nil
	}
	if len(d.preview.Sends)+len(d.asked.LeftOut.Kinds) > 0 {
		fields = append(fields, d.kindsField())
	}
	for _, rows := range rewritableRows {
		field := form.Field{Name: rows.accepted, Label: e.S(rows.label), Options: []form.Option{
			{Value: no, Label: e.S(text.Text{"leave them", "deixá-las"})},
			{Value: yes, Label: e.S(text.Text{"rewrite them", "regravá-las"})},
		}}
		if slices.Contains(d.asked.Accepted, rows.accepted) {
			field.Value = yes
		}
		if field.Value == yes || d.sheet.Holds(rows.reason) {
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
func (d approvalDialog) chosenApproval(values form.Values) replay.Approval {
	chosen := d.asked
	chosen.LeftOut.Kinds = kindsOf(values[leftOutField])
	chosen.Limits, _ = parseLimit(values["limit"])
	chosen.Accepted = nil
	for _, rows := range rewritableRows {
		if values[rows.accepted] == yes {
			chosen.Accepted = append(chosen.Accepted, rows.accepted)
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
