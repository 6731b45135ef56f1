package sheet

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
)

const (
	StatusWidth = 80
	ageWidth    = 12
	mostLines   = 12 // findings, replays or firings in a list
)

// PrintStatus prints the status in 80 columns, with the items for a person first.
func (s Sheet) PrintStatus(night status.Status) {
	head := s.S(text.StatusWell)
	if !night.Well() {
		head = s.N(text.StatusNeeds, night.Causes())
	}
	from := s.Short(night.Since.Truncate(time.Minute))
	if night.At.Sub(night.Since) > 300*24*time.Hour { // without its year it would be read as this year's
		from = s.Time(night.Since.Truncate(time.Minute))
	}
	span := s.S(text.StatusSince, s.ShortClock(night.At), from)
	fmt.Fprintln(s.Writer, text.Pad(head, max(text.Width(head)+2, StatusWidth-text.Width(span)))+span)
	s.PrintFindings(night, night.Needs)
	if len(night.Notes) > 0 {
		fmt.Fprintf(s.Writer, "\n%s\n", s.S(text.StatusNotes))
		s.PrintFindings(night, night.Notes)
	}
	s.printActive(night)
	s.printEnded(night)
	s.printCovered(night.Covered)
	if len(night.Next) == 0 && night.Passes == nil {
		return
	}
	fmt.Fprintf(s.Writer, "\n%s\n", s.S(text.SectionNext))
	if night.Still() {
		fmt.Fprintf(s.Writer, "  %s\n", s.S(text.OverviewPlanned))
	} else if night.Passes != nil {
		fmt.Fprintf(s.Writer, "  %s\n", s.S(bilingual.Text{
			"by passes: the last at %s, the next by %s", "por passadas: a última em %s, a próxima até %s",
		}, s.Short(night.Passes.Last.Truncate(time.Minute)), s.Short(night.Passes.Next.Truncate(time.Minute))))
	}
	next := slices.SortedFunc(slices.Values(night.Next),
		func(a, b record.NextFiring) int { return a.Next.Compare(b.Next) })
	for _, n := range next[:min(len(next), mostLines)] {
		when := s.S(text.StatusIn, s.Until(n.Next, night.At))
		if wait := n.Next.Sub(night.At); wait >= 48*time.Hour {
			when = s.Say(text.StatusIn, wait)
		}
		fmt.Fprintf(
			s.Writer,
			"  %s  %s  %s\n",
			s.Short(n.Next),
			text.Pad(when, ageWidth),
			text.Truncate(text.Clean(n.Task), 40),
		)
	}
	s.printMore(len(next))
}

// PrintFindings prints each finding with its age, and below it the command for details.
func (s Sheet) PrintFindings(night status.Status, list []status.Finding) {
	for at, f := range list[:min(len(list), mostLines)] {
		age := s.FindingAge(f, night.At)
		if status.IsFurtherOfIncident(list, at) {
			age = s.S(text.OverviewWithIt)
		}
		s.printWrapped(text.PadLeft(age, ageWidth), s.For(f.Handler).Message(f.What))
		for _, details := range joinPhrases(f.Details) {
			s.printWrapped("", s.For(f.Handler).Message(details))
		}
		fmt.Fprintf(s.Writer, "%s  $ %s\n", strings.Repeat(" ", ageWidth), s.command(f.Command))
		if f.Kind == status.LiveLag { // It has no page of its own that could show them.
			for _, way := range f.Ways.ForPeople() {
				said := s.Message(message.About(way.Heading(), way.What))
				s.printWrapped("", strings.TrimSuffix(said+": "+text.CleanLine(way.Command), ": "))
			}
		}
	}
	s.printMore(len(list))
}

// printWrapped prints wrapped text beside a margin.
func (s Sheet) printWrapped(margin, said string) {
	for line := range strings.Lines(ansi.Wrap(said, StatusWidth-ageWidth-2, "")) {
		fmt.Fprintf(s.Writer, "%s  %s\n", text.Pad(margin, ageWidth), strings.TrimRight(line, " \n"))
		margin = ""
	}
}

func (s Sheet) printMore(all int) {
	if all > mostLines {
		fmt.Fprintf(s.Writer, "  %s\n", s.S(text.StatusMore, s.Int(int64(all-mostLines))))
	}
}

// printActive prints the unfinished replays with progress, speed and time left, or the reason for waiting.
func (s Sheet) printActive(night status.Status) {
	if len(night.Active) == 0 {
		return
	}
	fmt.Fprintf(s.Writer, "\n%s\n", s.S(text.StatusActive))
	for _, one := range night.Active[:min(len(night.Active), mostLines)] {
		r := one.Replay
		pace := s.Rate(one.Completion, one.Speed)
		if left := s.Left(one.Completion, one.Speed); left != "" {
			pace += "  " + left
		}
		line := fmt.Sprintf(
			"  %s  %s  %s  %s  %s",
			text.Pad(text.Ends(r.ID, 26), 26),
			text.Pad(s.Word(string(r.Mode)), 8),
			text.Pad(s.Activity(one.Does), 10),
			text.PadLeft(s.Completion(one.Completion), 7),
			pace,
		)
		fmt.Fprintln(s.Writer, strings.TrimRight(line, " "))
		if sending := s.Sending(one.Completion); sending != "" {
			s.printWrapped("", sending)
		}
		if !r.Waiting.IsZero() && !text.ExplainsWait(night.Needs[:min(len(night.Needs), mostLines)], r.ID) {
			s.printWrapped("", s.Message(r.Waiting))
		}
	}
	s.printMore(len(night.Active))
}

// printEnded prints the results of schedules and replays.
func (s Sheet) printEnded(night status.Status) {
	const room = StatusWidth - 2
	if len(night.Fired)+len(night.Newest) > 0 {
		fmt.Fprintf(s.Writer, "\n%s\n", s.S(text.StatusEnded))
	}
	if len(night.Fired) > 0 {
		fmt.Fprintf(s.Writer, "  %s\n", text.Truncate(s.FiredSlots(night, room), room))
	}
	if len(night.Newest) > 0 {
		fmt.Fprintf(s.Writer, "  %s\n", text.Truncate(s.EndedReplays(night, room), room))
	}
}
