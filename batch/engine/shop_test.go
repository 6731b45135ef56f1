package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/send"
	"reprise.dev/reprise/ledger"
)

// listing is a handler whose payloads list their effects, as "kind" or "kind~part".
type listing struct {
	orders
	ordered bool
	content int
}

func (listing) Name() string    { return record.Original }
func (listing) Kinds() []string { return []string{"pay", "mail", "sms"} }
func (h listing) Ordered() bool { return h.ordered }

func (h listing) Project(_ context.Context, events []replay.Event) ([]replay.Result, error) {
	return replay.Each(events, func(e replay.Event) (r replay.Result) {
		var list string
		if r.Err = json.Unmarshal(e.Payload, &list); list == "poison" {
			return replay.Result{Err: errors.New(list)}
		}
		for effect := range strings.FieldsSeq(list) {
			kind, part, _ := strings.Cut(effect, "~")
			r.Effects = append(r.Effects, replay.Wanted{Kind: kind, Part: part, Content: fmt.Append(nil, h.content)})
		}
		return r
	})
}

// shop has three kinds of effect at provider "p", and a provider "q" that it can close.
type shop struct {
	*batchtest.Bench
	closed atomic.Bool

	mu   sync.Mutex
	seen []string // keys of requests
}

func newShop(t *testing.T, ordered bool) *shop {
	t.Helper()
	t.Parallel()
	s := &shop{Bench: batchtest.NewWith(t, faultprovider.Options{KeepBodies: true},
		ledger.Policy{OnFailure: ledger.Keep, CallTimeout: 2 * time.Minute})}
	s.Ledger.SweepAge, s.Engine.Slice = time.Hour, time.Minute
	s.Config.RefusedStatuses, s.Config.NotSentStatuses = []int{422}, []int{503}
	s.Handlers[record.Original] = listing{ordered: ordered}
	s.Rules["pay"], s.Rules["mail"], s.Rules["sms"] = s.Rules[batchtest.Notify], s.Rules[batchtest.Notify],
		s.Rules[batchtest.Notify]
	s.Provider.OnRequest(func(key string) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.seen = append(s.seen, key)
	})
	return s
}

func (s *shop) rule(kind string, change func(*record.Rule)) {
	r := s.Rules[kind]
	change(&r)
	s.Rules[kind] = r
}

type closable struct {
	send.Provider
	closed *atomic.Bool
}

func (c closable) Acquire(ctx context.Context, holder string) (func(), error) {
	if c.closed.Load() {
		why := message.ClosedHours("08:00-20:00", time.UTC)
		return nil, &record.ClosedError{Why: why, Until: time.Now().Add(time.Hour)}
	}
	return c.Provider.Acquire(ctx, holder)
}

func (s *shop) host() *engine.Engine {
	e := s.HostOf(map[string]send.Provider{"p": s.Client(s.Config), "q": closable{s.Client(s.Config), &s.closed}})
	s.T.Cleanup(e.Wait)
	return e
}

// add appends events such as "A2 pay mail": version 2 of key A, with two effects.
func (s *shop) add(events ...string) {
	s.T.Helper()
	s.Exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select n + (select coalesce(max(posicao), 0) from evento_arquivado), left(e, 2), 'pedido.pago', left(e, 1),
			substr(e, 2, 1)::int, to_jsonb(substr(e, 4)), now()
		from unnest($1::text[]) with ordinality u(e, n)`, events)
}

func (s *shop) queue(mode record.Mode, first, last int64, partitions int) string {
	return s.QueueWith(record.Request{Mode: mode, Scope: batchtest.Positions(first, last), Partitions: partitions})
}

// start works a replay in the background.
func (s *shop) start(id string) (ended func() record.Replay) {
	var running sync.WaitGroup
	var r record.Replay
	runner := s.RunnerOf(s.host())
	running.Go(func() {
		var err error
		if r, err = runner.Replay(s.T.Context(), id, nil); err != nil {
			s.T.Error(err)
		}
	})
	s.T.Cleanup(running.Wait)
	return func() record.Replay { running.Wait(); return r }
}

// live works the live consumer until so many effects wait, none of them for a call or for its turn.
func (s *shop) live(waiting int) {
	s.T.Helper()
	f := follower{must(s.host().Follow(s.T.Context(), s.Handlers[record.Original], new(int64))), s.Bench}
	for end := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		if f.catchUp(); batchtest.Scan[bool](s.Bench, `
			select count(*) = $1 and count(*) filter (where motivo in ('em-andamento', 'aguarda-anterior')) = 0
			from efeito_espera where execucao_id = 'ao-vivo'`, waiting) {
			return
		}
		if time.Now().After(end) {
			s.T.Fatalf("want %d waiting, have: %s", waiting, s.waiting())
		}
	}
}

// waiting lists the effects that wait, a page of two at a time.
func (s *shop) waiting() string {
	var keys []string
	for q := (query.Effects{Outcome: "waiting", Limit: 2}); ; {
		page := must(s.Store().Effects(s.T.Context(), q))
		if len(page) == 0 {
			return strings.Join(keys, " ")
		}
		for _, e := range page {
			keys, q.After = append(keys, e.Key), &e
		}
	}
}

func (s *shop) wantWaiting(want string) {
	s.T.Helper()
	if got := s.waiting(); got != want {
		s.T.Fatalf("waiting: %q, want %q", got, want)
	}
}

// wantRequests compares all requests so far, by key and then in the order of their arrival.
func (s *shop) wantRequests(want string) {
	s.T.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	slices.SortStableFunc(s.seen, func(a, b string) int { return int(a[0]) - int(b[0]) })
	if got := strings.Join(s.seen, " "); got != want {
		s.T.Fatalf("requests: %q, want %q", got, want)
	}
}

// decide checks how many effects wait behind one, and decides about it.
func (s *shop) decide(key string, behind int64, v ledger.Verdict) error {
	s.T.Helper()
	if got := must(s.Store().Thread(s.T.Context(), s.Books(), key)).Behind; got != behind {
		s.T.Errorf("%d effects wait behind %s, want %d", got, key, behind)
	}
	_, err := s.Store().Decide(s.T.Context(), s.Books(), ledger.Decision{
		Key: key, Verdict: v, Note: "n", Force: true,
		Seen: batchtest.Scan[time.Time](s.Bench, `select atualizado_em from efeito_aplicado where chave = $1`, key),
	})
	return err
}

func (s *shop) must(err error) {
	s.T.Helper()
	if err != nil {
		s.T.Fatal(err)
	}
}

func checkpointOf(b *batchtest.Bench, id string) int64 {
	return batchtest.Scan[int64](b, `select ultima_posicao from reprocessamento_checkpoint where execucao_id = $1`, id)
}
