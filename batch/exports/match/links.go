package match

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/matcher"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/schema/bilingual"
)

// link is a column that holds a member of some effects.
type link struct {
	column int
	member string
	// pairs counts how many effects can each have a line of their own in time, and values how many different values
	// those lines have.
	pairs, values int
	// sharing is how many effects have the same value as one of those, on average.
	sharing float64
	// hasReviewed says that one of those effects is, or was, uncertain.
	hasReviewed bool
	// isNumeric says that it has only short numbers, which meet by chance far more often than other values do.
	isNumeric bool
}

// fit is one way to read a list: as that of one kind, with one column as its time.
type fit struct {
	kind   string
	timing *timing
	// links begin with the one by which the list is searched. weakLinks hold for few lines.
	links, weakLinks []link
}

// findFits returns a fit for each kind whose uncertain effects a list may tell of. There is at least one.
func findFits(sheet *list, ev *evidence, o *Options) ([]*fit, error) {
	var kinds []string
	for _, e := range ev.sample {
		if e.IsOpen() && !slices.Contains(kinds, e.Kind) {
			kinds = append(kinds, e.Kind)
		}
	}
	slices.Sort(kinds)
	switch {
	case len(kinds) == 0:
		return nil, refuse("no effect is uncertain. To find done effects that have failed later, give the list to the repair with --sent",
			"nenhum efeito está incerto. Para achar efeitos concluídos que falharam depois, dê a lista ao reparo com --sent")
	case o.Kind != "" && !slices.Contains(kinds, o.Kind):
		return nil, refuse("no effect of kind %s is uncertain; the review queue has %s",
			"nenhum efeito do tipo %s está incerto; a fila de revisão tem %s", o.Kind, strings.Join(kinds, ", "))
	case o.Kind != "":
		kinds = []string{o.Kind}
	}
	var fits []*fit
	var nearMiss *missedTime
	for _, kind := range kinds {
		var best *fit
		for _, read := range sheet.timings {
			links, missed := ev.findLinks(sheet, kind, read)
			found := ev.newFit(kind, read, links)
			if found != nil && (best == nil || found.links[0].pairs > best.links[0].pairs) {
				best = found
			}
			nearMiss = cmp.Or(nearMiss, missed)
		}
		if best != nil {
			fits = append(fits, best)
		}
	}
	wasTried := func(e *sampled) bool { return e.IsOpen() && slices.Contains(kinds, e.Kind) && e.WasTried() }
	switch {
	case !slices.ContainsFunc(ev.sample, wasTried):
		return nil, errNoAttempt(kinds)
	case len(fits) > 0:
		return fits, nil
	}
	if damage := sheet.errDamagedIDs(ev.sample); damage != nil && nearMiss == nil {
		return nil, damage
	}
	return nil, sheet.errNoFit(kinds, nearMiss)
}

// errDamagedIDs says why a list fits no effect, if a spreadsheet may be to blame. Otherwise it returns nil.
func (l *list) errDamagedIDs(sample []*sampled) error {
	owners := map[string]*sampled{}
	var hasLongID bool
	for _, e := range sample {
		for _, value := range e.values {
			hasLongID = hasLongID || (e.IsOpen() && cell.MayBeRounded(value))
			for _, cut := range cell.CutForms(value) {
				owners[cut] = e
			}
		}
	}
	for _, line := range l.Lines {
		for column, text := range line.Cells() {
			if hasLongID && cell.IsRounded(text) {
				return refuse(
					"line %w has %s in column %q, a long number that a spreadsheet has rounded; export again, with that column as text",
					"a linha %w tem %s na coluna %q, um número longo que uma planilha arredondou; exporte de novo, com essa coluna como texto",
					l.place(line), text, l.Columns[column])
			}
			if owner := owners[text]; owner != nil {
				return refuse(
					"line %w has %s in column %q: a spreadsheet seems to have cut the id of %s to 15 digits; export again, with that column as text",
					"a linha %w tem %s na coluna %q: uma planilha parece ter cortado o id de %s em 15 dígitos; exporte de novo, com essa coluna como texto",
					l.place(line), text, l.Columns[column], owner.Key)
			}
		}
	}
	return nil
}

