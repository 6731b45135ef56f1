package match

import (
	"cmp"
	"regexp"
	"slices"

	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// A spreadsheet keeps 15 digits of a long id, and may save even fewer. What is left may be of several effects, and may
// even equal the id of one.

// roundedNumber matches what a spreadsheet shows of a long id.
var roundedNumber = regexp.MustCompile(`^\d([.,]\d+)?[Ee]\+\d+$`)

// shortestRounded is the number of digits from which a spreadsheet shows a number with an exponent.
const shortestRounded = 12

// roundedColumn has the lines whose cell in one column is such a number. They hold no value there.
type roundedColumn struct {
	lines   []*line
	example string
}

// errRounded returns nil unless a column has rounded numbers.
func (l *list) errRounded(column int) error {
	rounded := l.rounded[column]
	if rounded == nil {
		return nil
	}
	return refuse(
		"line %w has %s in column %q, a long number that a spreadsheet has rounded; export again, with that column as text",
		"a linha %w tem %s na coluna %q, um número longo que uma planilha arredondou; exporte de novo, com essa coluna como texto",
		rounded.lines[0].place(), rounded.example, l.columns[column])
}

// errDamagedIDs says why a list fits no effect, if a spreadsheet may be to blame. Otherwise it returns nil.
func (l *list) errDamagedIDs(known []*effect) error {
	owners := map[string]*effect{}
	var hasLongID bool
	for _, e := range known {
		for _, value := range e.values {
			hasLongID = hasLongID || (e.isOpen() && isRoundable(value))
			for _, cut := range cell.CutForms(value) {
				owners[cut] = e
			}
		}
	}
	for column := range l.columns {
		if err := l.errRounded(column); err != nil && hasLongID {
			return err
		}
		for _, one := range l.filled[column] {
			if owner := owners[one.value(column)]; owner != nil {
				return refuse(
					"line %w has %s in column %q: a spreadsheet seems to have cut the id of %s to 15 digits; export again, with that column as text",
					"a linha %w tem %s na coluna %q: uma planilha parece ter cortado o id de %s em 15 dígitos; exporte de novo, com essa coluna como texto",
					one.place(), one.text(column), l.columns[column], owner.key)
			}
		}
	}
	return nil
}

func isRoundable(value string) bool { return isBareNumber(value) && len(value) >= shortestRounded }

// uncutFiles returns the files that show by some long id in a column that no spreadsheet has cut it.
func (l *list) uncutFiles(column int) map[*file]bool {
	uncut := map[*file]bool{}
	for _, one := range l.filled[column] {
		uncut[one.file] = uncut[one.file] || cell.IsUncut(one.value(column))
	}
	return uncut
}

// doubtCutIDs leaves each effect to a person whose id a line may have in a damaged form, and the one that matches it.
func (j *judge) doubtCutIDs(verdicts []*verdict) {
	uncut := j.list.uncutFiles(j.links[0].column)
	cutLineOf := func(e *effect) *line {
		for _, cut := range cell.CutForms(e.values[j.links[0].member]) {
			for _, one := range j.linesByValue[cut] {
				isAnothers := j.provenLines[one] || (j.owners[one] != nil && uncut[one.file])
				if !isAnothers && j.mayFollow(e, one) {
					return one
				}
			}
		}
		return nil
	}
	contested := map[string]bool{}
	for _, e := range j.known {
		if e.kind == j.kind && !j.provenEffects[e] && len(j.linesOf(e)) == 0 {
			if one := cutLineOf(e); one != nil {
				contested[j.valueOf(one)] = true
			}
		}
	}
	for _, v := range verdicts {
		lacksLine := v.Verdict == ledger.Resend || v.Cause == SimilarLine || v.Cause == LacksDone
		if v.line != nil && contested[v.Value] {
			v.doubt(CutID, v.line)
		} else if lacksLine {
			if one := cmp.Or(cutLineOf(v.of), j.roundedLineOf(v)); one != nil {
				v.doubt(CutID, one)
			}
		}
	}
}

// mayFollow reports whether a line is late enough to be an effect's.
func (j *judge) mayFollow(e *effect, one *line) bool {
	return j.list.mayBeSince(one, j.timing, e.firstAttempt.Add(-nearby-skew))
}

func (j *judge) roundedLineOf(v *verdict) *line {
	rounded := j.list.rounded[j.links[0].column]
	if rounded == nil || !isRoundable(v.Value) {
		return nil
	}
	at := slices.IndexFunc(rounded.lines, func(one *line) bool { return j.mayFollow(v.of, one) })
	if at < 0 {
		return nil
	}
	return rounded.lines[at]
}

// dropCutReceipts keeps a later step from quoting a wrong receipt.
func (j *judge) dropCutReceipts(verdicts []*verdict) {
	if j.receiptColumn < 0 {
		return
	}
	uncut := j.list.uncutFiles(j.receiptColumn)
	for _, v := range verdicts {
		switch {
		case !cell.MayBeCut(v.Receipt) || uncut[v.line.file]:
		case j.needsReceipt:
			v.doubt(CutID, v.line)
		default:
			v.Receipt = ""
			j.list.remark(errCutReceipts)
		}
	}
}

var errCutReceipts = bilingual.New(
	"some receipts are not stored, because a spreadsheet seems to have cut them to 15 digits",
	"alguns recibos não são guardados, porque uma planilha parece tê-los cortado em 15 dígitos")
