package runner_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/prometheus/client_golang/prometheus"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/judge/deploy"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/pgtest"
)

// past is the size of the database's history.
type past struct{ events, replays, slots int }

var (
	young = past{events: 2_000, replays: 300, slots: 200}
	old   = past{events: 100_000, replays: 2_000, slots: 50_000}
)

// pastSQL fill a database, each in an order that has nothing to do with the one in which it is asked for. $1: how much.
var pastSQL = []struct {
	sql string
	n   func(past) int
}{
	{`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select i, 'ev-' || i, 'pedido.pago', 'P-' || i / 2, i, '{"valorCentavos":10000,"percentual":5}',
			'epoch'::timestamptz + i * interval '1 second'
		from generate_series(1, $1) i order by md5(i::text)`, func(p past) int { return p.events }},
	{`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, conteudo)
		select 'ev-' || i || ':notificar-vendedor', 'ev-' || i, 'notificar-vendedor', 'concluido', 'ao-vivo',
			'{"valorCentavos":500}'
		from generate_series(1, $1) i order by md5(i::text)`, func(p past) int { return p.events }},
	{
		`insert into comissao (pedido_id, valor_centavos, versao_evento) select 'P-' || i, 500, 2 * i from generate_series(1, $1 / 2) i order by md5(i::text)`,
		func(p past) int { return p.events },
	},
	{`insert into reprocessamento (id, manipulador, modo, estado, faixa, eventos, particoes, politica, planejado_em, criado_em)
		select 'r-' || i, 'comissao', case when i % 2 = 0 then 'aplicar' else 'simular' end,
			case when i % 3 = 0 then 'concluido' when i % 3 = 1 then 'parcial' else 'cancelado' end,
			int8range(i * 20, i * 20 + 20), 20, 16, '{}', 'epoch', '2026-01-01'::timestamptz + i * interval '1 minute'
		from generate_series(1, $1) i order by md5(i::text)`, func(p past) int { return p.replays }},
	{`insert into reprocessamento_particao (execucao_id, particao, ultima_posicao, posicao_de, posicao_ate, eventos, projetada_ate, concluida)
		select 'r-' || i, p, 2, 1, 2, 2, 2, true from generate_series(1, $1) i, generate_series(0, 15) p order by md5(i::text || p)`, func(p past) int { return p.replays }},
	{
		`insert into reprocessamento_checkpoint (execucao_id, ultima_posicao) select 'r-' || i, 2 from generate_series(1, $1) i order by md5(i::text)`,
		func(p past) int { return p.replays },
	},
	{`insert into reprocessamento_parte (execucao_id, parte, pedido_de, concluida)
		select 'r-' || i, p, p::text, true from generate_series(1, $1) i, generate_series(0, 15) p order by md5(i::text || p)`, func(p past) int { return p.replays }},
	{
		`insert into reprocessamento_projetado select 'r-' || i, 0, p, '{a}', '{1}', '{1}' from generate_series(1, $1) i, generate_series(0, 7) p order by md5(i::text || p)`,
		func(p past) int { return p.replays },
	},
	{
		`insert into reprocessamento_diff (execucao_id, pedido_id, antes, depois, antes_versao, depois_versao)
		select 'r-' || i, 'P-' || lpad(o::text, 5, '0'), o % 97, o % 89, 1, 2 from generate_series(1, $1) i, generate_series(1, 50) o order by md5(i::text || o)`,
		func(p past) int { return p.replays },
	},
	{`insert into reprocessamento_falha (execucao_id, posicao, evento_id, pedido_id, motivo)
		select 'r-' || i, f, 'ev-' || f, 'P-' || f, 'x' from generate_series(1, $1) i, generate_series(1, 50) f order by md5(i::text || f)`, func(p past) int { return p.replays }},
	{`insert into reprocessamento_divergencia (execucao_id, chave, pedido_id, enviado, enviaria)
		select 'r-' || i, 'ev-' || d, 'P-' || d, '{}', '{}' from generate_series(1, $1) i, generate_series(10, 59) d order by md5(i::text || d)`, func(p past) int { return p.replays }},
	{
		`insert into reprocessamento_efeito select 'r-' || i, p, 'x', 'applied', '{1}', null, '{a}' from generate_series(1, $1) i, generate_series(0, 7) p order by md5(i::text || p)`,
		func(p past) int { return p.replays },
	},
	{`insert into agenda_disparo (tarefa, previsto_para, estado, executor)
		select 't-' || i % 2, '2026-01-01'::timestamptz + i / 2 * interval '1 minute', 'concluido', 'h' from generate_series(1, $1) i order by md5(i::text)`, func(p past) int { return p.slots }},
}

