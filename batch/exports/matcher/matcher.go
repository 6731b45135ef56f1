package matcher

import (
	"slices"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/internal/coverage"
)

// Layout says how a list is read.
type Layout struct {
	// Values are the columns that identify an effect. Told are those that say what it was told, as JSON.
	Values, Told []int
	// Receipt has the provider's id of each message, or is [NoColumn].
	Receipt int
	// Ignored are columns that need not have what the requests have.
	Ignored []int
	// IsRespelled says that the effects have borne out a column whatever its spelling: see [cell.Loose].
	IsRespelled bool
	// TakesUnfinished lets a message that is still in a queue count as sent.
	TakesUnfinished bool
	Timing
	// RequestOf returns the request of an effect, or nil if its content stands for that. It may be nil.
	RequestOf func(*Effect) []byte
	// AliasNames has the member of each of [Effect.Aliases].
	AliasNames []string
	// HasNoAmounts says that Values or Told have the amount, so that no other column has to.
	HasNoAmounts bool
	// HasForeignIDs says that the lines have ids, and that those are not the receipts of the kind's done effects.
	HasForeignIDs bool

	// Settled may be nil.
	Settled *Settled

	// Flaw is why no attempt can be absent, if the files themselves show that.
	Flaw Cause
	// Vouched is a time for which the list is known to lack no line. Either end may be zero.
	Vouched Span
}

// Judgment is what a list shows as a whole.
type Judgment struct {
	Layout
	// Messages are in no useful order.
	Messages []*Message
	// Repeats has the done effects with a second message that stands.
	Repeats []Repeat
	// DoneWithoutLine has the effects that were sent in the list's time, and that it lacks.
	DoneWithoutLine []*Effect
	// IsProven says that some line has the receipt of an effect of the list's kind.
	IsProven bool

	list         *List
	effects      []*Effect
	groups       map[uint64]*group
	columns      columns
	settledLines int64
	// hasSteps says that the list seems to have a line for each step of a delivery.
	hasSteps    bool
	provenKinds map[string]bool
	coverage    coverage.Export
	// lateness is how far the provider's clock may be ahead.
	lateness Instant
}

// Repeat is a message that may have given an effect's recipient the same thing again.
type Repeat struct {
	Effect        *Effect
	First, Second *Message
}

// Judge gives each effect its verdict, and each message its fate. The surest evidence comes first, because a line that
// is explained needs no other explanation.
func Judge(list *List, layout Layout, effects []*Effect) *Judgment {
	j := &Judgment{Layout: layout, list: list, effects: effects, provenKinds: map[string]bool{}}
	j.joinLines()
	j.fileClaims()
	j.doubtBeforeFailures()
	j.proveByReceipts()
	j.learnColumns()
	j.placeAttempts()
	j.dropForeignKinds()
	j.matchGroups()
	j.measureCoverage()

	lacking := slices.DeleteFunc(slices.Clone(effects), func(e *Effect) bool {
		return e.Verdict != "" || !e.isJudged() || e.Values == nil
	})
	j.judgeNearMisses(lacking)
	j.judgeSilence(lacking)
	j.contest()
	j.doubtUnchecked()
	j.findRepeats()
	j.settleFates()
	return j
}

// valuesOf returns the cells of a line that identify its effect.
func (j *Judgment) valuesOf(line *Line) []gjson.Result {
	values := make([]gjson.Result, len(j.Values))
	for i, column := range j.Values {
		values[i] = cell.Of(line.Text(column))
	}
	return values
}

// ToldIn returns the cells of a line that say what was told.
func (l Layout) ToldIn(line *Line) (told []gjson.Result) {
	for _, column := range l.Told {
		told = append(told, gjson.Parse(line.Text(column)))
	}
	return told
}

// likenessOf returns a number that equal and similar values share. A collision could only make an effect unclear.
func (j *Judgment) likenessOf(values []gjson.Result) uint64 {
	if j.IsRespelled {
		values = []gjson.Result{cell.Of(cell.Loose(cell.Text(values[0])))}
	}
	return cell.Likeness(values)
}

// Fate says what has become of a message. Each message, and so each line, has exactly one.
type Fate uint8

// The fates.
const (
	// Stray is of no effect, and casts doubt on none.
	Stray Fate = iota
	Matched
	// InDoubt may be of an effect, but proves nothing.
	InDoubt
	// NotSent has failed, or a person has called it so.
	NotSent
	// OfSkippedRow is a stray one that a caller has explained.
	OfSkippedRow
	fates
)

func (j *Judgment) settleFates() {
	for _, m := range j.Messages {
		switch {
		case m.outcome == failed, m.outcome == withheld:
			m.Fate = NotSent
		case m.isOwn, m.isMatched():
			m.Fate = Matched
		case m.isCited, m.outcome == opening, m.owners > 0 && m.claimant.own == nil:
			m.Fate = InDoubt
		}
	}
}

// Count is the number of some messages, and that of their lines.
type Count struct{ Messages, Lines, SentLines int64 }

// Counts returns the count of each fate.
func (j *Judgment) Counts() (counts [fates]Count) {
	counts[Matched] = Count{int64(len(j.Settled.times())), j.settledLines, j.settledLines}
	for _, m := range j.Messages {
		count := &counts[m.Fate]
		count.Messages++
		count.Lines += int64(len(m.Lines))
		count.SentLines += m.sentLines()
	}
	return counts
}

// Fits reports whether any message is in the time of an effect with its values, or has an effect's receipt.
func (j *Judgment) Fits() bool {
	hasOwner := func(m *Message) bool { return m.isOwn || (m.owners > 0 && m.stands()) }
	differs := func(e *Effect) bool { return e.Difference != "" }
	return slices.ContainsFunc(j.Messages, hasOwner) || slices.ContainsFunc(j.effects, differs)
}
