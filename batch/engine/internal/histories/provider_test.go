package histories_test

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	client "reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

type answer string

const (
	ok       answer = "ok"
	notSent  answer = "429"
	refused  answer = "refused"
	acted    answer = "ambiguous, acted"
	notActed answer = "ambiguous, not acted"
)

func (a answer) ambiguous() bool { return a == acted || a == notActed }

// climates are the answers among which the provider chooses during a step.
var climates = [][]answer{
	{ok},
	{ok},
	{ok},
	{notSent},
	{ok, notSent},
	{ok, refused},
	{ok, acted, notActed},
	{ok, ok, ok, notSent, refused, acted, notActed},
}

// weather decides answers by key and attempt, so that the order of concurrent calls does not matter.
type weather int

func (w weather) answer(key string, attempt int) answer {
	climate := climates[int(w)%len(climates)]
	return climate[int(sha256.Sum256(fmt.Append(nil, w, key, attempt))[0])%len(climate)]
}

// isOutage reports whether the provider is down, so that the effects of other handlers have opened its breaker. Few
// histories have enough effects ready at once to open it themselves.
func (w weather) isOutage() bool {
	return slices.Equal(climates[int(w)%len(climates)], []answer{notSent}) && int(w)/len(climates)%2 == 1
}

// Amounts that are none.
const (
	nothing = -1 // no effect stands, or should
	unknown = -2
)

// outsider is the system that sent effects before there was a ledger.
const outsider = "outsider"

// request is what the provider received, with the circumstances that a later verdict about order needs.
type request struct {
	thread
	name, sort   string // the effect's own key and kind, also of a correction
	amount, told int
	answer       answer
	delivered    bool // the provider acted on this very request
	by           string

	at       int
	passed   time.Duration
	version  int  // of the key's state
	reviewed bool // a reviewer had allowed it
}

func (r *request) String() string {
	text := fmt.Sprint(r.amount)
	if r.sort == fix || r.sort == void {
		text = strings.NewReplacer("-1", "nothing", "-2", "unknown").Replace(fmt.Sprintf("(%d to %d)", r.told, r.amount))
	}
	return fmt.Sprintf("%s %s by %s: %s", r.name, text, r.by, r.answer)
}

func readAmount(content json.RawMessage) int {
	var a amount
	switch {
	case string(content) == "null":
		return nothing
	case json.Unmarshal(content, &a) != nil:
		return unknown
	}
	return a.N
}

// threadOf reads a key such as "A1:pay~x" or "A1:fix~x.2".
func (w *world) threadOf(key string) (t thread, kind string) {
	id, rest, _ := strings.Cut(key, ":")
	kind, t.part, _ = strings.Cut(rest, "~")
	t.event, t.kind = w.events[slices.IndexFunc(w.events, func(e *event) bool { return e.id == id })], kind
	if kind == fix || kind == void {
		t.kind, t.part = pay, strings.TrimRight(t.part, ".0123456789")
	}
	return t, kind
}

// delivery returns the first request of a key on which the provider acted, or nil.
func (w *world) delivery(key string) *request {
	for _, r := range w.requests {
		if r.name == key && r.delivered {
			return r
		}
	}
	return nil
}

// putsOff reports whether the provider turns every request of a key away, in any weather.
func (w *world) putsOff(key string) bool { return w.putOff && strings.HasPrefix(key, "A2:"+pay) }

// breakerAfter is one more than the payments of an event.
const breakerAfter = 3

// provider is the product's client, with its breaker, of a provider that counts and judges in the test's own process.
type provider struct {
	*client.Provider
	*world
	failed map[string]bool // keys that the process has seen fail or refused
}

func (w *world) newProvider() *provider {
	p := &provider{world: w, failed: map[string]bool{}}
	contract := client.Config{
		Name: "p", Transport: "world", Transports: map[string]client.Transport{"world": p.answer}, Sharers: 1,
		BreakerAfter: breakerAfter, BreakerWait: time.Hour,
	}
	if w.statement {
		contract.Transport, contract.Statement = "", bookStatement
	}
	p.Provider = must(client.New(contract))
	for i := 0; !w.statement && w.weather.isOutage() && i < breakerAfter; i++ {
		var other ledger.Attempt
		other.Key = fmt.Sprint(outsider, i)
		_, err := p.Call(w.ctx, outsider, other)
		p.failed[other.Key] = err != nil
	}
	return p
}

