package match

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/batch/exports/internal/receipt"
)

// A wrong receipt would be written into the team's tables, and quoted to the provider. So a column has to be borne out.

// otherObject matches the names of columns with the id of something that existed before the effect.
var otherObject = regexp.MustCompile(`customer|client|user|account|merchant|seller|charge|order|pedido|payment|invoice|` +
	`subscription|original|parent|source|campaign|template|batch|request|idempot|phone|zip|card|last4`)

// findOwners gives each line that has the receipt of a done effect, and its value, to that effect. It returns how many
// lines of the list's own kind each column has shown so.
func (j *judge) findOwners() (proofs map[int]int) {
	byReceipt := map[string][]*effect{}
	for _, e := range j.known {
		// An earlier release has stored the long ids of SendGrid's lists.
		e.receipt = receipt.AsAnswered(receipt.SendGridColumn, e.receipt)
		if e.receipt != "" && len(byReceipt[e.receipt]) <= mostHolders {
			byReceipt[e.receipt] = append(byReceipt[e.receipt], e)
		}
	}
	proofs = map[int]int{}
	for column := range j.list.columns {
		if len(byReceipt) == 0 || j.isLinked(column) {
			continue
		}
		for _, one := range j.list.filled[column] {
			// A provider that gives each request the same answer gives no receipts.
			if holders := byReceipt[one.value(column)]; len(holders) == 1 && j.mayOwn(holders[0], one) {
				j.prove(one, holders[0])
				if holders[0].kind == j.kind {
					proofs[column]++
				}
			}
		}
	}
	if len(proofs) == 0 {
		j.findQuotedOwners(byReceipt)
	}
	return proofs
}

func (j *judge) prove(one *line, owner *effect) {
	j.owners[one] = owner
	j.provenLines[one] = true
	j.provenEffects[owner] = true
	j.provenKinds[owner.kind] = true
}

// findQuotedOwners is for a list that no receipt has shown to be of its kind. A mail or an undo quotes the receipt of
// its refund, so the list of refunds has its values too. A line with that receipt, of the refund's time, is the refund's.
func (j *judge) findQuotedOwners(byReceipt map[string][]*effect) {
	for _, l := range j.links {
		for _, one := range j.list.lines {
			for _, holder := range byReceipt[one.value(l.column)] {
				isOfItsTime := func(read *timing) bool { return holder.isInTime(read.of(one)) }
				if holder.kind != j.kind && slices.ContainsFunc(j.list.timings, isOfItsTime) {
					j.prove(one, holder)
				}
			}
		}
	}
}

// chooseReceiptColumn returns -1 if the list shows none.
func (j *judge) chooseReceiptColumn(proofs map[int]int) (int, error) {
	proven := -1
	if len(proofs) > 0 {
		proven = slices.MaxFunc(slices.Sorted(maps.Keys(proofs)), func(a, b int) int { return proofs[a] - proofs[b] })
	}
	if j.options.ReceiptColumn != "" {
		return j.namedReceiptColumn(proven)
	}
	if proven >= 0 {
		return proven, nil
	}
	candidates := j.columnsOfIDs()
	for _, e := range j.known {
		// The ledger has this effect's receipt, and its line has it in no column.
		if e.kind == j.kind && e.receipt != "" && slices.ContainsFunc(j.linesOf(e), j.isInTimeOf(e)) {
			j.hasForeignIDs = len(candidates) > 0
			return -1, nil
		}
	}
	var finder receipt.Finder
	for _, one := range j.list.lines {
		read := j.timing.stamps[one.index]
		read.delivery.Tokens = nil
		for _, column := range candidates {
			read.delivery.Tokens = append(read.delivery.Tokens, outcome.Token{
				Column: j.list.columns[column],
				Value:  one.text(column),
			})
		}
		finder.Add(int64(xxhash.Sum64String(j.valueOf(one))), read.at.UnixMicro(), &read.delivery)
	}
	if found := finder.Column(); found != "" {
		return slices.Index(j.list.columns, found), nil
	}
	return j.soleColumnOfOwnIDs(candidates), nil
}

// namedReceiptColumn refuses a person's choice that the lines contradict.
func (j *judge) namedReceiptColumn(proven int) (int, error) {
	named := j.options.ReceiptColumn
	found := heading.Find(j.list.columns, named)
	if len(found) != 1 {
		return -1, refuse("--receipt %q names none of the columns %s", "--receipt %q não indica nenhuma das colunas %s",
			named, strings.Join(j.list.columns, ", "))
	}
	column := slices.Index(j.list.columns, found[0])
	if proven >= 0 && proven != column {
		return -1, refuse("the receipts of the done effects are in column %q, and not in %q",
			"os recibos dos efeitos concluídos estão na coluna %q, e não em %q", j.list.columns[proven], named)
	}
	if j.isLinked(column) || j.amounts.Has(found[0]) {
		return -1, refuse("column %q has the effects' own values, so it has no receipts",
			"a coluna %q tem valores dos próprios efeitos, e portanto não tem recibos", named)
	}
	return column, nil
}

// columnsOfIDs returns the unused columns in which most lines have something like an id.
func (j *judge) columnsOfIDs() (columns []int) {
	for column, name := range j.list.columns {
		if 2*len(j.list.filled[column]) <= len(j.list.lines) {
			continue
		}
		isAmount := amountName.MatchString(name) && !money.NamesIdentifier(name)
		if j.isLinked(column) || isAmount || !j.list.canIdentify(column) {
			continue
		}
		var ids int
		for _, one := range j.list.lines {
			text := one.text(column)
			isID := outcome.IsToken(text) || (strings.Contains(text, "_") && !strings.Contains(text, " "))
			if isID && !outcome.IsTime(text) && !writtenAmount.MatchString(text) && !strings.Contains(text, "@") {
				ids++
			}
		}
		if 2*ids > len(j.list.lines) {
			columns = append(columns, column)
		}
	}
	return columns
}

// soleColumnOfOwnIDs returns the one column that has another id for each line, unless its name says that they are the
// ids of something else. Among several, only the one that is called "id" and nothing more can be meant.
func (j *judge) soleColumnOfOwnIDs(candidates []int) int {
	candidates = slices.DeleteFunc(candidates, func(column int) bool {
		linesOfID := map[string]*line{}
		for _, one := range j.list.lines {
			id := one.text(column)
			if earlier := linesOfID[id]; id != "" && earlier != nil && j.valueOf(earlier) != j.valueOf(one) {
				return true
			}
			linesOfID[id] = one
		}
		name := j.list.columns[column]
		isMereNumber := !money.NamesIdentifier(name) && isBareNumber(j.list.lines[0].text(column))
		return isMereNumber || otherObject.MatchString(heading.Fold(name))
	})
	if len(candidates) > 1 {
		candidates = slices.DeleteFunc(candidates, func(column int) bool { return heading.Stem(j.list.columns[column]) != "id" })
	}
	if len(candidates) != 1 {
		return -1
	}
	return candidates[0]
}
