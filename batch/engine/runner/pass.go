package runner

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/passes"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/store/recovery"
	"reprise.dev/reprise/batch/store/slots"
)

const (
	catchUp   = 31 * 24 * time.Hour // how late a pass still runs a slot that sends no effects
	fireEvery = time.Minute         // how often a long pass looks for slots: it keeps the following passes out
	pingFor   = 45 * time.Second    // how long a pass waits for the health service, retries included
)

// pass is the state of one pass.
type pass struct {
	*Runner
	schedules []timetable.Schedule
	record    *passes.Pass
	result    OnceReport

	comparing comparing

	fired   time.Time // the last look at the schedules, by this host's clock
	holding bool      // report slots wait for the replays that this pass queued, and for its comparisons
}

// Pass does all that a daemon would have done since the last pass. It sweeps, fires the due slots, sends the effects
// that reviewers released, works the queue until everything left has to wait, and sends reports and pings. At ctx's
// deadline it ends after the calls in flight. every is the longest time between two passes; 0: learn it from them.
func (r *Runner) Pass(ctx context.Context, schedules []timetable.Schedule, every time.Duration) (OnceReport, error) {
	var began time.Time
	var last *passes.Pass
	err := roundtrip.Together(ctx, r.pool,
		func(q db.Querier) error { return q.QueryRow(ctx, `select clock_timestamp()`).Scan(&began) },
		func(q db.Querier) (err error) {
			last, err = passes.Last(ctx, q)
			return err
		},
		func(q db.Querier) error {
			_, err := r.queueSchemaBy(ctx, q)
			return err
		})
	if err != nil {
		return OnceReport{}, err
	}
	defer r.appear(ctx, passRole)()
	defer context.AfterFunc(ctx, r.engine.Stop)()
	if last != nil && last.Seen().Before(began) {
		r.pinged = new(last.Seen())
	}
	p := &pass{Runner: r, schedules: schedules, record: passes.After(last, began, every)}
	r.health.inPass = true
	p.record.Fires = len(schedules) > 0
	if err := passes.Begin(ctx, r.pool, r.engine.Host(), p.record); err != nil {
		return OnceReport{}, err
	}
	failure := p.run(ctx)
	var stopped error // by a person or the system, which is no failure of the pass
	if ctx.Err() != nil {
		if p.result.TimeUp = errors.Is(ctx.Err(), context.DeadlineExceeded); !p.result.TimeUp {
			stopped = cmp.Or(failure, ctx.Err())
		}
		failure = nil
	}
	err = p.finish(ctx, failure)
	return p.result, errors.Join(stopped, failure, err)
}

func (p *pass) run(ctx context.Context) (err error) {
	if p.result.Sweep, err = p.engine.Sweep(ctx); err != nil {
		return err
	}
	if err := p.tidyJobs(ctx, mostRemovedByPass); err != nil { // A short pass ends before its second heartbeat.
		return err
	}
	p.result.Sources = p.pull(ctx, p.sources)
	defer p.followSources(ctx, fireEvery)() // a long pass keeps the following ones out

	unnoticed := p.watchCode(ctx, p.schedules, p.record.Starts[0])
	unfired := p.fireAll(ctx) // the queue is worked all the same
	untended := p.tendChecks(ctx, 0)
	if ctx.Err() != nil {
		return unfired
	}
	stay, leave := context.WithCancel(ctx)
	advance := func(ctx context.Context, end func()) {
		idle := p.look(ctx)
		for idle && !p.compared(ctx, stay) { // until it gives the queue work, or takes long
			idle = p.comparing.ended == nil && ctx.Err() == nil && p.look(ctx)
		}
		switch {
		case idle && p.holding:
			p.holding = false
			unfired = errors.Join(unfired, p.fireEach(ctx, true))
		case !idle && time.Since(p.fired) > fireEvery:
			unfired = p.fireAll(ctx)
		}
		// A replay may have ended during the first look: the second one hands out its report.
		if idle && p.look(ctx) {
			end()
		}
	}
	if !p.endsAtFirstLook(ctx, advance) {
		err = p.work(ctx, p.commonQueues(), advance)
	}
	leave()
	return errors.Join(err, unnoticed, unfired, untended, p.comparing.wait())
}

