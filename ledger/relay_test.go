package ledger_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/ledger"
)

// tryRelay sends effects through one place.
func tryRelay(ctx context.Context, l *ledger.Ledger, call ledger.Call, effects ...ledger.Effect) []error {
	errs, place := make([]error, len(effects)), make(chan struct{}, 1)
	var group sync.WaitGroup
	for i, e := range effects {
		place <- struct{}{}
		free := sync.OnceValue(func() bool { <-place; return i+1 < len(effects) })
		group.Go(func() {
			defer free()
			_, errs[i] = l.Relay(ctx, e, call, free)
		})
	}
	group.Wait()
	return errs
}

func relay(t *testing.T, l *ledger.Ledger, call ledger.Call, effects ...ledger.Effect) {
	t.Helper()
	if err := errors.Join(tryRelay(t.Context(), l, call, effects...)...); err != nil {
		t.Error(err)
	}
}

func openLingering(t *testing.T) (*ledger.Ledger, *pgxpool.Pool) {
	t.Helper()
	l, pool := open(t, ledger.Options{})
	l.Linger()
	return l, pool
}

func series(prefix string, n int, onFailure ledger.OnFailure) (effects []ledger.Effect) {
	for i := range n {
		effects = append(effects, effect(fmt.Sprint(prefix, i), onFailure))
	}
	return effects
}

// during returns a provider that does something while it is called for one effect.
func during(e ledger.Effect, do func()) *provider {
	return newProvider(func(a ledger.Attempt) error {
		if a.Key == e.Key() {
			do()
		}
		return nil
	})
}

// atCommit runs PL/pgSQL for each changed row when its transaction commits.
func atCommit(t *testing.T, pool *pgxpool.Pool, body string) {
	t.Helper()
	execSQL(t, pool, `
		create function at_commit() returns trigger language plpgsql as $$ begin `+body+`; return null; end $$;
		create constraint trigger at_commit after insert or update on efeito_aplicado initially deferred
			for each row execute function at_commit()`)
}

// logCommits notes at each commit how many effects a crash would leave in doubt.
func logCommits(t *testing.T, pool *pgxpool.Pool) {
	t.Helper()
	execSQL(t, pool, `create table commits (id xid8, in_doubt int)`)
	atCommit(t, pool, `
		insert into commits select pg_current_xact_id(), count(*) from efeito_aplicado where estado = 'reservado'`)
}

func sentOnce(t *testing.T, l *ledger.Ledger, pool *pgxpool.Pool, p *provider, effects ...ledger.Effect) {
	t.Helper()
	for _, e := range effects {
		s, n, log := read(t, pool, e.Key()), p.deliveries(e.Key()), logged(t, l, e.Key())
		if s.State != ledger.Done || s.Attempts != 1 || s.Content == "" || n != 1 || len(log) > 0 {
			t.Errorf("%s: %d deliveries, row %+v, log %v", e.Key(), n, s, log)
		}
	}
}

func TestP1_Relay_InDoubtAtMostThePlaces(t *testing.T) {
	t.Parallel()
	const each = 20
	for _, places := range []int{1, 8} {
		l, pool := openLingering(t)
		logCommits(t, pool)
		echo := func(_ context.Context, a ledger.Attempt) (json.RawMessage, error) { return json.Marshal(a.Key) }
		var group sync.WaitGroup
		for i := range places {
			onFailure := []ledger.OnFailure{ledger.Keep, ledger.Release}[i%2]
			group.Go(func() { relay(t, l, echo, series(fmt.Sprintf("%s-%d-", onFailure, i), each, onFailure)...) })
		}
		group.Wait()
		if n := count(t, pool, `select max(in_doubt) from commits`); n > places {
			t.Errorf("%d in doubt with %d places", n, places)
		}
		if n := count(t, pool, `select count(distinct id) from commits`); n > places*(each+1) {
			t.Errorf("%d commits for %d effects", n, places*each)
		}
		if n := count(t, pool, `
			select count(*) from efeito_aplicado
			where desfecho = 'aplicado' and resultado = to_jsonb(chave) and chave ^@ ao_falhar`); n != places*each {
			t.Errorf("%d of %d effects have their own answer and policy", n, places*each)
		}
	}
}

