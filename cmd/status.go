package cmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/schedule"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/screen/overview"
	"reprise.dev/reprise/tui/text"
)

func newStatus(a *app) *cobra.Command {
	var since string
	var metrics bool
	var limit time.Duration
	c := &cobra.Command{
		Use:   "status",
		Short: "Show what needs a person, what runs, and what comes next",
		Long: "Sums up the last 24 hours and lists everything that needs a person, each with the command for its " +
			"details: uncertain and refused effects; replays that failed, are partial, paused or stalled; " +
			"schedules with missed or failed slots; lost processes; an overdue pass; an archive without new " +
			"events; a live consumer that is behind or has skipped events. Open items count whenever they began.\n\n" +
			"Use it as a monitoring check: it exits with 0 if nothing needs a person, 3 if something does, and 1 " +
			"if the database does not answer within --timeout.",
		Example: "  reprise status\n  reprise status --since \"2026-10-14 18:00\"\n  reprise status --since 8h --json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if c, err := a.settings(); err == nil {
				c.Unreached() // The limit is the database's, so handlers that are elsewhere are asked before it starts.
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), limit)
			defer cancel()
			s, err := a.status(ctx, since)
			if errors.Is(ctx.Err(), context.DeadlineExceeded) {
				err = bilingual.Errorf(
					"the database gave no answer within %s: does it answer at the host and port of the database URL?",
					"o banco não respondeu em %s: ele responde na máquina e na porta da URL do banco?",
					limit,
				)
			}
			if metrics {
				return a.printMetrics(cmd.OutOrStdout(), err)
			}
			if err != nil {
				return err
			}
			if a.json {
				err = printJSON(cmd.OutOrStdout(), s)
			} else {
				a.sheet().printStatus(s)
			}
			if err == nil && !s.Well() {
				return silent(exitPartial)
			}
			return err
		},
	}
	c.Flags().StringVar(&since, "since", "24h", "look back to this `time`: a duration such as 8h, a date, or a time")
	durationVar(c.Flags(), &limit, "timeout", 10*time.Second, "`time` that the database may take to answer")
	c.Flags().BoolVar(&metrics, "metrics", false,
		"print the Prometheus metrics of the last 24 hours instead, for a textfile collector, and exit with 0 if the database answers")
	return c
}

func (a *app) status(ctx context.Context, since string) (status.Status, error) {
	from, err := a.since(ctx, "--since", since)
	if err != nil {
		return status.Status{}, err
	}
	return status.Read(ctx, a.pool, a.config.StatusQuery(from))
}

// since returns the start of a period, from a duration or an instant; a duration counts from the database's time.
func (a *app) since(ctx context.Context, flag, said string) (time.Time, error) {
	st, err := a.store(ctx)
	if err != nil {
		return time.Time{}, err
	}
	back, noDuration := schedule.ParseDuration(said)
	if noDuration == nil {
		now, err := st.Now(ctx)
		return now.Add(-back.Abs()), err
	}
	at, _, err := a.times().Instant(said)
	if err != nil && !errors.Is(noDuration, schedule.ErrNoDuration) {
		return at, usageError{fmt.Errorf("%s: %w", flag, noDuration)}
	}
	if err != nil {
		return at, usageError{bilingual.Errorf(
			"%s: %w; or a duration such as 8h or 7d",
			"%s: %w; ou uma duração como 8h ou 7d",
			flag, err,
		)}
	}
	now, err := st.Now(ctx)
	if err == nil && at.After(now) {
		err = usageError{bilingual.Errorf("%s: %s has not come yet", "%s: %s ainda não chegou", flag, said)}
	}
	return at, err
}

const (
	statusWidth = 80
	ageWidth    = 10
	mostLines   = 12 // findings, replays or firings in a list
)

