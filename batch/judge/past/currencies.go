package past

import (
	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
)

// noteCurrencies gives the members of one difference the currencies that its two contents name.
func noteCurrencies(members []change.Member, recorded, computed []byte) {
	for i, member := range members {
		if member.Recorded != "" {
			members[i].ByCurrency = money.ShiftOf(member.Recorded, money.CurrencyIn(recorded, member.Name),
				member.Computed, money.CurrencyIn(computed, member.Name)).IfNamed()
		}
	}
}

// noteCurrenciesOfRow is [noteCurrencies] for a row. A diff has only the handler's columns. If the currency is in
// another one, the members show no sums, unless the team has given the measure a unit.
func (p *rangeWork) noteCurrenciesOfRow(members []change.Member, row record.DiffRow) {
	shape := p.Table.Shape()
	isUnknown := shape.Currency != "" && !p.Table.HasColumn(shape.Currency) && shape.Measure.Unit == ""
	if !isUnknown {
		noteCurrencies(members, row.BeforeState, row.AfterState)
		return
	}
	for i := range members {
		members[i].ByCurrency = &money.Shifts{}
	}
}
