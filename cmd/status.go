package cmd

import (
	"context"
	"errors"
	"fmt"
	"io"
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
				a.printStatus(cmd.OutOrStdout(), s)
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
func (a *app) printStatus(w io.Writer, s status.Status) {
	p := a.printer()
	head := p.S(text.StatusWell)
	if !s.Well() {
		head = p.N(text.StatusNeeds, s.Causes())
	}
	from := p.Short(s.Since.Truncate(time.Minute))
	if s.At.Sub(s.Since) > 300*24*time.Hour { // without its year it would be read as this year's
		from = p.Time(s.Since.Truncate(time.Minute))
	}
	span := p.S(text.StatusSince, p.ShortClock(s.At), from)
	fmt.Fprintln(w, text.Pad(head, max(text.Width(head)+2, statusWidth-text.Width(span)))+span)
	a.printFindings(w, s, s.Needs)
	if len(s.Notes) > 0 {
		fmt.Fprintf(w, "\n%s\n", p.S(text.StatusNotes))
		a.printFindings(w, s, s.Notes)
	}
	a.printActive(w, s)
	a.printEnded(w, s)
	if len(s.Next) == 0 && s.Passes == nil {
		return
	}
	fmt.Fprintf(w, "\n%s\n", p.S(text.SectionNext))
	if s.Still() {
		fmt.Fprintf(w, "  %s\n", p.S(text.OverviewPlanned))
	} else if s.Passes != nil {
		fmt.Fprintf(w, "  %s\n", p.S(text.Text{
			"by passes: the last at %s, the next by %s", "por passadas: a última em %s, a próxima até %s",
		}, p.Short(s.Passes.Last.Truncate(time.Minute)), p.Short(s.Passes.Next.Truncate(time.Minute))))
	}
	next := slices.SortedFunc(slices.Values(s.Next), func(a, b replay.NextFiring) int { return a.Next.Compare(b.Next) })
	for _, n := range next[:min(len(next), mostLines)] {
		when := p.S(text.StatusIn, p.Until(n.Next, s.At))
		fmt.Fprintf(
			w,
			"  %s  %s  %s\n",
			p.Short(n.Next),
			text.Pad(when, ageWidth),
			text.Truncate(text.Clean(n.Task), 40),
		)
	}
	a.printMore(w, len(next))
}

// printFindings prints each finding with its age, and below it the command for details.
func (a *app) printFindings(w io.Writer, s status.Status, list []status.Finding) {
	p := a.printer()
	for _, f := range list[:min(len(list), mostLines)] {
		a.printWrapped(w, text.PadLeft(overview.Since(p, f, s.At), ageWidth), p.Message(f.What))
		if len(f.Details) > 0 {
			details := make([]string, len(f.Details))
			for i, d := range f.Details {
				details[i] = p.Message(d)
			}
			a.printWrapped(w, "", strings.Join(details, ", "))
		}
		fmt.Fprintf(w, "%s  $ %s\n", strings.Repeat(" ", ageWidth), text.CleanLine(f.Command))
		if f.Kind == status.LiveLag { // It has no page of its own that could show them.
			for _, way := range f.Ways {
				said := p.Message(message.About(way.Answer.Message(), way.What))
				a.printWrapped(w, "", strings.TrimSuffix(said+": "+text.CleanLine(way.Command), ": "))
			}
		}
	}
	a.printMore(w, len(list))
}

// printWrapped prints wrapped text beside a margin.
func (a *app) printWrapped(w io.Writer, margin, said string) {
	for line := range strings.Lines(ansi.Wrap(said, statusWidth-ageWidth-2, "")) {
		fmt.Fprintf(w, "%s  %s\n", text.Pad(margin, ageWidth), strings.TrimRight(line, " \n"))
		margin = ""
	}
}

func (a *app) printMore(w io.Writer, all int) {
	if all > mostLines {
		fmt.Fprintf(w, "  %s\n", a.printer().S(text.StatusMore, a.printer().Int(int64(all-mostLines))))
	}
}

// printActive prints the unfinished replays with progress, speed and time left, or the reason for waiting.
func (a *app) printActive(w io.Writer, s status.Status) {
	if len(s.Active) == 0 {
		return
	}
	p := a.printer()
	fmt.Fprintf(w, "\n%s\n", p.S(text.StatusActive))
	for _, one := range s.Active[:min(len(s.Active), mostLines)] {
		r := one.Replay
		pace := p.Rate(one.Completion, one.Speed)
		if one.Speed.Left > 0 {
			pace += "  " + p.S(text.StatusLeft, p.Duration(one.Speed.Left))
		}
		line := fmt.Sprintf(
			"  %s  %s  %s  %s  %s",
			text.Pad(text.Ends(r.ID, 26), 26),
			text.Pad(p.Word(string(r.Mode)), 8),
			text.Pad(p.Activity(one.Does), 10),
			text.PadLeft(p.Completion(one.Completion), 7),
			pace,
		)
		fmt.Fprintln(w, strings.TrimRight(line, " "))
		if !r.Waiting.IsZero() && !overview.Explains(s.Needs[:min(len(s.Needs), mostLines)], r.ID) {
			a.printWrapped(w, "", p.Message(r.Waiting))
		}
	}
	a.printMore(w, len(s.Active))
}

// printEnded prints the results of schedules and replays.
func (a *app) printEnded(w io.Writer, s status.Status) {
	p := a.printer()
	const room = statusWidth - 2
	if len(s.Fired)+len(s.Newest) > 0 {
		fmt.Fprintf(w, "\n%s\n", p.S(text.StatusEnded))
	}
	if len(s.Fired) > 0 {
		fmt.Fprintf(w, "  %s\n", text.Truncate(overview.Fired(p, s, room), room))
	}
	if len(s.Newest) > 0 {
		fmt.Fprintf(w, "  %s\n", text.Truncate(overview.Ended(p, s, room), room))
	}
}
