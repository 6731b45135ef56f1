package match

import (
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/matcher"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/exports/internal/outcome"
)

// A wrong receipt would be written into the team's tables, and quoted to the provider. So a column has to be borne out.

// otherObject matches the names of columns with the id of something that existed before the effect.
var otherObject = lazy.Regexp(`customer|client|user|account|merchant|seller|charge|order|pedido|payment|invoice|` +
	`subscription|original|parent|source|campaign|template|batch|request|idempot|phone|zip|card|last4`)

// sampledLines is how many lines show what sort of values a column has.
const sampledLines = 2000

func commonest(lines map[int]int) int {
	if len(lines) == 0 {
		return matcher.NoColumn
	}
	return slices.MaxFunc(slices.Sorted(maps.Keys(lines)), func(a, b int) int { return lines[a] - lines[b] })
}

// chooseReceiptColumn sets that of a layout, which stays [matcher.NoColumn] if the list shows none.
func (f *fit) chooseReceiptColumn(sheet *list, ev *evidence, layout *matcher.Layout) error {
	proven := commonest(ev.provenColumns(f.links[0], f.has))
	if proven == matcher.NoColumn && f.quotesReceipts(sheet, ev) {
		return errOfOtherEffects(f.kind)
	}
	if sheet.options.ReceiptColumn != "" {
		return f.takeNamedColumn(sheet, proven, layout)
	}
	layout.Receipt = proven
	if proven == matcher.NoColumn { // The list may mix kinds, or be that of another one.
		layout.Receipt = commonest(ev.provenColumns(f.links[0], func(*sampled) bool { return true }))
	}
	if layout.Receipt != matcher.NoColumn {
		return nil
	}
	candidates := f.columnsOfIDs(sheet)
	// The ledger may have an effect's receipt, which its line has in no column.
	hasOwnReceipt := func(held holder) bool { return held.IsDone() && held.Receipts != nil }
	isOfOwner := func(here hit) bool {
		return slices.ContainsFunc(f.holdersInTime(ev, f.links[0], here), hasOwnReceipt)
	}
	if slices.ContainsFunc(ev.hits, isOfOwner) {
		layout.HasForeignIDs = len(candidates) > 0
		return nil
	}
	layout.Receipt = sheet.FindReceipts(layout.Values, func(column int) bool {
		return slices.Contains(candidates, column)
	})
	if layout.Receipt == matcher.NoColumn {
		layout.Receipt = f.soleColumnOfOwnIDs(sheet, candidates)
	}
	return nil
}

// quotesReceipts is for a list that no receipt has shown to be of its kind. A mail or an undo quotes the receipt of its
// refund, so the list of refunds has its values too. A line with that receipt, of the refund's time, is the refund's.
func (f *fit) quotesReceipts(sheet *list, ev *evidence) bool {
	return slices.ContainsFunc(ev.proofs, func(quoted proof) bool {
		isOfItsTime := func(read *timing) bool { return quoted.of.Attempts().Has(read.of(quoted.line)) }
		return f.isLinked(quoted.column) && !f.has(quoted.of) && slices.ContainsFunc(sheet.timings, isOfItsTime)
	})
}

func errOfOtherEffects(kind string) error {
	return refuse("the lines with the values of the uncertain effects of %s have the receipts of other effects; is it the right list?",
		"as linhas com os valores dos efeitos incertos de %s têm os recibos de outros efeitos; é a lista certa?", kind)
}

// takeNamedColumn refuses a person's choice that the lines contradict.
func (f *fit) takeNamedColumn(sheet *list, proven int, layout *matcher.Layout) error {
	named := sheet.options.ReceiptColumn
	found := heading.Find(sheet.Columns, named)
	if len(found) != 1 {
		return refuse("--receipt %q names none of the columns %s", "--receipt %q não indica nenhuma das colunas %s",
			named, strings.Join(sheet.Columns, ", "))
	}
	layout.Receipt = sheet.Column(found[0])
	if proven != matcher.NoColumn && proven != layout.Receipt {
		return refuse("the receipts of the done effects are in column %q, and not in %q",
			"os recibos dos efeitos concluídos estão na coluna %q, e não em %q", sheet.Columns[proven], named)
	}
	if f.isLinked(layout.Receipt) || matcher.NamesAmount(found[0]) {
		return refuse("column %q has the effects' own values, so it has no receipts",
			"a coluna %q tem valores dos próprios efeitos, e portanto não tem recibos", named)
	}
	return nil
}

