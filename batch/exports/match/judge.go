package match

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/exports/internal/amounts"
	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/internal/coverage"
	"reprise.dev/reprise/schema/bilingual"
)

// judge has what a list shows as a whole: whose each line is, and for which times it can show that nothing arrived.
type judge struct {
	*fit
	list    *list
	known   []*effect
	options *Options

	amounts       amounts.Columns
	amountCells   map[*line]amounts.Line
	receiptColumn int
	// hasForeignIDs says that the lines have ids, and that those are not the receipts of the kind's done effects.
	hasForeignIDs bool
	needsReceipt  bool
	// mainValues has the value of each line in the first link's column, and linesByValue the reverse.
	mainValues   []string
	linesByValue map[string][]*line
	// effectsByValue has the effects of every kind that may own a line with such a value.
	effectsByValue map[string][]*effect

	// owners has the done effect that explains a line. Only a receipt proves that; the time merely allows it.
	owners        map[*line]*effect
	provenLines   map[*line]bool
	provenEffects map[*effect]bool
	provenKinds   map[string]bool
	// foreignKinds are those of which the list is known not to tell.
	foreignKinds map[string]bool

	doneWithoutLine []*effect
	// damage is the fault of a line that has neither a value nor a time, so that it may be anybody's.
	damage   error
	coverage coverage.Export
	// lateness is how far the provider's clock may be ahead: no matching line follows its attempt more closely.
	lateness time.Duration
	// strays has the lines that no done effect explains, by their clues. blankLines are those without any value.
	strays        map[int64][]*line
	blankLines    []*line
	strangers     []*line
	usualLikeness int
	warnings      []error
}

// arrayItem matches the path of a member inside an array.
var arrayItem = regexp.MustCompile(`\.\d+\.`)

func newJudge(sheet *list, known []*effect, found *fit, o *Options) (j *judge, err error) {
	j = &judge{
		fit: found, list: sheet, known: known, options: o, needsReceipt: o.NeedsReceipt(found.kind),
		linesByValue: map[string][]*line{}, effectsByValue: map[string][]*effect{}, owners: map[*line]*effect{},
		provenLines: map[*line]bool{}, provenEffects: map[*effect]bool{}, provenKinds: map[string]bool{},
		foreignKinds: map[string]bool{}, strays: map[int64][]*line{}, amountCells: map[*line]amounts.Line{},
	}
	if err := found.checkAgreement(sheet, known); err != nil {
		return nil, err
	}
	if arrayItem.MatchString(sheet.columns[found.timing.column]) {
		return nil, refuse("each line holds a list of its own, as a page does; give the lines of those lists, one after the other",
			"cada linha contém uma lista própria, como uma página; informe as linhas dessas listas, uma após a outra")
	}
	j.index()
	j.learnAmounts()
	j.receiptColumn, err = j.chooseReceiptColumn(j.findOwners())
	if err != nil {
		return nil, err
	}
	if err := j.timing.checkOutcomes(j.isUnderstood); err != nil {
		return nil, err
	}
	j.measureCoverage()
	j.placeDoneEffects()
	j.findForeignKinds()
	j.indexStrays()
	j.strangers = j.findStrangers()
	j.usualLikeness = j.findUsualLikeness()
	return j, nil
}

func (j *judge) index() {
	for _, one := range j.list.lines {
		value := one.value(j.links[0].column)
		j.mainValues = append(j.mainValues, value)
		if value != "" {
			j.linesByValue[value] = append(j.linesByValue[value], one)
		}
	}
	for _, e := range j.known {
		for _, value := range j.searchedValues(e) {
			if j.linesByValue[value] != nil {
				j.effectsByValue[value] = append(j.effectsByValue[value], e)
			}
		}
	}
}

// searchedValues returns the values under which an effect may stand in the list. Nothing says which member that would
// be for another kind.
func (j *judge) searchedValues(e *effect) []string {
	if e.kind == j.kind {
		return []string{e.values[j.links[0].member]}
	}
	return slices.Compact(slices.Sorted(maps.Values(e.values)))
}

func (j *judge) valueOf(one *line) string { return j.mainValues[one.index] }

func (j *judge) isLinked(column int) bool {
	return slices.ContainsFunc(j.links, func(l link) bool { return l.column == column })
}

// mayOwn reports whether a line has an effect's value, and contradicts none of its others.
func (j *judge) mayOwn(e *effect, one *line) bool {
	if j.valueOf(one) == "" || !slices.Contains(j.searchedValues(e), j.valueOf(one)) {
		return false
	}
	hasOtherValue := slices.ContainsFunc(j.links[1:], func(l link) bool { return l.differs(e, one) })
	return e.kind != j.kind || (!hasOtherValue && !j.hasOtherAmount(e, one))
}

func (l link) differs(e *effect, one *line) bool {
	return e.values[l.member] != "" && one.text(l.column) != "" && e.values[l.member] != one.value(l.column)
}

// linesOf returns the lines that an effect may own, of any time.
func (j *judge) linesOf(e *effect) (lines []*line) {
	for _, value := range j.searchedValues(e) {
		sharing := j.linesByValue[value]
		for _, one := range sharing[:min(len(sharing), mostHolders)] {
			if j.mayOwn(e, one) {
				lines = append(lines, one)
			}
		}
	}
	return lines
}

func (j *judge) isInTimeOf(e *effect) func(*line) bool {
	return func(one *line) bool { return e.isInTime(j.timing.of(one)) }
}

