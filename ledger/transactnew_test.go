package ledger_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/ledger"
)

var inLargeGroups = ledger.TransactorOptions{LargeGroups: true}

func fortyEffects(prefix string) (effects []ledger.Effect) {
	for i := range 40 {
		effects = append(effects, effect(fmt.Sprint(prefix, 10+i), ledger.Keep))
	}
	return effects
}

func doTogether(t *testing.T, by *ledger.Transactor, effects []ledger.Effect, want map[ledger.Did]int) {
	t.Helper()
	if did, err := by.DoTogether(t.Context(), effects); err != nil || !maps.Equal(did, want) {
		t.Errorf("did %v (%v), want %v", did, err, want)
	}
}

func TestP1_LargeGroup_LeavesTheUsualRows(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{})
	var reserved int
	var mayScan string
	write := func(ctx context.Context, tx pgx.Tx, attempts []ledger.Attempt) (answers []json.RawMessage, err error) {
		for _, attempt := range attempts {
			answers = append(answers, fmt.Appendf(nil, "%q", attempt.Context))
		}
		return answers, tx.QueryRow(ctx, `select count(*), current_setting('enable_seqscan') from efeito_aplicado`).
			Scan(&reserved, &mayScan)
	}
	effects := fortyEffects("ev-")
	for i := range effects {
		effects[i].Content = effects[0].Content
		effects[i].Context = json.RawMessage(`{"to":"ann","n":1e2}`)
	}
	doTogether(t, l.TransactorWith(write, inLargeGroups), effects, map[ledger.Did]int{ledger.DidApply: 40})
	forms := count(t, pool, `
		select count(distinct regexp_replace((to_jsonb(entry) - '{chave,evento_id,dono}'::text[])::text, '"20[^"]*"', 'time', 'g'))
		from efeito_aplicado entry having count(distinct dono) = 40`)
	if reserved != 1 || forms != 1 || mayScan != "on" {
		t.Errorf("%d were reserved, the rows have %d forms, and scans are %s; want 1, 1 and on", reserved, forms, mayScan)
	}
}

func TestP1_LargeGroup_YieldsATakenKey(t *testing.T) {
	t.Parallel()
	for _, isTakenBefore := range []bool{true, false} {
		l, pool := open(t, ledger.Options{})
		effects := fortyEffects("ev-")
		rival := with(t, pool, ledger.Options{}).Transactor(booking(t, pool, succeeds))
		takeKey := sync.OnceFunc(func() { transact(t, rival, effects[25], ledger.DidApply) })
		if isTakenBefore {
			takeKey()
		}
		write := booking(t, pool, func(key string) error {
			if isTakenBefore && key == effects[25].Key() {
				t.Error("the write has run for an effect that was done")
			}
			takeKey()
			return nil
		})
		doTogether(t, l.TransactorWith(write, inLargeGroups), effects,
			map[ledger.Did]int{ledger.DidApply: 39, ledger.DidFind: 1})
		if booked := count(t, pool, `select count(*) from booked having count(distinct key) = 40`); booked != 40 {
			t.Errorf("%d bookings, want 40", booked)
		}
	}
}

// The first effect passes the gate, and the stop concerns only a later one.
func TestP20_LargeGroup_PassesNoStop(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{})
	effects := fortyEffects("ev-")
	effects[25].Kind = "stopped"
	execSQL(t, pool, `select efeito_para('{stopped}', 'a test', '')`)
	_, err := l.TransactorWith(booking(t, pool, succeeds), inLargeGroups).DoTogether(t.Context(), effects)
	if booked := count(t, pool, `select count(*) from booked where key like '%:stopped'`); booked > 0 || !errors.Is(err, ledger.ErrStopped) {
		t.Errorf("%d bookings under a stop: %v", booked, err)
	}
}

func TestP1_LargeGroup_SurvivesALostSession(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{})
	book := booking(t, pool, succeeds)
	var once sync.Once
	write := func(ctx context.Context, tx pgx.Tx, attempts []ledger.Attempt) ([]json.RawMessage, error) {
		defer once.Do(func() { _, _ = tx.Exec(ctx, `select pg_terminate_backend(pg_backend_pid())`) })
		return book(ctx, tx, attempts)
	}
	doTogether(t, l.TransactorWith(write, inLargeGroups), fortyEffects("ev-"), map[ledger.Did]int{ledger.DidApply: 40})
	if booked := count(t, pool, `select count(*) from booked`); booked != 40 {
		t.Errorf("%d bookings, want 40", booked)
	}
}

func TestP24_LargeGroup_IsNotTriedOneByOneForNobody(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{})
	ctx, giveUp := context.WithCancel(t.Context())
	tries := 0
	write := booking(t, pool, func(string) error {
		tries++
		giveUp()
		return errNoRoute
	})
	_, err := l.TransactorWith(write, inLargeGroups).DoTogether(ctx, fortyEffects("ev-"))
	if rows := count(t, pool, `select count(*) from efeito_aplicado`); tries != 1 || rows > 0 || !errors.Is(err, context.Canceled) {
		t.Errorf("%d tries have left %d rows: %v", tries, rows, err)
	}
}
