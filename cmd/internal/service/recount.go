package service

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"reprise.dev/reprise/batch/engine/runner"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/schema/bilingual"
)

// A decision outdates the figures and the simulation of a finding. A runner renews them, but under cron that may be a
// day later, and until then the finding's advice would not work. So whoever decides renews them at once.

// longestUnattendedRecount keeps a script that decides about many keys from simulating a large day for each.
const longestUnattendedRecount = 30 * time.Second

// Recount counts the outdated findings anew, and prints what has become of them. The decision stands whatever happens
// here, so a failure is only a note.
func Recount(ctx context.Context, a *app.App) {
	for _, simulation := range RecountQuietly(ctx, a) {
		PrintRecounted(ctx, a, simulation)
	}
}

// RecountAfterRevert is [Recount], and also prints the finding of the apply's own simulation if that is open again.
func RecountAfterRevert(ctx context.Context, a *app.App, applyID string) {
	Recount(ctx, a)
	apply, err := a.Opened.Replay(ctx, applyID)
	if err != nil || apply.Simulation == "" {
		return
	}
	if simulation, err := a.Opened.Replay(ctx, apply.Simulation); err == nil && simulation.Verdict.Open() {
		PrintRecounted(ctx, a, simulation)
	}
}

// RecountQuietly is [Recount] for a command that has something else to print first. It returns the new simulations.
func RecountQuietly(ctx context.Context, a *app.App) []record.Replay {
	if !a.Attended() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, longestUnattendedRecount)
		defer cancel()
	}
	line := a.StatusLine()
	renewed, err := recount(ctx, a, func(p record.Progress) { line.Show(a.Sheet().ProgressLine(p)) })
	line.Done()
	if err != nil {
		a.Tell(bilingual.Errorf("the next pass counts the findings anew, because that did not end here: %w",
			"a próxima passada conta os achados de novo, porque isso não terminou aqui: %w", err))
	}
	return renewed
}

// recount returns the new simulations that it has worked.
func recount(ctx context.Context, a *app.App, watch func(record.Progress)) (worked []record.Replay, err error) {
	st, err := a.Store(ctx)
	if err != nil {
		return nil, err
	}
	renewed, uncounted := runner.Recount(ctx, a.Pool, st, a.Config.OpenSchedules(st), a.Log)
	for _, id := range renewed {
		// A runner stops for good at the end of its replay, so each simulation needs one of its own.
		worker, _, err := a.Runner(ctx)
		if err != nil {
			return worked, errors.Join(uncounted, err)
		}
		worker.Sources(a.Config.OpenSources(a.Pool, a.Log))
		simulation, err := worker.Replay(ctx, id, watch)
		// The next runner opens providers of its own, and the app would forget these with their processes.
		for _, callee := range a.Callees {
			callee.Close()
		}
		if isTakenByRunner := errors.Is(err, record.ErrHeld); isTakenByRunner {
			continue
		}
		if err != nil {
			return worked, errors.Join(uncounted, err)
		}
		worked = append(worked, simulation)
	}
	return worked, uncounted
}

// PrintRecounted prints the finding that a new simulation stands for, with its answers.
func PrintRecounted(ctx context.Context, a *app.App, simulation record.Replay) {
	if a.JSON {
		return
	}
	var finding status.Finding
	if simulation.Verdict.Open() {
		finding = status.OfVerdict(*simulation.Verdict)
	} else if c, err := a.Opened.Change(ctx, simulation.ID); err == nil && c.NeedsPerson() {
		finding = status.OfChange(c)
	}
	out := a.SheetOf(simulation.Handler)
	switch {
	case finding.Command != "":
		out.Line(bilingual.Text{"counted anew: %s", "contado de novo: %s"}, finding.What)
		out.Ways(finding.Ways)
	case simulation.Verdict != nil:
		out.Line(bilingual.Text{"counted anew: %s has no open fault", "contado de novo: %s não tem falha em aberto"}, simulation.ID)
	}
}

// Recounter counts anew beside a dashboard, which meanwhile shows the progress of the new simulations.
type Recounter struct {
	ctx     context.Context
	stop    context.CancelFunc
	app     *app.App
	oneTurn sync.Mutex
	running sync.WaitGroup
}

// NewRecounter returns a recounter for the dashboard of an app. The caller has to close it.
func NewRecounter(ctx context.Context, a *app.App) *Recounter {
	ctx, stop := context.WithCancel(ctx)
	return &Recounter{ctx: ctx, stop: stop, app: a}
}

// after starts a recount if a decision has succeeded, and returns the decision's error. r may be nil.
func (r *Recounter) after(failure error) error {
	if r == nil || failure != nil {
		return failure
	}
	r.running.Go(func() { r.recount(r.ctx) })
	return nil
}

func (r *Recounter) recount(ctx context.Context) {
	r.oneTurn.Lock()
	defer r.oneTurn.Unlock()
	// The dashboard goes on using its own app, whose parts are not made for two users.
	own := &app.App{
		ConfigPath: r.app.ConfigPath, DatabaseFlag: r.app.DatabaseFlag, Schema: r.app.Schema,
		Version: r.app.Version, Handlers: r.app.Handlers, Log: r.app.Log, Stdout: io.Discard,
		Tell: func(error) {},
	}
	defer own.CloseAll()
	_, _ = recount(ctx, own, nil) // The overview lists what is left for the next pass.
}

// Close leaves the rest to the next pass. r may be nil.
func (r *Recounter) Close() {
	if r == nil {
		return
	}
	r.stop()
	r.running.Wait()
}