// printStatus prints the status in 80 columns, with the items for a person first.
func (s sheet) printStatus(night status.Status) {
	head := s.S(text.StatusWell)
	if !night.Well() {
		head = s.N(text.StatusNeeds, night.Causes())
	}
	from := s.Short(night.Since.Truncate(time.Minute))
	if night.At.Sub(night.Since) > 300*24*time.Hour { // without its year it would be read as this year's
		from = s.Time(night.Since.Truncate(time.Minute))
	}
	span := s.S(text.StatusSince, s.ShortClock(night.At), from)
	fmt.Fprintln(s.w, text.Pad(head, max(text.Width(head)+2, statusWidth-text.Width(span)))+span)
	s.printFindings(night, night.Needs)
	if len(night.Notes) > 0 {
		fmt.Fprintf(s.w, "\n%s\n", s.S(text.StatusNotes))
		s.printFindings(night, night.Notes)
	}
	s.printActive(night)
	s.printEnded(night)
	if len(night.Next) == 0 && night.Passes == nil {
		return
	}
	fmt.Fprintf(s.w, "\n%s\n", s.S(text.SectionNext))
	if night.Still() {
		fmt.Fprintf(s.w, "  %s\n", s.S(text.OverviewPlanned))
	} else if night.Passes != nil {
		fmt.Fprintf(s.w, "  %s\n", s.S(text.Text{
			"by passes: the last at %s, the next by %s", "por passadas: a última em %s, a próxima até %s",
		}, s.Short(night.Passes.Last.Truncate(time.Minute)), s.Short(night.Passes.Next.Truncate(time.Minute))))
	}
	next := slices.SortedFunc(slices.Values(night.Next), func(a, b replay.NextFiring) int { return a.Next.Compare(b.Next) })
	for _, n := range next[:min(len(next), mostLines)] {
		when := s.S(text.StatusIn, s.Until(n.Next, night.At))
		fmt.Fprintf(
			s.w,
			"  %s  %s  %s\n",
			s.Short(n.Next),
			text.Pad(when, ageWidth),
			text.Truncate(text.Clean(n.Task), 40),
		)
	}
	s.printMore(len(next))
}

// printFindings prints each finding with its age, and below it the command for details.
func (s sheet) printFindings(night status.Status, list []status.Finding) {
	for _, f := range list[:min(len(list), mostLines)] {
		s.printWrapped(text.PadLeft(overview.Since(s.Printer, f, night.At), ageWidth), s.Message(f.What))
		if len(f.Details) > 0 {
			details := make([]string, len(f.Details))
			for i, d := range f.Details {
				details[i] = s.Message(d)
			}
			s.printWrapped("", strings.Join(details, ", "))
		}
		fmt.Fprintf(s.w, "%s  $ %s\n", strings.Repeat(" ", ageWidth), text.CleanLine(f.Command))
		if f.Kind == status.LiveLag { // It has no page of its own that could show them.
			for _, way := range f.Ways {
				said := s.Message(message.About(way.Answer.Message(), way.What))
				s.printWrapped("", strings.TrimSuffix(said+": "+text.CleanLine(way.Command), ": "))
			}
		}
	}
	s.printMore(len(list))
}

// printWrapped prints wrapped text beside a margin.
func (s sheet) printWrapped(margin, said string) {
	for line := range strings.Lines(ansi.Wrap(said, statusWidth-ageWidth-2, "")) {
		fmt.Fprintf(s.w, "%s  %s\n", text.Pad(margin, ageWidth), strings.TrimRight(line, " \n"))
		margin = ""
	}
}

func (s sheet) printMore(all int) {
	if all > mostLines {
		fmt.Fprintf(s.w, "  %s\n", s.S(text.StatusMore, s.Int(int64(all-mostLines))))
	}
}

// printActive prints the unfinished replays with progress, speed and time left, or the reason for waiting.
func (s sheet) printActive(night status.Status) {
	if len(night.Active) == 0 {
		return
	}
	fmt.Fprintf(s.w, "\n%s\n", s.S(text.StatusActive))
	for _, one := range night.Active[:min(len(night.Active), mostLines)] {
		r := one.Replay
		pace := s.Rate(one.Completion, one.Speed)
		if one.Speed.Left > 0 {
			pace += "  " + s.S(text.StatusLeft, s.Duration(one.Speed.Left))
		}
		line := fmt.Sprintf(
			"  %s  %s  %s  %s  %s",
			text.Pad(text.Ends(r.ID, 26), 26),
			text.Pad(s.Word(string(r.Mode)), 8),
			text.Pad(s.Activity(one.Does), 10),
			text.PadLeft(s.Completion(one.Completion), 7),
			pace,
		)
		fmt.Fprintln(s.w, strings.TrimRight(line, " "))
		if !r.Waiting.IsZero() && !overview.Explains(night.Needs[:min(len(night.Needs), mostLines)], r.ID) {
			s.printWrapped("", s.Message(r.Waiting))
		}
	}
	s.printMore(len(night.Active))
}

// printEnded prints the results of schedules and replays.
func (s sheet) printEnded(night status.Status) {
	const room = statusWidth - 2
	if len(night.Fired)+len(night.Newest) > 0 {
		fmt.Fprintf(s.w, "\n%s\n", s.S(text.StatusEnded))
	}
	if len(night.Fired) > 0 {
		fmt.Fprintf(s.w, "  %s\n", text.Truncate(overview.Fired(s.Printer, night, room), room))
	}
	if len(night.Newest) > 0 {
		fmt.Fprintf(s.w, "  %s\n", text.Truncate(overview.Ended(s.Printer, night, room), room))
	}
}