func TestRelay_LikeDo(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{})
	for i, answer := range []error{nil, errRefused, errTimeout} {
		var attempts, rows [2]string
		for way, e := range series(fmt.Sprint(i, "-"), 2, ledger.Release) {
			e.Context, e.Policy.Deduplicator = json.RawMessage(`{"to":"a"}`), "p"
			p := newProvider(func(a ledger.Attempt) error {
				a.Key = ""
				attempts[way] += fmt.Sprint(a)
				return answer
			})
			for range 2 { // the second finds the row
				out, err := l.Relay(t.Context(), e, p.call, []func() bool{nil, func() bool { return true }}[way])
				rows[way] += fmt.Sprint(out, err, read(t, pool, e.Key()), logged(t, l, e.Key()))
			}
		}
		if attempts[0] != attempts[1] || rows[0] != rows[1] {
			t.Errorf("answer %v: attempts %q, rows %q", answer, attempts, rows)
		}
	}
}

// hold runs a statement and keeps its locks until release.
func hold(t *testing.T, pool *pgxpool.Pool, sql string, args ...any) (release func()) {
	t.Helper()
	tx, err := pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := tx.Exec(t.Context(), sql, args...); err != nil {
		t.Error(err)
	}
	return func() { _ = tx.Rollback(context.Background()) }
}

func TestP1_Relay_SuccessorWaitsForTheAnswer(t *testing.T) {
	t.Parallel()
	l, pool := openLingering(t)
	logCommits(t, pool)
	// The answer is taken at its fifth try.
	execSQL(t, pool, `
		create sequence tries;
		create function busy() returns trigger language plpgsql as $$ begin
			if nextval('tries') < 5 then raise serialization_failure; end if; return new; end $$;
		create trigger busy before update on efeito_aplicado for each row execute function busy()`)
	effects, p := series("ev-", 2, ledger.Keep), newProvider(always(nil))
	relay(t, l, p.call, effects...)
	sentOnce(t, l, pool, p, effects...)
	if n := count(t, pool, `select max(in_doubt) from commits`); n != 1 {
		t.Errorf("%d in doubt with one place", n)
	}
}

func TestP1_Relay_AnswerPassesBlockedSuccessor(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{StatementTimeout: time.Hour})
	l.Linger()
	effects, p := series("ev-", 2, ledger.Keep), newProvider(always(nil))
	release := hold(t, pool, `insert into efeito_aplicado values ($1, 'ev-1', $2, 'reservado', 'other')`,
		effects[1].Key(), kind)
	var group sync.WaitGroup
	defer group.Wait()
	defer release()
	group.Go(func() { relay(t, l, p.call, effects...) })
	waitUntil(t, func() bool { return look(t, l, effects[0]).Standing == ledger.AlreadyDone })
	if n := p.deliveries(effects[1].Key()); n != 0 {
		t.Errorf("%d deliveries without a reservation", n)
	}
	release()
	group.Wait()
	sentOnce(t, l, pool, p, effects...)
}

// The statements have returned their rows when the commit fails.
func TestP1_Relay_FailedCommit(t *testing.T) {
	t.Parallel()
	l, pool := openLingering(t)
	atCommit(t, pool, `if new.evento_id = 'ev-1' then raise check_violation; end if`)
	effects, p := series("ev-", 3, ledger.Keep), newProvider(always(nil))
	errs := tryRelay(t.Context(), l, p.call, effects...)
	if n := p.deliveries(effects[1].Key()); n != 0 || errs[0] != nil || errs[1] == nil || errs[2] != nil {
		t.Errorf("%d deliveries without a reservation: %v", n, errs)
	}
	sentOnce(t, l, pool, p, effects[0], effects[2])
}

func TestP1_Relay_LostReply(t *testing.T) {
	t.Parallel()
	healing := make(chan func(), 1)
	l, link, pool := openLinked(t, ledger.Options{})
	l.Linger()
	effects := series("ev-", 2, ledger.Keep)
	p := during(effects[0], func() { healing <- link.loseReplies() })
	var group sync.WaitGroup
	group.Go(func() { relay(t, l, p.call, effects...) })
	waitUntil(t, func() bool { return count(t, pool, `select count(*) from efeito_aplicado`) == 2 })
	(<-healing)()
	group.Wait()
	sentOnce(t, l, pool, p, effects...)
}

func TestP1_Relay_Restored(t *testing.T) {
	t.Parallel()
	l, pool := openLingering(t)
	effects := series("ev-", 2, ledger.Keep)
	p := during(effects[0], func() { execSQL(t, pool, `update efeito_continuidade set linha = linha + 1`) })
	errs := tryRelay(t.Context(), l, p.call, effects...)
	if n := p.deliveries(effects[1].Key()); n != 0 || errs[0] != nil || !errors.Is(errs[1], ledger.ErrInterrupted) {
		t.Errorf("%d deliveries after a restore: %v", n, errs)
	}
	sentOnce(t, l, pool, p, effects[0])
}

