package query_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/handler/commission"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

const correct = "corrigir-notificacao"

// list reads all that a query selects, in pages of seven.
func list(t *testing.T, b *batchtest.Bench, q query.Effects) (all []query.Effect) {
	t.Helper()
	r := b.Store().Reader
	for q.Limit = 7; ; {
		page, err := r.Effects(t.Context(), q)
		if err != nil {
			t.Fatalf("%+v: %v", q, err)
		}
		all = append(all, page...)
		if len(page) < q.Limit {
			return all
		}
		q.After = &page[len(page)-1]
	}
}

// wantCounted asserts that behind each count of a replay there are as many effects, each once.
func wantCounted(t *testing.T, b *batchtest.Bench, when string, r record.Replay) {
	t.Helper()
	for kind, c := range r.Summary.Effects {
		for outcome, want := range map[string]int64{
			"applied": c.Applied, "registered": c.Registered, "suppressed": c.Suppressed, "superseded": c.Superseded,
			"uncertain": c.Uncertain,
		} {
			if outcome == "uncertain" && want == 0 { // it is counted where the policy holds back nothing
				continue
			}
			var keys []string
			for _, e := range list(t, b, query.Effects{Outcome: outcome, Execution: r.ID, Kind: kind}) {
				keys = append(keys, e.Key)
				if e.Order == "" {
					t.Errorf("%s has no order", e.Key)
				}
			}
			if got := int64(len(keys)); got != want {
				t.Errorf("%s, %s %s: %d are listed as %s, %d were counted: %q", when, r.Mode, kind, got, outcome, want, keys)
			}
			slices.Sort(keys)
			if n := len(slices.Compact(slices.Clone(keys))); n != len(keys) {
				t.Errorf("%s, %s: %d keys are listed twice as %s", when, kind, len(keys)-n, outcome)
			}
		}
	}
}

