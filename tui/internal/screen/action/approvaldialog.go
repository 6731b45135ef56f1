package action

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/history"
	"reprise.dev/reprise/tui/internal/screen"
)

// These are the names of the dialog's fields, and the values of its choices.
const (
	signatureField = "id"
	movedField     = "moved"
	codeField      = "code"

	yes         = "yes"
	no          = "no"
	presentCode = "present code"
)

// approvalDialog shows one sheet, and queues the apply that it describes.
type approvalDialog struct {
	env      *screen.Env
	approver Approver
	// asked is the approval for which the preview was read.
	asked   record.Approval
	preview record.ApprovalPreview
	sheet   record.ApprovalSheet
}

func (d approvalDialog) form() *form.Form {
	e := d.env
	simulation := d.preview.Simulation
	// What few approvals need stands above the signature, so that the others need not pass it.
	fields := d.choiceFields()
	if !e.IsReadOnly {
		limit := limitField(e, simulation.Limits)
		if d.asked.Limits != nil {
			limit.Value = strconv.FormatInt(d.asked.Limits.Effects, 10)
		}
		fields = append(fields, limit)
	}
	title := e.S(text.ApproveTitle, text.Clean(d.asked.Simulation))
	if !simulation.Abilities().StandsAlone {
		title = e.S(bilingual.Text{"Approve the plan of repair %s", "Aprovar o plano do reparo %s"}, text.Clean(simulation.Handler))
	}
	return form.New(form.Spec{
		Title:    title,
		Body:     d.body,
		Reminder: d.reminder(),
		Fields:   slices.Concat(fields, []form.Field{d.signature()}, d.acceptanceFields()),
		Focus:    len(fields),
		Submit:   e.S(text.ApproveButton),
		SubmitFor: func(values form.Values) string {
			if d.needsNewSheet(values) {
				return e.S(bilingual.Text{"Show the new sheet", "Mostrar o novo resumo"})
			}
			return ""
		},
		Danger: true,
		Do:     d.submit,
	}, e.Theme, e.Printer, e.Keys)
}

func (d approvalDialog) limitsOf(values form.Values) record.Limits {
	limits, _ := parseLimit(values["limit"])
	return *cmp.Or(limits, &d.preview.Simulation.Limits)
}

// numberToType returns the number of effects that will leave, or else that of the rows, and the label that asks for it.
func (d approvalDialog) numberToType(values form.Values) (number int64, label bilingual.Text) {
	if effects := d.sheet.CountEffects(d.limitsOf(values)); effects > 0 {
		return effects, bilingual.Text{"type %s to send {it|them}", "digite %s para enviar"}
	}
	if rows := d.sheet.Rows.Changed + d.sheet.Rows.New; rows > 0 {
		return rows, bilingual.Text{"type %s to write {it|them}", "digite %s para gravar"}
	}
	return 0, text.ApproveType
}

// signature asks for the number that says how large the apply is. The apply's name does as well.
func (d approvalDialog) signature() form.Field {
	e := d.env
	return form.Field{
		Name: signatureField, Hidden: d.needsNewSheet,
		LabelFor: func(values form.Values) string {
			number, label := d.numberToType(values)
			return e.S(label, e.Int(number))
		},
		CheckWith: func(values form.Values) string {
			number, _ := d.numberToType(values)
			right := []string{strconv.FormatInt(number, 10), e.Int(number), d.preview.NewID}
			if !slices.Contains(right, values[signatureField]) {
				return e.S(text.ApproveMismatch, e.Int(number))
			}
			return ""
		},
	}
}

// acceptanceFields ask about a changed configuration, and about code in doubt.
func (d approvalDialog) acceptanceFields() (fields []form.Field) {
	e := d.env
	if len(d.preview.Moved) > 0 {
		moved := form.Field{
			Name: movedField, Label: e.S(text.ApproveMovedField), Value: no, Hidden: d.needsNewSheet,
			Options: []form.Option{
				{Value: no, Label: e.S(text.ApproveMovedNo)}, {Value: yes, Label: e.S(text.ApproveMovedYes)},
			},
		}
		// That needs no acceptance, because it is refused unless the present code gives the results on this sheet.
		if !e.IsReadOnly && record.OnlyCode(d.preview.Moved) && d.asked.LeftOut.IsZero() {
			moved.Options[0] = form.Option{Value: presentCode, Label: e.S(bilingual.Text{"use the present code", "usar o código atual"})}
		}
		fields = append(fields, moved)
	}
	if d.preview.Doubted {
		fields = append(fields, form.Field{
			Name: codeField, Label: e.S(text.ChangeDoubtField), Value: no, Hidden: d.needsNewSheet,
			Options: []form.Option{
				{Value: no, Label: e.S(text.ChangeDoubtNo)}, {Value: yes, Label: e.S(text.ChangeDoubtYes)},
			},
		})
	}
	return fields
}

func (d approvalDialog) submit(values form.Values) (run func() (tea.Msg, error), problem string) {
	e := d.env
	chosen := d.chosenApproval(values)
	switch {
	case d.needsNewSheet(values):
	case values[movedField] == no:
		return nil, e.S(text.ApproveMovedStill)
	case values[codeField] == no:
		return nil, e.S(text.ChangeDoubtRemain)
	}
	return func() (tea.Msg, error) {
		ctx, cancel := context.WithTimeout(e.Ctx, screen.Long)
		defer cancel()
		if d.needsNewSheet(values) {
			return showSheet(ctx, e, d.approver, chosen)
		}
		apply, err := d.approve(ctx, chosen, values)
		if err != nil {
			return nil, err
		}
		return screen.Changed{Toast: d.toastOf(apply), Then: screen.Go{Screen: screen.Progress, Replay: apply.ID}}, nil
	}, ""
}

func (d approvalDialog) approve(ctx context.Context, chosen record.Approval, values form.Values) (
	record.Replay, error,
) {
	chosen.NewID = d.preview.NewID
	if values[movedField] == yes {
		for _, moved := range d.preview.Moved {
			chosen.Accepted = append(chosen.Accepted, moved.Key)
		}
	}
	if d.preview.Doubted {
		chosen.Accepted = append(chosen.Accepted, change.Key)
	}
	if values[movedField] == presentCode {
		return d.approver.ApproveForPresentCode(ctx, chosen)
	}
	// The apply also leaves out the keys that the sheet holds, even if their reason has gone meanwhile.
	chosen.LeftOut.Orders = d.preview.LeftOut.Orders
	if !chosen.LeftOut.IsZero() {
		chosen.Shown = d.preview.Questions
	}
	return d.approver.ApproveAs(ctx, chosen)
}

func (d approvalDialog) toastOf(apply record.Replay) screen.Toast {
	e := d.env
	name := history.Name(d.env.Printer, apply)
	if apply.FinishedAt == nil {
		return screen.Toast{Kind: toast.Good, Text: e.S(text.ApproveDone, name)}
	}
	_, state, _ := e.StateOf(apply.State)
	before := bilingual.Text{"%s was approved before, and has ended: %s.", "%s já foi aprovado antes, e terminou: %s."}
	return screen.Toast{Kind: toast.Warn, Text: e.S(before, name, state)}
}
