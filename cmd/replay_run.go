package cmd

import (
	"context"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

func newReplayRun(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "run ID",
		Short: "Work one replay here, in the foreground, with progress",
		Long: "Works a queued replay, or resumes one that was interrupted or ended partial. No other process works it meanwhile: if " +
			"one already does, this command names it and exits with 4. Ctrl-C stops after the calls in flight and keeps what is " +
			"done; run the command again to continue.",
		Example: "  reprise replay run fix-14",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			runner, _, err := a.runner(cmd.Context())
			if err != nil {
				return err
			}
			runner.Sources(a.config.OpenSources(a.pool, a.log))
			a.tell(bilingual.Errorf("%s is worked here, on database %w", "%s é executado aqui, no banco %w", args[0], a.database.name()))
			if r, err := a.opened.Replay(cmd.Context(), args[0]); err == nil { // else the runner reports it
				if warning := a.opened.UnknownMeaning(r); warning != nil {
					a.tell(warning)
				}
			}
			a.warnOfRevert(cmd.Context(), args[0])
			line := newStatusLine()
			r, err := runner.Replay(cmd.Context(), args[0], func(p replay.Progress) { line.show(a.sheet().progressLine(p)) })
			line.done()
			if err != nil {
				return err
			}
			if err := a.printReplay(cmd.Context(), r, replay.Activity(r.State)); err != nil {
				return err
			}
			if err := a.nameFailures(cmd.Context(), r); err != nil {
				return err
			}
			return replayExit(r)
		},
	}
}

// nameFailures lists the first failed events of a partial replay. "replay show" lists more.
func (a *app) nameFailures(ctx context.Context, r replay.Replay) error {
	const most = 10
	if a.json || r.State != replay.Partial {
		return nil
	}
	list, err := a.opened.Failures(ctx, r.ID, nil, most+1)
	if err != nil || len(list) == 0 {
		return err
	}
	if err := a.sheet().failures(list[:min(len(list), most)]); err != nil || len(list) <= most {
		return err
	}
	a.sheet().line(text.Text{"there are more: %s", "há mais: %s"}, "reprise replay show "+r.ID)
	return nil
}

// replayExit returns the exit code for an ended replay; the reason is printed already.
func replayExit(r replay.Replay) error {
	switch r.State {
	case replay.Partial:
		return silent(exitPartial)
	case replay.Failed:
		return silent(exitError)
	case replay.Paused, replay.Cancelled:
		return silent(exitRefused)
	}
	return nil
}

// stages describe the work of a running replay.
var stages = map[replay.Stage]text.Text{
	replay.Projecting: {"projecting", "projetando"},
	replay.Writing:    {"writing state", "gravando o estado"},
	replay.Working:    {"effects", "efeitos"},
}

func (s sheet) progressLine(p replay.Progress) string {
	done := 0
	for _, part := range p.Partitions {
		if part.Done {
			done++
		}
	}
	d := replay.CompletionOf(p.Replay, &p)
	line := s.say(text.Text{"%s %s", "%s %s"}, p.Replay.ID, replay.ActivityOf(p.Replay, p.Signs()))
	if p.Replay.Staged && p.Replay.State == replay.Running {
		stage := stages[p.Stage]
		if p.Replay.Mode == replay.Simulate && p.Stage == replay.Writing {
			stage = text.Text{"computing state", "calculando o estado"}
		}
		line += ", " + s.S(stage)
	}
	unit := text.Text{"%s of %s {event|events}", "%s de %s {evento|eventos}"}
	if p.Stage == replay.Writing && p.StateEvents == 0 {
		unit = text.Text{"%s of %s parts", "%s de %s partes"}
	}
	line += " " + s.Percent(d.Part, d.Whole) + "  " + s.say(unit, d.Part, d.Whole)
	if rate := s.Rate(d, p.Speed); rate != "" {
		line += "  " + rate
	}
	if p.Speed.Left > 0 {
		line += "  " + s.S(text.StatusLeft, s.Duration(p.Speed.Left))
	}
	if s.isVerbose {
		line += s.say(text.Text{"  partitions %s/%s", "  partições %s/%s"}, done, len(p.Partitions))
	}
	for _, kind := range kinds(p.Total) {
		e := p.Total.Effects[kind]
		line += "  " + printable(kind) + ": " + s.addends([]namedCount{
			{e.Applied, text.Text{"%s applied", "%s {aplicado|aplicados}"}},
			{e.Registered, text.Text{"%s already done", "%s já {feito|feitos}"}},
			{e.Uncertain, text.Text{"%s uncertain", "%s {incerto|incertos}"}},
		})
	}
	if !p.Replay.Waiting.IsZero() {
		line += s.say(text.Text{"  waits: %s", "  espera: %s"}, p.Replay.Waiting)
	}
	return line
}