// Whoever has run out of patience in an outage does not wait for a second statement.
func TestRelay_GivesUpInOutage(t *testing.T) {
	t.Parallel()
	l, link, pool := openLinked(t, ledger.Options{})
	r, _, err := l.ReserveRelayed(t.Context(), effect("ev-0", ledger.Keep))
	if err != nil {
		t.Fatal(err)
	}
	heal := link.loseReplies()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	p, errs := newProvider(always(nil)), make(chan error)
	go func() { errs <- tryRelay(ctx, l, p.call, effect("ev-1", ledger.Keep))[0] }()
	waitUntil(t, func() bool { return count(t, pool, `select count(*) from efeito_aplicado`) == 2 })
	cancel()
	heal()
	if err := <-errs; err == nil || p.deliveries(ledger.Key("ev-1", kind)) != 0 {
		t.Errorf("a cancelled caller went on: %v", err)
	}
	link.Stop()
	if err := l.Complete(t.Context(), r.Older(time.Hour), nil); err == nil {
		t.Error("an answer counts as recorded without a database")
	}
}

// A caller that stops behind a blocked answer leaves no row, and the answer is recorded although its caller stopped.
func TestP1_Relay_CallerGaveUp(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{})
	effects, held := series("ev-", 2, ledger.Keep), make(chan func(), 1)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	p := during(effects[0], func() {
		held <- hold(t, pool, `select from efeito_aplicado for update`)
		stop()
	})
	first := make(chan error, 1)
	go func() { first <- tryRelay(ctx, l, p.call, effects[0])[0] }()
	release := <-held
	defer release()
	waitUntil(t, func() bool { return count(t, pool, waitingSQL) == 1 })
	queued, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	if err := tryRelay(queued, l, p.call, effects[1])[0]; !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("queued: %v", err)
	}
	release()
	if err := <-first; err != nil {
		t.Error(err)
	}
	l.Close()
	sentOnce(t, l, pool, p, effects[0])
	if n := count(t, pool, `select count(*) from efeito_aplicado`); n != 1 || p.deliveries(effects[1].Key()) != 0 {
		t.Errorf("%d rows, or a delivery for the caller that gave up", n)
	}
}

func TestP4_Relay_RestoresRemovedRow(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{})
	execSQL(t, pool, `alter table efeito_aplicado disable trigger efeito_aplicado_apagada`)
	e := effect("ev-1", ledger.Keep)
	p := during(e, func() { execSQL(t, pool, `delete from efeito_aplicado`) })
	relay(t, l, p.call, e)
	relay(t, l, p.call, e)
	if s, n := read(t, pool, e.Key()), p.deliveries(e.Key()); s.State != ledger.Done || s.Answer == "" || n != 1 {
		t.Errorf("%d deliveries, row %+v", n, s)
	}
}

func TestP5_Relay_LateAnswer(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{})
	for name, change := range map[string]string{
		"taken": `dono = 'other'`, "doubted": `estado = 'incerto', motivo = 'x'`,
	} {
		e := effect(name, ledger.Keep)
		var before stored
		p := during(e, func() {
			execSQL(t, pool, `update efeito_aplicado set `+change+` where chave = $1`, e.Key())
			before = read(t, pool, e.Key())
		})
		err := tryRelay(t.Context(), l, p.call, e)[0]
		after, log := read(t, pool, e.Key()), logged(t, l, e.Key())
		if !errors.Is(err, ledger.ErrLostOwnership) || after != before || !slices.Equal(log, []string{ledger.LogLate}) {
			t.Errorf("%s: %v, row %+v, log %v", name, err, after, log)
		}
	}
}

// The plans are kept, so those for a ledger of one page must do for a full one.
func TestRelay_NoScan(t *testing.T) {
	t.Parallel()
	l, pool := open(t, ledger.Options{})
	reserve(t, l, effect("first", ledger.Keep))
	execSQL(t, pool, `analyze efeito_aplicado; create table scans (n bigint)`)
	atCommit(t, pool, `
		insert into scans select pg_stat_get_xact_numscans('efeito_aplicado'::regclass)
			+ pg_stat_get_xact_numscans('efeito_aplicado_reservado_idx'::regclass)`)
	pool.Reset() // a connection counts until it reports
	relay(t, l, newProvider(always(nil)).call, series("ev-", 2, ledger.Keep)...)
	if n := count(t, pool, `select max(n) from scans`); n != 0 {
		t.Errorf("%d scans", n)
	}
}
