package mapping

import (
	"reflect"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/schema/bilingual"
)

// check lists all errors of a mapping.
func (m *Mapping) check() (problems []error) {
	problem := func(english, portuguese string, args ...any) {
		problems = append(problems, bilingual.Errorf(english, portuguese, args...))
	}
	path := func(where, p string) {
		if !isPath(p) || where == "events" && strings.ContainsAny(p, syntax) {
			problem("%s: path %q: a path is keys joined by dots", "%s: caminho %q: um caminho são chaves unidas por pontos", where, p)
		}
	}
	path("events", m.Events)
	if m.Program != "" && m.ProgramFile != "" {
		problem("program and program_file exclude each other", "program e program_file se excluem")
	}
	listOfEffects := m.ofEffects() && m.Events != "" // their columns may have the usual names, or those of a log
	if len(m.Columns)+len(m.Payload) == 0 && m.Program == "" && m.ProgramFile == "" && m.Trim == nil && !listOfEffects {
		problem("it says nothing: name columns, or a program", "ele não diz nada: indique colunas, ou um programa")
	}
	if _, there := m.Columns["payload"]; there && len(m.Payload) > 0 {
		problem("columns.payload and payload exclude each other", "columns.payload e payload se excluem")
	}
	for name, c := range m.Columns {
		if !slices.Contains(m.columns, name) {
			problem("columns.%s is none of %s", "columns.%s não é nenhuma de %s", name, strings.Join(m.columns, ", "))
			continue
		}
		if c.Parts != nil {
			problems = append(problems, c.checkParts(name)...)
		} else if (c.From == "") == (c.Order+c.Value == "") {
			problem("columns.%s.from is missing", "falta columns.%s.from", name)
		}
		for _, p := range c.paths() {
			path("columns."+name, p)
		}
		if !reflect.DeepEqual(c, c.of(name)) {
			problem("columns.%s: a key does not apply to this column", "columns.%s: uma chave não se aplica a esta coluna", name)
		}
		if !slices.Contains([]string{"", "json", "base64", "hex"}, c.Decode) {
			problem("columns.%s.decode is json, base64 or hex", "columns.%s.decode é json, base64 ou hex", name)
		}
		if _, known := TimeUnits[c.Unit]; !known && c.Unit != "" {
			problem("columns.%s.unit is s, ms or us", "columns.%s.unit é s, ms ou us", name)
		}
		if _, err := schedule.Zone(c.Zone); err != nil {
			problem("columns.%s.zone %q is not a time zone", "columns.%s.zone %q não é um fuso horário", name, c.Zone)
		}
	}
	for name, f := range m.Payload {
		path("payload."+name, f.From)
		path("payload."+name, f.CurrencyFrom)
		if f.From == "" {
			problem("payload.%s.from is missing", "falta payload.%s.from", name)
		}
		if !slices.Contains([]string{"", "number", "cents", "percent", "fraction"}, f.As) {
			problem("payload.%s.as is number, cents, percent or fraction", "payload.%s.as é number, cents, percent ou fraction", name)
		}
		if (f.As == "cents") != (f.Currency != "" || f.CurrencyFrom != "") {
			problem("payload.%s: cents needs currency or currency_from, and nothing else does", "payload.%s: cents precisa de currency ou currency_from, e nada mais precisa", name)
		}
		if f.Scale != "" && (f.As != "cents" || f.Scale != scaleISO && f.Scale != scaleEarlier) {
			problem("payload.%s.scale is iso or earlier, and goes with cents",
				"payload.%s.scale é iso ou earlier, e acompanha cents", name)
		}
		if f.Currency != "" {
			if _, wrong := value.CurrencyDigits(f.Currency); wrong != nil {
				problem("payload.%s: %w", "payload.%s: %w", name, wrong.Reason)
			}
		}
	}
	return problems
}

// of returns a column with the settings that apply to it.
func (c Column) of(name string) Column {
	only := Column{From: c.From}
	switch name {
	case "posicao":
		only.Add, only.Order, only.Log = c.Add, c.Order, c.Log
	case "versao":
		only.Add = c.Add
	case "pedido_id":
		only.CutAfter, only.PrefixFrom, only.Parts = c.CutAfter, c.PrefixFrom, c.Parts
	case EffectEvent:
		only.CutAfter = c.CutAfter
	case "tipo":
		only.Translate, only.Value = c.Translate, c.Value
	case EffectKind:
		only.Translate = c.Translate
	case "payload", EffectContent:
		only.Decode = c.Decode
	case ocorridoEm, EffectSentAt:
		only.Zone, only.Unit, only.DayFirst = c.Zone, c.Unit, c.DayFirst
	}
	return only
}
