package write_test

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/pgtest"
)

// An event sets n, adds to it, or deletes the row.
const program = `if .payload.delete then {delete: true} else (.payload.set // (.before.n // 0) + .payload.add) as $n |
	{state: ({n: $n} + .payload.more), effects: [{kind: "tell", content: $n}]} end`

const remove = `{"delete":true}`

func set(n int) string { return fmt.Sprintf(`{"set":%d}`, n) }
func add(n int) string { return fmt.Sprintf(`{"add":%d}`, n) }

// site is a database with a team's table "conta".
type site struct {
	*testing.T
	pool    *pgxpool.Pool
	table   replay.Table
	borders write.Borders
	writer  *write.Writer
	last    int64 // position
	applies int
}

func newSite(t *testing.T, columns string) *site {
	s := &site{T: t, pool: pgtest.New(t)}
	s.table = replay.Table{Name: "conta", Key: "id", Version: "versao", Columns: []replay.Column{{Name: "n"}}}
	s.writer = write.New(s.pool, 1000, slog.New(slog.DiscardHandler))
	s.exec(`create table conta (id text primary key, versao bigint not null, ` + columns + `)`)
	return s
}

func (s *site) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *site) exec(sql string, args ...any) {
	s.Helper()
	_, err := s.pool.Exec(s.Context(), sql, args...)
	s.must(err)
}

func (s *site) text(sql string, args ...any) (text string) {
	s.Helper()
	s.must(s.pool.QueryRow(s.Context(), `select coalesce((`+sql+`)::text, '')`, args...).Scan(&text))
	return text
}

func (s *site) wantRows(want string) {
	s.Helper()
	if got := s.text(`select string_agg(c::text, ' ' order by id) from conta c`); got != want {
		s.Errorf("the rows are %s, want %s", got, want)
	}
}

func (s *site) reset() {
	s.exec(`delete from conta; delete from evento_arquivado; delete from estado_apagado; delete from estado_herdado`)
}

