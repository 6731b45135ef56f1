package provider

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/ledger"
)

func TestP8_KnownKey_IsNotAlwaysADelivery(t *testing.T) {
	url := serve(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusConflict) })
	for _, c := range []Config{{URL: url, DoneStatuses: []int{409}}, {URL: url, Answer: `{receipt: true}`}} {
		p, a := open(t, c), attempt
		a.Number = 2
		if _, err := p.Call(t.Context(), "k", a); err != nil {
			t.Error(err)
		}
		a.Overlaps = true
		_, err := p.Call(t.Context(), "k", a)
		wantAmbiguous(t, err, ledger.ReasonOverlap)
		a.Overlaps, a.RefusedBefore = false, true
		_, err = p.Call(t.Context(), "k", a)
		wantAmbiguous(t, err, "resposta-409")
	}
}

func TestRetries_SpreadOverMinutes(t *testing.T) {
	c := Default()
	c.URL = serve(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusInternalServerError) })
	c.ActsWithin, c.Timeout = time.Hour, time.Minute
	p := open(t, c)
	for i, want := range []string{"4.6875s", "18.75s", "1m15s", "5m0s", "5m0s"} {
		_, err := p.Call(t.Context(), "k", ledger.Attempt{Key: attempt.Key, Number: i + 1})
		var a *ledger.AmbiguousError
		if !errors.As(err, &a) || a.RetryAfter.String() != want {
			t.Errorf("attempt %d: %#v, want a wait of %s", i+1, err, want)
		}
	}
}

func TestKey_Digest(t *testing.T) {
	const digest = "40cd00654e72069eccadedb88e7c8985" // by sha256sum
	e := ledger.Effect{EventID: "https://shop.example/orders#17", Kind: "notificar-vendedor", Content: attempt.Content}
	got := make(chan string, 2)
	url := serve(t, func(_ http.ResponseWriter, r *http.Request) {
		got <- strings.TrimSpace(r.URL.Path + " " + r.Header.Get("Idempotency-Key") + " " + r.Header.Get("Webhook-Id"))
	})
	c := Config{URL: url, KeyMaxLength: 45, LookUpURL: url + "/ask/{key}", LookUpProof: anything}
	_, tried := c.Asked(t.Context(), e)
	for _, err := range []error{tried, open(t, c).Check(t.Context(), e)} {
		if !strings.Contains(fmt.Sprint(err), "49 bytes, and the provider takes 45") {
			t.Errorf("a long key: %v", err)
		}
	}
	c.Request, c.SigningKeys = `{path: "/cob/\(.key)"}`, []secret.Ref{fileOf(t, []byte("c2VjcmV0"))}
	plain := c.Deduplicator()
	if c.KeyDigest = true; c.Deduplicator() == plain {
		t.Error("a retry may change the form of its key")
	}
	p := open(t, c)
	_, sent := p.Call(t.Context(), e.Kind, ledger.Attempt{Key: e.Key(), Content: e.Content})
	_, asked := p.LookUp(t.Context(), e.Key())
	if err := errors.Join(p.Check(t.Context(), e), sent, asked); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"/cob/" + digest + " " + digest + " " + digest, "/ask/" + digest} {
		if request := <-got; request != want {
			t.Errorf("%s, want %s", request, want)
		}
	}
}

func TestContract_KeysAndTokens(t *testing.T) {
	for want, c := range map[string]Config{
		"key_max_length = -1":        {KeyMaxLength: -1},
		"a digest has 32":            {KeyMaxLength: 31, KeyDigest: true},
		"it needs token_url":         {TokenParams: map[string]string{"audience": "a"}},
		"token_params.client_secret": {TokenParams: map[string]string{"client_secret": "a"}},
	} {
		if said := fmt.Sprint(c.Problems("p")); !strings.Contains(said, want) {
			t.Errorf("no %q in %s", want, said)
		}
	}
}

// The token has no stated end: only a 401 tells of it.
func TestToken_RenewedEverywhere(t *testing.T) {
	const calls = 4
	var valid, fetched, rejected atomic.Int64
	together := make(chan struct{})
	url := serve(t, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/token" && r.FormValue("audience") == "a&b":
			fetched.Add(1)
			w.Header().Set(contentType, "application/json")
			fmt.Fprintf(w, `{"access_token":"t0k3n-%d"}`, valid.Load())
		case r.URL.Path == "/token":
			w.WriteHeader(http.StatusForbidden)
		case r.Header.Get(authorization) != fmt.Sprint("Bearer t0k3n-", valid.Load()):
			if rejected.Add(1) == calls {
				close(together)
			}
			<-together
			w.WriteHeader(http.StatusUnauthorized)
		}
	})
	p := open(t, Config{
		URL: url, TokenURL: url + "/token", ClientID: fileOf(t, []byte("id")), ClientSecret: fileOf(t, []byte("s3cret")),
		TokenParams: map[string]string{"audience": "a&b"}, LookUpURL: url + "/{key}", LookUpProof: anything,
		BreakerAfter: 2,
	})
	call := func() error {
		_, err := p.Call(t.Context(), "k", attempt)
		return err
	}
	if err := call(); err != nil {
		t.Fatal(err)
	}
	valid.Add(1)
	var group sync.WaitGroup
	errs := make([]error, calls)
	for i := range errs {
		group.Go(func() { errs[i] = call() })
	}
	group.Wait()
	for _, err := range errs {
		wantNotSent(t, err)
	}
	if err := call(); err != nil {
		t.Fatal(err)
	}
	valid.Add(1)
	if a, err := p.LookUp(t.Context(), attempt.Key); err != nil || a.Verdict != ledger.Found || fetched.Load() != 3 {
		t.Errorf("%+v, %v, with %d tokens", a, err, fetched.Load())
	}
}

// woken is a context just after a freeze: its deadline is over, and its timer has not fired yet.
type woken struct{ context.Context }

func (woken) Deadline() (time.Time, bool) { return time.Now().Add(-time.Second), true }

func TestP6_Freeze_NothingIsWrittenLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var requests atomic.Int64
		c := Config{Timeout: idleTimeout / 4, LookUpURL: nobody + "/{key}", LookUpProof: anything}
		p := openPiped(t, c, func(_ http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body)
			requests.Add(1)
		})
		for range 2 { // on a new connection, then on a used one
			_, err := p.Call(woken{t.Context()}, "k", attempt)
			wantNotSent(t, err)
			if _, err := p.Call(t.Context(), "k", attempt); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(2 * c.Timeout) // the connection outlives the deadline of its last call
		if a, err := p.LookUp(t.Context(), "k"); err != nil || a.Verdict != ledger.Found || requests.Load() != 3 {
			t.Errorf("%+v, %v, after %d requests", a, err, requests.Load())
		}
	})
}
