// Package receipt finds the column of an export that has the provider's id of each message.
//
// A wrong column would be worse than none. A customer's id would make one message of two, and the id of a line would
// part a bounce from its mail. So the lines must bear a column out, and without one a seed asks a reviewer.
package receipt

import (
	"cmp"
	"maps"
	"regexp"
	"slices"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/exports/internal/outcome"
)

// The sample has the lines of the first recipients, from wherever they stand in the files.
const (
	mostRecipients   = 1000
	linesOfRecipient = 20
)

// Finder looks at the lines of one log in bounded memory. Its zero value is ready.
type Finder struct {
	byRecipient map[uint64][]sampledLine
}

type sampledLine struct {
	at     int64
	step   outcome.Step
	status string
	tokens map[string]string
}

// Takes reports whether the sample has room for a line. recipient is a number that lines with similar values share.
func (f *Finder) Takes(recipient uint64) bool {
	earlier, isSampled := f.byRecipient[recipient]
	return len(earlier) < linesOfRecipient && (isSampled || len(f.byRecipient) < mostRecipients)
}

// Add takes a line, with the cells that look like ids by their columns.
func (f *Finder) Add(recipient uint64, at int64, delivery outcome.Delivery, tokens map[string]string) {
	if f.byRecipient == nil {
		f.byRecipient = map[uint64][]sampledLine{}
	}
	f.byRecipient[recipient] = append(f.byRecipient[recipient], sampledLine{at, delivery.Step, delivery.Status, tokens})
}

// evidence describes the messages that one column would make of the sample.
type evidence struct {
	column   string
	values   map[string]bool
	messages int
	// joined counts the messages with several statuses, and progressed those of them that have no failure.
	joined, progressed int
	// repeated counts the messages that would have been accepted or delivered twice.
	repeated int
	// lacking counts the lines of successes that have no value.
	lacking int
	// partsRecipient says that some recipient has two values, which the id of a customer cannot.
	partsRecipient bool
}

// Column returns the column of the receipts, or "" if the lines bear none out.
func (f *Finder) Column() string {
	columns := map[string]bool{}
	for _, lines := range f.byRecipient {
		for _, line := range lines {
			for column := range line.tokens {
				columns[column] = true
			}
		}
	}
	var declared, proven evidence
	for _, column := range slices.Sorted(maps.Keys(columns)) {
		found := f.weigh(column)
		// Most values must be of one message, unlike those of an account or a campaign.
		isPossible := 2*len(found.values) > found.messages && 10*(found.repeated+found.lacking) <= found.messages
		switch {
		case !isPossible:
		case found.isDeclared() && len(found.values) > len(declared.values):
			declared = found
		case found.isProven() && len(found.values) > len(proven.values):
			proven = found
		}
	}
	if declared.joined == 0 && proven.progressed > 0 {
		return proven.column
	}
	return cmp.Or(declared.column, proven.column)
}

func (f *Finder) weigh(column string) evidence {
	found := evidence{column: column, values: map[string]bool{}}
	for _, lines := range f.byRecipient {
		byValue := map[string][]sampledLine{}
		for _, line := range lines {
			if value := line.tokens[column]; value != "" {
				byValue[value] = append(byValue[value], line)
			} else if line.step.CountsAsSent() {
				found.lacking++
			}
		}
		found.partsRecipient = found.partsRecipient || len(byValue) > 1
		for value, message := range byValue {
			found.values[value] = true
			found.addMessage(message)
		}
	}
	return found
}

func (e *evidence) addMessage(lines []sampledLine) {
	timeOf := map[string]int64{}
	var isRepeated, hasFailed bool
	for _, line := range lines {
		at, isKnown := timeOf[line.status]
		happensOnce := line.step == outcome.Accepted || line.step == outcome.Delivered
		isRepeated = isRepeated || (happensOnce && isKnown && at != line.at)
		hasFailed = hasFailed || !line.step.CountsAsSent()
		timeOf[line.status] = line.at
	}
	e.messages++
	if isRepeated {
		e.repeated++
	}
	if len(timeOf) > 1 {
		e.joined++
	}
	if len(timeOf) > 1 && !hasFailed {
		e.progressed++
	}
}

// isProven reports whether the values alone show that the column joins the steps of a delivery.
func (e *evidence) isProven() bool {
	const fewestExamples = 3
	isLogOfSteps := e.progressed >= fewestExamples && 3*e.progressed >= e.messages
	return e.repeated+e.lacking == 0 && (isLogOfSteps || (e.partsRecipient && e.progressed > 0))
}

// isDeclared reports whether the export says what the column is. With one line for each message, values alone could not
// tell a message's id from a customer's.
func (e *evidence) isDeclared() bool {
	name := heading.Stem(e.column)
	if name != "id" {
		return regexp.MustCompile(`(message|msg|sms)(s?id|uuid)$|^(sid|receipt|recibo)$`).MatchString(name)
	}
	// Stripe begins each id with the type of its object.
	movesMoney := regexp.MustCompile(`^(ch|py|pi|re|pyr|po|tr)_`)
	return slices.ContainsFunc(slices.Collect(maps.Keys(e.values)), movesMoney.MatchString)
}
