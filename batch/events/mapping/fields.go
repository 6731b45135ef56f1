package mapping

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/value"
)

// proposeFields composes a payload of the columns that have no other use, if there are amounts among them.
func (s *survey) proposeFields(used []Guess, paths []string) (fields []Guess) {
	converts, currency, named := false, "", map[string]bool{}
	for _, path := range paths {
		if v := s.at(path)[0]; v.Type != gjson.String && v.Type != gjson.Null { // no table
			return nil
		}
		if name := heading.Stem(path); name == "currency" || name == "moeda" {
			currency = path
		}
	}
	for _, path := range paths {
		if slices.ContainsFunc(used, func(g Guess) bool { return g.From == path }) {
			continue
		}
		g := Guess{Column: heading.Snake(path), From: path}
		var cells []string
		for _, v := range s.at(path) {
			cells = append(cells, v.Str)
		}
		g.convert(cells, currency)
		for named[g.Column] {
			g.Column += "_"
		}
		named[g.Column] = true
		g.Samples = []string{value.Excerpt(cells[0])}
		fields, converts = append(fields, g), converts || g.More != ""
	}
	if !converts {
		return nil
	}
	return fields
}

// convert proposes a conversion if the cells are numbers with exactly one of the two decimal signs.
func (g *Guess) convert(cells []string, currencyFrom string) {
	unit := ""
	all := func(comma bool) bool {
		return !slices.ContainsFunc(cells, func(cell string) bool {
			_, found, wrong := amount(strings.TrimSuffix(cell, "%"), comma)
			unit = cmp.Or(unit, found)
			return wrong != nil
		})
	}
	comma := all(true)
	if comma == all(false) || comma && !slices.ContainsFunc(cells, func(cell string) bool {
		_, _, wrong := amount(cell+".0", false) // 1,599 proves nothing
		return wrong != nil
	}) {
		return
	}
	name, cents := heading.Stem(g.From), ""
	portuguese := name == "valor" || name == "preco"
	switch {
	case strings.HasPrefix(name, "percent") || strings.HasSuffix(cells[0], "%"):
		g.More = `as = "percent"`
	case currencyFrom != "" && (unit != "" || portuguese || name == "amount" || name == "total" || name == "price"):
		cents = "currency_from = " + quoted(currencyFrom)
	case unit != "" || portuguese:
		cents = fmt.Sprintf("currency = %q", cmp.Or(currencies[unit], unit, "BRL")[:3])
	default:
		g.More = `as = "number"`
	}
	if cents != "" {
		if g.More = `as = "cents", ` + cents; portuguese {
			g.Column = name + "Centavos"
		} else {
			g.Column += "_cents"
		}
	}
	if comma {
		g.More += ", decimal_comma = true"
	}
}

// quoted returns a text in TOML.
func quoted(text string) string {
	if strings.Contains(text, "'") || strings.Map(oneLine, text) != text {
		return string(gjson.AppendJSONString(nil, text))
	}
	return "'" + text + "'"
}
