package engine_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/seedsql"
)

const wantedStateSQL = `
	select count(*) from (
		select distinct on (pedido_id) pedido_id, valor, versao
		from (
			select pedido_id, valor_centavos as valor, versao_evento as versao, 0 as lugar from antes
			union all
			select pedido_id, (payload->>'valorCentavos')::bigint / 20, versao, 1 from evento_arquivado) t
		order by pedido_id, versao desc, lugar desc) w
	full join comissao c using (pedido_id)
	where (c.valor_centavos, c.versao_evento) is distinct from (w.valor, w.versao)`

// TestP7_State_ManyPartsManyHosts: with any distribution of shards over hosts, the state equals a fold over the
// archive, the counters balance, and a revert restores the previous state.
func TestP7_State_ManyPartsManyHosts(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Rules[batchtest.Notify] = record.Rule{Mode: record.ModeSuppress}
	const events, orders = 40_000, 9_001
	b.Exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select g, 'ev-' || g, 'pedido.pago', 'P-' || g % $2::int, (g / $2::int * 2 + g % $2::int) % 5,
			jsonb_build_object('valorCentavos', g * 20, 'percentual', 5), '2026-10-14T12:00:00Z'
		from generate_series(1, $1::int) g`, events, orders)
	b.Exec(`insert into comissao (pedido_id, valor_centavos, versao_evento) select 'P-' || g, 7, g % 7 from generate_series(0, 5000) g`)
	b.Exec(`insert into comissao (pedido_id, valor_centavos, versao_evento)
		select distinct on (pedido_id) pedido_id, (payload->>'valorCentavos')::bigint / 20, versao
		from evento_arquivado order by pedido_id, versao desc on conflict (pedido_id) do update
		set valor_centavos = excluded.valor_centavos, versao_evento = excluded.versao_evento where right(comissao.pedido_id, 1) = '3'`)
	b.Exec(`delete from comissao where right(pedido_id, 1) in ('4', '5', '6')`)
	b.Exec(`create table antes as table comissao`)

	id := b.QueueWith(record.Request{Mode: record.Apply, Scope: batchtest.Positions(1, events), Partitions: 6})
	r := byHosts(b, 2, id)
	b.WantState(r, record.Done)
	if s := r.Summary; !s.Balanced() || s.Read != events || s.Written == 0 || s.Unchanged == 0 || s.Newer == 0 {
		t.Errorf("account: %+v", s)
	}
	if n := batchtest.Scan[int64](b, `select count(*) from reprocessamento_parte where concluida`); n != 4 {
		t.Errorf("%d parts were written, want 4", n)
	}
	if wrong := batchtest.Scan[int64](b, wantedStateSQL); wrong != 0 {
		t.Errorf("%d orders hold another state than one fold gives", wrong)
	}
	if _, left, err := b.Store().Revert(context.Background(), id); err != nil || left != 0 {
		t.Fatalf("%d left, %v", left, err)
	}
	if wrong := batchtest.Scan[int64](b, `select count(*) from comissao c full join antes a using (pedido_id)
		where (c.valor_centavos, c.versao_evento) is distinct from (a.valor_centavos, a.versao_evento)`); wrong != 0 {
		t.Errorf("%d orders are not what they were", wrong)
	}
}

// TestP7_P8_Part_CannotBeMarked: if the statement that marks a shard as done fails, its states are rolled back, and in
// the end counters and images equal those of a replay without failures. The marks fail in both ways: with errors that
// are retried at once, and with errors that fail the job.
func TestP7_P8_Part_CannotBeMarked(t *testing.T) {
	t.Parallel()
	outcome := func(fail bool) []string {
		b := batchtest.New(t)
		b.Rules[batchtest.Notify] = record.Rule{Mode: record.ModeSuppress}
		const events, orders = 20_000, 3_001 // two parts
		b.Exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
			select g, 'ev-' || g, 'pedido.pago', 'P-' || g % $2::int, g / $2::int,
				jsonb_build_object('valorCentavos', g * 20, 'percentual', 5), '2026-10-14'
			from generate_series(1, $1::int) g`, events, orders)
		b.Exec(`insert into comissao (pedido_id, valor_centavos, versao_evento) select 'P-' || g, 7, g % 9 from generate_series(0, 1500) g`)
		if fail {
			b.Exec(`create sequence falha`)
			b.Exec(`create function falha() returns trigger language plpgsql as $$
				declare codes text[] := '{40001,53100,40P01,57014}'; n int := nextval('falha');
				begin
					if n <= 4 then raise exception 'failure %', n using errcode = codes[n]; end if;
					return new;
				end $$`)
			b.Exec(`create trigger falha before update on reprocessamento_parte for each row when (new.concluida) execute function falha()`)
		}
		r := b.Run(b.QueueWith(record.Request{ID: "a", Mode: record.Apply, Scope: batchtest.Positions(1, events)}))
		b.WantState(r, record.Done)
		if n := batchtest.Scan[int](b, `select count(*) from reprocessamento_parte where concluida`); n != 2 {
			t.Errorf("%d parts were written, want 2", n)
		}
		if fail && batchtest.Scan[int](b, `select last_value from falha`) != 6 {
			t.Error("not every failure came about")
		}
		r.Summary.Elapsed = 0
		return []string{
			fmt.Sprintf("%+v", *r.Summary),
			batchtest.Scan[string](b, `select string_agg(p::text, ' ' order by parte) from reprocessamento_parte p`),
			batchtest.Scan[string](b, `select string_agg(concat_ws(' ', pedido_id, valor_centavos, versao_evento), E'\n' order by pedido_id) from comissao`),
			batchtest.Scan[string](b, `select string_agg(d::text, E'\n' order by pedido_id) from reprocessamento_diff d`),
		}
	}
	if diff := cmp.Diff(outcome(false), outcome(true)); diff != "" {
		t.Errorf("not as if nothing had failed (-want +got):\n%s", diff)
	}
}

