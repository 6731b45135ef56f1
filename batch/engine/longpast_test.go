package engine_test

import (
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

// addVersions appends versions of key A that want a payment. Each has its version as its position.
func (s *shop) addVersions(first, last int64) {
	s.Exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select n, 'A' || n, 'pedido.pago', 'A', n, '"pay"', now() from generate_series($1::int, $2::int) n`, first, last)
}

// markPaid records the payments of all archived events but one.
func (s *shop) markPaid(except string) {
	s.Exec(`insert into efeito_aplicado select id || ':pay', id, 'pay', 'concluido', 'other'
		from evento_arquivado where id <> $1 on conflict do nothing`, except)
}

// TestP19_LongPast_Holds: whatever keeps version 5 unsettled holds version 101, although all between them are sent.
func TestP19_LongPast_Holds(t *testing.T) {
	t.Parallel()
	const (
		ledgerRow = `insert into efeito_aplicado (chave, evento_id, tipo_efeito, execucao_id, atualizado_em, estado, desfecho)
			select 'A5:pay', 'A5', 'pay', 'other', now() - interval '2 minutes', `
		uncertain = ledgerRow + `'incerto', null;`
		otherKeys = `insert into evento_arquivado select n, 'B' || n, 'other', 'B' || n, 1, '{}', now()
			from generate_series(1001, 3000) n;`
	)
	for name, cause := range map[string]string{
		"nothing":     ``,
		"reservation": ledgerRow + `'reservado', null`,
		"uncertain":   uncertain,
		"refusal":     ledgerRow + `'concluido', 'recusado'`,
		"unread":      `update reprocessamento_checkpoint set ultima_posicao = 4`,
		"gap":         `insert into ao_vivo_lacuna values ('ao-vivo', 5, 5)`,
		"failure":     `insert into reprocessamento_falha values ('ao-vivo', 5, 'A5', 'A', 'x')`,
		"queue": `insert into efeito_espera (execucao_id, posicao, chave, particao, tipo_efeito, motivo)
			values ('ao-vivo', 5, 'A5:pay', 0, 'pay', 'aguarda-decisao')`,
		"among many unread events": uncertain + otherKeys,
		"among many gaps": uncertain +
			`insert into ao_vivo_lacuna select 'ao-vivo', -n, -n from generate_series(1, 500) n`,
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t, true)
			s.addVersions(1, 100)
			s.markPaid("A5")
			s.addVersions(101, 101)
			s.Exec(`insert into reprocessamento_checkpoint values ('ao-vivo', 101, now() - interval '1 hour');` + cause)
			s.Run(s.queue(record.Apply, 101, 101, 1))
			if cause == "" {
				s.wantRequests("A101:pay")
				return
			}
			s.wantRequests("")
			behind := batchtest.Scan[int](s.Bench, `select atras_posicao from efeito_espera where chave = 'A101:pay'`)
			if behind != 5 {
				t.Errorf("it waits behind position %d, want 5", behind)
			}
		})
	}
}

// TestP19_LongPast_Simulation: what one partition has found out about a past counts for the others too, and for no
// other simulation.
func TestP19_LongPast_Simulation(t *testing.T) {
	s := newShop(t, true)
	s.addVersions(1, 100)
	s.markPaid("A5")
	s.inDoubt("A7:mail")
	s.addVersions(101, 116)
	wantEffects(t, s.Run(s.queue(record.Simulate, 101, 116, 16)), "pay",
		record.EffectCounters{Applied: 16, Blocked: 16, EarlierMissing: 16})
	wantEffects(t, s.Run(s.queue(record.Simulate, 5, 116, 16)), "pay",
		record.EffectCounters{Applied: 17, Registered: 95, Unknown: 95, Blocked: 16, LaterSent: 1})
}

// TestCost_LongPast: an apply does not read the settled past of a key, and a simulation not once for each partition.
func TestCost_LongPast(t *testing.T) {
	s := newShop(t, true)
	const past = 5000
	s.addVersions(1, past)
	s.markPaid("")
	s.addVersions(past+1, past+32)
	s.Exec(`analyze`)
	blocksOf := func(mode record.Mode, partitions int) int64 {
		id := s.queue(mode, past+1, past+32, partitions)
		return pgtest.Blocks(t, s.Pool, "efeito_aplicado", func() { s.WantState(s.Run(id), record.Done) })
	}
	// The partitions that begin together each read the past.
	whole, divided := blocksOf(record.Simulate, 1), blocksOf(record.Simulate, 32)
	if divided > 12*whole {
		t.Errorf("32 partitions read %d blocks of the ledger, and one reads %d", divided, whole)
	}
	if blocks := blocksOf(record.Apply, 1); blocks > past {
		t.Errorf("an apply reads %d blocks of the ledger, want fewer than the key's %d earlier events", blocks, past)
	}
}
