package match

import (
	"slices"
	"strings"

	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/matcher"
)

const (
	// mostHolders bounds the work for a value that many effects share. Such a value settles nothing.
	mostHolders = 1000
	// sampledEffects is about how many done effects of a kind help to find the columns.
	sampledEffects = 2000
	// fewestForMajority is the number from which a value that most effects, or all lines, share identifies none.
	fewestForMajority = 4
)

// evidence has the cells of a list that have a value or a receipt of some effect.
type evidence struct {
	sample  []*sampled
	holders map[string][]holder
	// hits are the cells with a holder, and proofs those with the receipt of an effect whose value their line has.
	hits   []hit
	proofs []proof
}

// sampled is an effect with its values.
type sampled struct {
	*effect
	values map[string]string
}

// holder is an effect that has a value as one of its members. sharing counts the effects of its kind that do.
type holder struct {
	*sampled
	member  string
	sharing int
}

type hit struct {
	line   *matcher.Line
	column int
	value  string
}

type proof struct {
	hit
	of *sampled
}

// sampleOf returns the effects that are or were in review, and others from the whole period.
func sampleOf(known []*effect) (sample []*sampled) {
	all := map[*kind]int{}
	for _, e := range known {
		all[e.kind]++
	}
	seen := map[*kind]int{}
	for _, e := range known {
		seen[e.kind]++
		if e.wasReviewed() || seen[e.kind]%(all[e.kind]/sampledEffects+1) == 0 {
			sample = append(sample, &sampled{e, e.values()})
		}
	}
	return sample
}

func gatherEvidence(sheet *list, known []*effect) *evidence {
	found := &evidence{sample: sampleOf(known), holders: map[string][]holder{}}
	type ofKind struct {
		kind          *kind
		member, value string
	}
	counts := map[ofKind]int{}
	byReceipt := map[string][]*sampled{}
	for _, e := range found.sample {
		counts[ofKind{kind: e.kind}]++
		for member, value := range e.values {
			counts[ofKind{e.kind, member, value}]++
		}
		if e.IsDone() && e.Receipts != nil {
			byReceipt[e.Receipts[0]] = append(byReceipt[e.Receipts[0]], e)
		}
	}
	for _, e := range found.sample {
		for member, value := range e.values {
			count := counts[ofKind{e.kind, member, value}]
			if isOfMost := count >= fewestForMajority && 2*count > counts[ofKind{kind: e.kind}]; !isOfMost &&
				count <= mostHolders {
				found.holders[value] = append(found.holders[value], holder{e, member, count})
			}
		}
	}
	for _, line := range sheet.Lines {
		for column, text := range line.Cells() {
			if slices.ContainsFunc(sheet.timings,
				func(read *timing) bool { return read.column == column && read.of(line) != 0 }) &&
				!cell.IsBareNumber(text) {
				continue
			}
			here := hit{line, column, cell.Loose(text)}
			if found.holders[here.value] != nil {
				found.hits = append(found.hits, here)
			}
			// A provider that gives each request the same answer gives no receipts.
			if owners := byReceipt[strings.Trim(text, "<>")]; len(owners) == 1 {
				found.proofs = append(found.proofs, proof{here, owners[0]})
			}
		}
	}
	return found
}

// provenColumns counts, for each column, the lines that have a done effect's receipt there, and its value by a link.
func (ev *evidence) provenColumns(by link, isOfKind func(*sampled) bool) map[int]int {
	lines := map[int]int{}
	for _, proven := range ev.proofs {
		value := cell.Loose(proven.line.Text(by.column))
		hasValue := false
		for _, own := range proven.of.values {
			hasValue = hasValue || own == value
		}
		if hasValue && proven.column != by.column && isOfKind(proven.of) {
			lines[proven.column]++
		}
	}
	return lines
}