// event archives an event and returns its position.
func (s *site) event(key string, version int, payload string) int64 {
	s.last++
	s.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		values ($1::bigint, 'ev-' || $1::bigint, 't', $2, $3, $4, 'epoch')`, s.last, key, version, payload)
	return s.last
}

func (s *site) handler() replay.Handler {
	p, err := handler.Compile("test", program, s.table.Fold)
	s.must(err)
	return handler.New("contas", []string{"t"}, []string{"tell"}, &s.table, p)
}

// read projects the events from a position on.
func (s *site) read(first int64) (*write.Target, []projection.Event) {
	s.Helper()
	h := s.handler()
	table, err := state.Read(s.Context(), s.pool, h.Name(), s.table)
	s.must(err)
	r := &write.Target{
		Mode: record.Apply, Scope: record.Scope{FirstPos: &first, LastPos: &s.last}, Handler: h, Table: table,
		Events: projection.NewReader(h, table), Borders: s.borders,
	}
	chunk, _, _, err := r.Events.Read(s.Context(), s.pool, r.Scope, first-1, s.last, 20_000,
		func(int) bool { return false })
	s.must(err)
	return r, chunk
}

// live follows the events from a position on, and returns the reasons of the keys that fail.
func (s *site) live(first int64) map[string]string {
	s.Helper()
	r, chunk := s.read(first)
	s.must(s.writer.Follow(s.Context(), r, chunk))
	failed := map[string]string{}
	for _, p := range write.Poisoned(chunk) {
		if failed[p.Order] = p.Reason.String(); len(p.Effects) > 0 {
			s.Errorf("%s failed and has effects", p.ID)
		}
	}
	return failed
}

// project is the first stage of an apply, whose id is its number.
func (s *site) project(first int64) (*write.Target, []projection.Event) {
	s.Helper()
	r, chunk := s.read(first)
	s.applies++
	r.Execution = fmt.Sprint(s.applies)
	s.must(pgx.BeginFunc(s.Context(), s.pool, func(tx pgx.Tx) error {
		s.must(write.InsertParts(s.Context(), tx, r.Execution, r.Borders))
		return write.Keep(s.Context(), tx, r, 0, chunk)
	}))
	return r, chunk
}

// apply is live for a replay.
func (s *site) apply(first int64) map[string]string {
	s.Helper()
	r, chunk := s.project(first)
	for found := true; found; {
		var err error
		found, err = writeForASecond(s.Context(), s.writer, r)
		s.must(err)
	}
	const counted = `select sum(escritos + iguais + mais_novos + falhas) from reprocessamento_parte where execucao_id = $1`
	if got := s.text(counted, r.Execution); got != fmt.Sprint(len(chunk)-len(write.Poisoned(chunk))) {
		s.Errorf("%s of %d events are counted", got, len(chunk))
	}
	s.must(write.SkipPoison(s.Context(), s.pool, r.Execution, chunk))
	failed := map[string]string{}
	for _, p := range write.Poisoned(chunk) {
		failed[p.Order] = p.Reason.String()
	}
	return failed
}

// eachWay runs a test on emptied tables: live and as an apply, with and without a fold.
func (s *site) eachWay(test func(write func(first int64) map[string]string)) {
	outer := s.T
	for _, s.table.Fold = range []bool{false, true} {
		for name, write := range map[string]func(int64) map[string]string{"live": s.live, "apply": s.apply} {
			outer.Run(fmt.Sprint(name, "/fold ", s.table.Fold), func(t *testing.T) {
				s.T = t
				s.reset()
				test(write)
			})
		}
	}
	s.T = outer
}

// commands returns a store in which the last apply has ended.
func (s *site) commands(pool *pgxpool.Pool) *store.Store {
	s.exec(`insert into reprocessamento (id, manipulador, modo, estado, particoes, politica, terminado_em)
		values ($1, 'contas', 'aplicar', 'concluido', 1, '{}', now()) on conflict do nothing`, fmt.Sprint(s.applies))
	commands, err := store.New(pool, store.Options{Handlers: record.Handlers{"contas": s.handler()}})
	s.must(err)
	return commands
}

// revert reverts the last apply through a pool, and returns how many rows it restored and left.
func (s *site) revert(pool *pgxpool.Pool) (counts [2]int64, err error) {
	counts[0], counts[1], err = s.commands(pool).Revert(s.Context(), fmt.Sprint(s.applies))
	return counts, err
}

func (s *site) wantRevert(reverted, left int64) {
	s.Helper()
	if got, err := s.revert(s.pool); err != nil || got != [2]int64{reverted, left} {
		s.Errorf("reverted and left %v, want %d and %d: %v", got, reverted, left, err)
	}
}

// during runs work until it waits for a lock of tx, or a revert says that it does, then commits tx.
func (s *site) during(tx pgx.Tx, work func()) {
	done := make(chan struct{}, 1)
	go func() {
		defer func() { done <- struct{}{} }()
		work()
	}()
	const waits = `select count(*) + (select count(espera) from reprocessamento)
		from pg_stat_activity where datname = current_database() and (wait_event_type = 'Lock' or wait_event = 'PgSleep')`
	for s.text(waits) == "0" && len(done) == 0 {
		time.Sleep(5 * time.Millisecond)
	}
	s.must(tx.Commit(s.Context()))
	<-done
}

// wantFailed checks that exactly some keys failed, each with a part of its reason.
func (s *site) wantFailed(got map[string]string, keysAndReasons ...string) {
	s.Helper()
	ok := len(got) == len(keysAndReasons)/2
	for pair := range slices.Chunk(keysAndReasons, 2) {
		ok = ok && strings.Contains(got[pair[0]], pair[1])
	}
	if !ok {
		s.Errorf("failed are %q, want %q", got, keysAndReasons)
	}
}

// writeForASecond writes states of an apply for about a second; found is false if no shard is left.
func writeForASecond(ctx context.Context, writer *write.Writer, target *write.Target) (found bool, err error) {
	deadline := time.Now().Add(time.Second)
	end, err := writer.WriteShards(ctx, target, write.Turn{
		Over: func() bool { return time.Now().After(deadline) },
		Tell: func(message.Message) error { return nil },
	})
	if err == nil && end == write.Held {
		sleep.For(ctx, time.Until(deadline))
	}
	return end != write.NoShardLeft, err
}
