package text

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/message"
)

// Sums writes exact sums beside their members' names, as in "cents 4,350; tax 12.50".
func (p *Printer) Sums(sums map[string]json.Number) string {
	const mostSums = 12 // A content may use data as the names of its members.
	var said []string
	for _, member := range slices.Sorted(maps.Keys(sums)) {
		if len(said) == mostSums {
			said = append(said, "…")
			break
		}
		whole, fraction, _ := strings.Cut(sums[member].String(), ".")
		said = append(said, CleanLine(member)+" "+message.Amount(whole+fraction, len(fraction), p.Language))
	}
	return strings.Join(said, "; ")
}

// AgeInWords writes an age for a sentence, in its largest useful unit: "17 days", "30 hours", "1 minute".
func (p *Printer) AgeInWords(age time.Duration) string {
	const day = 24 * time.Hour
	count := func(unit time.Duration) string { return p.Int(int64(max(age, 0) / unit)) }
	switch {
	case age >= 2*day:
		return p.S(Text{"%s days", "%s dias"}, count(day))
	case age >= 2*time.Hour:
		return p.S(Text{"%s hours", "%s horas"}, count(time.Hour))
	case age >= time.Minute:
		return p.S(Text{"%s {minute|minutes}", "%s {minuto|minutos}"}, count(time.Minute))
	}
	return p.S(Text{"%s {second|seconds}", "%s {segundo|segundos}"}, count(time.Second))
}
