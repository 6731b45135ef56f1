package seed

import (
	"cmp"
	"slices"
	"time"

	"reprise.dev/reprise/batch/exports/matcher"

	"reprise.dev/reprise/batch/exports/internal/coverage"
)

// Account says how far a provider's log can be trusted where it has no message. It counts each message once.
type Account struct {
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
	// Gaps are the three long times without a message that concern the most effects.
	Gaps []Window `json:"gaps,omitempty"`

	Matched       int64 `json:"matched"`
	Failed        int64 `json:"failed"`
	Unclear       int64 `json:"unclear"`
	WithoutEffect int64 `json:"messages_without_effect"`
	// OfSkipped counts the messages for rows that a read has skipped.
	OfSkipped int64 `json:"of_skipped_rows,omitempty"`
	// WithoutMessage counts the effects that a replay would send only because the log is silent about them.
	WithoutMessage int64 `json:"effects_without_message"`
	// Before, After and InGaps are those of them whose time the log does not cover.
	Before int64 `json:"before_first"`
	After  int64 `json:"after_last"`
	InGaps int64 `json:"in_gaps"`
	// Released counts the effects that wait to be sent again, although the log has a message that may be theirs.
	Released int64 `json:"released,omitempty"`
	// Closest are the three most similar pairs of an effect without a message and a message without an effect.
	Closest []Pair `json:"closest,omitempty"`

	// ToldOtherwise is a match of a log in which no message says what is wanted.
	ToldOtherwise *Pair `json:"told_otherwise,omitempty"`
}

// Difference is a line that has an effect's values and time, and another amount.
type Difference struct {
	Key  string `json:"key"`
	File string `json:"file"`
	Line int64  `json:"line"`
	// Amounts has the line's and the effect's, such as "Amount 1.25 ≠ cents 500".
	Amounts string `json:"amounts"`
}

// Repeat is a done effect for which a log has two messages that stand.
type Repeat struct {
	Key   string  `json:"key"`
	Lines [2]Line `json:"lines"`
}

// giveAccount compares what is left on both sides with the times of the log.
func (m *logSeed) giveAccount() {
	result := m.result
	counts := m.judgment.Counts()
	result.Matched = counts[matcher.Matched].SentLines
	result.Stray = counts[matcher.Stray].SentLines
	result.Unclear = counts[matcher.InDoubt].SentLines + counts[matcher.NotSent].SentLines
	account := &result.Account
	account.Matched = counts[matcher.Matched].Messages
	account.Failed = counts[matcher.NotSent].Messages
	account.Unclear = counts[matcher.InDoubt].Messages
	account.WithoutEffect = counts[matcher.Stray].Messages
	account.OfSkipped = counts[matcher.OfSkippedRow].Messages

	strays := m.strays()
	slices.SortFunc(strays, matcher.ByPlace)
	for _, stray := range strays[:min(len(strays), mostKeys)] {
		result.Strays = append(result.Strays, m.shown(stray.Line()))
	}
	slices.SortFunc(strays, matcher.ByTime)
	for _, repeat := range m.judgment.Repeats {
		result.SentTwice++
		if result.SentTwice <= mostKeys {
			lines := [2]Line{m.shown(repeat.First.Line()), m.shown(repeat.Second.Line())}
			result.FirstSentTwice = append(result.FirstSentTwice, Repeat{repeat.Effect.Key, lines})
		}
	}

	export := m.judgment.Coverage()
	times := m.lines.Span()
	var lacking []*candidate
	for _, c := range m.effects {
		if c.Verdict == matcher.Sent && c.Event != 0 && m.timing.SpanOf(c.Event).Has(c.Message.At) {
			export.Delay = max(export.Delay, int64(c.Message.At-c.Event))
			export.Lead = max(export.Lead, int64(c.Event-c.Message.At))
		}
		if m.wouldLeaveUnheard(c, times) {
			lacking = append(lacking, c)
		}
		if c.isReleasedBeside(strays) {
			account.Released++
		}
	}
	slices.SortStableFunc(lacking, func(a, b *candidate) int { return cmp.Compare(a.Event, b.Event) })
	account.cover(export, lacking)
	account.Closest = m.closestPairs(lacking, strays)
}

func (m *logSeed) strays() []*matcher.Message {
	return slices.DeleteFunc(slices.Clone(m.judgment.Messages), func(one *matcher.Message) bool {
		return one.Fate != matcher.Stray
	})
}

// wouldLeaveUnheard is true for an effect that a replay would send only because the log is silent about it. Without a
// scope, only the events of the lines' own time count.
func (m *logSeed) wouldLeaveUnheard(c *candidate, lines matcher.Span) bool {
	isOfItsTime := m.Scope != nil || (m.timing.SpanOf(c.Event).Until >= lines.From && c.Event <= lines.Until)
	isUnknown := m.Unknown != nil && matcher.Span{
		From:  matcher.At(m.Unknown.From),
		Until: matcher.At(m.Unknown.To) - 1,
	}.Has(c.Event)
	wouldLeave := c.IsInScope && c.isDue && !c.isKeyed && (c.row == nil || c.row.IsUnsent)
	return c.Verdict == matcher.Absent && wouldLeave && isOfItsTime && !isUnknown
}

// isReleasedBeside reports whether an effect waits to be sent again, although a message may be its own. It spares what
// a reviewer has released in view of an export, and a unique match settles what was only given back.
func (c *candidate) isReleasedBeside(strays []*matcher.Message) bool {
	switch {
	case c.row == nil || (c.row.Standing != matcher.Resent && c.row.Standing != matcher.GivenBack):
		return false
	case c.row.WasReopened(): // Any stray message since a failure may be what support has sent in its place.
		return c.row.AwaitsResend() && len(strays) > 0 && strays[len(strays)-1].At > c.row.KnownUntil()
	}
	hasMessage := c.Verdict == matcher.Unclear || (c.Verdict == matcher.Sent && c.row.Standing == matcher.Resent)
	return hasMessage && c.Event != 0 && !c.row.WasReleasedForExport
}

func (a *Account) cover(export coverage.Export, lacking []*candidate) {
	instant := func(micros int64) time.Time { return time.UnixMicro(micros).UTC() }
	events := make([]int64, len(lacking))
	for i, c := range lacking {
		events[i] = int64(c.Event)
	}
	uncovered := export.Judge(events)
	a.First = instant(export.Messages[0])
	a.Last = instant(export.Messages[len(export.Messages)-1])
	a.WithoutMessage = int64(len(lacking))
	a.Before = uncovered.Before
	a.After = uncovered.After
	a.InGaps = uncovered.InGaps
	for _, gap := range uncovered.Gaps {
		a.Gaps = append(a.Gaps, Window{From: instant(gap.From), To: instant(gap.To)})
	}
}
