package tui

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// What a night leaves in the database, by the time at which a person looks.
const (
	runnerSeen = `insert into executor (esquema, id, maquina, pid, papel, versao, iniciado_em, visto_em)
		values (9999, 'a', 'batch-1', 1, 'run', '1.4.0', now() - interval '3 days', now() - interval '%s')`
	running = `insert into reprocessamento (id, manipulador, modo, estado, particoes, politica, eventos, planejado_em,
			iniciado_em, atualizado_em, espera, espera_msg)
		values ('fix-14', 'comissao', 'aplicar', 'executando', 1, '{}', 48000, now() - interval '4 hours',
			now() - interval '4 hours', now() - interval '190 minutes', $1, $2)`
	partition = `insert into reprocessamento_particao (execucao_id, particao, ultima_posicao, posicao_de, posicao_ate, eventos, contadores,
			projetada_ate, projecao, atualizado_em)
		values ('fix-14', 0, 12000, 1, 48000, 48000, '{"Read": 12000}', 48000, '{"Read": 48000}',
			now() - interval '190 minutes')`
	standing = `insert into reprocessamento_ritmo (execucao_id, em, geracao, etapa, feitos, total, efeitos)
		select 'fix-14', now() - i * interval '1 minute', 1, 'efeitos', 12000, 48000, 0 from generate_series(1, 190) i`
	over = `insert into reprocessamento (id, manipulador, modo, estado, particoes, politica, resumo, resumo_msg, terminado_em)
		values ($1, 'comissao', 'aplicar', $2, 1, '{}', $3, $4, now() - interval '50 minutes')`
	// nightly is due at 02:30; half a minute is left for the time until the status is read.
	nightly = `insert into agenda_disparo (tarefa, previsto_para, estado, executor)
		values ('nightly', now() - interval '11 hours 32 minutes', $1, 'a')`
)

type night struct {
	exec func(sql string, args ...any)
}

func (n night) runner(seen string) { n.exec(fmt.Sprintf(runnerSeen, seen)) }

func (n night) running(waits message.Message) {
	text, coded := waits.Columns()
	n.exec(running, text, coded)
	n.exec(partition)
	n.exec(standing)
}

func (n night) ended(id string, state record.State, lacks ...message.Message) {
	sum := record.Summary{Events: 48_000, Missing: lacks}
	sum.Read = sum.Events
	raw, _ := json.Marshal(sum)
	n.exec(over, id, state, raw, query.MissingColumn(lacks))
}

// TestNight_Overview: the first screen shows the result of each of five nights, at 80×24 and in both languages. Its
// data is read from a database in that state, as by "reprise status".
func TestNight_Overview(t *testing.T) {
	t.Parallel()
	for name, leave := range map[string]func(n night){
		"good": func(n night) {
			n.runner("2 seconds")
			n.exec(nightly, "concluido")
			n.ended("fix-13", record.Done)
		},
		"no-runner": func(n night) {
			n.runner("190 minutes")
			n.running(message.Message{})
		},
		"provider-down": func(n night) {
			n.runner("2 seconds")
			n.exec(nightly, "concluido")
			n.running(message.Provider("notices", message.Failing(50)))
		},
		"poison": func(n night) {
			n.runner("2 seconds")
			n.exec(nightly, "concluido")
			n.ended("fix-13", record.Partial, message.Poison(8))
		},
		"missed-slot": func(n night) {
			n.runner("2 seconds")
			n.ended("fix-13", record.Done)
			n.exec(nightly, "perdido")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pool := pgtest.New(t)
			leave(night{exec: func(sql string, args ...any) {
				t.Helper()
				if _, err := pool.Exec(t.Context(), sql, args...); err != nil {
					t.Fatalf("%s: %v", sql, err)
				}
			}})
			s, err := status.Read(t.Context(), pool, status.Query{Next: func(now time.Time) []record.NextFiring {
				return []record.NextFiring{
					{Task: "sweep", Next: now.Add(4*time.Minute + 29*time.Second), Sweeps: true},
					{Task: "nightly", Next: now.Add(12*time.Hour + 27*time.Minute + 29*time.Second).In(zoneOfNoon(now))},
				}
			}})
			if err != nil {
				t.Fatal(err)
			}
			move(reflect.ValueOf(&s).Elem(), tuitest.Noon.Sub(s.At), map[any]bool{})
			for _, language := range []string{"en", "pt"} {
				r := newRig(t, rigOptions{
					night: true, Options: Options{Language: language},
					data: func(world *tuitest.Store) Data { return asleep{world, s} },
				})
				r.advance(time.Second)
				golden(t, "night-"+name+"-"+language, r.frame())
				r.seesNot("…") // nothing that needs a person is cut
			}
		})
	}
}

// asleep is a world after a night.
type asleep struct {
	*tuitest.Store
	status status.Status
}

func (a asleep) Status(context.Context) (status.Status, error) { return a.status, nil }

// move moves every instant in a value, so that a real database's night ends at the same time in each run.
func move(v reflect.Value, by time.Duration, moved map[any]bool) {
	switch is := v.Interface().(type) {
	case time.Time:
		v.Set(reflect.ValueOf(is.Add(by)))
		return
	case message.Message:
		v.Set(reflect.ValueOf(moveMessage(is, by)))
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() && !moved[v.Interface()] { // two may point to one instant
			moved[v.Interface()] = true
			move(v.Elem(), by, moved)
		}
	case reflect.Slice:
		for i := range v.Len() {
			move(v.Index(i), by, moved)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				move(v.Field(i), by, moved)
			}
		}
	default:
	}
}

// instants are the times in a stored message.
var instants = regexp.MustCompile(`\d{4}-\d\d-\d\dT[0-9:.]+Z`)

func moveMessage(m message.Message, by time.Duration) message.Message {
	text, coded := m.Columns()
	if coded == nil {
		return m
	}
	moved := func(s string) string {
		return instants.ReplaceAllStringFunc(s, func(s string) string {
			at, _ := time.Parse(time.RFC3339, s)
			return at.Add(by).Format(time.RFC3339)
		})
	}
	return message.Read(moved(*text), []byte(moved(*coded)))
}

// zoneOfNoon is a zone where the clock shows [tuitest.Noon], so that the night's slots are of the same day.
func zoneOfNoon(now time.Time) *time.Location {
	clock := func(t time.Time) int { return t.Hour()*3600 + t.Minute()*60 + t.Second() }
	return time.FixedZone("", clock(tuitest.Noon)-clock(now.UTC()))
}