// remembering is a bench whose database has a past.
type remembering struct {
	*batchtest.Bench
	past    past
	round   int
	replays int
	blocks  map[string]int64 // by query
}

func remember(t *testing.T, p past, before, after string) *remembering {
	t.Helper()
	b := batchtest.New(t)
	b.Exec(`do $$ declare t text; begin for t in select relname from pg_stat_user_tables where schemaname = 'public' loop
		execute format('alter table %I set (autovacuum_enabled = off)', t); end loop; end $$`)
	b.Exec(before)
	for _, f := range pastSQL {
		b.Exec(f.sql, f.n(p))
	}
	b.Exec(after)
	return &remembering{Bench: b, past: p}
}

func (b *remembering) cost(what string, f func() error) {
	b.T.Helper()
	var err error
	n := pgtest.Blocks(b.T, b.Pool, "", func() { err = f() })
	if err != nil {
		b.T.Fatalf("%s: %v", what, err)
	}
	b.blocks[what] = n
}

// enough is an error if there are fewer rows than that.
func enough[T any](n int) func(rows []T, err error) error {
	return func(rows []T, err error) error {
		if len(rows) < n {
			return errors.Join(err, fmt.Errorf("%d rows, want %d", len(rows), n))
		}
		return err
	}
}

// measure asks all that a person, a scrape or a runner asks again and again.
func (b *remembering) measure() map[string]int64 {
	b.T.Helper()
	b.blocks = map[string]int64{}
	b.round++
	st, ctx := b.Store(), b.T.Context()
	const page, times = 20, 20
	middle := time.Date(2026, 1, 1, 0, b.past.replays/2, 0, 0, time.UTC)
	id := func(i int) string { return fmt.Sprintf("r-%d", 1+i*b.past.replays/times) }

	b.cost("replays", func() error {
		return enough[record.Replay](page)(st.Replays(ctx,
			query.Replays{Limit: page}))
	})
	b.cost("older replays", func() error {
		return enough[record.Replay](page)(st.Replays(ctx, query.Replays{Limit: page, Before: middle}))
	})
	b.repeat("progress", times, func(i int) error { _, err := st.Progress(ctx, id(i)); return err })
	b.repeat("failures", times, func(i int) error {
		return enough[record.Failure](page)(st.Failures(ctx, id(i), &record.Failure{Position: 10}, page))
	})
	b.repeat("told otherwise", times, func(i int) error {
		return enough[record.Divergence](page)(st.Divergences(ctx,
			id(i), "ev-2", page))
	})
	after := &record.DiffRow{OrderID: "P-00025", Before: new(int64), After: 16}
	for _, descending := range []bool{false, true} {
		for _, q := range []record.DiffQuery{{}, {After: after}, {Sort: record.ByDelta}} {
			q.Descending, q.Limit = descending, page
			b.repeat(fmt.Sprintf("diff by %q, descending %v, deep %v", q.Sort, descending, q.After != nil), times,
				func(i int) error {
					q.Execution = id(i)
					return enough[record.DiffRow](page)(st.Diff(ctx, q))
				})
		}
	}
	b.repeat("totals", times, func(i int) error { _, err := st.DiffTotals(ctx, id(i)); return err })
	b.repeat("event", times, func(i int) error {
		_, err := st.Event(ctx, batchtest.EventID(int64(1+i*b.past.events/times)))
		return err
	})
	b.repeat("an order's history", times, func(i int) error {
		return enough[replay.Event](1)(batchtest.History(ctx, st, fmt.Sprintf("P-%d", 1+i*b.past.events/2/times)))
	})
	for what, scope := range map[string]record.Scope{
		"positions": batchtest.Positions(501, 504),
		"window":    batchtest.Window(501, 505),
	} {
		b.cost("preview of "+what, func() error {
			p, err := st.Preview(ctx, record.Request{Mode: record.Apply, Scope: scope})
			if p.Events != 4 || p.Kinds[0].Registered != 4 {
				return errors.Join(err, fmt.Errorf("%+v", p))
			}
			return err
		})
	}
	b.repeat("applies of a simulation", times, func(i int) error { _, err := st.AppliedAs(ctx, id(i)); return err })
	b.cost("slots", func() error { return enough[record.Firing](page)(st.Firings(ctx, page, nil)) })
	b.cost("older slots", func() error {
		return enough[record.Firing](page)(st.Firings(ctx, page,
			&record.Firing{Task: "t-0", Slot: time.Date(2026, 1, 1, 0, b.past.slots/4, 0, 0, time.UTC)}))
	})
	b.cost("metrics", func() error {
		ch := make(chan prometheus.Metric, 100)
		query.NewCollector(st.Reader).Collect(ch)
		return nil
	})
	b.repeat("live consumers", 5, func(int) error { _, err := query.FailingIDs(ctx, b.Pool, "ao-vivo"); return err })
	b.cost("status", func() error { _, err := status.Read(ctx, b.Pool, status.Query{}); return err })
	b.cost("the last revert", func() error {
		_, err := b.Pool.Exec(ctx, deploy.LastRevertSQL, pgx.StrictNamedArgs{"handler": "comissao"})
		return err
	})
	b.commands()
	return b.blocks
}

