package clients

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/ledger"
)

var (
	errSilence = &ledger.AmbiguousError{Reason: "sem-resposta"}
	errRefusal = ledger.RefusedBy("sem-destinatario", json.RawMessage(`{"code":404}`))
	errNoRoute = &ledger.NotSentError{Err: errors.New("no route"), Wait: true}
)

var keep = ledger.Policy{OnFailure: ledger.Keep, CallTimeout: 2 * time.Minute, MaxAttempts: 3}

// scene is the life of one effect. A ledger in Go plays the rest of Reprise.
type scene struct {
	*batchtest.Bench
	ledger.Effect
	once    consumer
	reprise *ledger.Ledger
	calls   int
	trace   []string // attempts and rows, which must be the same for every consumer
}

func newScene(t *testing.T, b batchtest.Bench, once consumer) *scene {
	b.T, b.Ledger = t, ledger.Options{}
	return &scene{Bench: &b, once: once, reprise: b.Books(), Effect: ledger.Effect{
		EventID: t.Name(), Kind: "mail", Execution: ledger.Live, Content: json.RawMessage(`{"n":1}`), Policy: keep,
	}}
}

// rowSQL describes all columns of a row, and its log. Of times it keeps the distances that the policy determines.
const rowSQL = `
select concat((select jsonb_object_agg(k, case when k ~ '_(em|ate)$|^dono$' then to_jsonb(v <> 'null') else v end)
		from jsonb_each(to_jsonb(e) - 'chave' - 'evento_id') c(k, v)),
	array[reservada_ate - tentativa_em, case when dono is not null then quarentena_ate - tentativa_em end],
	deduplica_ate - criado_em = '24 hours',
	array(select tipo || coalesce(nullif(resposta, 'null')::text, '') from efeito_ocorrencia
		where chave = $1 and tipo <> 'decisao-recusada' order by id))
from (select) one left join efeito_aplicado e on chave = $1`

// send expects one call. The steps happen during it, and it ends with the failure.
func (s *scene) send(failure error, want string, meanwhile ...func()) {
	s.T.Helper()
	s.expect(want, 1, func(_ context.Context, a ledger.Attempt) (json.RawMessage, error) {
		s.calls++
		s.note(fmt.Sprint(strings.TrimPrefix(a.Key, s.EventID), a.Number, a.Overlaps, a.RefusedBefore))
		for _, step := range meanwhile {
			step()
		}
		return json.RawMessage(`{"recibo":1}`), failure
	})
}

// skip expects no call.
func (s *scene) skip(want string) {
	s.T.Helper()
	s.expect(want, 0, func(context.Context, ledger.Attempt) (json.RawMessage, error) {
		s.calls++
		return nil, nil
	})
}

func (s *scene) expect(want string, calls int, call ledger.Call) {
	s.T.Helper()
	s.calls = 0
	if got := s.once(s.Effect, call); got != want || s.calls != calls {
		s.T.Fatalf("%s after %d calls, want %s after %d", got, s.calls, want, calls)
	}
	s.note(want)
}

func (s *scene) note(step string) {
	s.trace = append(s.trace, step, batchtest.Scan[string](s.Bench, rowSQL, s.Key()))
}

func (s *scene) want(condition string) {
	s.T.Helper()
	if !batchtest.Scan[bool](s.Bench, `select `+condition+` from efeito_aplicado where chave = $1`, s.Key()) {
		s.T.Errorf("not %s: %s", condition, s.trace)
	}
}

func (s *scene) deduplicate() {
	s.Policy.OnFailure, s.Policy.DedupWindow = ledger.Release, 24*time.Hour
}

// anHour passes: leases and quarantines end, deduplication windows do not.
func (s *scene) anHour() {
	var set []string
	for column := range strings.FieldsSeq("criado_em atualizado_em tentativa_em reservada_ate quarentena_ate deduplica_ate") {
		set = append(set, fmt.Sprintf("%[1]s = %[1]s - interval '1 hour'", column))
	}
	s.Exec(`update efeito_aplicado set `+strings.Join(set, ", ")+` where chave = $1`, s.Key())
}

// closeWindow leaves less of the deduplication window than a call takes.
func (s *scene) closeWindow() {
	s.Exec(`update efeito_aplicado set deduplica_ate = now() + interval '2 minutes' where chave = $1`, s.Key())
}

// rival is another process that asks for the effect, and never reports.
func (s *scene) rival(want ledger.Standing) func() {
	return func() {
		if _, got, err := s.reprise.Reserve(s.T.Context(), s.Effect); got.Standing != want {
			s.T.Errorf("another process finds %+v (%v), want %s", got, err, want)
		}
	}
}

func (s *scene) sweep() {
	must(s.reprise.Sweep(s.T.Context(),
		ledger.SweepScope{Policies: map[string]ledger.Policy{s.Kind: s.Policy}, Keys: []string{s.Key()}}))
}

func (s *scene) resend(want error) {
	s.T.Helper()
	seen := batchtest.Scan[time.Time](s.Bench, `select atualizado_em from efeito_aplicado where chave = $1`, s.Key())
	_, err := s.reprise.Decide(s.T.Context(), ledger.Decision{Key: s.Key(), Verdict: ledger.Resend, Note: "n", Seen: seen})
	if !errors.Is(err, want) {
		s.T.Fatalf("decision: %v, want %v", err, want)
	}
}