func errNoAttempt(kinds []string) error {
	return refuse(
		"the ledger has no attempt of any uncertain effect of %s, as after a restore, so it has no time to compare a "+
			`line with. Decide with "reprise review decide". For a repair file, you can instead give the step a log, `+
			"and run the repair with this export as --sent",
		"o ledger não tem tentativa de nenhum efeito incerto de %s, como após uma restauração, por isso não tem "+
			`horário com que comparar uma linha. Decida com "reprise review decide". Num arquivo de reparo, você `+
			"também pode dar ao passo um log, e executar o reparo com esta exportação em --sent",
		strings.Join(kinds, ", "))
}

// missedTime is a line with the value of an uncertain effect, at another time than its attempt.
type missedTime struct {
	line   *matcher.Line
	timing *timing
	effect *effect
}

func (l *list) errNoFit(kinds []string, missed *missedTime) error {
	if missed == nil {
		return refuse(
			"no line has a key, a reference or an address of an uncertain effect of %s in a cell of its own. That does not show "+
				"that none has arrived: check the export's days, and compare its spelling with reprise review list",
			"nenhuma linha tem, em uma célula própria, uma chave, uma referência ou um endereço de um efeito incerto de %s. Isso não "+
				"mostra que nenhum chegou: confira os dias da exportação, e compare a grafia dela com reprise review list",
			strings.Join(kinds, ", "))
	}
	advice := bilingual.New("check the export's days and its time zone", "confira os dias da exportação e o fuso horário")
	if missed.timing.lacksZone {
		advice = bilingual.New("the list's times have no zone, so name it with --zone",
			"os horários da lista não têm fuso, por isso informe-o com --zone")
	}
	return refuse("no line is of the time of an uncertain attempt. Line %w has a value of %s at %s, which was tried at %s; %w",
		"nenhuma linha é do horário de uma tentativa incerta. A linha %w tem um valor de %s em %s, que foi tentado em %s; %w",
		l.place(missed.line), missed.effect.Key, inUTC(missed.timing.of(missed.line).Time()),
		inUTC(missed.effect.LastAttempt.Time()), advice)
}

// findLinks returns the columns whose lines have values of effects at the time of their attempts.
func (ev *evidence) findLinks(sheet *list, kind string, read *timing) (links []link, missed *missedTime) {
	type seen struct {
		link
		lines   map[*matcher.Line]bool
		effects map[*sampled]int
		values  map[string]bool
	}
	found := map[link]*seen{}
	identifies := map[int]bool{}
	for _, here := range ev.hits {
		if _, isKnown := identifies[here.column]; !isKnown {
			identifies[here.column] = sheet.canIdentify(here.column)
		}
		for _, held := range ev.holders[here.value] {
			name := link{column: here.column, member: held.member, isNumeric: true}
			switch at := read.of(here.line); {
			case held.Kind != kind || !identifies[here.column]:
			case held.Attempts().Has(at):
				if found[name] == nil {
					found[name] = &seen{name, map[*matcher.Line]bool{}, map[*sampled]int{}, map[string]bool{}}
				}
				one := found[name]
				one.lines[here.line] = true
				one.effects[held.sampled] = held.sharing
				one.values[here.value] = true
				one.hasReviewed = one.hasReviewed || held.wasReviewed()
				one.isNumeric = one.isNumeric && cell.IsShortNumber(here.value)
			case missed == nil && at != 0 && held.Standing == matcher.Uncertain && held.WasTried() &&
				!cell.IsShortNumber(here.value):
				missed = &missedTime{here.line, read, held.effect}
			}
		}
	}
	for _, one := range found {
		one.pairs = min(len(one.lines), len(one.effects))
		one.link.values = len(one.values)
		var sharing int
		for _, others := range one.effects {
			sharing += others
		}
		one.sharing = float64(sharing) / float64(len(one.effects))
		links = append(links, one.link)
	}
	slices.SortFunc(links, func(a, b link) int {
		return cmp.Or(cmp.Compare(a.sharing, b.sharing), b.values-a.values, b.pairs-a.pairs, a.column-b.column,
			strings.Compare(a.member, b.member))
	})
	return links, missed
}

