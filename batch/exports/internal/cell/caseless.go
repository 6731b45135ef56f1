package cell

import (
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"
)

// A mail server may heed the case of an address, but hardly any does, and many providers write it in lower case.

// caseless returns the reading of an address in lower case, or "" for any other value.
func caseless(place int, value gjson.Result) string {
	text := Text(value)
	if !strings.Contains(text, "@") {
		return ""
	}
	return strconv.Itoa(place) + " address " + strings.ToLower(standardSpelling(text))
}

// CaselessReadings returns what some cells stand for beside their [Readings], if the case of an address does not count.
func CaselessReadings(cells []gjson.Result) (readings []string) {
	for place, value := range cells {
		if reading := caseless(place, value); reading != "" {
			readings = append(readings, reading)
		}
	}
	return readings
}

// CaselessValues is [Values] for a comparison with those readings.
func CaselessValues(members []gjson.Result) []string {
	values := Values(members)
	for place, member := range members {
		if reading := caseless(place, member); reading != "" {
			values[place] = reading
		}
	}
	return values
}

// HasCapitals reports whether one of some values is an address that is not in lower case.
func HasCapitals(values []gjson.Result) bool {
	return slices.ContainsFunc(values, func(value gjson.Result) bool {
		return strings.Contains(value.Str, "@") && value.Str != strings.ToLower(value.Str)
	})
}
