package runner_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// TestP8_Hold_CannotBeKept: a runner gives up the replay only if it knows that another process has it, not after a
// failed renewal.
func TestP8_Hold_CannotBeKept(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ fault, logged, mend string }{
		"it cannot be written": {
			`create function refuse() returns trigger language plpgsql as $$ begin raise exception 'refused'; end $$;
			create trigger refuse before update on reprocessamento for each row
			when (new.condutor = old.condutor and new.condutor_ate > old.condutor_ate) execute function refuse()`,
			"keep the hold on the replay", `drop function refuse cascade`,
		},
		"who has it cannot be read": {
			`update reprocessamento set condutor = 'elsewhere:1:1'; alter table reprocessamento rename versao_codigo to unreadable`,
			"read the holder of the replay", `alter table reprocessamento rename unreadable to versao_codigo`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := batchtest.NewWith(t, faultprovider.Options{},
				ledger.Policy{OnFailure: ledger.Keep, CallTimeout: time.Minute})
			b.Ledger = ledger.Options{} // the first call takes until the hold was to be kept
			b.Archive(batchtest.UpTo(20)...)
			id := b.Queue(record.Apply, 20)
			logged := make(chan struct{})
			log := slog.New(&noting{text: c.logged, seen: sync.OnceFunc(func() { close(logged) })})
			host := b.HostLogging(log)
			var once sync.Once
			b.Provider.OnRequest(func(string) {
				once.Do(func() {
					b.Exec(c.fault)
					select {
					case <-logged:
					case <-time.After(time.Minute):
						t.Error("it went unnoticed")
					}
					b.Exec(c.mend)
					b.Exec(`update reprocessamento set condutor = $1`, host.Host())
				})
			})
			ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
			defer cancel()
			r, err := b.RunnerLogging(host, log).Replay(ctx, id, nil)
			if err != nil {
				t.Fatal(err)
			}
			b.WantState(r, record.Done)
			b.WantDelivered(1, batchtest.UpTo(20)...)
		})
	}
}

// TestP8_Hold_TakenByAnother is given up, with their name.
func TestP8_Hold_TakenByAnother(t *testing.T) {
	t.Parallel()
	b := batchtest.NewWith(t, faultprovider.Options{Delay: 200 * time.Millisecond},
		ledger.Policy{OnFailure: ledger.Keep, CallTimeout: 5 * time.Second})
	b.Config.Concurrency = 1
	b.Archive(batchtest.UpTo(100)...)
	id := b.Queue(record.Apply, 100)
	var once sync.Once
	b.Provider.OnRequest(func(string) {
		once.Do(func() { b.Exec(`update reprocessamento set condutor = 'elsewhere:1:1'`) })
	})
	if r, err := b.Runner().Replay(context.Background(), id, nil); !errors.Is(err, record.ErrHeld) ||
		!strings.Contains(err.Error(), "taken over by elsewhere:1:1") {
		t.Errorf("%+v %v", r, err)
	}
	if got := batchtest.Scan[string](b, `select condutor from reprocessamento`); got != "elsewhere:1:1" {
		t.Errorf("the replay is held by %q", got)
	}
	if n := b.Provider.Totals().Keys; n == 100 {
		t.Error("all of it was worked")
	}
}

// noting records when a message was logged.
type noting struct {
	slog.Handler
	text string
	seen func()
}

func (h *noting) Enabled(context.Context, slog.Level) bool { return true }

func (h *noting) Handle(_ context.Context, r slog.Record) error {
	if r.Message == h.text {
		h.seen()
	}
	return nil
}

func (h *noting) WithAttrs([]slog.Attr) slog.Handler { return h }

func (h *noting) WithGroup(string) slog.Handler { return h }