// look reports what has ended, and returns whether this pass has nothing left to work.
func (p *pass) look(ctx context.Context) (idle bool) {
	p.reportEnded(ctx)
	p.pingEnded(ctx)
	idle, err := p.lookAround(ctx)
	if err != nil && ctx.Err() == nil {
		p.log.Warn("look at the queue", "error", err)
	}
	return idle
}

// finish records the end of the pass, completes its result, and waits for its pings.
func (p *pass) finish(ctx context.Context, failure error) error {
	ending, cancel := context.WithTimeout(context.WithoutCancel(ctx), pingFor)
	defer cancel()
	p.pingEnded(ending)
	p.pingAtEnd(ending)
	known := true
	err := roundtrip.Together(ending, p.pool,
		func(q db.Querier) error { return q.QueryRow(ending, recovery.ContinuitySQL).Scan(&known, nil) },
		func(q db.Querier) error { return passes.End(ending, q, p.engine.Host(), failure) },
		func(q db.Querier) error { return reportOnce(ending, q, p.record.Starts[0], &p.result) })
	p.result.Interrupted = !known
	defer context.AfterFunc(ctx, func() { p.pings.Wait(); cancel() })() // a pass that has to stop waits less
	p.pings.Flush(ending)
	return err
}

// fireAll fires the due slots. Reports come last, so that they tell what the night's replays found.
func (p *pass) fireAll(ctx context.Context) error {
	err := p.fireEach(ctx, false)
	p.holding = p.holding || p.fired.IsZero() && p.deploys.Watches()
	if !p.holding {
		err = errors.Join(err, p.fireEach(ctx, true))
	}
	p.fired = time.Now()
	return err
}

// fireEach fires the schedules that report, or the others.
func (p *pass) fireEach(ctx context.Context, reports bool) (err error) {
	for _, s := range p.schedules {
		if s.Reports == reports && !p.leavesSchedule(ctx, runRole, s) && !p.leavesSchedule(ctx, passRole, s) {
			err = errors.Join(err, p.fireSince(ctx, s))
		}
	}
	return err
}

// fireSince fires the slots of a schedule that came due since the last pass, oldest first: if the pass dies, the next
// one continues after the newest recorded slot.
func (p *pass) fireSince(ctx context.Context, s timetable.Schedule) error {
	now, err := p.store.Now(ctx)
	if err != nil {
		return err
	}
	last, err := p.lastSlot(ctx, s, now)
	if err != nil {
		return err
	}
	due, since, err := p.store.PassSlots(ctx, s, last, now)
	if err != nil {
		return err
	}
	s.Task = p.taskOf(s, now)
	for slot := range due {
		var did schedule.Outcome
		if slot.After(since) && now.Sub(slot) <= p.patience(s) {
			did, err = p.fire(ctx, s, slot, now)
		} else {
			did, err = p.miss(ctx, s, slot)
		}
		if err != nil && !errors.Is(err, slots.ErrAtWork) {
			return err
		}
		if did.State != "" {
			p.holding = p.holding || s.Queues
			p.result.Slots = append(p.result.Slots, record.Firing{
				Task: s.Name, Slot: slot, State: did.State, Detail: did.Detail, Host: p.engine.Host(), ClaimedAt: now,
			})
		}
	}
	return nil
}

// patience returns how late a slot may run. The deadline counts from the pass that was due for it: after an outage no
// apply sends old effects unasked. Other tasks are harmless, and each day has to be checked.
func (p *pass) patience(s timetable.Schedule) time.Duration {
	late := p.record.Interval() + cmp.Or(s.Deadline, time.Hour)
	if s.Applies {
		return late
	}
	return max(late, catchUp)
}

// taskOf returns the task of a schedule as a pass runs it.
func (p *pass) taskOf(s timetable.Schedule, now time.Time) timetable.Task {
	return func(ctx context.Context, tx pgx.Tx, slot time.Time) (schedule.Outcome, error) {
		switch {
		case s.Sweeps && p.fired.IsZero(): // the pass has just swept
			return schedule.DoneWith(p.result.Sweep.Message()), nil
		case s.Reports: // the work of the night was done after the slot
			return s.Task(ctx, tx, now)
		}
		return s.Task(ctx, tx, slot)
	}
}
