package record

import "reprise.dev/reprise/batch/base/money"

// Measure describes the numbers of a diff. They are integers in units of the last decimal place.
type Measure struct {
	Column string // "": no measure
	Unit   string // such as "R$"
	Places int    // decimal places
	// ColumnPlaces are those of Places that the column's type has, so that its values in a content have them too.
	ColumnPlaces int `json:"-"`
}

// Decimal returns a number of the diff with its decimal point.
func (m Measure) Decimal(units string) string { return money.ShiftLeft(units, m.Places) }

// In returns the notation for the numbers of the diff in one currency, which may be empty. It has the column's name
// unless a unit says what the numbers are.
func (m Measure) In(currency string) money.Notation {
	notation := money.NotationOf(m.Column, m.Unit, currency, m.Decimal("1"))
	notation.Places += m.Places
	if notation.Unit != "" {
		notation.Name = ""
	}
	return notation
}

// OfMember returns the notation for some numbers of a content's member. One with the measure's name has its unit.
func (m Measure) OfMember(member, currency string, numbers ...string) money.Notation {
	isScaledByItsCurrency := currency != "" && money.NamesMinorUnits(member)
	if m.Column == "" || !money.IsSameName(member, m.Column) || isScaledByItsCurrency {
		return money.NotationOf(member, "", currency, numbers...)
	}
	notation := m.In(currency)
	notation.Places -= m.ColumnPlaces
	if notation.Unit == "" {
		notation.Name = member
	}
	return notation
}
