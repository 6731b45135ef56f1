package clients

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/seedsql"
)

// TestP1_Conformance plays the promises with each kind of consumer. Each must also leave the rows of package ledger,
// step by step and column by column.
func TestP1_Conformance(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	target := asConsumer(t, b.Pool)
	conform(t, b, func(t *testing.T, way string) consumer { return start(t, way, target) })
}

func TestP2_Clients_DefaultWindow(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	target := asConsumer(t, b.Pool)
	for _, way := range append([]string{"go", "sql"}, languages...) {
		t.Run(way, func(t *testing.T) {
			s := newScene(t, *b, start(t, way, target))
			s.Policy.OnFailure = ledger.Release
			s.send(nil, applied, func() {
				s.want(`coalesce(deduplica_ate - criado_em between '23:59:00' and '24:01:00', false)`)
			})
		})
	}
}

func conform(t *testing.T, b *batchtest.Bench, start func(t *testing.T, way string) consumer) {
	traces := map[string][]string{}
	for _, way := range append([]string{"go", "sql"}, languages...) {
		t.Run(way, func(t *testing.T) {
			once := start(t, way)
			for name, play := range promises {
				t.Run(name, func(t *testing.T) {
					s := newScene(t, *b, once)
					play(s)
					if traces[name] == nil {
						traces[name] = s.trace
					}
					if diff := cmp.Diff(traces[name], s.trace); diff != "" {
						t.Errorf("-go +%s:\n%s", way, diff)
					}
				})
			}
		})
	}
}