// columnsOfIDs returns the unused columns in which most lines have something like an id.
func (f *fit) columnsOfIDs(sheet *list) (columns []int) {
	lines := sheet.Lines[:min(len(sheet.Lines), sampledLines)]
	ids := map[int]int{}
	for _, line := range lines {
		for column, text := range line.Cells() {
			isID := outcome.IsToken(text) || outcome.IsNamedID(text)
			if isID && !outcome.IsTime(text) && !hasFraction(text) && !strings.Contains(text, "@") {
				ids[column]++
			}
		}
	}
	for _, column := range slices.Sorted(maps.Keys(ids)) {
		if 2*ids[column] > len(lines) && !f.isLinked(column) && !matcher.NamesAmount(sheet.Columns[column]) &&
			sheet.canIdentify(column) {
			columns = append(columns, column)
		}
	}
	return columns
}

// soleColumnOfOwnIDs returns the one column that has another id for each line, unless its name says that they are the
// ids of something else. Among several, only the one that is called "id" and nothing more can be meant.
func (f *fit) soleColumnOfOwnIDs(sheet *list, candidates []int) int {
	candidates = slices.DeleteFunc(candidates, func(column int) bool {
		valueOfID := map[string]string{}
		for _, line := range sheet.Lines[:min(len(sheet.Lines), sampledLines)] {
			id := line.Text(column)
			value := line.Text(f.links[0].column)
			if earlier, isKnown := valueOfID[id]; id != "" && isKnown && earlier != value {
				return true
			}
			valueOfID[id] = value
		}
		name := sheet.Columns[column]
		isMereNumber := !money.NamesIdentifier(name) && cell.IsBareNumber(sheet.Lines[0].Text(column))
		return isMereNumber || otherObject().MatchString(heading.Fold(name))
	})
	if len(candidates) > 1 {
		candidates = slices.DeleteFunc(candidates, func(column int) bool { return heading.Stem(sheet.Columns[column]) != "id" })
	}
	if len(candidates) != 1 {
		return matcher.NoColumn
	}
	return candidates[0]
}

// takeReceipts gives the arrived effects their receipts. One for several of them is that of a batch, or no receipt, and
// a later step must not quote one that a spreadsheet has cut.
func (r *reading) takeReceipts(verdicts []*verdict) {
	holders := map[string]int{}
	for _, v := range verdicts {
		if v.judged.Verdict == matcher.Sent {
			holders[r.ReceiptOf(v.judged.Message)]++
		}
	}
	uncut := r.UncutFiles(r.Receipt)
	isNeeded := r.options.NeedsReceipt(r.kind)
	for _, v := range verdicts {
		if v.judged.Verdict != matcher.Sent {
			continue
		}
		line := v.judged.Message.Line()
		id := line.Text(r.Receipt)
		_, unusable := ledger.ParseReceipt(id)
		switch isCut := cell.IsRounded(id) || (cell.MayBeCut(id) && !uncut[line.File]); {
		case isCut && isNeeded:
			v.judged.Doubt(matcher.CutID, v.judged.Message)
		case isCut:
			r.remark(errCutReceipts)
		case unusable != nil && isNeeded:
			v.judged.Doubt(NoReceipt, v.judged.Message)
		case unusable != nil:
		case holders[r.ReceiptOf(v.judged.Message)] > 1:
			v.judged.Doubt(matcher.SharedLine, nil)
		default:
			v.receipt = id
		}
	}
}

var errCutReceipts = bilingual.New(
	"some receipts are not stored, because a spreadsheet seems to have cut them to 15 digits",
	"alguns recibos não são guardados, porque uma planilha parece tê-los cortado em 15 dígitos")
