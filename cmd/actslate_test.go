package cmd

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"reprise.dev/reprise/ledger"
)

// TestP6_Provider_ActsAfterTimeout: a provider may process a request after its timeout, within the contract's limit.
// Until then decisions need force, even with a short sweep age.
func TestP6_Provider_ActsAfterTimeout(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	queued, act := context.WithCancel(t.Context())
	var delivered atomic.Int64
	provider := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		<-queued.Done() // on the provider's side, until after the client has gone
		delivered.Add(1)
	}))
	t.Cleanup(provider.Close)
	s.configure(s.provider.URL, provider.URL, `timeout = "5s"`, `timeout = "1s"`,
		`acts_within = "1s"`, `acts_within = "1h"`)
	s.archive(1)
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:1", "--apply")
	s.want(exitPartial, "replay", "run", "a")
	decideAfter := func(more string, code int) {
		t.Helper()
		s.exec(`update efeito_aplicado set atualizado_em = atualizado_em - $1::interval,
			tentativa_em = tentativa_em - $1::interval, reservada_ate = reservada_ate - $1::interval,
			quarentena_ate = quarentena_ate - $1::interval`, more)
		s.want(code, "review", "decide", effectKey(1), "resend", "--note", "nothing arrived")
	}
	decideAfter("0 minutes", exitRefused)
	decideAfter("55 minutes", exitRefused)
	act()
	s.waitUntil("the first request has acted", func() bool { return delivered.Load() == 1 })
	decideAfter("6 minutes", exitDone)
}
