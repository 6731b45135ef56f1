package past_test

import (
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

// TestVerify_Window: a window has the applies and decisions since it began, and the whole archive has all.
func TestVerify_Window(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2, 3)
	b.Replay(record.Apply, 3)
	lastHour := batchtest.Window(time.Now().Unix()-3600, time.Now().Unix()+3600)
	const dateBack = `update efeito_aplicado set atualizado_em = atualizado_em - interval '1 day';`
	for _, step := range []struct {
		name, sql       string
		inWindow, inAll [2]int // the applies and the effects that are wrong
	}{
		{"all is right", `select`, [2]int{}, [2]int{}},
		{"the clock was behind", dateBack, [2]int{}, [2]int{}},
		{"a row is lost", `delete from efeito_aplicado where evento_id = 'ev-1'`, [2]int{1, 0}, [2]int{1, 0}},
		{
			"nobody has decided it",
			`update efeito_aplicado set desfecho = 'confirmado', atualizado_em = now() where evento_id = 'ev-2'`,
			[2]int{1, 1},
			[2]int{1, 1},
		},
		{
			"both are older",
			dateBack + `update reprocessamento set terminado_em = terminado_em - interval '1 day'`,
			[2]int{},
			[2]int{1, 1},
		},
		{
			"an old one may be sent again",
			`update efeito_aplicado set estado = 'reservado', desfecho = null, reenvio = true where evento_id = 'ev-3'`,
			[2]int{0, 1},
			[2]int{1, 2},
		},
		{
			"a decided one is gone",
			`select efeito_revisao_acrescenta('gone:x', 'confirmar', '', 'n', false, 'incerto', null, now())`,
			[2]int{0, 2},
			[2]int{1, 3},
		},
	} {
		if err := pgtest.Unguarded(t.Context(), b.Pool, step.sql); err != nil {
			t.Fatal(err)
		}
		for scope, want := range map[*record.Scope][2]int{&lastHour: step.inWindow, {}: step.inAll} {
			report, err := b.Verify(b.Handlers[record.Original], *scope)
			if got := [2]int{len(report.Runs), len(report.Settled)}; err != nil || got != want {
				t.Errorf("%s, from %v: got %v, %v; want %v", step.name, scope.From, got, err, want)
			}
		}
	}
}
