package runner_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/engine/runner"
	"reprise.dev/reprise/batch/record"
)

const (
	deleteJobs  = `delete from river.river_job`
	giveUpJobs  = `update river.river_job set state = 'discarded', finalized_at = now(), errors = array['{"error":"no luck"}'::jsonb]`
	raiseAtPlan = `create function recusa() returns trigger language plpgsql as $$ begin
			raise exception 'refused here' using errcode = '%s'; end $$;
		create trigger recusa before insert on reprocessamento_particao for each row execute function recusa()`
)

// TestP8_LostJobs: a replay whose jobs are gone from the queue, by hand or by a restore, is worked all the same. One
// whose job was given up fails with the reason.
func TestP8_LostJobs(t *testing.T) {
	t.Parallel()
	for name, interrupted := range map[string]bool{"queued": false, "half-way": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for how, state := range map[string]record.State{deleteJobs: record.Done, giveUpJobs: record.Failed} {
				b := batchtest.New(t)
				b.Archive(batchtest.UpTo(60)...)
				id := b.Queue(record.Apply, 60)
				if interrupted {
					ctx, cancel := context.WithCancel(context.Background())
					b.Provider.OnRequest(func(string) { cancel() })
					if _, err := b.Runner().Replay(ctx, id, nil); err == nil {
						t.Fatal("it was not interrupted")
					}
					b.Provider.OnRequest(nil)
				}
				b.Exec(how)
				pass(b)
				r := wantEnd(b, id, state)
				if state == record.Failed {
					if !strings.Contains(r.Error.String(), "no luck") {
						t.Errorf("it does not say why: %s", r.Error)
					}
					r = b.Run(id)
				}
				b.WantState(r, record.Done)
				b.WantDelivered(1, batchtest.UpTo(60)...)
			}
		})
	}
	t.Run("in the foreground", func(t *testing.T) {
		t.Parallel()
		b := batchtest.New(t)
		b.Archive(batchtest.UpTo(60)...)
		var once sync.Once
		b.Provider.OnRequest(func(string) { once.Do(func() { b.Exec(deleteJobs) }) })
		b.WantState(b.Replay(record.Apply, 60), record.Done)
		b.WantDelivered(1, batchtest.UpTo(60)...)
	})
}

// TestP8_Pass_Ends: a pass always ends, with exit code 3 if something is left.
func TestP8_Pass_Ends(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		code  string
		state record.State
	}{
		"an error that lasts fails the replay": {"23514", record.Failed},
		"an error that may pass is left":       {"53100", record.Queued},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			b.Archive(batchtest.UpTo(20)...)
			id := b.Queue(record.Apply, 20)
			b.Exec(strings.Replace(raiseAtPlan, "%s", c.code, 1))
			report := pass(b)
			r := wantEnd(b, id, c.state)
			if said := r.Error.String() + r.Waiting.String(); !strings.Contains(said, "refused here") {
				t.Errorf("it does not say why: %q", said)
			}
			if len(report.Replays)+len(report.Waiting) != 1 {
				t.Errorf("%+v", report)
			}
		})
	}
	t.Run("positions that a paused apply holds", func(t *testing.T) {
		t.Parallel()
		b := batchtest.New(t)
		b.Archive(batchtest.UpTo(20)...)
		first := b.Queue(record.Apply, 20)
		ctx, cancel := context.WithCancel(context.Background())
		b.Provider.OnRequest(func(string) { cancel() })
		if _, err := b.Runner().Replay(ctx, first, nil); err == nil {
			t.Fatal("it was not interrupted")
		}
		if _, err := b.Store().Pause(context.Background(), first); err != nil {
			t.Fatal(err)
		}
		second := b.Queue(record.Apply, 10)
		pass(b)
		if r := wantEnd(b, second, record.Queued); !strings.Contains(r.Waiting.String(), first) {
			t.Errorf("it does not say for whom it waits: %q", r.Waiting)
		}
	})
	t.Run("time", func(t *testing.T) {
		t.Parallel()
		b := batchtest.New(t)
		b.Config.Concurrency = 1
		b.Archive(batchtest.UpTo(60)...)
		id := b.Queue(record.Apply, 60)
		ctx, timeUp := context.WithTimeout(context.Background(), 2*time.Second)
		defer timeUp()
		b.Provider.OnRequest(func(string) { <-ctx.Done() })
		report, err := b.Runner().Pass(ctx, nil, 0)
		if err != nil || !report.TimeUp || len(report.Waiting) != 1 {
			t.Errorf("%+v, %v", report, err)
		}
		b.Provider.OnRequest(nil)
		b.Run(id)
		for _, p := range batchtest.UpTo(60) {
			if n := b.Provider.Delivered(batchtest.Key(p)); n > 1 {
				t.Errorf("%d deliveries of %d", n, p)
			}
		}
	})
}

func pass(b *batchtest.Bench) runner.OnceReport {
	b.T.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	report, err := b.Runner().Pass(ctx, nil, 0)
	if err != nil || report.TimeUp {
		b.T.Fatal("the pass does not end", err)
	}
	return report
}

func wantEnd(b *batchtest.Bench, id string, state record.State) record.Replay {
	b.T.Helper()
	r, err := b.Store().Replay(context.Background(), id)
	if err != nil {
		b.T.Fatal(err)
	}
	b.WantState(r, state)
	return r
}
