package overview

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/record/change"
)

// inUnitsOfColumns returns the members with all sums of one amount in the same unit. The sums of the state's measure
// come in its unit, R$ 18.00, while an effect tells the same amount in cents, 1800.
func inUnitsOfColumns(members []change.Member) []change.Member {
	converted := slices.Clone(members)
	for i, member := range members {
		isItsColumn := func(column change.Member) bool { return tellsSmallestUnits(member, column) }
		found := slices.IndexFunc(members, isItsColumn)
		if found < 0 {
			continue
		}
		places := decimalPlaces(members[found].Computed)
		converted[i].Unit = members[found].Unit
		converted[i].Recorded = money.ShiftLeft(member.Recorded, places)
		converted[i].Computed = money.ShiftLeft(member.Computed, places)
	}
	return converted
}

// tellsSmallestUnits reports whether a member of an effect has the amount of a column, in its smallest units. As in
// the diff, the names must be the same but for how their words are joined: valorCentavos and valor_centavos.
func tellsSmallestUnits(member, column change.Member) bool {
	sameAmount := member.Kind != "" && column.Kind == "" && money.IsSameName(member.Name, column.Name)
	places := decimalPlaces(column.Computed)
	hasCurrencies := member.ByCurrency != nil || column.ByCurrency != nil
	if !sameAmount || hasCurrencies || places == 0 || !isWhole(member.Recorded) || !isWhole(member.Computed) {
		return false
	}
	// Whole numbers may also be round prices. So their size must be nearer to the column's cents than to its units.
	return meanSize(member) > meanSize(column)*math.Sqrt(math.Pow10(places))
}

func isWhole(number string) bool {
	return money.IsDecimal(number) && decimalPlaces(number) == 0
}

// meanSize is roughly how large one value of a member is.
func meanSize(member change.Member) float64 {
	recorded, _ := strconv.ParseFloat(member.Recorded, 64)
	computed, _ := strconv.ParseFloat(member.Computed, 64)
	return max(math.Abs(recorded), math.Abs(computed)) / float64(member.Count)
}

func decimalPlaces(number string) int {
	_, fraction, _ := strings.Cut(number, ".")
	return len(fraction)
}