var promises = map[string]func(*scene){
	"P1 once": func(s *scene) {
		s.send(nil, applied, s.rival(ledger.InFlight))
		s.skip(registered)
	},
	"P1 any key and content": func(s *scene) {
		s.EventID, s.Part = s.EventID+`:é'\`, "a b+c:~%/ç😀_.-"
		s.Content = json.RawMessage(`{"b":[1.5,{"z":null,"aa":[]},1e21,1e-7], "B":"<\u2028\b\u0001\u007f\\\"é", "😀":{}, "\uffee":true}`)
		s.send(nil, applied)
	},
	"P1 any error is ambiguous": func(s *scene) {
		s.send(errors.New("reset"), uncertain)
		s.anHour()
		s.skip(uncertain)
	},
	"P1 look-up": func(s *scene) {
		s.Policy.OnFailure = ledger.LookUp
		s.send(errSilence, uncertain)
		s.want(`consultar_em is not null`)
	},
	"P1 unsent begins anew": func(s *scene) {
		s.send(errNoRoute, pending)
		s.Exec(`update efeito_aplicado set contexto = '{"recipient": "outdated"}' where chave = $1`, s.Key())
		s.deduplicate()
		s.Content = json.RawMessage(`2`)
		s.send(nil, applied)
	},
	"P1 refused": func(s *scene) {
		s.send(errRefusal, refused)
		s.skip(registered)
		s.resend(nil)
		s.send(nil, applied)
	},
	"P1 abandoned keeps its policy": func(s *scene) {
		s.rival(ledger.Mine)()
		s.skip(pending)
		s.anHour()
		s.deduplicate()
		s.skip(review)
	},
	"P1 one resend, of what the person saw": func(s *scene) {
		s.send(errSilence, uncertain)
		s.anHour()
		s.resend(nil)
		seen := s.Content
		s.Content = json.RawMessage(`2`)
		s.skip(pending)
		s.Content = seen
		s.send(errNoRoute, pending)
		s.rival(ledger.Mine)()
		s.anHour()
		s.skip(review)
	},
	"P1 a copy": func(s *scene) {
		s.Exec(`update efeito_continuidade set banco = 1`)
		defer s.Exec(`update efeito_continuidade set banco = null`)
		s.skip(restored)
	},
	"P1 an older snapshot": func(s *scene) {
		s.Exec(`alter function efeito_continua rename to verdadeira;
			create function efeito_continua(bigint, int, out marca bigint, out vez int) language sql
				as 'select 1::bigint << 60, vez from public.efeito_continuidade'`)
		s.send(errNoRoute, pending)
		s.Exec(`drop function efeito_continua; alter function verdadeira rename to efeito_continua`)
		s.skip(restored)
		s.Exec(`select efeito_recupera(null, 'nothing was lost', '')`) // fails unless the consumer told the others
		s.send(nil, applied)
	},
	"P1 another environment": func(s *scene) {
		s.Exec(`insert into ambiente (nome) values ('staging')`)
		defer s.Exec(`delete from ambiente`)
		s.skip(elsewhere)
	},
	"P1 invalid": func(s *scene) {
		valid := s.Effect
		for _, spoil := range []func(){
			func() { s.EventID = "" },
			func() { s.EventID = strings.Repeat("é", 257) },
			func() { s.Kind = "a:b" },
			func() { s.Kind = "mail\n" },
			func() { s.Part = strings.Repeat("é", 85) },
			func() { s.Content = json.RawMessage(strings.Repeat("[", 514) + strings.Repeat("]", 514)) },
			func() { s.Policy.OnFailure = "again" },
			func() { s.Policy.CallTimeout = -time.Second },
			func() { s.Policy.CallTimeout = ledger.DefaultSweepAge - ledger.DefaultMargin },
			func() { s.Policy.Quarantine = time.Minute },
			func() { s.Policy.MaxAttempts = -1 },
			func() { s.Policy.DedupWindow = time.Hour },
			func() { s.Policy.OnFailure, s.Policy.DedupWindow = ledger.Release, time.Minute },
		} {
			s.Effect = valid
			spoil()
			s.skip(invalid)
		}
	},
	"P2 attempts": func(s *scene) {
		s.deduplicate()
		s.send(errSilence, pending)
		s.send(errSilence, pending)
		s.Policy.MaxAttempts = 2
		s.skip(review)
		s.Policy.MaxAttempts = 3
		s.send(errSilence, uncertain)
	},
	"P2 same content": func(s *scene) {
		s.deduplicate()
		s.send(errSilence, pending)
		s.Content = json.RawMessage(`2`)
		s.skip(review)
	},
	"P2 window ends before a retry": func(s *scene) {
		s.deduplicate()
		s.send(errSilence, pending)
		s.closeWindow()
		s.skip(review)
	},
	"P2 window ends in the call": func(s *scene) {
		s.deduplicate()
		s.send(errSilence, uncertain, s.closeWindow)
	},
	"P2 retries wait": func(s *scene) {
		s.deduplicate()
		for _, failure := range []*ledger.AmbiguousError{
			{Reason: "resposta-503", RetryAfter: 30 * time.Minute}, {Reason: ledger.ReasonOverlap},
		} {
			s.send(failure, pending)
			s.skip(pending)
			s.anHour()
		}
		s.send(nil, applied)
	},
	"P2 a refused retry proves nothing": func(s *scene) {
		s.deduplicate()
		s.send(errSilence, pending)
		s.anHour()
		s.send(errRefusal, uncertain)
	},
	"P2 after the original statements": func(s *scene) {
		s.Exec(seedsql.Reserve, s.Key(), s.EventID, s.Kind, ledger.Live, true)
		s.skip(pending)
		s.anHour()
		s.skip(review)
		s.deduplicate()
		s.send(nil, applied)
	},
	"P3 swept": func(s *scene) {
		s.send(nil, pending, s.sweep, s.rival(ledger.InFlight), s.anHour, s.sweep)
		s.want(`estado = 'incerto' and motivo = 'abandonada'`)
	},
	"P4 never forgotten": func(s *scene) {
		remove := func() { s.Exec(seedsql.GiveBack, s.Key()) }
		s.deduplicate()
		s.send(errSilence, pending, remove)
		s.send(errNoRoute, pending)
		remove()
		s.want(`pode_ter_saido and tentativas = 1`)
	},
	"P4 a lost reservation": func(s *scene) {
		s.send(nil, applied, func() {
			s.Exec(`set local session_replication_role = replica; delete from efeito_aplicado`)
		})
		s.skip(registered)
	},
	"P5 former owners": func(s *scene) {
		s.deduplicate()
		for i, failure := range []error{nil, errSilence, errRefusal, errNoRoute} {
			s.Part = strings.Repeat("x", i)
			s.send(failure, pending, s.anHour, s.rival(ledger.Mine))
			s.want(`estado = 'reservado' and not livre and tentativas = 2
				and exists (select from efeito_ocorrencia where chave = $1 and tipo = 'resposta-tardia')`)
		}
	},
	"P6 quarantine counts from the failure": func(s *scene) {
		s.Policy.Quarantine = 90 * time.Minute
		s.send(errSilence, uncertain, s.anHour)
		s.anHour()
		s.resend(ledger.ErrQuarantined)
		s.anHour()
		s.resend(nil)
		s.send(errRefusal, refused)
	},
}
