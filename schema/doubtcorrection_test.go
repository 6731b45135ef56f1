package schema_test

import (
	"testing"
	"time"

	"reprise.dev/reprise/schema/pgtest"
)

// TestP1_Doubt_Corrections: after a restore, exactly the corrections of effects in doubt wait for a person. Effects
// that are in doubt from a seed have none.
func TestP1_Doubt_Corrections(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	since := time.Date(2026, 10, 14, 3, 0, 0, 0, time.UTC)
	for i, e := range []struct {
		id, kind string
		at       time.Time
	}{
		{"before", "pedido.pago", since.Add(-time.Second)},
		{"in", "pedido.pago", since},
		{"after", "pedido.pago", since.Add(time.Hour)},
		{"other", "pedido.criado", since},
		{"seeded", "pedido.pago", since.Add(2 * time.Hour)},
	} {
		exec(t, pool, `insert into evento_arquivado values ($1, $2, $3, $2, 1, '{}', $4)`, i+1, e.id, e.kind, e.at)
	}
	exec(t, pool, `insert into reprocessamento (id, manipulador, modo, particoes, politica) values ('x', 'comissao', 'aplicar', 1,
		'{"notificar": {"Correction": "corrigir", "Retraction": "retirar"}, "avisar": {"Correction": "desculpar"}}')`)
	exec(t, pool, `select efeito_interrompe()`)
	exec(t, pool, openDoubt, since, since.Add(time.Hour))
	exec(t, pool, `select efeito_recupera($1, 'restored', 'test')`, since)
	exec(t, pool, `insert into efeito_duvida (desde, ate, tipos, efeitos, motivo)
		values ($1, $2, '{pedido.pago}', '{notificar}', 'sem-registro')`, since.Add(2*time.Hour), since.Add(3*time.Hour))
	for _, event := range []string{"before", "in", "after", "other", "seeded"} {
		for _, kind := range []string{"corrigir", "retirar", "desculpar"} {
			for _, part := range []string{"1", "loja.2"} {
				key := event + ":" + kind + "~" + part
				waits := event == "in" && kind != "desculpar"
				if taken := reserves(t, pool, key, event, kind); taken == waits {
					t.Errorf("%s: reserved %v", key, taken)
				}
				if doubted := query[bool](t, pool, `select exists (select from efeito_aplicado where chave = $1
					and estado = 'incerto' and motivo = 'restaurado')`, key); doubted != waits {
					t.Errorf("%s: waits for a person: %v", key, doubted)
				}
			}
		}
	}
	exec(t, pool, `insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, desfecho)
		values ('in:corrigir~3', 'in', 'corrigir', 'concluido', 'x', 'aplicado')`)
	if state := query[string](t, pool, `select estado from efeito_aplicado where chave = 'in:corrigir~3'`); state != "concluido" {
		t.Errorf("what is known is %s", state)
	}
}

// TestP1_Doubt_AnyTypeOrKind: an empty text in a range stands for every type, or for every kind.
func TestP1_Doubt_AnyTypeOrKind(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	exec(t, pool, `insert into evento_arquivado values
		(1, 'paid', 'paid', 'A', 1, '{}', now()), (2, 'shipped', 'shipped', 'B', 1, '{}', now())`)
	exec(t, pool, `insert into efeito_duvida (desde, ate, tipos, efeitos)
		values ('-infinity', 'infinity', '{paid,""}', '{"",mail}')`)
	for _, c := range []struct {
		event, kind string
		waits       bool
	}{{"paid", "sms", true}, {"shipped", "mail", true}, {"shipped", "sms", false}} {
		if taken := reserves(t, pool, c.event+":"+c.kind, c.event, c.kind); taken == c.waits {
			t.Errorf("%s of %s: reserved %t", c.kind, c.event, taken)
		}
	}
}
