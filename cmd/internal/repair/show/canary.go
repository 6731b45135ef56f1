package show

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// PrintCanary prints the answers to a canary. isAgreed says that no question follows it.
func (p *Plan) PrintCanary(results []counts.Result, isAgreed bool) {
	p.Printer.Report.Canary = append(p.Printer.Report.Canary, results...)
	isUnusual := func(result counts.Result) bool { return result.Outcome != rowstore.Done }
	// A person who is asked next sees every answer. Otherwise, if the canary went well, one answer of each step is
	// enough.
	isBrief := !p.Session.Verbose && (p.Session.Yes || isAgreed) && !slices.ContainsFunc(results, isUnusual)
	title := p.Session.Out.S(bilingual.Text{"Canary", "Canário"})
	if p.Printer.IsUndo {
		title += p.Session.Out.S(bilingual.Text{" of the undo", " do undo"})
	}
	if isBrief {
		title += p.Session.Out.S(bilingual.Text{", one answer of each step", ", uma resposta de cada passo"})
	}
	if !isBrief || !isAgreed {
		p.Session.Heading(sheet.AsIs, title)
	}
	shownSteps := map[string]bool{}
	for _, result := range results {
		if isBrief && shownSteps[result.Step] {
			continue
		}
		shownSteps[result.Step] = true
		said := result.Row + " " + result.Step + ": "
		if result.Tenant != "" {
			said = p.Session.Out.Say(bilingual.Text{"%s %s, tenant %s", "%s %s, inquilino %s"}, result.Row, result.Step, result.Tenant) + ": "
		}
		outcome := result.Outcome
		if result.IsOnlyAccepted {
			outcome = accepted
		}
		for _, known := range stepOutcomes {
			if known.outcome == outcome {
				said += p.Session.Out.S(known.word)
			}
		}
		if name, meaning := p.Session.Out.Reason(result.Reason); result.Reason != "" {
			said += " (" + strings.TrimSuffix(name+": "+meaning, ": ") + ")"
		}
		isStatement := p.Session.Config.Providers[ledgerKind(result.Key)].Statement != ""
		switch rule := gjson.GetBytes(result.Answer, "resposta.regra").Str; {
		case isStatement && result.Outcome == rowstore.Refused && rule != "":
			said += p.Session.Out.Say(bilingual.Text{
				"; rule %s runs in its place, and its rows may not count: write the rule's own statement",
				"; a regra %s roda no lugar dele, e as linhas dela podem não contar: escreva o comando da própria regra",
			}, rule)
		case result.WhyNotSent != "":
			said += ", " + result.WhyNotSent
		case result.Receipt != nil && result.Outcome == rowstore.Done:
			said += p.Session.Out.Say(bilingual.Text{", receipt %s", ", recibo %s"}, string(result.Receipt))
		case len(result.Answer) > 0 && (!isStatement || result.Outcome != rowstore.Done):
			said += ", " + text.Truncate(p.Session.Out.Value(result.Answer), widestRequest)
		}
		p.Session.Out.Line(sheet.AsIs, said)
		p.showChangedRows(result.Changes)
	}
	p.warnOfTestMode(results)
}

// warnOfTestMode names each step whose provider only pretends, because its answers look like those of a real one.
func (p *Plan) warnOfTestMode(results []counts.Result) {
	isNamed := map[string]bool{}
	for _, result := range results {
		kind := ledgerKind(result.Key)
		if isNamed[kind] {
			continue
		}
		if sign := p.Session.Config.Providers[kind].ExplainTestMode(result.Answer); sign != nil {
			isNamed[kind] = true
			p.Session.Warn(bilingual.Text{
				"step %s runs in test mode: %s. Nothing real happens, and a run with the live key will name these rows",
				"o passo %s roda em modo de teste: %s. Nada de real acontece, e uma execução com a chave real vai apontar estas linhas",
			}, result.Step, sign)
		}
	}
}

func ledgerKind(key string) string {
	_, kind, _ := ledger.SplitKey(key)
	return kind
}

// describeChange says how a column's value has changed. For a JSON object it names the changed members, because a cell
// shows only the object's beginning, which may be the same as before, or look as if members were lost.
func describeChange(name string, before, after gjson.Result) (said []string) {
	if !before.IsObject() || !after.IsObject() {
		return []string{name + " " + cmp.Or(AsCell(before), text.None) + " → " + cmp.Or(AsCell(after), text.None)}
	}
	earlier := before.Map()
	later := after.Map()
	all := maps.Clone(earlier)
	maps.Copy(all, later)
	for _, member := range slices.Sorted(maps.Keys(all)) {
		if earlier[member].Raw != later[member].Raw {
			said = append(said, describeChange(name+"."+member, earlier[member], later[member])...)
		}
	}
	return said
}

// showChangedRows prints the rows that a statement has changed, in its own table and in those that it has reached.
func (p *Plan) showChangedRows(changes json.RawMessage) {
	changed := gjson.ParseBytes(changes)
	p.showRowsOfTable(changed)
	var written []string
	for _, table := range changed.Get("Written").Array() {
		written = append(written, table.Str)
	}
	if len(written) > 0 {
		p.Session.Out.Line(bilingual.Text{"    also written: %s", "    também gravou: %s"}, strings.Join(written, ", "))
	}
	for _, table := range changed.Get("Others").Array() {
		p.showRowsOfTable(table)
	}
}

func (p *Plan) showRowsOfTable(changed gjson.Result) {
	table := changed.Get("Table").Str
	for _, row := range changed.Get("Rows").Array() {
		p.showChangedRow(table, row)
	}
	switch more := changed.Get("MoreRows").Int(); {
	case more > 0 && changed.Get("Rows.0").Exists():
		p.Session.Out.Line(bilingual.Text{"    and %s more {row|rows}", "    e mais %s {linha|linhas}"}, more)
	case more > 0 && table != "":
		p.Session.Out.Line(bilingual.Text{"    %s: %s {row|rows}", "    %s: %s {linha|linhas}"}, table, more)
	}
}

// showChangedRow prints the key and the changed columns of an updated row, and all columns of any other.
func (p *Plan) showChangedRow(table string, row gjson.Result) {
	before := row.Get("Before")
	after := row.Get("After")
	whole := after
	if !after.IsObject() {
		whole = before
	}
	var said, key []string
	whole.ForEach(func(column, value gjson.Result) bool {
		switch earlier := before.Get(gjson.Escape(column.Str)); {
		case !before.IsObject() || !after.IsObject():
			said = append(said, column.Str+" "+AsCell(value))
		case earlier.Raw != value.Raw:
			said = append(said, describeChange(column.Str, earlier, value)...)
		case row.Get("Key").Get(gjson.Escape(column.Str)).Exists():
			key = append(key, column.Str+" "+AsCell(value))
		}
		return true
	})
	what := bilingual.Text{"    %s: %s", "    %s: %s"}
	switch {
	case !after.IsObject():
		what = bilingual.Text{"    %s, deleted: %s", "    %s, apagada: %s"}
	case !before.IsObject():
		what = bilingual.Text{"    %s, now: %s", "    %s, agora: %s"}
	case len(said) == 0:
		said = []string{p.Session.Out.Say(bilingual.Text{"no column has changed", "nenhuma coluna mudou"})}
	}
	if len(key) > 0 {
		said[len(said)-1] += " (" + strings.Join(key, ", ") + ")"
	}
	p.Session.Out.Line(what, table, strings.Join(said, ", "))
}
