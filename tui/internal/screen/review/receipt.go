package review

import (
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/form"
)

// receiptField asks for a receipt only where one has a use. It may stay empty.
func (m *Model) receiptField(v ledger.Verdict, key string) []form.Field {
	_, kind, _ := ledger.SplitKey(key)
	if v != ledger.Confirm || !m.source.NeedsReceipt(kind) {
		return nil
	}
	return []form.Field{{
		Name: "receipt", Label: m.env.S(text.DecideReceipt), Hint: m.env.S(text.DecideReceiptHint),
		Check: func(s string) string {
			if _, err := ledger.ParseReceipt(s); s != "" && err != nil {
				return m.env.S(text.DecideReceiptBad)
			}
			return ""
		},
	}}
}

// mostReceiptFields is the number of marked rows up to which a dialog has a field for each receipt.
const mostReceiptFields = 10

var (
	labelWithoutReceipts = bilingual.Text{"without receipts", "sem recibos"}
	receiptsHaveUse      = bilingual.Text{
		"A later effect that needs a receipt waits until it is given.",
		"Um efeito posterior que precisa de um recibo espera até que ele seja informado.",
	}
	receiptsAreNeeded = bilingual.Text{
		"Later effects need the receipts of %d of these, and would wait for them. Use :match with the provider's list, confirm at most %d at a time, or choose yes.",
		"Efeitos posteriores precisam dos recibos de %d destes, e esperariam por eles. Use :match com a lista do provedor, confirme até %d por vez, ou escolha sim.",
	}
)

func receiptFieldName(key string) string { return "receipt of " + key }

// receiptFieldsOfMarks asks for each receipt as the dialog of its row would. If there are too many, the reviewer has
// to choose to go without them.
func (m *Model) receiptFieldsOfMarks(verdict ledger.Verdict, all []mark) (fields []form.Field) {
	// The source reads its whole configuration for each question, so it is asked once for each kind.
	fieldsOfKind := map[string][]form.Field{}
	for _, row := range all {
		if _, isKnown := fieldsOfKind[row.Kind]; !isKnown {
			fieldsOfKind[row.Kind] = m.receiptField(verdict, row.Key)
		}
		for _, field := range fieldsOfKind[row.Kind] {
			field.Name = receiptFieldName(row.Key)
			field.Label += " " + text.CleanLine(row.Key)
			fields = append(fields, field)
		}
	}
	if len(fields) <= mostReceiptFields {
		return fields
	}
	refusal := m.env.S(receiptsAreNeeded, len(fields), mostReceiptFields)
	return []form.Field{{
		Name: "without receipts", Label: m.env.S(labelWithoutReceipts), Value: "no",
		Options: []form.Option{
			{Value: "no", Label: m.env.S(bilingual.Text{"no", "não"})}, {Value: "yes", Label: m.env.S(bilingual.Text{"yes", "sim"})},
		},
		Check: func(chosen string) string {
			if chosen == "yes" {
				return ""
			}
			return refusal
		},
	}}
}

// findRepeatedReceipt catches a receipt that was pasted twice, which a later step would write into both rows.
func (m *Model) findRepeatedReceipt(all []mark, values form.Values) (field, problem string) {
	isGiven := map[string]bool{}
	for _, row := range all {
		field := receiptFieldName(row.Key)
		if values[field] != "" && isGiven[values[field]] {
			return field, m.env.S(bilingual.Text{
				"Another effect has this receipt. If both do, confirm them one by one.",
				"Outro efeito tem este recibo. Se é de ambos, confirme um por um.",
			})
		}
		isGiven[values[field]] = true
	}
	return "", ""
}
