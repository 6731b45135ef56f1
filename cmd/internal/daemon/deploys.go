package daemon

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/engine/runner"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/ledger/sleep"
)

// Run runs daemons one after the other, each with the code that was deployed last.
func Run(ctx context.Context, a *app.App) error {
	for {
		r, host, schedules, err := NewRunner(ctx, a)
		if err != nil {
			return err
		}
		stop, err := serveMetrics(a)
		if err != nil {
			return err
		}
		untilDeploy, end := context.WithCancelCause(ctx)
		d := &deploys{app: a, codes: a.Config.Codes()}
		var watching sync.WaitGroup
		if file, err := os.Stat(a.Config.Path); len(d.codes) > 0 && err == nil && file.Mode().IsRegular() {
			r.Replaced(func(context.Context) bool { return d.look() })
			watching.Go(func() { d.watch(untilDeploy, end) })
		}
		a.Log.Info("runner started", "database", a.Database.Name(), "host", host, "schedules", len(schedules))
		err = r.Daemon(untilDeploy, schedules)
		end(nil)
		watching.Wait()
		stop()
		a.Log.Info("runner stopped")
		if err != nil || ctx.Err() != nil || !errors.Is(context.Cause(untilDeploy), runner.ErrRedeployed) {
			return err
		}
		a.Config.Close()
		closeProviders(a.Callees)
		a.Close()
		a.Config, a.Pool, a.Effects, a.Opened = d.next, nil, nil, nil
	}
}

// deploys watches the files from which a daemon took its code.
type deploys struct {
	app   *app.App
	codes map[string]string // the daemon's

	mu       sync.Mutex
	replaced bool           // it stays so: a successor tells the database that the code is back
	next     *config.Config // what the files say now; nil if they cannot be read
	failure  error
	final    bool // next is for the successor
}

// look reads the files, and reports whether the daemon's code has been replaced.
func (d *deploys) look() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.final {
		return true
	}
	d.next, d.failure = d.app.Load(d.app.Config.Path)
	d.replaced = d.replaced || d.failure != nil || !maps.Equal(d.next.Codes(), d.codes)
	return d.replaced
}

// An apply needs the code that was approved, so the daemon stays for one that gets on.
const applyingSQL = `
	select exists (select from reprocessamento r where modo = 'aplicar' and estado = 'executando' and coalesce(espera, '') = ''
		and exists (select from reprocessamento_particao p
			where p.execucao_id = r.id and p.atualizado_em > clock_timestamp() - interval '1 minute'))`

// watch ends the daemon once new code can take over. Until then it only sweeps and sends.
func (d *deploys) watch(ctx context.Context, end context.CancelCauseFunc) {
	var seen, said string // a deploy that copies files takes a while: two looks must agree
	for pause := time.Second; sleep.For(ctx, pause); {
		began := time.Now()
		if !d.look() {
			pause = max(5*time.Second, 100*time.Since(began))
			continue
		}
		d.mu.Lock()
		now, before := d.state(), seen
		seen, pause = now, time.Second
		var applying bool
		if now == before && d.app.Pool.QueryRow(ctx, applyingSQL).Scan(&applying) == nil {
			pause = 5 * time.Second
			switch broken := d.broken(ctx); {
			case len(broken) == 0 && !applying:
				d.app.Log.Info("the code of a handler has changed: starting anew with it")
				d.final = true
				end(runner.ErrRedeployed)
			case len(broken) > 0 && said != now && d.note(ctx, broken) == nil:
				said = now
			}
		}
		d.mu.Unlock()
	}
}

// state identifies what the files say now.
func (d *deploys) state() string {
	var said []string
	if d.failure != nil {
		said = append(said, d.failure.Error())
	} else {
		said = slices.Sorted(maps.Values(d.next.Codes()))
	}
	sum := sha256.Sum256([]byte(strings.Join(said, "\n")))
	return hex.EncodeToString(sum[:16])
}

// broken returns why a runner could not start with the files, by handler.
func (d *deploys) broken(ctx context.Context) map[string]error {
	failure := d.failure
	if failure == nil {
		if broken := d.next.Broken(ctx); len(broken) > 0 {
			d.next.Close()
			return broken
		}
		failure = checkFit(ctx, d.app, d.next)
		if failure == nil {
			return nil
		}
		d.next.Close()
	}
	broken := map[string]error{}
	for name := range d.codes {
		broken[name] = failure
	}
	return broken
}

func (d *deploys) note(ctx context.Context, broken map[string]error) error {
	a := d.app
	a.Log.Error("the new code does not start: no slot queues a replay until it does", "error",
		errors.Join(slices.Collect(maps.Values(broken))...))
	schedules := a.Config.OpenSchedules(a.Opened)
	for _, s := range schedules {
		for i := range s.Watches {
			s.Watches[i].Code = d.state()
		}
	}
	return runner.NoteBroken(ctx, a.Pool, a.Opened, schedules, brokenByDeploy(d.next, broken), a.Log)
}

// brokenByDeploy leaves out the handlers whose version is not known. An outage is no new code, and must not replace the
// finding about the present one. c may be nil.
func brokenByDeploy(c *config.Config, broken map[string]error) map[string]error {
	if c != nil {
		for name := range c.Unreached() {
			delete(broken, name)
		}
	}
	return broken
}

func closeProviders(providers map[string]*provider.Provider) {
	for _, p := range providers {
		p.Close()
	}
}

// checkFit returns an error if a runner would refuse a configuration for its providers or tables.
func checkFit(ctx context.Context, a *app.App, c *config.Config) error {
	providers, err := a.OpenProviders(ctx, c)
	if closeProviders(providers); err != nil {
		return err
	}
	st, err := a.StoreOf(a.Pool, c)
	if err != nil {
		return err
	}
	return errors.Join(st.CheckState(ctx), c.CheckRecipients(ctx, a.Pool), c.CheckStatements(ctx, a.Pool))
}
