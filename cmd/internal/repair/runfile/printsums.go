package runfile

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/tui/text"
)

// sums writes the totals, apart for each currency.
func (r *fileRun) sums(sums []*counts.Sum) string {
	return r.describeSums(sums, func(*counts.Sum) string { return "" })
}

// sumsWithRanges adds the least and the greatest value, in which a single wrong row shows.
func (r *fileRun) sumsWithRanges(sums []*counts.Sum) string {
	return r.describeSums(sums, func(sum *counts.Sum) string {
		switch least, greatest := sum.Range(); least {
		case "":
			return ""
		case greatest:
			return r.session.Out.Say(text.Text{" (each %s)", " (cada %s)"}, r.amount(least))
		default:
			return r.session.Out.Say(text.Text{" (%s to %s)", " (%s a %s)"}, r.amount(least), r.amount(greatest))
		}
	})
}

func (r *fileRun) describeSums(sums []*counts.Sum, remark func(*counts.Sum) string) string {
	var said []string
	for _, sum := range sums {
		if text.NamesIdentifier(sum.Column) {
			continue
		}
		parts := sum.ByCurrency
		if len(parts) == 0 {
			parts = map[string]*counts.Sum{"": sum}
		}
		var totals []string
		for _, currency := range slices.Sorted(maps.Keys(parts)) {
			total := r.amount(json.Number(parts[currency].Total())) + " " + text.CleanLine(currency)
			totals = append(totals, strings.TrimSpace(total)+remark(parts[currency]))
		}
		said = append(said, text.CleanLine(sum.Column)+" "+strings.Join(totals, ", "))
	}
	return strings.Join(said, "; ")
}

func (r *fileRun) amount(number json.Number) string {
	whole, fraction, _ := strings.Cut(number.String(), ".")
	return message.Amount(whole+fraction, len(fraction), r.session.Out.Language)
}