var counterName = lazy.Regexp(`^(|id|n|no|nr|num|number|row|line|linha|index|seq|unnamed\d*|column\d*)$`)

// canIdentify is false for a column of amounts, for one that numbers the lines, and for one with a single value.
func (l *list) canIdentify(column int) bool {
	var first string
	var filled, consecutive, previous int
	areNumbers := true
	varies := false
	for _, line := range l.Lines {
		text := line.Text(column)
		if text == "" {
			continue
		}
		filled++
		first = cmp.Or(first, text)
		varies = varies || text != first
		number, err := strconv.Atoi(text)
		areNumbers = areNumbers && err == nil
		if varies && !areNumbers {
			return true
		}
		if number == previous+1 || number == previous-1 {
			consecutive++
		}
		previous = number
	}
	isCounter := counterName().MatchString(heading.Stem(l.Columns[column])) && consecutive >= len(l.Lines)-1
	return (varies || filled < fewestForMajority) &&
		(!areNumbers || (!isCounter && !matcher.NamesAmount(l.Columns[column])))
}

// newFit sorts the links into strong and weak ones. It returns nil unless an uncertain effect has a line, or the
// receipts of the done ones prove the list.
func (ev *evidence) newFit(kind string, read *timing, links []link) *fit {
	var mostPairs int
	for _, one := range links {
		mostPairs = max(mostPairs, one.pairs)
	}
	found := &fit{kind: kind, timing: read}
	for _, one := range links {
		switch {
		case !one.isNumeric && 2*one.pairs > mostPairs, one.pairs == mostPairs:
			found.links = append(found.links, one)
		case !one.isNumeric:
			found.weakLinks = append(found.weakLinks, one)
		}
	}
	isBorneOut := func(one link) bool { return one.hasReviewed || len(ev.provenColumns(one, found.has)) > 0 }
	if !slices.ContainsFunc(found.links, isBorneOut) {
		return nil
	}
	return found
}

func (f *fit) has(e *sampled) bool { return e.Kind == f.kind }

// checkAgreement refuses a list in which two columns would each give the lines to other effects. A column of short
// numbers that contradicts one of references or addresses has met the effects by chance, and is dropped.
func (f *fit) checkAgreement(sheet *list, ev *evidence) error {
	main := f.links[max(0, slices.IndexFunc(f.links, func(one link) bool { return !one.isNumeric }))]
	var agreeing []link
	for _, other := range f.links {
		switch {
		case other == main || f.agree(ev, main, other):
			agreeing = append(agreeing, other)
		case main.isNumeric || !other.isNumeric:
			return refuse(
				"the list fits in two ways: column %q has the effects' %s, column %q has their %s, and the two tell of different effects; if it is the right list, remove the wrong column",
				"a lista serve de duas maneiras: a coluna %q tem %s dos efeitos, a coluna %q tem %s, e as duas falam de efeitos diferentes; se é a lista certa, remova a coluna errada",
				sheet.Columns[main.column], main.member, sheet.Columns[other.column], other.member)
		}
	}
	f.links = agreeing
	return nil
}

// holdersInTime returns the effects of the fit to which a link gives a cell.
func (f *fit) holdersInTime(ev *evidence, by link, here hit) []holder {
	return slices.DeleteFunc(slices.Clone(ev.holders[here.value]), func(held holder) bool {
		return here.column != by.column || held.member != by.member || !f.has(held.sampled) ||
			!held.Attempts().Has(f.timing.of(here.line))
	})
}

// agree reports whether most lines that one link gives to an effect have that effect's value by the other link too.
func (f *fit) agree(ev *evidence, main, other link) bool {
	var agreeing, differing int
	for _, here := range ev.hits {
		inTime := f.holdersInTime(ev, main, here)
		hasBoth := func(held holder) bool {
			text := here.line.Text(other.column)
			return text != "" && held.values[other.member] == cell.Loose(text)
		}
		if slices.ContainsFunc(inTime, hasBoth) {
			agreeing++
		} else if len(inTime) > 0 {
			differing++
		}
	}
	return agreeing > differing
}

func (f *fit) isLinked(column int) bool {
	return slices.ContainsFunc(f.links, func(one link) bool { return one.column == column })
}