// TestEffects_AreWhatWasCounted: through simulations and applies, with a bug, its correction, a policy that holds back
// and one that follows the state, each count is the length of its list, also after later replays.
func TestEffects_AreWhatWasCounted(t *testing.T) {
	t.Parallel()
	b := batchtest.NewWith(t, faultprovider.Options{KeepBodies: true},
		ledger.Policy{OnFailure: ledger.Keep, CallTimeout: 5 * time.Second})
	rule := b.Rules[batchtest.Notify]
	b.Rules[correct] = rule
	set := func(change func(*record.Rule)) {
		r := rule
		r.Correction = correct
		change(&r)
		b.Rules[batchtest.Notify] = r
	}
	divide := func(n int64) {
		h := commission.New(commission.Options{Divisor: n})
		b.Handlers = record.Handlers{h.Name(): h}
	}
	const events = 60
	for i := range int64(events) {
		b.Event(i+1, fmt.Sprintf("P-%d", i%23), i/23+1, `{"valorCentavos":10000,"percentual":5}`)
	}
	b.Exec(`update evento_arquivado set payload = '{}' where posicao in (7, 31)`)
	b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, execucao_id, estado, motivo)
		select 'ev-' || i || ':' || $1, 'ev-' || i, $1, 'ao-vivo', 'incerto', 'sem-resposta' from unnest('{3,50}'::int[]) i`,
		batchtest.Notify)
	var runs []record.Replay
	run := func(mode record.Mode, last int64) {
		runs = append(runs, b.Replay(mode, last))
	}
	set(func(*record.Rule) {})
	divide(1000)
	run(record.Simulate, events)
	run(record.Apply, events/2)
	divide(100)
	run(record.Simulate, events)
	set(func(r *record.Rule) { r.Mode = record.ModeSuppress })
	run(record.Apply, events)
	set(func(r *record.Rule) { r.When = record.WhenWritten })
	run(record.Simulate, events)
	run(record.Apply, events)
	for i, r := range runs {
		wantCounted(t, b, fmt.Sprint("run ", i+1), r)
		wantEvents(t, b, r)
	}
}

// TestEffects_OfFold: the effects of a fold's event depend on the earlier events.
func TestEffects_OfFold(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Exec(`create table conta (id text primary key, saldo bigint, versao bigint not null)`)
	p, err := handler.Compile("conta", `(($before.saldo // 0) + .payload.valorCentavos) as $sum
		| {state: {saldo: $sum}, effects: [{kind: "`+batchtest.Notify+`", content: {saldo: $sum}}]}`, true)
	if err != nil {
		t.Fatal(err)
	}
	h := handler.New("contas", []string{commission.OrderPaid}, []string{batchtest.Notify}, &replay.Table{
		Name: "conta", Key: "id", Version: "versao", Fold: true, Columns: []replay.Column{{Name: "saldo"}},
	}, p)
	b.Handlers = record.Handlers{h.Name(): h}
	for i := range int64(40) {
		b.Event(i+1, fmt.Sprintf("C-%d", i%3), i/3+1, `{"valorCentavos":10}`)
	}
	first, last := int64(11), int64(40)
	sim := b.Run(b.QueueWith(record.Request{
		Handler: "contas", Mode: record.Simulate, Scope: record.Scope{FirstPos: &first, LastPos: &last},
	}))
	wantCounted(t, b, "fold", sim)
	all := list(t, b, query.Effects{Outcome: "applied", Execution: sim.ID, Text: "C-0"})
	if len(all) != 10 || string(all[0].Content) != `{"saldo":50}` || string(all[9].Content) != `{"saldo":140}` {
		t.Errorf("%d effects, %s to %s", len(all), all[0].Content, all[len(all)-1].Content)
	}
}

// TestEffects_Refused: without a replay there is no such list, nor where it kept only numbers.
func TestEffects_Refused(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2, 3)
	sim := b.Replay(record.Simulate, 3).ID
	effects := func(q query.Effects) error {
		_, err := b.Store().Reader.Effects(t.Context(), q)
		return err
	}
	for _, execution := range []string{"", ledger.Live} {
		if err := effects(query.Effects{Outcome: "applied", Execution: execution}); !errors.Is(err, record.ErrUsage) {
			t.Errorf("of %q: %v", execution, err)
		}
	}
	if err := effects(query.Effects{Outcome: "applied", Execution: "none"}); !errors.Is(err, record.ErrNotFound) {
		t.Error(err)
	}
	b.Exec(`delete from reprocessamento_efeito`)
	if err := effects(query.Effects{Outcome: "applied", Execution: sim}); !errors.Is(err, record.ErrNotAllowed) {
		t.Errorf("what was purged: %v", err)
	}
}

// TestEffects_CostWhatTheyShow: a page reads only its own rows anywhere in a long replay, and skips partitions without
// matches.
func TestEffects_CostWhatTheyShow(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select i, 'ev-' || i, 'pedido.pago', 'P-' || i, 1, '{}', now() from generate_series(1, 20000) i`)
	id := b.Queue(record.Apply, 20_000)
	b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, execucao_id, estado)
		select 'ev-' || i || ':' || $1, 'ev-' || i, $1, case when i > 19900 then $2 else 'ao-vivo' end, 'concluido'
		from generate_series(1, 20000) i`, batchtest.Notify, id)
	b.Exec(`insert into reprocessamento_particao (execucao_id, particao, posicao_de, posicao_ate, ultima_posicao, concluida, contadores)
		select $1, i, i * 1000 + 1, (i + 1) * 1000, (i + 1) * 1000, true,
			jsonb_build_object('Effects', jsonb_build_object($2::text, jsonb_build_object(
				'Applied', case when i = 19 then 100 else 0 end, 'Registered', 1000)))
		from generate_series(0, 19) i`, id, batchtest.Notify)
	b.Exec(`insert into reprocessamento_efeito
		select $1, (i - 1) / 1000, $2, case when i > 19900 then 'applied' else 'registered' end, array_agg(i::bigint), null,
			array_agg('{}'::text) from generate_series(1, 20000) i group by (i - 1) / 1000, 4`, id, batchtest.Notify)
	b.Exec(`vacuum analyze efeito_aplicado`)
	r := b.Store().Reader
	for _, c := range []struct {
		outcome string
		after   int64
		first   int64
		most    int64 // blocks
	}{
		{"registered", 0, 1, 60 * 8}, {"registered", 15_000, 15_001, 60 * 8}, {"applied", 0, 19_901, 1000 * 8},
	} {
		q := query.Effects{Outcome: c.outcome, Execution: id, Limit: 60}
		if c.after > 0 {
			q.After = &query.Effect{Key: batchtest.Key(c.after)}
		}
		blocks := pgtest.Blocks(t, b.Pool, "efeito_aplicado", func() {
			page, err := r.Effects(t.Context(), q)
			if err != nil || len(page) != 60 || page[0].Key != batchtest.Key(c.first) {
				t.Fatalf("%s after %d: %d effects, %v", c.outcome, c.after, len(page), err)
			}
		})
		if blocks > c.most {
			t.Errorf("%s after %d: %d blocks for a page", c.outcome, c.after, blocks)
		}
	}
}
