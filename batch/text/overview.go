package text

import (
	"slices"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/bilingual"
)

// These texts are the same on the screen and in "reprise status".

// NightsAtAGlance is how many nights the overview shows, if the status has them.
const NightsAtAGlance = 14

// FindingAge says how long a finding has lasted, or how long ago it happened.
func (p *Printer) FindingAge(f status.Finding, now time.Time) string {
	if f.Follows {
		return p.S(bilingual.Text{"therefore", "por isso"})
	}
	if f.Since == nil {
		return ""
	}
	said := OverviewFor
	switch f.Kind {
	case status.ProcessGone, status.Refused, status.LivePoison, status.Replay, status.Gaps, status.Slots,
		status.Reports:
		said = OverviewAgo
	case status.Interrupted, status.NoRunner, status.Versions, status.Settings, status.Clock, status.Uncertain,
		status.Abandoned, status.Paused, status.Waits, status.Stalled, status.Check, status.Pass,
		status.Source, status.Archive, status.LiveLag, status.Stopped:
	}
	age := now.Sub(*f.Since)
	if age >= 48*time.Hour {
		return p.S(said, p.AgeInWords(age))
	}
	return p.S(said, p.Age(age))
}

// ExplainsWait reports whether a finding says why a replay waits.
func ExplainsWait(findings []status.Finding, replay string) bool {
	return slices.ContainsFunc(findings, func(f status.Finding) bool {
		return f.Kind == status.Waits && f.Subject == replay
	})
}

// FiredSlots names the newest slot of each schedule, as far as they fit in w columns.
func (p *Printer) FiredSlots(s status.Status, w int) string {
	said := make([]string, len(s.Fired))
	for i, o := range s.Fired {
		state := p.outcomeOf(o)
		if schedule.State(o.State) == schedule.Missed {
			state = p.S(OverviewNotRun)
		}
		at := p.TimeOfDay(o.At)
		if s.At.Sub(o.At) > 24*time.Hour {
			at = p.Short(o.At.Truncate(time.Minute))
		}
		said[i] = p.S(OverviewResult, Clean(o.Name)+" "+at, state)
	}
	return p.joinFitting(said, int64(len(said)), w)
}

// EndedReplays names the newest replays that ended, as far as they fit in w columns, and counts the others. The inner
// replays of a repair file are one item.
func (p *Printer) EndedReplays(s status.Status, w int) string {
	var all int64
	for _, c := range s.Ended {
		all += c.Replays
	}
	var said []string
	for _, o := range s.Newest {
		item := p.S(OverviewResult, Clean(o.Name), p.outcomeOf(o))
		if o.Repair != "" {
			item = p.S(HistoryRepair, Clean(o.Repair))
			// The state of an inner replay says nothing about its repair, and has no word here.
			if state := p.RepairState(status.RepairState(o.State)); state != "" {
				item = p.S(OverviewResult, item, state)
			}
		}
		if slices.Contains(said, item) {
			all--
		} else {
			said = append(said, item)
		}
	}
	return p.joinFitting(said, all, w)
}

// joinFitting joins the first items that fit in a line, and counts the rest of all.
func (p *Printer) joinFitting(items []string, all int64, w int) string {
	line := ""
	for i, item := range items {
		if i > 0 {
			item = line + " · " + item
		}
		tail := ""
		if left := all - int64(i) - 1; left > 0 {
			tail = " · " + p.S(OverviewOthers, p.Int(left))
		}
		if i > 0 && Width(item+tail) > w {
			return line + " · " + p.S(OverviewOthers, p.Int(all-int64(i)))
		}
		line = item
	}
	if left := all - int64(len(items)); left > 0 {
		line += " · " + p.S(OverviewOthers, p.Int(left))
	}
	return line
}

// outcomeOf lets a verdict, or what has become of an apply, speak in the place of the stored state.
func (p *Printer) outcomeOf(o status.Outcome) string {
	if o.Conclusion.Kind != "" {
		return p.Conclusion(o.Conclusion)
	}
	return p.Word(string(o.State))
}