func (b *remembering) repeat(what string, times int, f func(i int) error) {
	b.T.Helper()
	b.cost(what, func() error {
		for i := range times {
			if err := f(i); err != nil {
				return err
			}
		}
		return nil
	})
}

// commands are a person's commands, and a runner's polling.
func (b *remembering) commands() {
	store, ctx := b.Store(), b.T.Context()
	for what, command := range map[string]func(context.Context, string) (record.Replay, error){
		"pause":  store.Pause,
		"cancel": store.Cancel,
	} {
		id := fmt.Sprintf("new-%s-%d", what, b.round)
		b.cost("queue and "+what, func() error {
			if _, err := store.Queue(ctx,
				record.Request{ID: id, Mode: record.Apply, Scope: batchtest.Positions(1, 10)}); err != nil {
				return err
			}
			_, err := command(ctx, id)
			return err
		})
		if what == "pause" {
			if _, err := store.Cancel(ctx, id); err != nil {
				b.T.Fatal(err)
			}
		}
	}
	b.repeat("a slot that keeps one simulation", 10, func(int) error {
		tx, err := b.Pool.Begin(ctx)
		if err != nil {
			return err
		}
		defer tx.Rollback(ctx)
		checks := timetable.Checks{Schedule: "nightly", Keep: 1}
		_, err = batchtest.CheckTask(store, checks, func(time.Time) record.Request {
			return record.Request{Mode: record.Simulate, Scope: batchtest.Positions(1, 10)}
		})(ctx, tx, time.Now())
		return err
	})
	b.cost("what is to be worked", func() error { return b.Runner().LookForWork(ctx) })
}

// TestCost_FlatOverHistory: with a long history of events, effects, replays and slots, all queries and a whole replay
// read at most one and a half times as many blocks as without, regardless of statistics.
func TestCost_FlatOverHistory(t *testing.T) {
	if testing.Short() {
		t.Skip("volume")
	}
	t.Parallel()
	fresh := remember(t, young, ``, `analyze`)
	questions, replay := fresh.measure(), fresh.replayed()
	for name, tc := range map[string]struct {
		past          past
		before, after string
	}{
		"young, never analyzed": {young, ``, ``}, "never analyzed": {old, ``, ``}, "analyzed": {old, ``, `analyze`},
		"analyzed when empty": {old, `analyze`, ``},
	} {
		t.Run(name, func(t *testing.T) {
			if tc.past == old && tc.before == "" {
				pgtest.SkipIfSampled(t, "TestCost_FlatOverHistory") // Stale statistics are the hardest case.
			}
			t.Parallel()
			b := remember(t, tc.past, tc.before, tc.after)
			if tc.past != young { // of few rows, more may be read than are asked for
				b.compare(questions, b.measure)
			}
			b.compare(replay, b.replayed)
		})
	}
}

// compare fails the test for each cost that grew with the past. Other connections at work add to a count now and then,
// and never take from it: the least of three counts is compared.
func (b *remembering) compare(base map[string]int64, measure func() map[string]int64) {
	b.T.Helper()
	least := measure()
	for range 2 {
		if len(dearer(base, least)) == 0 {
			return
		}
		for what, n := range measure() {
			least[what] = min(least[what], n)
		}
	}
	for _, what := range dearer(base, least) {
		b.T.Errorf("%s: %d blocks with a past of %+v, %d with %+v", what, least[what], b.past, base[what], young)
	}
}

// dearer lists the costs that grew.
func dearer(base, now map[string]int64) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(now)), func(what string) bool {
		return !grown(base[what], now[what])
	})
}

