package status_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/pgtest"
)

// schedules are one that sweeps and one that queues a replay a day, in a zone where it is noon.
func schedules(now time.Time) []record.NextFiring {
	noon := time.FixedZone("", int((12*time.Hour - now.Sub(now.UTC().Truncate(24*time.Hour))).Seconds()))
	return []record.NextFiring{
		{Task: "sweep", Next: now.Add(time.Minute), Sweeps: true},
		{Task: "nightly", Next: now.Add(time.Hour).In(noon)},
	}
}

const (
	runnerUp = `insert into executor (esquema, id, maquina, pid, papel, versao) values (9999, 'a', 'host-a', 1, 'run', 'v1')`
	effect   = `insert into efeito_aplicado (chave, evento_id, tipo_efeito, execucao_id, estado, motivo, desfecho, consultar_em, atualizado_em)
		select 'ev-' || i || ':x', 'ev-' || i, 'x', 'ao-vivo', %s, now() - interval '%s' from generate_series(1, 3) i`
	process = `insert into executor (esquema, id, maquina, pid, papel, versao, visto_em) values (9999, '%s', 'host-b', 2, '%s', '%s', now() - interval '%s')`
	slot    = `insert into agenda_disparo (tarefa, previsto_para, estado, executor, detalhe) values ('%s', date_trunc('second', now() - interval '%s'), '%s', 'a', 'why')`
	byHand  = `insert into agenda_disparo (tarefa, previsto_para, estado, executor)
		values ('nightly', date_trunc('second', now() - interval '%s') + interval '1.5 milliseconds', 'concluido', 'ana')`
)

// ended is a replay that ended so long ago.
func ended(state record.State, ago string, gaps int64, lacks ...message.Message) string {
	sum, _ := json.Marshal(record.Summary{Missing: lacks, GapCount: gaps})
	coded := "null"
	if c := query.MissingColumn(lacks); c != nil {
		coded = "'" + *c + "'"
	}
	return fmt.Sprintf(
		`insert into reprocessamento (id, manipulador, modo, estado, particoes, politica, resumo, resumo_msg, terminado_em)
		values ('fix-1', 'comissao', 'simular', '%s', 1, '{}', '%s', %s, now() - interval '%s')`,
		state,
		sum,
		coded,
		ago,
	)
}

// open is an unfinished replay with its reason for waiting.
func open(state record.State, waits message.Message) string {
	text, coded := waits.Columns()
	columns := "null, null"
	if text != nil {
		columns = fmt.Sprintf("'%s', '%s'", *text, *coded)
	}
	return fmt.Sprintf(
		`insert into reprocessamento (id, manipulador, modo, estado, particoes, politica, espera, espera_msg, iniciado_em, eventos)
		values ('fix-1', 'comissao', 'simular', '%s', 1, '{}', %s, now() - interval '2 hours', 100)`,
		state,
		columns,
	)
}

