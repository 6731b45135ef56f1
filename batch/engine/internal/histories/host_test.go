package histories_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"time"

	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/jobqueue"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/store/job"
	"reprise.dev/reprise/ledger"
)

var liveID = record.LiveCheckpoint(handlerName)

func (w *world) handlers() record.Handlers { return record.Handlers{handlerName: w.handler()} }

func (w *world) storeOf(person string) *store.Store {
	return must(store.New(w.pools[person], store.Options{
		Handlers: w.handlers(), Rules: w.productRules(), Meanings: w.meanings(), CodeVersion: "test",
	}))
}

// atDesk returns the store of a host that has nothing but the database's URL.
func (w *world) atDesk(person string) *store.Store {
	return must(store.New(w.pools[person], store.Options{Handlers: record.Handlers{}, CodeVersion: "test"}))
}

// host runs work in a process of its own, which remembers nothing of earlier ones.
func (w *world) host(person string, work func(*engine.Engine) error) {
	books := ledger.New(w.pools[person], ledger.Options{})
	defer books.Close()
	e := engine.New(w.pools[person], w.storeOf(person), books, map[string]send.Provider{"p": w.newProvider()}, engine.Options{
		Slice: 50 * time.Millisecond, GapWait: time.Millisecond, PollEvery: time.Minute,
		Handlers: w.handlers(), Rules: w.productRules(), Version: "test",
	}, slog.New(slog.DiscardHandler))
	w.statements.Store(0)
	w.halt.Store(new(e.Stop))
	err := work(e)
	e.Wait()
	w.halt.Store(nil)
	if !errors.Is(err, ledger.ErrInterrupted) || !w.halted {
		check(err)
	}
}

func (w *world) follow() {
	w.say("  live")
	w.host("consumer", func(e *engine.Engine) error {
		f, err := e.Follow(w.ctx, w.handler(), new(int64))
		if err == nil {
			_, err = f.Slice(w.ctx, nil)
		}
		return err
	})
	w.look()
}

func (w *world) asking() bool { return len(w.rowsWhere(func(r row) bool { return r.Asks })) > 0 }

func (w *world) sweep() {
	w.say("  sweep")
	if w.asking() { // the first look-up is due soon after the call
		w.exec(`update efeito_aplicado set consultar_em = now() where consultar_em > now() and consultas = 0`)
	}
	before := len(w.requests)
	w.host("runner", func(e *engine.Engine) error {
		report, err := e.Sweep(w.ctx)
		w.sweepSaid = report.Waiting
		return err
	})
	w.look()
	if len(w.requests) > before {
		w.meet("sweep")
	}
}

type queuedJob struct {
	ID           int64
	Kind, Replay string
	Args         json.RawMessage
}

const jobsSQL = `
	select id, kind, coalesce(args ->> 'execucao', ''), args from river.river_job job where` + jobqueue.IsOpen + `
	order by id`

// work gives each job of the queue one turn, also those that follow from it, up to a number of turns. only names a
// replay, or is "" for all jobs. It reports whether a job that this host can work is left.
func (w *world) work(only string, turns int) (left bool) {
	had := map[int64]string{}
	for more := true; more; {
		more, left = false, false
		for _, j := range rows[queuedJob](w.site, jobsSQL) {
			if only != "" && j.Replay != only || j.Replay != "" && !w.fits(j.Replay) {
				continue
			}
			if had[j.ID] != "" || turns == 0 {
				left = true
				continue
			}
			had[j.ID], more, turns = j.Kind, true, turns-1
			if !w.turn(j) {
				continue
			}
			w.exec(`delete from river.river_job where id = $1`, j.ID)
			w.jobsDone++
			if j.Kind == (job.FinishArgs{}).Kind() { // its positions are free for those that wait
				maps.DeleteFunc(had, func(_ int64, kind string) bool { return kind == job.PlanArgs{}.Kind() })
			}
		}
	}
	return left
}

// fits does what a runner does before it joins a replay's queue.
func (w *world) fits(id string) bool {
	if w.runs[id].config == w.config {
		if w.leftAlone[id] {
			check(w.storeOf("runner").FoundHost(w.ctx, id))
		}
		return true
	}
	s := w.storeOf("runner")
	r := must(s.Replay(w.ctx, id))
	if len(s.Mismatch(r)) == 0 {
		return true
	}
	check(s.WaitForHost(w.ctx, r))
	w.leftAlone[id] = true
	return false
}

func argsOf[T any](j queuedJob) (args T) {
	check(json.Unmarshal(j.Args, &args))
	return args
}

func (w *world) turn(j queuedJob) (done bool) {
	idle := j.Replay != "" && !w.runs[j.Replay].apply || argsOf[job.SliceArgs](j).Stage == record.Projecting
	if !idle { // else it neither sends nor writes
		defer w.look()
	}
	w.host("runner", func(e *engine.Engine) (err error) {
		var end engine.SliceEnd
		var wait bool
		switch j.Kind {
		case job.PlanArgs{}.Kind():
			err = e.Plan(w.ctx, argsOf[job.PlanArgs](j))
			if errors.Is(err, engine.ErrOverlap) {
				wait, err = true, w.storeOf("runner").WaitForOverlap(w.ctx, j.Replay)
			}
		case job.SliceArgs{}.Kind():
			end, err = e.Slice(w.ctx, argsOf[job.SliceArgs](j))
		case job.StateArgs{}.Kind():
			end, err = e.WriteState(w.ctx, argsOf[job.StateArgs](j))
			w.judgeOvertakenConsumer(j.Replay)
		case job.FinishArgs{}.Kind():
			err = e.Finish(w.ctx, argsOf[job.FinishArgs](j))
		case job.ResendArgs{}.Kind():
			wait, err = e.Resend(w.ctx, argsOf[job.ResendArgs](j).Key)
		case job.LookUpArgs{}.Kind():
			err = e.LookUp(w.ctx)
		default:
			err = fmt.Errorf("no worker for jobs of kind %s", j.Kind)
		}
		done = err == nil && !wait && end != engine.SliceYield && end != engine.SliceWait
		return err
	})
	return done
}

// everyJob is more turns than a history has jobs.
const everyJob = 1000

// cron does all the work that needs no person, once. It reports whether a job or a look-up is left.
func (w *world) cron() (left bool) {
	w.sweep()
	w.say("  work")
	left = w.work("", everyJob)
	if w.live {
		w.follow()
	}
	return left || w.asking()
}
