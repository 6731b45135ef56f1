package text

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/schema/bilingual"
)

// Sums writes exact sums beside their members' names, as in "cents 4,350; tax 12.50".
func (p *Printer) Sums(sums map[string]json.Number) string {
	const mostSums = 12 // A content may use data as the names of its members.
	var said []string
	for _, member := range slices.Sorted(maps.Keys(sums)) {
		if money.NamesIdentifier(member) {
			continue
		}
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
		return p.S(bilingual.Text{"%s days", "%s dias"}, count(day))
	case age >= 2*time.Hour:
		return p.S(bilingual.Text{"%s hours", "%s horas"}, count(time.Hour))
	case age >= time.Minute:
		return p.S(bilingual.Text{"%s {minute|minutes}", "%s {minuto|minutos}"}, count(time.Minute))
	}
	return p.S(bilingual.Text{"%s {second|seconds}", "%s {segundo|segundos}"}, count(time.Second))
}

// Stored words the JSON that Reprise itself stores in the place of an answer or a content, whose members have
// Portuguese names. isOwn is false for any other JSON, which is returned as one clean line.
func (p *Printer) Stored(value []byte) (said string, isOwn bool) {
	members := gjson.ParseBytes(value).Map()
	switch {
	case len(members) == 1 && members["linhas"].Type == gjson.Number:
		return p.S(bilingual.Text{"%s {row|rows}", "%s {linha|linhas}"}, p.Int(members["linhas"].Int())), true
	case len(members) == 1 && members["expurgado"].Str == "removed by reprise purge":
		return p.S(bilingual.Text{"removed by reprise purge", "removido por reprise purge"}), true
	case len(members) == 1 && message.Word(members["motivo"].Str).Known():
		return p.Word(members["motivo"].Str), true
	case len(members) == 2 && members["motivo"].Exists() && members["resposta"].Exists():
		answer, _ := p.Stored([]byte(members["resposta"].Raw))
		return p.Word(members["motivo"].String()) + ": " + answer, true
	case members["recibo_informado"].Exists():
		said = p.S(bilingual.Text{"receipt %s", "recibo %s"}, CleanLine(members["recibo_informado"].Raw))
		if reviewer := members["revisor"].Str; reviewer != "" {
			said += p.S(bilingual.Text{", recorded by %s", ", registrado por %s"}, CleanLine(reviewer))
		}
		if answer := members["resposta"]; answer.Type != gjson.Null {
			said += "; " + CleanLine(answer.Raw)
		}
		return said, true
	}
	return CleanLine(string(value)), false
}

// SumsByCurrency is [Printer.Sums] with currencies, as in "cents 4,350 eur; cents 900 usd".
func (p *Printer) SumsByCurrency(sums facts.Sums) string {
	const mostSums = 12
	var said []string
	sums = slices.DeleteFunc(slices.Clone(sums), func(sum facts.Sum) bool { return sum.IsUnclear })
	for _, sum := range sums[:min(len(sums), mostSums)] {
		total := p.Sums(map[string]json.Number{sum.Member: sum.Total})
		said = append(said, strings.TrimSpace(total+" "+CleanLine(sum.Currency)))
	}
	if len(sums) > mostSums {
		said = append(said, "…")
	}
	return strings.Join(said, "; ")
}

// InCurrency writes a decimal number of any size with the reader's separators, and with its currency if it has one.
func (p *Printer) InCurrency(number, currency string) string {
	whole, fraction, _ := strings.Cut(number, ".")
	return strings.TrimSpace(message.Amount(whole+fraction, len(fraction), p.Language) + " " + CleanLine(currency))
}

// InUnknownCurrencies stands in place of a sum.
var InUnknownCurrencies = bilingual.Text{"in unknown currencies", "em moedas desconhecidas"}

// MeasureShifts writes the sums of a measure before and after a repair, one currency after the other. The format
// takes these two sums.
func (p *Printer) MeasureShifts(m record.Measure, shifts money.Shifts, format bilingual.Text) string {
	said := make([]string, len(shifts))
	for i, shift := range shifts {
		own := m.In(shift.Currency)
		said[i] = p.S(format, p.Measured(own, shift.Before), p.Measured(own, shift.After))
		if shift.Currency == money.UnknownCurrency {
			said[i] = p.S(InUnknownCurrencies)
		}
	}
	return strings.Join(said, "; ")
}

// MeasureSums is [Printer.MeasureShifts] for new rows, which have only a sum afterwards.
func (p *Printer) MeasureSums(m record.Measure, shifts money.Shifts) string {
	said := make([]string, len(shifts))
	for i, shift := range shifts {
		said[i] = p.Measured(m.In(shift.Currency), shift.After)
		if shift.Currency == money.UnknownCurrency {
			said[i] = p.S(InUnknownCurrencies)
		}
	}
	return strings.Join(said, "; ")
}