// TestStatus_EachFinding: each problem is reported once, and tasks for a person apart from others.
func TestStatus_EachFinding(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		is          []string // statements that make it so
		needs, note string
	}{
		"restored":  {is: []string{`select efeito_interrompe()`}, needs: "interrupted no-runner"},
		"all well":  {is: []string{runnerUp}},
		"no runner": {needs: "no-runner"},
		"dead runner, none instead": {
			is:    []string{fmt.Sprintf(process, "b", "run", "v1", "5 minutes")},
			needs: "no-runner", note: "process-gone",
		},
		"dead runner, another up": {
			is:   []string{runnerUp, fmt.Sprintf(process, "b", "run", "v1", "5 minutes")},
			note: "process-gone",
		},
		"dead live consumer": {
			is:    []string{runnerUp, fmt.Sprintf(process, "b", "live", "v1", "5 minutes")},
			needs: "process-gone",
		},
		"live consumer restarted": {
			is: []string{
				runnerUp, fmt.Sprintf(process, "b", "live", "v1", "5 minutes"),
				fmt.Sprintf(process, "c", "live", "v1", "1 second"),
			},
			note: "process-gone",
		},
		"two configurations": {is: []string{
			runnerUp, fmt.Sprintf(process, "b", "run", "v1", "1 second"),
			`update executor set significado = jsonb_build_object('comissao', jsonb_build_object('commission.divisor', id))`,
		}, needs: "settings"},
		"two versions": {is: []string{runnerUp, fmt.Sprintf(process, "b", "run", "v2", "1 second")}, needs: "versions"},

		"uncertain": {is: []string{
			runnerUp,
			fmt.Sprintf(effect, `'incerto', 'sem-resposta', null, null`, "3 days"),
		}, needs: "uncertain"},
		"uncertain, asked": {is: []string{
			runnerUp,
			fmt.Sprintf(effect, `'incerto', 'sem-resposta', null, now()`, "3 days"),
		}, note: "uncertain"},
		"refused": {is: []string{
			runnerUp,
			fmt.Sprintf(effect, `'concluido', null, 'recusado', null`, "3 hours"),
		}, needs: "refused"},
		"refused long ago": {is: []string{
			runnerUp,
			fmt.Sprintf(effect, `'concluido', null, 'recusado', null`, "3 days"),
		}, needs: "refused"},
		"reserved just now": {is: []string{
			runnerUp,
			fmt.Sprintf(effect, `'reservado', null, null, null`, "3 minutes"),
		}},
		"reserved for too long": {is: []string{
			runnerUp,
			fmt.Sprintf(effect, `'reservado', null, null, null`, "3 hours"),
		}, needs: "abandoned"},
		"live consumer's poison": {
			is:    []string{runnerUp, `insert into reprocessamento_falha values ('ao-vivo', 7, 'ev-7', 'P-7', 'x')`},
			needs: "live-poison",
		},

		"done": {is: []string{runnerUp, ended(record.Done, "3 hours", 0)}},
		"cancelled": {is: []string{
			runnerUp,
			ended(record.Cancelled, "3 hours", 0, message.Unfinished()),
		}},
		"failed": {
			is:    []string{runnerUp, ended(record.Failed, "3 hours", 0, message.Unfinished())},
			needs: "replay",
		},
		"partial for poison": {
			is:    []string{runnerUp, ended(record.Partial, "3 hours", 0, message.Poison(8))},
			needs: "replay",
		},
		"partial, only for effects": {is: []string{
			runnerUp,
			ended(record.Partial, "3 hours", 0, message.Uncertain(8)),
		}},
		"partial, then simulated again": {is: []string{
			runnerUp, ended(record.Partial, "3 hours", 0, message.Poison(8)),
			strings.Replace(ended(record.Done, "2 hours", 0), "fix-1", "fix-2", 1),
		}},
		"partial, then simulated with another handler": {
			is: []string{
				runnerUp, ended(record.Partial, "3 hours", 0, message.Poison(8)),
				strings.NewReplacer("fix-1", "fix-2", "comissao", "other").Replace(ended(record.Done, "2 hours", 0)),
			},
			needs: "replay",
		},
		"partial long ago": {is: []string{runnerUp, ended(record.Partial, "3 days", 0, message.Poison(8))}},
		"gaps":             {is: []string{runnerUp, ended(record.Done, "3 hours", 4)}, note: "gaps"},
		"paused":           {is: []string{runnerUp, open(record.Paused, message.Message{})}, needs: "paused"},
		"waits for its hours": {is: []string{
			runnerUp,
			open(record.Running, message.Provider("p", message.ClosedHours("08:00-20:00", time.UTC))),
		}},
		"waits for configuration": {
			is:    []string{runnerUp, open(record.Running, message.NoProvider("x", "p"))},
			needs: "waits",
		},

		"waits for a host": {is: []string{runnerUp, open(record.Running, message.NoHostMeans(nil))}, needs: "waits"},

		"missed sweep, made good": {is: []string{
			runnerUp, fmt.Sprintf(slot, "sweep", "3 hours", "perdido"),
			fmt.Sprintf(slot, "sweep", "2 hours", "concluido"),
		}},
		"missed sweep": {is: []string{
			runnerUp, fmt.Sprintf(slot, "sweep", "2 hours", "perdido"),
			fmt.Sprintf(slot, "sweep", "3 hours", "concluido"),
		}, needs: "slots"},
		"failed sweep": {
			is:    []string{runnerUp, fmt.Sprintf(slot, "sweep", "2 hours", "falhou")},
			needs: "slots",
		},
		"missed replay": {
			is: []string{
				runnerUp, fmt.Sprintf(slot, "nightly", "3 hours", "perdido"),
				fmt.Sprintf(slot, "nightly", "2 hours", "concluido"),
			},
			needs: "slots",
		},
		"missed replay, run by hand": {is: []string{
			runnerUp, fmt.Sprintf(slot, "nightly", "3 hours", "perdido"),
			fmt.Sprintf(byHand, "2 hours"),
		}},
		"missed replay, run by hand on the next day": {
			is: []string{
				runnerUp, fmt.Sprintf(slot, "nightly", "20 hours", "perdido"),
				fmt.Sprintf(byHand, "2 hours"),
			},
			needs: "slots",
		},
		"missed long ago": {is: []string{runnerUp, fmt.Sprintf(slot, "nightly", "3 days", "perdido")}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := batchtest.New(t)
			for _, statement := range c.is {
				b.Exec(statement)
			}
			s, err := status.Read(t.Context(), b.Pool, status.Query{Next: schedules})
			if err != nil {
				t.Fatal(err)
			}
			if got := kinds(s.Needs); got != c.needs {
				t.Errorf("needs a person: %q, want %q", got, c.needs)
			}
			if got := kinds(s.Notes); got != c.note {
				t.Errorf("good to know: %q, want %q", got, c.note)
			}
			if s.Well() != (c.needs == "") {
				t.Errorf("all is well: %v", s.Well())
			}
			for _, f := range slices.Concat(s.Needs, s.Notes) {
				if f.What.IsZero() || f.Command == "" || f.Count > 0 && f.Since == nil {
					t.Errorf("%+v", f)
				}
			}
		})
	}
}