// byHosts works a replay on daemons side by side until it ends.
func byHosts(b *batchtest.Bench, n int, id string) record.Replay {
	b.T.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	var hosts sync.WaitGroup
	for range n {
		h := b.Runner()
		hosts.Go(func() {
			if err := h.Daemon(ctx, nil); err != nil {
				b.T.Error(err)
			}
		})
	}
	defer hosts.Wait()
	defer cancel()
	for limit := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		r, err := b.Store().Replay(ctx, id)
		if err != nil {
			b.T.Fatal(err)
		}
		if r.State != record.Queued && r.State != record.Running {
			return r
		}
		if time.Now().After(limit) {
			b.T.Fatalf("%s is %s still; %s", id, r.State, r.Waiting)
		}
	}
}

// TestP7_Resume_AfterRevert: a replay that was reverted half-way writes its states again, and each effect is sent once.
func TestP7_Resume_AfterRevert(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Config.Concurrency = 1
	b.Archive(batchtest.UpTo(40)...)
	id := b.Queue(record.Apply, 40)
	var once sync.Once
	b.Provider.OnRequest(func(string) {
		once.Do(func() {
			if _, err := b.Store().Pause(context.Background(), id); err != nil {
				t.Error(err)
			}
		})
	})
	b.WantState(b.Run(id), record.Paused)
	if n := batchtest.Scan[int64](b, `select count(*) from comissao`); n != 40 {
		t.Fatalf("%d orders written before the first effect, want all 40", n)
	}
	reverted, left, err := b.Store().Revert(context.Background(), id)
	if err != nil || reverted != 40 || left != 0 {
		t.Fatalf("%d reverted, %d left, %v", reverted, left, err)
	}
	if n := batchtest.Scan[int64](b, `select count(*) from comissao`); n != 0 {
		t.Fatalf("%d orders are left", n)
	}
	if _, err := b.Store().Resume(context.Background(), id, nil); err != nil {
		t.Fatal(err)
	}
	r := b.Run(id)
	b.WantState(r, record.Done)
	if n := batchtest.Scan[int64](b, `select count(*) from comissao where valor_centavos = 500`); n != 40 ||
		r.Summary.Written != 40 {
		t.Errorf("%d orders are written again; %+v", n, r.Summary)
	}
	b.WantDelivered(1, batchtest.UpTo(40)...)
}

// TestP9_WhenWritten_SimulatedAsApplied: which effects depend on an order's newest version is the same before and
// after the state is written.
func TestP9_WhenWritten_SimulatedAsApplied(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Cover(batchtest.Notify)
	rule := b.Rules[batchtest.Notify]
	rule.When = record.WhenWritten
	b.Rules[batchtest.Notify] = rule
	// Position, version: the newest comes first, in the middle, last; one order holds a newer version already, one
	// this very version.
	for i, e := range []struct {
		order   string
		version int64
	}{{"A", 3}, {"B", 1}, {"C", 1}, {"A", 1}, {"B", 3}, {"C", 2}, {"A", 2}, {"B", 2}, {"C", 3}, {"D", 1}, {"E", 1}} {
		b.Event(int64(i)+1, e.order, e.version, `{"valorCentavos":10000,"percentual":5}`)
	}
	b.Exec(`insert into comissao (pedido_id, valor_centavos, versao_evento) values ('D', 1, 2), ('E', 500, 1)`)
	simulated := b.Replay(record.Simulate, 11).Summary.Effects[batchtest.Notify]
	applied := b.Replay(record.Apply, 11).Summary.Effects[batchtest.Notify]
	b.WantDelivered(1, 1, 5, 9, 11)
	b.WantDelivered(0, 2, 3, 4, 6, 7, 8, 10)
	if simulated != applied {
		t.Errorf("simulated %+v, applied %+v", simulated, applied)
	}
}

// TestP7_OlderVersion_NeverWins, before, after and at the same moment as the newer one.
func TestP7_OlderVersion_NeverWins(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	const rounds = 50
	for i := range int64(rounds) {
		b.Event(2*i+1, fmt.Sprintf("P-%d", i), 1, `{"valorCentavos":10000,"percentual":1}`)
		b.Event(2*i+2, fmt.Sprintf("P-%d", i), 2, `{"valorCentavos":25000,"percentual":1}`)
	}
	consumer := seedsql.Consumer{
		Pool: b.Pool, Execution: seedsql.Live, Policy: seedsql.Policy{},
		Gateway: func(context.Context, string, []byte) error { return nil },
	}
	id := b.Queue(record.Apply, 2*rounds)
	var live sync.WaitGroup
	live.Go(func() {
		for i := range int64(rounds) {
			if err := consumer.Apply(context.Background(),
				seedsql.Event{
					ID: batchtest.EventID(2*i + 2), Type: "pedido.pago", Order: fmt.Sprintf("P-%d", i), Version: 2,
					Payload: []byte(`{"valorCentavos":25000,"percentual":1}`),
				}); err != nil {
				t.Error(err)
			}
		}
	})
	b.Run(id)
	live.Wait()
	if s := b.Replay(record.Apply, 2*rounds).Summary; s.Newer != rounds || s.Unchanged != rounds || s.Written != 0 {
		t.Errorf("account: %+v", s)
	}
	if n := batchtest.Scan[int64](b, `select count(*) from comissao where valor_centavos = 250 and versao_evento = 2`); n != rounds {
		t.Errorf("%d of %d orders hold version 2 = 250", n, rounds)
	}
}
