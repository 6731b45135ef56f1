package overview

import (
	"slices"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

// These texts are the same on the screen and in "reprise status".

// Since says how long a finding has lasted, or how long ago it happened.
func Since(p *text.Printer, f status.Finding, now time.Time) string {
	if f.Follows {
		return p.S(bilingual.Text{"therefore", "por isso"})
	}
	if f.Since == nil {
		return ""
	}
	said := text.OverviewFor
	switch f.Kind {
	case status.ProcessGone, status.Refused, status.LivePoison, status.Replay, status.Gaps, status.Slots,
		status.Reports:
		said = text.OverviewAgo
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

// Explains reports whether a finding says why a replay waits.
func Explains(findings []status.Finding, replay string) bool {
	return slices.ContainsFunc(findings, func(f status.Finding) bool {
		return f.Kind == status.Waits && f.Subject == replay
	})
}

// Fired names the newest slot of each schedule, as far as they fit in w columns.
func Fired(p *text.Printer, s status.Status, w int) string {
	said := make([]string, len(s.Fired))
	for i, o := range s.Fired {
		state := outcomeOf(p, o)
		if schedule.State(o.State) == schedule.Missed {
			state = p.S(text.OverviewNotRun)
		}
		at := p.TimeOfDay(o.At)
		if s.At.Sub(o.At) > 24*time.Hour {
			at = p.Short(o.At.Truncate(time.Minute))
		}
		said[i] = p.S(text.OverviewResult, text.Clean(o.Name)+" "+at, state)
	}
	return fit(p, said, int64(len(said)), w)
}

// Ended names the newest replays that ended, as far as they fit in w columns, and counts the others. The inner replays
// of a repair file are one item.
func Ended(p *text.Printer, s status.Status, w int) string {
	var all int64
	for _, c := range s.Ended {
		all += c.Replays
	}
	var said []string
	for _, o := range s.Newest {
		item := p.S(text.OverviewResult, text.Clean(o.Name), outcomeOf(p, o))
		if o.Repair != "" { // How an inner replay has ended says nothing about its repair.
			item = p.S(text.HistoryRepair, text.Clean(o.Repair)) + " " + p.S(text.HistoryRepairRan)
		}
		if slices.Contains(said, item) {
			all--
		} else {
			said = append(said, item)
		}
	}
	return fit(p, said, all, w)
}

// fit joins the first items that fit in a line, and counts the rest of all.
func fit(p *text.Printer, items []string, all int64, w int) string {
	line := ""
	for i, item := range items {
		if i > 0 {
			item = line + " · " + item
		}
		tail := ""
		if left := all - int64(i) - 1; left > 0 {
			tail = " · " + p.S(text.OverviewOthers, p.Int(left))
		}
		if i > 0 && text.Width(item+tail) > w {
			return line + " · " + p.S(text.OverviewOthers, p.Int(all-int64(i)))
		}
		line = item
	}
	if left := all - int64(len(items)); left > 0 {
		line += " · " + p.S(text.OverviewOthers, p.Int(left))
	}
	return line
}

// outcomeOf lets a verdict, or what has become of an apply, speak in the place of the stored state.
func outcomeOf(p *text.Printer, o status.Outcome) string {
	if o.Conclusion.Kind != "" {
		return p.Conclusion(o.Conclusion)
	}
	return p.Word(string(o.State))
}
