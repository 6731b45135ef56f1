package provider

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/provider/sentkey"
	"reprise.dev/reprise/ledger"
)

const keyPlaceholder = "{key}"

// LookUp asks the provider what it did with a key. It counts towards the rate limit. Only the answers named in the
// contract are definite; everything else, above all an outage, is [ledger.Unreachable]. An error means that the
// provider has no look-up, or that the context ended.
func (p *Provider) LookUp(ctx context.Context, key string) (ledger.LookUpAnswer, error) {
	w, ok := p.transport.(*web)
	if !ok || p.LookUpURL == "" {
		return ledger.LookUpAnswer{}, fmt.Errorf("look up %s: provider %s has no look_up_url", key, p.Name)
	}
	return w.lookUp(ctx, key, true)
}

// lookUp makes one request, and with renew a second one if the provider rejects the token.
func (w *web) lookUp(ctx context.Context, key string, renew bool) (ledger.LookUpAnswer, error) {
	if err := w.limits.waitForRate(ctx); err != nil {
		return unreachable(ctx, err)
	}
	asked, cancel := context.WithTimeout(ctx, w.Timeout)
	defer cancel()
	// This escaping is valid in a path and in a query.
	escaped := strings.ReplaceAll(url.QueryEscape(cmp.Or(sentkey.Of(ctx), w.SentKey(key))), "+", "%20")
	address := strings.ReplaceAll(w.LookUpURL, keyPlaceholder, escaped)
	request, err := http.NewRequestWithContext(anyTime(asked), http.MethodGet, address, nil)
	if err != nil {
		return ledger.LookUpAnswer{}, fmt.Errorf("look up %s: look_up_url is not a URL", key)
	}
	var mask secret.Mask
	if request.Header, mask, err = w.access.header(asked); err != nil {
		return unreachable(ctx, err)
	}
	request.Header.Del("Content-Type")
	response, err := w.client.RoundTrip(request)
	if err != nil {
		return unreachable(ctx, w.access.ofFailures.Error(mask.Error(err)))
	}
	defer func() { _ = response.Body.Close() }()
	answer, whole, err := readAtMost(w.longestAnswer(), response.Body)
	if err != nil {
		return unreachable(ctx, err)
	}
	r := reply{status: response.StatusCode, header: response.Header, body: answer, whole: whole}
	wait := w.holdOff(ctx, r, everybody)
	if w.tokenRejected(r) {
		w.access.tokens.forget(request.Header.Get(authorization))
		if renew && !wait {
			return w.lookUp(ctx, key, false)
		}
	}
	r.mask = mask
	r.kept = w.evidenceOf(withoutTokens(r, w.access.ofFailures))
	return ledger.LookUpAnswer{Verdict: w.verdict(r), Answer: w.withReceipt(r), Detail: "status " + response.Status}, nil
}

func unreachable(ctx context.Context, err error) (ledger.LookUpAnswer, error) {
	if errors.Is(ctx.Err(), context.Canceled) {
		return ledger.LookUpAnswer{}, ctx.Err()
	}
	return ledger.LookUpAnswer{Verdict: ledger.Unreachable, Detail: err.Error()}, nil
}
