package cell

import (
	"math"
	"slices"
)

// Unit says by what an effect's amount is multiplied in an export, such as 0.01 for cents that it shows as dollars.
type Unit float64

// UnitsOf returns the units in which a cell is an amount, with either sign.
func UnitsOf(text string, amount float64) (units []Unit) {
	written := amountsIn(text)
	for _, unit := range []Unit{1, 0.01, 0.001, 100} {
		scaled := math.Abs(amount) * float64(unit)
		isEqual := func(reading float64) bool { return math.Abs(reading-scaled) <= scaled*1e-14 }
		if slices.ContainsFunc(written, isEqual) {
			units = append(units, unit)
		}
	}
	return units
}