// grown reports whether a cost is more than one and a half times another; of few blocks some more are not.
func grown(from, to int64) bool { return 2*to > 3*from+20 }

// TestIndexes_AllNeeded: without any one of the indexes some query costs more, so none is superfluous.
func TestIndexes_AllNeeded(t *testing.T) {
	pgtest.SkipIfSampled(t, "TestCost_FlatOverHistory")
	t.Parallel()
	b := remember(t, old, ``, `analyze`)
	base := b.measure()
	for _, table := range []string{
		"evento_arquivado", "comissao", "reprocessamento", "reprocessamento_checkpoint", "reprocessamento_particao",
		"reprocessamento_diff",
		"reprocessamento_falha", "reprocessamento_divergencia", "reprocessamento_projetado", "reprocessamento_parte",
		"agenda_disparo", "executor", "importacao",
	} {
		pgtest.WithoutEachIndex(t, b.Pool, table, func(index string) {
			// TestStatus_Cost needs these two. Here many applies are open, and the other reads of the status hide one
			// scan of the replays.
			if index == "reprocessamento_aberto_idx" || index == "reprocessamento_revertendo_idx" {
				return
			}
			if index == "reprocessamento_diff_sem_versao_idx" { // TestErasure_FindsEveryEffect needs it.
				return
			}
			if index == "reprocessamento_plano_idx" { // TestCost_TenTimesTheHistory needs it.
				return
			}
			dearer := ""
			for what, n := range b.measure() {
				if 4*n > 5*base[what]+20 { // a preview costs much more than an index saves
					dearer += fmt.Sprintf("\n\t%s: %d blocks, %d with it", what, n, base[what])
				}
			}
			t.Logf("without %s:%s", index, dearer)
			if dearer == "" {
				t.Errorf("nothing costs more without %s", index)
			}
		})
	}
}

// TestIndexes_OverrideAmongAcceptedValues: the index lets an override be read without the values of accepted changes.
func TestIndexes_OverrideAmongAcceptedValues(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Exec(`select excecao_registra('comissao', '[{"Key": "P-1", "Version": 1, "Values": {}}]', 'n', 'test', false);
		insert into excecao_valor (chave, excecao, versao, valores)
		select 'P-' || i, 2, 1, '{"valor_centavos": 500}' from generate_series(1, 20000) i;
		analyze excecao_valor`)
	blocks := func() int64 {
		return pgtest.Blocks(t, b.Pool, "excecao_valor", func() {
			if o, err := query.ReadOverride(t.Context(), b.Pool, "override-1"); err != nil || o.Keys != 1 {
				t.Fatalf("%+v, %v", o, err)
			}
		})
	}
	base := blocks()
	pgtest.WithoutEachIndex(t, b.Pool, "excecao_valor", func(index string) {
		if n := blocks(); !grown(base, n) {
			t.Errorf("without %s: %d blocks, %d with it", index, n, base)
		}
	})
}

// replayed sends 400 effects, of orders that exist, and returns the blocks of each table in which a replay has rows for
// its events.
func (b *remembering) replayed() map[string]int64 {
	b.T.Helper()
	const events = 400
	b.replays++
	first := int64(b.replays*1_000_000 + 1)
	last := first + events - 1
	b.Exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select $1::bigint + i, 'new-' || $1::bigint + i, 'pedido.pago', 'P-' || i + 1, $1::bigint + i,
			'{"valorCentavos":20000,"percentual":5}', '2026-10-14'
		from generate_series(0, $2::int - 1) i`, first, events)
	before := b.blocksByTable()
	r := b.Run(b.QueueWith(record.Request{Mode: record.Apply, Scope: batchtest.Positions(first, last)}))
	b.WantState(r, record.Done)
	if r.Summary.Written != events || r.Summary.Effects[batchtest.Notify].Applied != events {
		b.T.Fatalf("%+v", r.Summary)
	}
	spent := b.blocksByTable()
	for table := range spent {
		spent[table] -= before[table]
	}
	return spent
}

// blocksByTable returns the blocks read so far, for the tables with rows for a replay's events. It excludes the
// partitions, because the number of polls of those depends on time.
func (b *remembering) blocksByTable() map[string]int64 {
	b.T.Helper()
	n := map[string]int64{}
	for _, table := range []string{
		"evento_arquivado", "efeito_aplicado", "comissao", "reprocessamento_diff",
		"reprocessamento_projetado", "reprocessamento_efeito",
	} {
		n[table] = pgtest.BlocksSoFar(b.T, b.Pool, table)
	}
	return n
}