func kinds(list []status.Finding) string {
	names := make([]string, len(list))
	for i, f := range list {
		names[i] = string(f.Kind)
	}
	return strings.Join(names, " ")
}

// TestStatus_Outcomes: a slot that queued a replay has the replay's result, and a missed slot has the command for today.
func TestStatus_Outcomes(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Exec(runnerUp)
	b.Exec(ended(record.Partial, "1 hour", 0, message.Poison(8)))
	for _, late := range []bool{false, true} {
		did := message.Queued("fix-1")
		if late {
			did = message.Late(did, time.Minute)
		}
		text, coded := did.Columns()
		b.Exec(`delete from agenda_disparo`)
		b.Exec(`insert into agenda_disparo (tarefa, previsto_para, estado, executor, detalhe, detalhe_msg)
			values ('nightly', now() - interval '2 hours', 'concluido', 'a', $1, $2)`, text, coded)
		s, err := status.Read(t.Context(), b.Pool, status.Query{Next: schedules})
		if err != nil || len(s.Fired) != 1 || s.Fired[0].State != message.Word(record.Partial) ||
			len(s.Newest) != 1 || s.Newest[0].Name != "fix-1" || len(s.Needs) != 1 || !s.Needs[0].Poison {
			t.Errorf("%+v, %+v, %+v, %v", s.Fired, s.Newest, s.Needs, err)
		}
	}
	for ago, command := range map[string]string{
		"3 hours": "schedule run nightly", "20 hours": "schedule list",
	} {
		b.Exec(`delete from agenda_disparo`)
		b.Exec(`delete from reprocessamento`)
		b.Exec(fmt.Sprintf(slot, "nightly", ago, "perdido"))
		s, err := status.Read(t.Context(), b.Pool, status.Query{Next: schedules})
		if err != nil || len(s.Needs) != 1 || s.Needs[0].Command != "reprise "+command {
			t.Errorf("%s ago: %+v, %v", ago, s.Needs, err)
		}
	}
}

// TestStatus_Stalled: a replay whose samples never rise is stalled.
func TestStatus_Stalled(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Exec(runnerUp)
	b.Exec(open(record.Running, message.Message{}))
	b.Exec(`update reprocessamento set planejado_em = now()`)
	b.Exec(`insert into reprocessamento_ritmo (execucao_id, em, geracao, etapa, feitos, total, efeitos)
		select 'fix-1', now() - i * interval '1 minute', 1, 'efeitos', 0, 100, 0 from generate_series(1, 30) i`)
	s, err := status.Read(t.Context(), b.Pool, status.Query{})
	if err != nil || kinds(s.Needs) != "stalled" {
		t.Errorf("%+v, %v", s.Needs, err)
	}
	b.Exec(`update reprocessamento set geracao = 2`) // it was resumed just now
	if s, err = status.Read(t.Context(), b.Pool, status.Query{}); err != nil || !s.Well() {
		t.Errorf("%+v, %v", s.Needs, err)
	}
}

