package match

import (
	"maps"
	"slices"
	"time"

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
	// ReceiptColumn is empty if the list shows none.
	TimeColumn, ReceiptColumn string
	// First and Last are the times of the list's oldest and newest line.
	First, Last time.Time
	// NeededUntil is the time that a list has to reach for the effects whose cause is [EndsEarly].
	NeededUntil time.Time `json:",omitzero"`

	Arrived, Absent, Unclear Group
	// Doubts counts the unclear effects by their cause.
	Doubts   []Doubt
	Warnings []message.Message
	// Overtaken has the keys of the effects that wait to be sent again, although this list has a line that may be
	// theirs.
	Overtaken []string `json:",omitempty"`
	Failures  Failures `json:",omitzero"`
}

func (j *judge) preview(verdicts []*verdict) Preview {
	p := Preview{
		File: j.options.File, Kind: j.kind, TimeColumn: j.list.columns[j.timing.column],
		First: j.timing.first, Last: j.timing.last, Doubts: []Doubt{}, Warnings: []message.Message{},
		Arrived: Group{Effects: []Effect{}}, Absent: Group{Effects: []Effect{}}, Unclear: Group{Effects: []Effect{}},
	}
	p.MoreFiles = j.options.MoreFiles
	p.Failures = j.findFailures()
	for _, link := range j.links {
		p.Links = append(p.Links, Link{Column: j.list.columns[link.column], Member: link.member})
	}
	if j.receiptColumn >= 0 {
		p.ReceiptColumn = j.list.columns[j.receiptColumn]
	}
	groups := map[ledger.Verdict]*Group{ledger.Confirm: &p.Arrived, ledger.Resend: &p.Absent, "": &p.Unclear}
	unclear := map[Cause]int64{}
	var absentAttempts []int64
	for _, v := range verdicts {
		group := groups[v.Verdict]
		group.Effects = append(group.Effects, v.Effect)
		group.Sums.Add(v.of.content)
		if v.Verdict == ledger.Resend {
			absentAttempts = append(absentAttempts, v.of.firstAttempt.UnixMicro())
		} else if v.Cause != "" {
			unclear[v.Cause]++
		}
		if needed := j.neededUntil(v.of); v.Cause == EndsEarly && needed.After(p.NeededUntil) {
			p.NeededUntil = needed
		}
	}
	for _, cause := range slices.Sorted(maps.Keys(unclear)) {
		why := message.Of(j.explain(cause, p.NeededUntil))
		p.Doubts = append(p.Doubts, Doubt{Cause: cause, Effects: unclear[cause], Why: why})
	}
	for _, warning := range j.warnings {
		p.Warnings = append(p.Warnings, message.Of(warning))
	}
	if warning := j.warnOfUnprovenKind(); warning != nil && len(p.Arrived.Effects)+len(p.Absent.Effects) > 0 {
		p.Warnings = append(p.Warnings, message.Of(warning))
	}
	p.Overtaken = j.findOvertaken()
	if len(p.Overtaken) > 0 {
		p.Warnings = append(p.Warnings, message.Of(warnOfOvertaken(p.Overtaken)))
	}
	slices.Sort(absentAttempts)
	exact := j.coverage
	exact.Lead = 0
	exact.ShortestGap = shortestGap.Microseconds()
	for _, gap := range exact.Judge(absentAttempts).Gaps {
		if gap.Effects > 0 {
			p.Warnings = append(p.Warnings, message.Of(warnOfGap(gap)))
			break
		}
	}
	return p
}
