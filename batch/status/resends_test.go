package status_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/status"
)

func TestStatus_ResendsAndTheirSender(t *testing.T) {
	t.Parallel()
	const lastPass = `insert into passada (executor, inicios, intervalo, dispara, terminada_em)
		values ('a', array[now() - interval '%[1]s'], %[2]s, true, now() - interval '%[1]s')`
	for name, c := range map[string]struct {
		prepare, by, says string
		dueIn             time.Duration
	}{
		"nobody":    {`select`, "nobody", "and none is expected", 0},
		"runner":    {runnerUp, "runner", "or else for its next sweep, due at", time.Minute},
		"rhythm":    {fmt.Sprintf(lastPass, "1 hour", "'8 hours'"), "pass", "the next pass, due at", 7 * time.Hour},
		"late":      {fmt.Sprintf(lastPass, "9 hours", "'8 hours'"), "pass", "a pass that is late", -time.Hour},
		"no rhythm": {fmt.Sprintf(lastPass, "1 hour", "null"), "pass", "whose time is not known yet", 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			b.Exec(c.prepare)
			read := func() status.Status {
				now, err := status.Read(t.Context(), b.Pool, status.Query{Next: schedules})
				if err != nil {
					t.Fatal(err)
				}
				return now
			}
			before := read()
			// Of three effects, one was given back without a decision.
			b.Exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, execucao_id, estado, livre)
				select 'ev-' || i || ':x', 'ev-' || i, 'x', 'ao-vivo',
					case i when 3 then 'reservado' else 'incerto' end, i = 3
				from generate_series(1, 3) i`)
			b.Exec(`select efeito_decide(chave, 'reenviar', 'checked', atualizado_em, true, 'test', interval '0')
				from efeito_aplicado where estado = 'incerto'`)
			now := read()
			if before.Resends != nil || now.Resends == nil || kinds(now.Needs) != kinds(before.Needs) {
				t.Fatalf("before %+v, now %+v and %+v", before.Resends, now.Resends, now.Needs)
			}
			var dueIn time.Duration
			if now.Resends.At != nil {
				dueIn = now.Resends.At.Sub(now.At).Round(time.Minute)
			}
			if now.Resends.Count != 2 || now.Resends.By != c.by || dueIn != c.dueIn {
				t.Errorf("%+v, due in %s", now.Resends, dueIn)
			}
			at := slices.IndexFunc(now.Notes, func(f status.Finding) bool { return f.Kind == status.Resend })
			said := now.Notes[at].What.String()
			if !strings.HasPrefix(said, "2 decided resends wait for ") || !strings.Contains(said, c.says) {
				t.Errorf("it says %q", said)
			}
		})
	}
}
