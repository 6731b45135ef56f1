package provider

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"
	"golang.org/x/sync/singleflight"

	"reprise.dev/reprise/batch/base/secret"
)

// tokens fetches OAuth 2.0 tokens, one request at a time. A request for a token may be repeated, because it delivers
// nothing; without a token no effect is sent.
type tokens struct {
	url     string
	scopes  []string
	params  url.Values
	id      *secret.Value
	secret  *secret.Value
	timeout time.Duration
	client  *http.Client

	valid   atomic.Pointer[oauth2.Token]
	request singleflight.Group
}

func (c Config) newTokens(transport *http.Transport) *tokens {
	if c.TokenURL == "" {
		return nil
	}
	params := url.Values{}
	for name, value := range c.TokenParams {
		params.Set(name, value)
	}
	return &tokens{
		url: c.TokenURL, scopes: c.Scopes, id: secret.NewValue(c.ClientID), secret: secret.NewValue(c.ClientSecret),
		timeout: c.Timeout, params: params,
		client: &http.Client{
			Transport:     transport,
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	}
}

// now returns the value of the Authorization header.
func (t *tokens) now(ctx context.Context) (string, error) {
	if token := t.valid.Load(); token.Valid() {
		return token.Type() + " " + token.AccessToken, nil
	}
	select {
	case <-ctx.Done():
		return "", ctx.Err()
	case got := <-t.request.DoChan("", func() (any, error) { return t.fetch(context.WithoutCancel(ctx)) }):
		if got.Err != nil {
			return "", got.Err
		}
		token := got.Val.(*oauth2.Token)
		return token.Type() + " " + token.AccessToken, nil
	}
}

func (t *tokens) fetch(ctx context.Context) (*oauth2.Token, error) {
	ctx, cancel := context.WithTimeout(context.WithValue(ctx, oauth2.HTTPClient, t.client), t.timeout)
	defer cancel()
	id, err := t.id.Text()
	if err != nil {
		return nil, fmt.Errorf("client_id: %w", err)
	}
	password, err := t.secret.Text()
	if err != nil {
		return nil, fmt.Errorf("client_secret: %w", err)
	}
	config := clientcredentials.Config{
		ClientID: id, ClientSecret: password, TokenURL: t.url, Scopes: t.scopes, EndpointParams: t.params,
	}
	token, err := config.Token(anyTime(ctx))
	if err != nil {
		keys, suspects := secretsInURLs(t.url)
		mask := secret.NewMask(slices.Concat(keys, suspects, []string{password})...)
		return nil, fmt.Errorf("fetch a token: %w", mask.Error(err))
	}
	t.valid.Store(token)
	return token, nil
}

// forget drops the token of a rejected request, so that the next one fetches another. It returns false if another
// request has done so already.
func (t *tokens) forget(sent string) bool {
	token := t.valid.Load()
	return token != nil && sent == token.Type()+" "+token.AccessToken && t.valid.CompareAndSwap(token, nil)
}

// tokenRejected reports whether the provider turned a request away for its token, before any processing.
func (w *web) tokenRejected(r reply) bool {
	return w.access.tokens != nil && r.status == http.StatusUnauthorized
}

// onceForToken keeps further rejections of one token from the circuit breaker: an expiry meets all calls in flight.
func onceForToken(rejection error, first bool) error {
	if first {
		return rejection
	}
	return blamedError{error: rejection, blame: ofNobody}
}