func (p *provider) Acquire(ctx context.Context, holder string) (func(), error) {
	release, err := p.Provider.Acquire(ctx, holder)
	if errors.As(err, new(*record.ClosedError)) {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.meet("closed provider"); len(p.failed) < breakerAfter {
			p.fail("closed by few effects", "%v: %v", p.failed, err)
		}
	}
	return release, err
}

func (p *provider) LookUp(_ context.Context, key string) (ledger.LookUpAnswer, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.meet("look-up")
	if p.delivery(key) == nil {
		return ledger.LookUpAnswer{Verdict: ledger.NotFound}, nil
	}
	k := p.known[key]
	k.settled = true
	p.known[key] = k
	p.say("    look-up finds %s", key)
	return ledger.LookUpAnswer{Verdict: ledger.Found}, nil
}

func (p *provider) answer(ctx context.Context, _ string, a ledger.Attempt) (json.RawMessage, error) {
	if strings.HasPrefix(a.Key, outsider) {
		return nil, &ledger.NotSentError{Err: errors.New("connection refused")}
	}
	// A request does not say on whose behalf it comes, but its reservation does.
	var by string
	err := p.pools["owner"].QueryRow(ctx, `select execucao_id from efeito_aplicado where chave = $1`, a.Key).Scan(&by)
	r := p.receive(a, by, err)
	time.Sleep(time.Millisecond) // on the test's clock: until everything that can leave beside it has left
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.flying, r)
	if r.answer != ok {
		p.failed[a.Key] = true
	}
	switch r.answer {
	case ok:
		return json.RawMessage(`{"id":"receipt"}`), nil
	case notSent:
		return nil, &ledger.NotSentError{Err: errors.New("429"), Wait: !p.putsOff(a.Key)}
	case refused:
		return nil, ledger.RefusedBy("resposta-422", nil)
	}
	return nil, &ledger.AmbiguousError{Reason: "sem-resposta"}
}

// nextAnswer returns the answer to the next request of a key.
func (w *world) nextAnswer(key string) answer {
	attempt := 0
	for _, earlier := range w.requests {
		if earlier.name == key {
			attempt++
		}
	}
	switch drawn := w.weather.answer(key, attempt); {
	case w.putsOff(key), w.statement && drawn == notActed:
		return notSent
	case w.statement && drawn == acted:
		return ok
	default:
		return drawn
	}
}

func (w *world) receive(a ledger.Attempt, by string, unreserved error) *request {
	w.mu.Lock()
	defer w.mu.Unlock()
	k := w.known[a.Key]
	r := &request{
		name: a.Key, by: by, amount: readAmount(a.Content), at: w.now(), passed: w.passed,
		reviewed: k.resend > 0,
	}
	r.thread, r.sort = w.threadOf(a.Key)
	r.version = w.versions[r.key]
	if r.sort != r.kind {
		var body struct{ Told, True json.RawMessage }
		_ = json.Unmarshal(a.Content, &body) // the oracle refuses the amounts of a malformed one
		r.told, r.amount = readAmount(body.Told), readAmount(body.True)
	}
	r.answer = w.nextAnswer(r.name)
	r.delivered = (r.answer == ok || r.answer == acted) && !(w.deduplicates() && w.delivery(r.name) != nil)
	w.say("    > %s", r)
	if unreserved != nil {
		w.fail("unreserved", "%s: %v", r.name, unreserved)
	}
	w.judge(r, k, a.Context)
	w.meetRequest(r, k)

	if run, found := w.runs[by]; found && k.last == nil && !r.reviewed {
		run.begun++
		w.runs[by] = run
	}
	// Neither a 429 nor a refusal says anything about an earlier attempt that is still in doubt.
	if inDoubt := k.last != nil && k.last.answer.ambiguous(); !inDoubt || r.answer == ok || r.answer.ambiguous() {
		k.last = r
	}
	k.settled, k.allowed = r.answer == ok, k.allowed && r.answer == notSent
	w.known[r.name], w.flying[r], w.requests = k, true, append(w.requests, r)
	return r
}