// TestStatus_Troubled: a replay that waits for a failing provider needs a person; one that waits for sending hours does
// not.
func TestStatus_Troubled(t *testing.T) {
	t.Parallel()
	for needs, waits := range map[string]message.Message{
		"waits": message.Provider("p", message.Failing(50)),
		"":      message.Provider("p", message.ClosedHours("08:00-20:00", time.UTC)),
	} {
		b := batchtest.New(t)
		b.Exec(runnerUp)
		b.Exec(open(record.Running, waits))
		b.Exec(`update reprocessamento set planejado_em = now()`)
		sample := `insert into reprocessamento_ritmo (execucao_id, em, geracao, etapa, feitos, total, efeitos)
			select 'fix-1', now() - i * interval '1 minute', 1, 'efeitos', 0, 100, 0 from generate_series(%d, %d) i`
		b.Exec(fmt.Sprintf(sample, 1, 10))
		if s, err := status.Read(t.Context(), b.Pool, status.Query{}); err != nil || !s.Well() {
			t.Errorf("after ten minutes: %+v, %v", s.Needs, err)
		}
		b.Exec(fmt.Sprintf(sample, 11, 30))
		if s, err := status.Read(t.Context(), b.Pool, status.Query{}); err != nil || kinds(s.Needs) != needs {
			t.Errorf("%s: %+v, %v", waits, s.Needs, err)
		}
	}
}

// TestStatus_Cost: the cost does not grow with the tables.
func TestStatus_Cost(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Exec(runnerUp)
	cost := func(first, last int) int64 {
		for _, sql := range []string{
			`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, desfecho, atualizado_em)
			select 'ev-' || i || ':x', 'ev-' || i, 'x', 'concluido', 'ao-vivo', 'aplicado', 'epoch'
			from generate_series($1::int, $2::int) i`,
			`insert into reprocessamento (id, manipulador, modo, estado, particoes, politica, terminado_em)
			select 'r-' || i, 'comissao', 'simular', 'parcial', 1, '{}', 'epoch' from generate_series($1::int / 10, $2::int / 10) i`,
			`insert into agenda_disparo (tarefa, previsto_para, estado, executor)
			select 'sweep', 'epoch'::timestamptz + i * interval '1 minute', 'falhou', 'h' from generate_series($1::int, $2::int) i`,
		} {
			b.Exec(sql, first, last)
		}
		b.Exec(`vacuum analyze efeito_aplicado, reprocessamento, agenda_disparo`)
		b.Exec(`update executor set visto_em = now()`) // on a busy machine the inserts outlast a heartbeat
		look := func() {
			if s, err := status.Read(t.Context(), b.Pool, status.Query{Next: schedules}); err != nil || !s.Well() {
				t.Fatalf("%+v, %v", s.Needs, err)
			}
		}
		blocks := func() int64 { return pgtest.Blocks(t, b.Pool, "", look) }
		return min(blocks(), blocks(), blocks()) // a session with cold caches reads more
	}
	few, many := cost(10, 1999), cost(2000, 40_000)
	if many > few+20 {
		t.Errorf("%d blocks with a short history, %d with one twenty times as long", few, many)
	}
}

// TestStatus_NoRunner_SeenWithoutSchedules: a monitoring check has no schedules in its configuration, and finds out all
// the same that no process fires those of the runners.
func TestStatus_NoRunner_SeenWithoutSchedules(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	for _, c := range []struct{ is, needs string }{
		{`insert into agenda_disparo (tarefa, previsto_para, estado, executor)
			values ('nightly', date_trunc('hour', now()) + interval '1.5 milliseconds', 'concluido', 'ana')`, ""}, // by hand
		{`insert into agenda_disparo (tarefa, previsto_para, estado, executor)
			values ('nightly', date_trunc('hour', now()) - interval '1 day', 'concluido', 'a')`, "no-runner"},
		{runnerUp, ""},
	} {
		b.Exec(c.is)
		s, err := status.Read(t.Context(), b.Pool, status.Query{})
		if err != nil || kinds(s.Needs) != c.needs {
			t.Errorf("%q, want %q, %v", kinds(s.Needs), c.needs, err)
		}
	}
}
