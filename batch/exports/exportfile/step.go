package exportfile

import (
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/exports/internal/outcome"
)

// A provider's export often has a line for each step of a delivery. This file says which step a line is. Package matcher
// makes messages of the lines.

// eventName matches further names of statuses. A team's own log has the types of its events under such names, so the
// values decide.
var eventName = lazy.Regexp(`^(event|record|notification)type$|deliveryevent$`)

// reversal matches the words of a line that takes an earlier one back.
var reversal = lazy.Regexp(`(?i)revers|revert|fail|return|cancel|void|chargeback|storn|devol|falh`)

// freeCellsOf leaves out the statuses, and the cells that a setting names.
func (x *export) freeCellsOf(cells []cell) []outcome.Token {
	x.freeCells = x.freeCells[:0]
	for _, found := range cells {
		isFree := found.role == unusedRole || (found.role == timeRole && x.log.IgnoresKeys)
		if isFree && found.text != "" && !found.isObject {
			x.freeCells = append(x.freeCells, outcome.Token{Column: found.path, Value: found.text})
		}
	}
	return x.freeCells
}

// readTogether gives their meaning to the statuses of a log's line that depend on its other cells. hasID says that the
// line may have a receipt, under which later lines could tell how the delivery ended.
func readTogether(cells []cell, hasID bool) {
	has := func(word string) bool {
		return slices.ContainsFunc(cells, func(other cell) bool { return strings.EqualFold(other.text, word) })
	}
	isUnderWay := slices.ContainsFunc(cells, func(other cell) bool { return other.step == outcome.Accepted })
	for i := range cells {
		status := &cells[i]
		// Mailgun calls each try that it will repeat a failure, and SES has "delivered" false until it knows.
		mayYetArrive := status.meaning == failed && (has("temporary") || (isUnderWay && status.stem == "delivered"))
		isQueued := status.meaning == unknown && status.step == outcome.Unfinished && hasID
		switch {
		case status.role != statusRole:
		case mayYetArrive, isQueued:
			status.meaning = unfinished
		case status.meaning == unknown && has("inbound"):
			status.meaning = notSent
			status.step = outcome.PassedOver
		}
	}
}

// stepOf returns what one cell says of the delivery, or "".
func (c cell) stepOf() outcome.Step {
	isNamedStep := c.step != "" && c.step != outcome.Failed
	switch {
	case c.meaning == unfinished:
		return outcome.Unfinished
	case c.meaning == notSent && isNamedStep:
		return outcome.PassedOver
	case c.meaning == notSent && c.role != statusRole && c.step == "":
		return outcome.Withheld
	case c.meaning == notSent, c.meaning == failed:
		return outcome.Failed
	case c.meaning != sent, c.role != statusRole && !c.isVouched:
		return ""
	case c.step == outcome.Unfinished:
		return outcome.Accepted
	case isNamedStep:
		return c.step
	}
	return outcome.Delivered
}

// isReversal is false for a status such as "failed", which ends only the line's own message.
func (c cell) isReversal() bool {
	isNamedSo := c.meaning == notSent || (c.meaning == failed && outcome.IsCompoundFailure(c.text))
	if !isNamedSo || !reversal().MatchString(c.text) {
		return false
	}
	return c.role != statusRole || !outcome.Failure().MatchString(heading.Fold(c.text))
}

// stepsByRank decides between the cells of one line.
var stepsByRank = []outcome.Step{
	outcome.Withheld, outcome.Failed, outcome.PassedOver, outcome.Unfinished, outcome.Reaction, outcome.Accepted,
	outcome.Delivered,
}

// describe notes the step of a line. isSent says whether the line counts as sent.
func describe(line *outcome.Line, cells []cell, isSent bool) {
	line.Step = outcome.Delivered
	for _, found := range cells {
		step := found.stepOf()
		if step == "" {
			continue
		}
		line.IsReversal = line.IsReversal || found.isReversal()
		line.Status += found.text + " "
		line.IsFinal = line.IsFinal || (found.step == step && step != outcome.Accepted && step != outcome.Unfinished)
		if slices.Index(stepsByRank, step) < slices.Index(stepsByRank, line.Step) {
			line.Step = step
		}
	}
	if !isSent && line.Step.CountsAsSent() { // It lacks a member that a person has named.
		line.Step = outcome.Withheld
	}
}
