package engine_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// refuse makes the database refuse rows of a table for good.
func refuse(table, event, when, how string) string {
	return `create function recusa() returns trigger language plpgsql as $$ begin
			if ` + when + ` then ` + how + `; end if; return new; end $$;
		create trigger recusa before ` + event + ` on ` + table + ` for each row execute function recusa()`
}

const violation = `raise exception 'refused here' using errcode = 'check_violation'`

// TestP8_RefusedRow: if the database refuses a row of one event, that event is listed as a failure with the reason; all
// others are processed.
func TestP8_RefusedRow(t *testing.T) {
	t.Parallel()
	const effect = `new.evento_id = 'ev-3'`
	answer := effect + ` and new.estado = 'concluido'`
	atCommit := strings.Replace(refuse("comissao", "insert", `new.pedido_id = 'P-3'`, violation),
		"trigger recusa before insert on comissao",
		"constraint trigger recusa after insert on comissao deferrable initially deferred", 1)
	for name, c := range map[string]struct {
		refuse string
		reason string // "": it is not listed but uncertain
		sent   int    // deliveries of the effect of the event
	}{
		"state/constraint": {`alter table comissao add constraint pequena check (pedido_id <> 'P-3')`, "pequena", 0},
		"state/class 22":   {refuse("comissao", "insert", `new.pedido_id = 'P-3'`, `perform 1 / 0`), "division", 0},
		"state/at commit":  {atCommit, "refused here", 0},
		"effect/reserve":   {refuse("efeito_aplicado", "insert", effect, violation), "refused here", 0},
		"effect/answer":    {refuse("efeito_aplicado", "update", answer, violation), "", 1},
		"effect/any":       {refuse("efeito_aplicado", "update", effect, violation), "refused here", 1},
		"event without id": {`update evento_arquivado set id = '' where posicao = 3`, "id of the event is empty", 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			b.Ledger.SweepAge = b.Config.Timeout + 2*time.Second
			b.Archive(batchtest.UpTo(20)...)
			b.Exec(c.refuse)
			r := b.Replay(record.Apply, 20)
			b.WantState(r, record.Partial)
			wantRefused(b, r.ID, c.reason, c.sent)
			b.WantState(b.Run(r.ID), record.Partial) // taken up again, it comes to the same
			wantRefused(b, r.ID, c.reason, c.sent)
		})
		t.Run("live/"+name, func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			b.Ledger.SweepAge = b.Config.Timeout + 2*time.Second
			b.Archive(batchtest.UpTo(20)...)
			b.Exec(c.refuse)
			ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
			defer cancel()
			from := int64(0)
			err := b.Runner().Live(ctx, b.Handlers["comissao"], &from, func(p engine.LiveProgress) {
				if p.Position == 20 && p.Counters.Waiting == 0 {
					cancel()
				}
			})
			const position = `select ultima_posicao from reprocessamento_checkpoint where execucao_id = $1`
			if err != nil || batchtest.Scan[int64](b, position, ledger.Live) != 20 {
				t.Fatal("the live consumer does not come past the event", err)
			}
			wantRefused(b, ledger.Live, c.reason, c.sent)
		})
	}
}

func wantRefused(b *batchtest.Bench, execution, reason string, sent int) {
	b.T.Helper()
	for _, p := range batchtest.UpTo(20) {
		if p != 3 {
			b.WantDelivered(1, p)
			b.WantEffect(p, ledger.Done)
		}
	}
	b.WantDelivered(sent, 3)
	listed := batchtest.Scan[string](b, `select coalesce(string_agg(posicao || ' ' || motivo, '; '), '')
		from reprocessamento_falha where execucao_id = $1`, execution)
	if reason == "" {
		b.WantEffect(3, ledger.Uncertain)
	} else if !strings.HasPrefix(listed, "3 ") || !strings.Contains(listed, reason) || strings.Contains(listed, ";") {
		b.T.Errorf("listed is %q, want position 3 with %q", listed, reason)
	}
}

// TestP8_RefusedOrders: if an order's newest version is refused, no older version replaces it; too many refused orders
// fail the replay.
func TestP8_RefusedOrders(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2)
	b.Event(10, "P-x", 1, `{"valorCentavos":100,"percentual":10}`)
	b.Event(11, "P-x", 2, `{"valorCentavos":200,"percentual":10}`)
	b.Event(12, "P-x", 3, `{"valorCentavos":90000,"percentual":10}`)
	b.Exec(`alter table comissao add constraint pequena check (valor_centavos < 5000)`)
	r := b.Replay(record.Apply, 20)
	b.WantState(r, record.Partial)
	if r.Summary.Poison != 3 || r.Summary.Written != 2 {
		t.Errorf("%+v", r.Summary)
	}
	b.WantDelivered(1, 1, 2)
	b.WantDelivered(0, 10, 11, 12)
	if n := batchtest.Scan[int](b, `select count(*) from comissao`); n != 2 {
		t.Errorf("%d orders have a state", n)
	}
}

// TestP3_LookUp_RefusedRow: the answer that the database refuses to record does not keep the sweep from the others.
func TestP3_LookUp_RefusedRow(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Config.LookUpURL, b.Config.LookUpProof = b.Provider.URL+"/lookup?key={key}", "*"
	rule := b.Rules[batchtest.Notify]
	rule.Policy.OnFailure = ledger.LookUp
	b.Rules[batchtest.Notify] = rule
	b.Archive(batchtest.UpTo(5)...)
	b.Exec(`insert into efeito_aplicado
			(chave, evento_id, tipo_efeito, estado, execucao_id, motivo, consultar_em, ao_falhar)
		select 'ev-' || g || ':' || $1, 'ev-' || g, $1, 'incerto', 'r', 'sem-resposta', now(), 'consultar'
		from generate_series(1, 5) g`, batchtest.Notify)
	b.Exec(refuse("efeito_ocorrencia", "insert", `new.chave like 'ev-3:%'`, violation))
	report := b.Sweep()
	why := report.Stuck[batchtest.Key(3)]
	if report.LookedUp != 4 || !strings.Contains(why, "refused here") || len(report.Stuck) != 1 {
		t.Errorf("%+v", report)
	}
}
