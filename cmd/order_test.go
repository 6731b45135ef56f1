package cmd

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

var orderKeys = flag.Int("order-keys", 60, "keys of TestP19_TwoHosts")

// witness is a provider that knows which version of each key must come next.
type witness struct {
	t      *testing.T
	faulty bool // it answers 429, and loses requests and answers
	// throttles makes it answer each tenth request with 429.
	throttles bool

	mu                         sync.Mutex
	last                       map[int]int
	delivered, throttled, lost int
}

func (w *witness) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	key, version := placeOf(r.Header.Get("Idempotency-Key"))
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.last[key] != version-1 {
		w.t.Errorf("key %d: a request for version %d after version %d was delivered", key, version, w.last[key])
	}
	dice := rand.IntN(100)
	if w.faulty && dice >= 98 || w.throttles && (w.delivered+w.throttled)%10 == 0 {
		w.throttled++
		out.Header().Set("Retry-After", "0.001")
		out.WriteHeader(http.StatusTooManyRequests)
		return
	}
	if !w.faulty || dice > 0 {
		w.last[key] = version
		w.delivered++
	}
	if w.faulty && dice <= 1 {
		w.lost++
		panic(http.ErrAbortHandler)
	}
}

func placeOf(effect string) (key, version int) {
	_, _ = fmt.Sscanf(effect, "k%d-%d:", &key, &version) // anything else is version 0, which is never next
	return key, version
}

func (w *witness) has(effect string) bool {
	key, version := placeOf(effect)
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.last[key] >= version
}

func (w *witness) count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.delivered
}

// orderedSite queues apply "a" over three versions of each key, at shuffled positions.
func orderedSite(t *testing.T, keys int, faulty bool, sequence string) (*site, *witness) {
	t.Helper()
	w := &witness{t: t, faulty: faulty, last: map[int]int{}}
	server := httptest.NewServer(w)
	t.Cleanup(server.Close)
	s := newSite(t, ledger.Keep, "not_sent_statuses = [429]\n[commission]\n"+sequence)
	s.configure(s.provider.URL, server.URL, `"5s"`, `"40s"`, `"15s"`, `"50s"`)
	s.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select row_number() over (order by md5(k || '-' || v)), 'k' || k || '-' || v, 'pedido.pago', 'P-' || k, v,
			'{"valorCentavos": 1000, "percentual": 5}', '2026-10-14'
		from generate_series(1, $1::int) k, generate_series(1, 3) v`, keys)
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", fmt.Sprintf("1:%d", 3*keys), "--apply",
		"--partitions", fmt.Sprint(min(2+keys/30, 32)))
	return s, w
}

// finishInOrder ends apply "a". It decides by the provider's records until nothing waits, without another replay.
func (s *site) finishInOrder(w *witness, keys int) {
	s.t.Helper()
	s.age()
	s.run("replay", "run", "a")
	books := ledger.New(s.pool, ledger.Options{})
	defer books.Close()
	const openSQL = `select (select count(*) from efeito_espera) + count(*) from efeito_aplicado where estado <> 'concluido'`
	s.waitUntil("nothing waits", func() bool {
		open, err := books.Uncertain(s.t.Context(), ledger.UncertainQuery{Limit: 10_000})
		s.must(err)
		for _, e := range open {
			d := ledger.Decision{Key: e.Key, Verdict: ledger.Resend, Note: "n", Seen: e.Version, Force: true}
			if w.has(e.Key) {
				d.Verdict = ledger.Confirm
			}
			_, err := books.Decide(s.t.Context(), d)
			s.must(err)
		}
		s.run("sweep")
		return s.int(openSQL) == 0
	})
	if n := w.count(); n != 3*keys {
		s.t.Errorf("%d deliveries, want %d", n, 3*keys)
	}
	s.wantAccount(3 * keys)
	if n := s.int(`select sum(cardinality(posicoes)) from reprocessamento_efeito`); n != 3*keys {
		s.t.Errorf("%d effects are listed, want %d", n, 3*keys)
	}
	s.want(exitDone, "verify")
}

func TestP19_Crash_EveryStep(t *testing.T) {
	t.Parallel()
	const keys = 10
	for step, hit := range map[string]int{
		failpoint.AfterReserve: 12, failpoint.AfterCall: 12, failpoint.AfterRecord: 12,
		failpoint.BeforeCheckpoint: 3, failpoint.AfterCheckpoint: 3, failpoint.BeforeWaited: 1,
	} {
		t.Run(step, func(t *testing.T) {
			wholeMatrixCase(t, step == failpoint.BeforeWaited)
			s, w := orderedSite(t, keys, false, "ordered = true")
			s.env = []string{fmt.Sprintf("REPRISE_FAILPOINT=%s:%d", step, hit)}
			if r := s.run("replay", "run", "a"); r.code != -1 {
				t.Fatalf("not killed: exit %d\n%s%s", r.code, r.out, r.errout)
			}
			s.env = nil
			s.wantSettledBehindCheckpoints()
			s.finishInOrder(w, keys)
		})
	}
}

// TestP19_TwoHosts: two runners share a replay and are killed three times, at a provider that does not deduplicate.
func TestP19_TwoHosts(t *testing.T) {
	wholeMatrixCase(t, false)
	keys := *orderKeys
	s, w := orderedSite(t, keys, true, "ordered = true")
	for round := 1; round <= 3; round++ {
		func() {
			for range 2 {
				host, _, _ := s.start("run")
				defer func() { _ = host.Process.Kill(); _ = host.Wait() }()
			}
			s.waitUntil("the hosts have sent their share", func() bool {
				return w.count() >= round*keys*3/4 || s.int(`select count(terminado_em) from reprocessamento`) > 0
			})
		}()
		s.age()
		// Nobody waits for the leases and jobs of the dead.
		s.exec(`update reprocessamento_particao set ocupada_ate = null where particao in (
			select particao from reprocessamento_particao for update skip locked)`)
		s.run("replay", "pause", "a")
		s.run("replay", "resume", "a")
	}
	s.finishInOrder(w, keys)
	t.Logf("%d deliveries, %d answers 429, %d requests or answers lost, %d decisions", w.count(), w.throttled, w.lost,
		s.int(`select count(*) from efeito_revisao`))
}

func TestP19_Review_ShowsWhatWaits(t *testing.T) {
	t.Parallel()
	s, w := orderedSite(t, 1, false, "ordered = true")
	const first = "k1-1:" + notify
	s.exec(`insert into efeito_aplicado values ($1, 'k1-1', $2, 'incerto', 'other')`, first, notify)
	for _, c := range []struct {
		code          int
		command, want string
	}{
		{exitPartial, "replay run a", "2 waiting"},
		{exitDone, "effects --outcome waiting --reason blocked --replay a", first},
		{exitDone, "review list", "BLOCKS"},
		{exitDone, "review list --json", `"Behind": 2`},
		{exitDone, "review show " + first, "wait for this one: 2"},
		{exitDone, "review decide " + first + " resend --force --note n", "waited for it: 2"},
	} {
		if r := s.want(c.code, strings.Fields(c.command)...); !strings.Contains(r.out, c.want) {
			t.Errorf("%s lacks %q:\n%s", c.command, c.want, r.out)
		}
	}
	if s.run("run", "--once"); w.count() != 3 {
		t.Errorf("%d deliveries after the decision", w.count())
	}
}
