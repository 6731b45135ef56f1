package match

import (
	"maps"
	"slices"
	"time"

	"reprise.dev/reprise/batch/exports/matcher"
	"reprise.dev/reprise/batch/record/facts"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/ledger"
)

// Preview has each uncertain effect of one kind in exactly one group.
type Preview struct {
	File, Kind string
	// MoreFiles are the further files of a list that has several.
	MoreFiles []string `json:",omitempty"`
	// Links are the columns that hold values of the effects. The first tells the effects apart best.
	Links []Link
	// Compared are the other columns that have a member of the requests.
	Compared []Link `json:",omitempty"`
	// ReceiptColumn is empty if the list shows none.
	TimeColumn, ReceiptColumn string
	// First and Last are the times of the list's oldest and newest line.
	First, Last time.Time
	// NeededUntil is the time that a list has to reach for the effects whose cause is [matcher.EndsEarly].
	NeededUntil time.Time `json:",omitzero"`

	Arrived, Absent, Unclear Group
	// Doubts counts the unclear effects by their cause.
	Doubts   []Doubt
	Warnings []message.Message
	// Overtaken has the keys of the effects that wait to be sent again, although this list has a line that may be
	// theirs.
	Overtaken []string `json:",omitempty"`
	// SentTwice has the keys of the done effects for which the list has a second line that stands.
	SentTwice []string `json:",omitempty"`
	Failures  Failures `json:",omitzero"`
	Lines     LineCounts
}

// LineCounts has each line of a list once.
type LineCounts struct{ Matched, Failed, Unclear, OfNoEffect int64 }

func (r *reading) preview(uncertain []*verdict) Preview {
	span := r.Span()
	counts := r.Counts()
	p := Preview{
		File: r.options.File, MoreFiles: r.options.MoreFiles, Kind: r.kind, TimeColumn: r.Columns[r.timing.column],
		First: span.From.Time(), Last: span.Until.Time(), Doubts: []Doubt{}, Warnings: []message.Message{},
		Arrived: Group{Effects: []Effect{}}, Absent: Group{Effects: []Effect{}}, Unclear: Group{Effects: []Effect{}},
		Failures: r.findFailures(), Overtaken: r.findOvertaken(),
		Lines: LineCounts{
			counts[matcher.Matched].Lines, counts[matcher.NotSent].Lines, counts[matcher.InDoubt].Lines,
			counts[matcher.Stray].Lines,
		},
	}
	for _, link := range r.links {
		p.Links = append(p.Links, Link{Column: r.Columns[link.column], Member: link.member})
	}
	compared := r.Compared()
	for _, column := range slices.Sorted(maps.Keys(compared)) {
		if !r.isLinked(column) {
			p.Compared = append(p.Compared, Link{Column: r.Columns[column], Member: compared[column]})
		}
	}
	if r.Receipt != matcher.NoColumn {
		p.ReceiptColumn = r.Columns[r.Receipt]
	}
	for _, repeat := range r.Repeats {
		p.SentTwice = append(p.SentTwice, repeat.Effect.Key)
	}
	r.addVerdicts(&p, uncertain)
	r.warn(&p, uncertain)
	return p
}

func (r *reading) addVerdicts(p *Preview, uncertain []*verdict) {
	groups := map[ledger.Verdict]*Group{ledger.Confirm: &p.Arrived, ledger.Resend: &p.Absent, "": &p.Unclear}
	decisions := map[matcher.Verdict]ledger.Verdict{matcher.Sent: ledger.Confirm, matcher.Absent: ledger.Resend}
	unclear := map[matcher.Cause]int64{}
	allFiles := r.names()
	for _, v := range uncertain {
		effect := Effect{
			Key: v.of.Key, Value: v.judged.Values[0].Str, Receipt: v.receipt, Verdict: decisions[v.judged.Verdict],
			Cause: v.judged.Cause, QuarantineLeft: v.of.QuarantineLeft, Version: v.of.Version, allFiles: allFiles,
		}
		if v.judged.Verdict == matcher.Failed { // Its resend may only get the stored failure again.
			effect.Cause = matcher.OpenOutcome
		}
		if v.judged.Message != nil {
			effect.Line = v.judged.Message.Line().Number
			effect.File = r.files[v.judged.Message.Line().File].name
		}
		group := groups[effect.Verdict]
		group.Effects = append(group.Effects, effect)
		group.Sums.Add(v.of.Content)
		if goesBy := r.options.GoesBy; goesBy != nil {
			group.Sums = slices.DeleteFunc(group.Sums, func(sum facts.Sum) bool { return goesBy(v.of.Key, sum.Member) })
		}
		if effect.Cause != "" {
			unclear[effect.Cause]++
		}
		if needed := r.NeededUntil(v.judged).Time(); effect.Cause == matcher.EndsEarly && needed.After(p.NeededUntil) {
			p.NeededUntil = needed
		}
	}
	for _, cause := range slices.Sorted(maps.Keys(unclear)) {
		p.Doubts = append(p.Doubts, Doubt{
			Cause: cause, Effects: unclear[cause],
			Why: message.Of(r.explain(cause, p.NeededUntil)),
		})
	}
}

func (r *reading) warn(p *Preview, uncertain []*verdict) {
	if warning := r.warnOfUnprovenKind(); warning != nil && len(p.Arrived.Effects)+len(p.Absent.Effects) > 0 {
		r.warnings = append(r.warnings, warning)
	}
	if p.Overtaken != nil {
		r.warnings = append(r.warnings, warnOfOvertaken(p.Overtaken))
	}
	if p.SentTwice != nil {
		r.warnings = append(r.warnings, warnOfRepeats(p.SentTwice))
	}
	var absentAttempts []int64
	for _, v := range uncertain {
		if v.judged.Verdict == matcher.Absent {
			absentAttempts = append(absentAttempts, int64(v.of.FirstAttempt))
		}
	}
	slices.Sort(absentAttempts)
	export := r.Coverage()
	export.ShortestGap = matcher.ShortestGap.Microseconds()
	if gaps := export.Judge(absentAttempts).Gaps; len(gaps) > 0 && gaps[0].Effects > 0 {
		r.warnings = append(r.warnings, warnOfGap(gaps[0]))
	}
	for _, warning := range slices.Concat(r.warnings, r.remarks) {
		p.Warnings = append(p.Warnings, message.Of(warning))
	}
}

// findOvertaken returns the resent effects that have a line after all, as when support has stepped in since the last
// list.
func (r *reading) findOvertaken() (keys []string) {
	for _, v := range r.verdicts {
		if v.of.Standing == matcher.Resent && r.HasLineSinceAttempt(v.judged) {
			keys = append(keys, v.of.Key)
		}
	}
	return keys
}
