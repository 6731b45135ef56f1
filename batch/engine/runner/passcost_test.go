package runner_test

import (
	"math"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/timetable"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/pgtest"
)

// nightsSQL write what the nights $1 to $2 before today leave behind, without any retention.
var nightsSQL = []string{
	`insert into evento_arquivado select 100000 - 2 * i, 'ev-' || i, 'pedido.pago', 'P-' || i, 1, '{}',
		now() - i * interval '72 minutes' from generate_series($2::int * 20 + 19, $1::int * 20, -1) i`,
	`insert into ao_vivo_lacuna select 'ao-vivo', 99999 - 2 * i, 99999 - 2 * i
		from generate_series($2::int * 20 + 19, $1::int * 20, -1) i`,
	`insert into efeito_aplicado select 'ev-' || i || ':x', 'ev-' || i, 'x', 'concluido', 'ao-vivo'
		from generate_series($2::int * 20 + 19, $1::int * 20, -1) i`,
	`insert into agenda_disparo (tarefa, previsto_para, estado, executor)
		select t, now() - n * interval '1 day', 'concluido', 'h'
		from generate_series($2::int, $1::int, -1) n, unnest('{nightly,sweep,morning}'::text[]) t`,
	`insert into reprocessamento (id, manipulador, modo, estado, particoes, politica, agenda, terminado_em, relatado_em)
		select 'n-' || n, 'comissao', 'simular', 'concluido', 16, '{}', 'nightly', now() - n * interval '1 day',
			now() - n * interval '1 day' from generate_series($2::int, $1::int, -1) n`,
	`insert into reprocessamento_particao (execucao_id, particao, ultima_posicao, concluida)
		select 'n-' || n, p, 1, true from generate_series($2::int, $1::int, -1) n, generate_series(0, 15) p`,
	`insert into reprocessamento_checkpoint select 'n-' || n, 1 from generate_series($2::int, $1::int, -1) n`,
	`insert into verificacao (execucao_id, agenda, dia, estado, julgada_em, revista_em)
		select 'n-' || n, 'nightly', now() - n * interval '1 day', 'em-ordem', 'epoch', 'epoch'
		from generate_series($2::int, $1::int, -1) n`,
	`insert into reprocessamento_falha (execucao_id, posicao, evento_id, pedido_id, motivo, encerrada_em)
		select 'ao-vivo', n, 'ev', 'P', 'x', now() from generate_series($2::int, $1::int, -1) n`,
}

// TestCost_IdlePassAndStatus: both read as many blocks after 1,000 nights as after 10, but for the depth of indexes.
func TestCost_IdlePassAndStatus(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Exec(`insert into reprocessamento_checkpoint values ('ao-vivo', 100000)`)
	nightly := daily("nightly", time.Hour)
	pass := func() {
		r := b.Runner()
		r.SendReports(new(failingOnce))
		if did, err := r.Pass(t.Context(), []timetable.Schedule{nightly}, 0); err != nil || len(did.Slots) > 0 {
			t.Fatalf("%+v, %v", did, err)
		}
	}
	look := func() {
		s, err := status.Read(t.Context(), b.Pool, status.Query{Next: func(now time.Time) []record.NextFiring {
			return []record.NextFiring{{Task: nightly.Name, Spec: nightly.Spec, Next: now.UTC()}}
		}})
		if err != nil || !s.Well() {
			t.Fatalf("%+v, %v", s.Needs, err)
		}
	}
	after := func(first, last int) [2]int64 {
		for _, sql := range nightsSQL {
			b.Exec(sql, first, last)
		}
		b.Exec(`vacuum analyze`)
		least := [2]int64{math.MaxInt64, math.MaxInt64} // polls and new connections only ever add to a count
		for i, f := range []func(){pass, look} {
			for range 5 {
				least[i] = min(least[i], pgtest.Blocks(t, b.Pool, "", f))
			}
		}
		return least
	}
	few, many := after(0, 9), after(10, 999)
	t.Logf("blocks of a pass and of the status: %d after 10 nights, %d after 1,000", few, many)
	if grown(few[0], many[0]) || grown(few[1], many[1]) {
		t.Error("the cost grows")
	}
}