// measureCoverage learns from the matching lines how far the provider's times lie before or after the attempts, be
// it by its clock or by rounding.
func (j *judge) measureCoverage() {
	hasSeconds := false
	for _, read := range j.timing.stamps {
		if !read.at.IsZero() {
			j.coverage.Messages = append(j.coverage.Messages, read.at.UnixMicro())
			hasSeconds = hasSeconds || read.at.Second() != 0
		}
	}
	slices.Sort(j.coverage.Messages)
	rounding := time.Second
	delays := []time.Duration{skew}
	var lead time.Duration
	if !hasSeconds {
		rounding = time.Minute
	}
	for _, e := range j.known {
		if e.kind != j.kind {
			continue
		}
		// Where a value has several lines or several effects, nothing says which belong together.
		lines := slices.DeleteFunc(j.linesOf(e), func(one *line) bool { return !j.isInTimeOf(e)(one) })
		if len(lines) == 1 && (j.owners[lines[0]] == e || !j.isShared(e, lines[0])) {
			lead = max(lead, e.from.Sub(j.timing.of(lines[0])))
			delays = append(delays, j.timing.of(lines[0]).Sub(e.from))
		}
	}
	j.lateness = max(0, slices.Min(delays))
	// Lines that all come late may as well hide a clock that is behind.
	lead += rounding + j.lateness
	j.coverage.Lead = lead.Microseconds()
	j.coverage.Within = nearby.Microseconds()
}

// isCovered reports whether a done effect was surely sent within the list's time.
func (j *judge) isCovered(e *effect) bool {
	return e.wasSent() && j.coverage.BeginsBefore(e.firstAttempt.UnixMicro()) &&
		j.coverage.LastsUntil(e.lastAttempt.UnixMicro())
}

// placeDoneEffects gives each done effect of the kind a line of its own, and notes those that get none.
func (j *judge) placeDoneEffects() {
	for _, e := range j.known {
		if e.kind != j.kind || !e.wasSent() || j.provenEffects[e] {
			continue
		}
		lines := j.linesOf(e)
		at := slices.IndexFunc(lines, func(one *line) bool { return j.owners[one] == nil && j.isInTimeOf(e)(one) })
		// Where receipts are compared, a line with another one is not this effect's.
		if hasOtherReceipt := e.receipt != "" && j.provenKinds[j.kind]; at < 0 || hasOtherReceipt {
			if e.lastAttempt.After(j.timing.first) && !e.lastAttempt.After(j.end()) {
				j.doneWithoutLine = append(j.doneWithoutLine, e)
			}
			continue
		}
		id := lines[at].text(j.receiptColumn)
		for i, one := range lines {
			if i == at || (id != "" && one.text(j.receiptColumn) == id) {
				j.owners[one] = e
			}
		}
	}
}

// findForeignKinds tells a list of one kind from one that mixes kinds, such as that of all mails. A kind is foreign if
// more than a tenth of its done effects have no line left. That says nothing if the list may be that
// kind's own, because its ids are unknown.
func (j *judge) findForeignKinds() {
	covered := map[string]int{}
	lacking := map[string]int{}
	for _, e := range j.known {
		if e.kind == j.kind || !j.isCovered(e) {
			continue
		}
		covered[e.kind]++
		if !slices.ContainsFunc(j.linesOf(e), func(one *line) bool {
			return j.owners[one] == nil && j.isInTimeOf(e)(one)
		}) {
			lacking[e.kind]++
		}
	}
	for kind, all := range covered {
		j.foreignKinds[kind] = !j.provenKinds[kind] && !j.hasForeignIDs && 10*lacking[kind] > all
	}
}

// isShared reports whether another effect may own a line too.
func (j *judge) isShared(e *effect, one *line) bool {
	return slices.ContainsFunc(j.effectsByValue[j.valueOf(one)], func(other *effect) bool {
		return other != e && !j.foreignKinds[other.kind] && j.isRival(other, one)
	})
}

// isRival is also true for an effect of unknown time, since the line may be its own.
func (j *judge) isRival(other *effect, one *line) bool {
	mayBeOfItsTime := other.firstAttempt.IsZero() || other.isInTime(j.timing.of(one))
	return !j.provenEffects[other] && mayBeOfItsTime && j.mayOwn(other, one)
}

func (j *judge) indexStrays() {
	for _, one := range j.list.lines {
		if j.owners[one] != nil {
			continue
		}
		var clues []int64
		for _, l := range slices.Concat(j.links, j.weakLinks) {
			if text := one.text(l.column); text != "" {
				clues = append(clues, cell.MessageClues([]gjson.Result{{Type: gjson.String, Str: text}}, nil)...)
			}
		}
		if read := j.timing.stamps[one.index]; len(clues) == 0 && read.at.IsZero() && j.damage == nil {
			why := cmp.Or(one.fault, read.fault, error(errOnlyDate))
			j.damage = bilingual.Errorf("line %w: %w", "linha %w: %w", one.place(), why)
		} else if len(clues) == 0 {
			j.blankLines = append(j.blankLines, one)
		}
		// A value may also stand in a text, or in a column that has slipped.
		for _, text := range one.cells {
			for word := range strings.FieldsFuncSeq(text, isBetweenWords) {
				clues = append(clues, clueOfWord(strings.Trim(word, ".:")))
			}
		}
		for _, clue := range clues {
			j.strays[clue] = append(j.strays[clue], one)
		}
	}
}

func isBetweenWords(r rune) bool { return strings.ContainsRune(" \t\n,;=\"'()[]{}<>", r) }

func clueOfWord(word string) int64 { return int64(xxhash.Sum64String(strings.ToLower(word))) }
