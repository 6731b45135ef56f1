package text

import (
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// DiffDeleted stands for the values of a deleted row.
var DiffDeleted = bilingual.Text{"deleted", "apagado"}

// DiffDeletedWord follows a number of rows.
var DiffDeletedWord = bilingual.Text{"deleted", "apagados"}

var diffDeletions = bilingual.Text{" (%s of them deleted)", " (apagados: %s)"}

// MeasuredAfter returns the new measure of a row, or says that the row is deleted.
func (p *Printer) MeasuredAfter(m record.Measure, r record.DiffRow) string {
	if r.Deleted() {
		return p.S(DiffDeleted)
	}
	return p.MeasuredOr(m.In(r.AfterCurrency), &r.After)
}

// MeasuredBefore writes the measure of a row before a replay, in its currency.
func (p *Printer) MeasuredBefore(m record.Measure, r record.DiffRow) string {
	return p.MeasuredOr(m.In(r.BeforeCurrency), r.Before)
}

// GainOf writes what a replay adds to the measure of a row. There is no such amount if its currency changes.
func (p *Printer) GainOf(m record.Measure, r record.DiffRow) string {
	if r.ChangesCurrency() {
		return None
	}
	return p.Gained(m.In(r.AfterCurrency).Brief(), r.Delta())
}

// ChangedRows returns the number of changed rows, and how many of them are deleted, if any.
func (p *Printer) ChangedRows(t record.DiffTotals) string {
	if t.Deleted == 0 {
		return p.Int(t.Changed)
	}
	return p.Int(t.Changed) + p.S(diffDeletions, p.Int(t.Deleted))
}
