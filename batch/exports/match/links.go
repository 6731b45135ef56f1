package match

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/schema/bilingual"
)

// mostHolders bounds the work for a value that many effects or lines share. Such a value settles nothing.
const mostHolders = 1000

// link is a column that holds a member of some effects.
type link struct {
	column int
	member string
	// pairs counts how many effects can each have a line of their own in time, and values how many different values
	// those lines have.
	pairs, values int
	// hasReviewed says that one of those effects is, or was, uncertain.
	hasReviewed bool
	// isNumeric says that it has only short numbers, which meet by chance far more often than other values do.
	isNumeric bool
}

// fit is one way to read a list: as that of one kind, with one column as its time.
type fit struct {
	kind   string
	timing *timing
	// links must all agree for a line to be an effect's. weakLinks hold for few lines, and only raise doubts.
	links, weakLinks []link
}

// holder is an effect that has a value as one of its members.
type holder struct {
	member string
	effect *effect
}

// findFits returns a fit for each kind whose uncertain effects a list may tell of. There is at least one.
func findFits(sheet *list, known []*effect, o *Options) ([]*fit, error) {
	var kinds []string
	for _, e := range known {
		if e.isOpen() && !slices.Contains(kinds, e.kind) {
			kinds = append(kinds, e.kind)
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
		holders := holdersOfKind(known, kind)
		var best *fit
		for _, read := range sheet.timings {
			links, missed := sheet.findLinks(holders, read)
			found := newFit(kind, read, links)
			if found != nil && (best == nil || found.links[0].pairs > best.links[0].pairs) {
				best = found
			}
			nearMiss = cmp.Or(nearMiss, missed)
		}
		if best != nil {
			fits = append(fits, best)
		}
	}
	wasTried := func(e *effect) bool {
		return e.isOpen() && slices.Contains(kinds, e.kind) && !e.firstAttempt.IsZero()
	}
	switch {
	case len(fits) > 0:
		return fits, nil
	case !slices.ContainsFunc(known, wasTried):
		return nil, errNoAttempt(kinds)
	}
	if damage := sheet.errDamagedIDs(known); damage != nil && nearMiss == nil {
		return nil, damage
	}
	return nil, errNoFit(kinds, nearMiss)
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
	line   *line
	timing *timing
	effect *effect
}

func errNoFit(kinds []string, missed *missedTime) error {
	if missed == nil {
		return refuse(
			"no line has a key, a reference or an address of an uncertain effect of %s in a cell of its own. That does not show "+
				"that none has arrived: check the export's days, and compare its spelling with reprise review list",
			"nenhuma linha tem, em uma célula própria, uma chave, uma referência ou um endereço de um efeito incerto de %s. Isso não "+
				"mostra que nenhum chegou: confira os dias da exportação, e compare a grafia dela com reprise review list",
			strings.Join(kinds, ", "))
	}
	advice := bilingual.New("check the export's days and its time zone", "confira os dias da exportação e o fuso horário")
	if !missed.timing.hasZone {
		advice = bilingual.New("the list's times have no zone, so name it with --zone",
			"os horários da lista não têm fuso, por isso informe-o com --zone")
	}
	return refuse("no line is of the time of an uncertain attempt. Line %w has a value of %s at %s, which was tried at %s; %w",
		"nenhuma linha é do horário de uma tentativa incerta. A linha %w tem um valor de %s em %s, que foi tentado em %s; %w",
		missed.line.place(), missed.effect.key, inUTC(missed.timing.of(missed.line)),
		inUTC(missed.effect.lastAttempt), advice)
}

// holdersOfKind indexes the effects of a kind by their values. A value that most of them share identifies none.
func holdersOfKind(known []*effect, kind string) map[string][]holder {
	const fewestForMajority = 4
	type memberValue struct{ member, value string }
	counts := map[memberValue]int{}
	ofKind := slices.DeleteFunc(slices.Clone(known), func(e *effect) bool { return e.kind != kind })
	for _, e := range ofKind {
		for member, value := range e.values {
			counts[memberValue{member, value}]++
		}
	}
	holders := map[string][]holder{}
	for _, e := range ofKind {
		for member, value := range e.values {
			count := counts[memberValue{member, value}]
			if isOfMost := count >= fewestForMajority && 2*count > len(ofKind); !isOfMost && count <= mostHolders {
				holders[value] = append(holders[value], holder{member, e})
			}
		}
	}
	return holders
}

// findLinks returns the columns whose lines have values of effects at the time of their attempts.
func (l *list) findLinks(holders map[string][]holder, read *timing) (links []link, missed *missedTime) {
	const shortestLongNumber = 7
	type evidence struct {
		lines                     map[*line]bool
		effects                   map[*effect]bool
		values                    map[string]bool
		hasReviewed, hasLongValue bool
	}
	for column := range l.columns {
		isHeld := func(one *line) bool { return holders[one.value(column)] != nil }
		if !slices.ContainsFunc(l.filled[column], isHeld) || !l.canIdentify(column) {
			continue
		}
		byMember := map[string]*evidence{}
		for _, one := range l.filled[column] {
			value := one.value(column)
			for _, held := range holders[value] {
				isLong := !isBareNumber(value) || len(value) >= shortestLongNumber
				if !held.effect.isInTime(read.of(one)) {
					isUncertainAttempt := held.effect.standing == isUncertain && !held.effect.firstAttempt.IsZero()
					if missed == nil && isLong && isUncertainAttempt && !read.of(one).IsZero() {
						missed = &missedTime{one, read, held.effect}
					}
					continue
				}
				if byMember[held.member] == nil {
					byMember[held.member] = &evidence{
						lines: map[*line]bool{}, effects: map[*effect]bool{},
						values: map[string]bool{},
					}
				}
				seen := byMember[held.member]
				seen.lines[one] = true
				seen.effects[held.effect] = true
				seen.values[value] = true
				seen.hasReviewed = seen.hasReviewed || held.effect.wasReviewed()
				seen.hasLongValue = seen.hasLongValue || isLong
			}
		}
		for _, member := range slices.Sorted(maps.Keys(byMember)) {
			seen := byMember[member]
			links = append(links, link{
				column: column, member: member, pairs: min(len(seen.lines), len(seen.effects)),
				values:      len(seen.values),
				hasReviewed: seen.hasReviewed, isNumeric: !seen.hasLongValue,
			})
		}
	}
	return links, missed
}

var counterName = regexp.MustCompile(`^(|id|n|no|nr|num|number|row|line|linha|index|seq|unnamed\d*|column\d*)$`)

// canIdentify is false for a column of amounts, for one that numbers the lines, and for one with mostly one value.
func (l *list) canIdentify(column int) bool {
	const fewestForMajority = 4
	name := l.columns[column]
	counts := map[string]int{}
	var commonest, consecutive, previous int
	areNumbers := true
	for _, one := range l.filled[column] {
		text := one.text(column)
		counts[text]++
		commonest = max(commonest, counts[text])
		number, err := strconv.Atoi(text)
		areNumbers = areNumbers && err == nil
		if number == previous+1 || number == previous-1 {
			consecutive++
		}
		previous = number
	}
	isCounter := counterName.MatchString(heading.Stem(name)) && consecutive >= len(l.lines)-1
	isAmount := amountName.MatchString(name) && !money.NamesIdentifier(name)
	isUniform := commonest >= fewestForMajority && len(counts) == 1
	return !isUniform && (!areNumbers || (!isCounter && !isAmount))
}

// newFit sorts the links into those that must agree and the weak ones. It returns nil if no uncertain effect has a
// line.
func newFit(kind string, read *timing, links []link) *fit {
	var mostPairs int
	for _, one := range links {
		mostPairs = max(mostPairs, one.pairs)
	}
	found := &fit{kind: kind, timing: read}
	for _, one := range links {
		switch {
		case !one.isNumeric && 2*one.pairs > mostPairs:
			found.links = append(found.links, one)
		case !one.isNumeric:
			found.weakLinks = append(found.weakLinks, one)
		case one.pairs == mostPairs:
			found.links = append(found.links, one)
		}
	}
	slices.SortStableFunc(found.links, func(a, b link) int { return cmp.Or(b.values-a.values, b.pairs-a.pairs) })
	if !slices.ContainsFunc(found.links, func(one link) bool { return one.hasReviewed }) {
		return nil
	}
	return found
}

// checkAgreement refuses a list in which two columns would each give the lines to other effects. A column of short
// numbers that contradicts one of references or addresses has met the effects by chance, and is dropped.
func (f *fit) checkAgreement(sheet *list, known []*effect) error {
	main := f.links[max(0, slices.IndexFunc(f.links, func(one link) bool { return !one.isNumeric }))]
	holders := holdersOfKind(known, f.kind)
	var agreeing []link
	for _, other := range f.links {
		switch {
		case other == main || f.agree(sheet, holders, main, other):
			agreeing = append(agreeing, other)
		case main.isNumeric || !other.isNumeric:
			return refuse(
				"the list fits in two ways: column %q has the effects' %s, column %q has their %s, and the two tell of different effects; if it is the right list, remove the wrong column",
				"a lista serve de duas maneiras: a coluna %q tem %s dos efeitos, a coluna %q tem %s, e as duas falam de efeitos diferentes; se é a lista certa, remova a coluna errada",
				sheet.columns[main.column], main.member, sheet.columns[other.column], other.member)
		}
	}
	f.links = agreeing
	return nil
}

// agree reports whether most lines that one link gives to an effect have that effect's value by the other link too.
func (f *fit) agree(sheet *list, holders map[string][]holder, main, other link) bool {
	var agreeing, differing int
	for _, one := range sheet.lines {
		inTime := slices.DeleteFunc(slices.Clone(holders[one.value(main.column)]), func(held holder) bool {
			return held.member != main.member || !held.effect.isInTime(f.timing.of(one))
		})
		hasBoth := func(held holder) bool {
			return one.text(other.column) != "" && held.effect.values[other.member] == one.value(other.column)
		}
		if slices.ContainsFunc(inTime, hasBoth) {
			agreeing++
		} else if len(inTime) > 0 {
			differing++
		}
	}
	return agreeing > differing
}
