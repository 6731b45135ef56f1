package provider

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/schema/bilingual"
)

// access holds this host's credentials for the provider: headers, signing keys, and an OAuth token.
type access struct {
	headers headers
	signing []*secret.Value
	tokens  *tokens // nil: none
	mask    atomic.Pointer[knownMask]
	// urlKeys are secrets too. ofFailures also has the other parts of a URL that may be one.
	urlKeys    []string
	ofFailures secret.Mask
}

// knownMask is the mask for the most recently used secrets.
type knownMask struct {
	secrets []string
	secret.Mask
}

func (c Config) newAccess(transport *http.Transport) (*access, error) {
	headers, err := c.newHeaders()
	if err != nil {
		return nil, err
	}
	keys, suspects := secretsInURLs(c.URL, c.LookUpURL)
	a := &access{
		headers: headers, tokens: c.newTokens(transport),
		urlKeys: keys, ofFailures: secret.NewMask(slices.Concat(keys, suspects)...),
	}
	for _, ref := range c.SigningKeys {
		if recipient.ColumnOf(string(ref)) == "" {
			a.signing = append(a.signing, secret.NewValue(ref))
		}
	}
	return a, a.sign(http.Header{}, "", request{})
}

// header returns the headers of a new request, and a mask that removes their secrets from the answer. ofRow are
// the secrets that the request brings along.
func (a *access) header(ctx context.Context, ofRow ...string) (http.Header, secret.Mask, error) {
	header, secrets, err := a.headers.now()
	if err == nil && a.tokens != nil {
		var token string
		if token, err = a.tokens.now(ctx); err == nil {
			header.Set(authorization, token)
			secrets = append(secrets, token)
		}
	}
	return header, a.maskOf(slices.Concat(secrets, a.urlKeys, ofRow)), err
}

// withoutTokens returns a failure without any value that may be a secret, such as a part of the URL.
// A success keeps those, because such a value may as well be the id of an account, which later steps read.
func withoutTokens(r reply, ofFailures secret.Mask) reply {
	masked := ofFailures.In(r.body)
	if !bytes.Equal(masked, r.body) && (!r.succeeded() || saysNo(r)) {
		r.body = storable(masked)
	}
	return r
}

func (a *access) maskOf(secrets []string) secret.Mask {
	known := a.mask.Load()
	if known == nil || !slices.Equal(known.secrets, secrets) {
		known = &knownMask{secrets, secret.NewMask(secrets...)}
		a.mask.Store(known)
	}
	return known.Mask
}

// sign signs a request by the Standard Webhooks specification, once with each key, so that a key can be replaced while
// the provider still accepts the old one. The message id is the request's own, or else the key as it is sent.
func (a *access) sign(header http.Header, key string, r request) error {
	var texts, signatures []string
	for _, value := range a.signing {
		text, err := value.Text()
		if err != nil {
			return fmt.Errorf("signing_keys: %w", err)
		}
		texts = append(texts, text)
	}
	id := cmp.Or(header.Get(webhooks.HeaderWebhookID), key)
	now := time.Now()
	for i, text := range append(texts, r.signingKeys...) {
		signer, err := webhooks.NewWebhook(text)
		if err != nil {
			return bilingual.Errorf(
				"signing_keys: key %d is not base64, with or without whsec_ before it",
				"signing_keys: a chave %d não é base64, com ou sem whsec_ antes",
				i+1,
			)
		}
		signature, err := signer.Sign(id, now, r.body)
		if err != nil {
			return fmt.Errorf("signing_keys: %w", err)
		}
		signatures = append(signatures, signature)
	}
	if signatures != nil {
		header.Set(webhooks.HeaderWebhookID, id)
		header.Set(webhooks.HeaderWebhookTimestamp, strconv.FormatInt(now.Unix(), 10))
		header.Set(webhooks.HeaderWebhookSignature, strings.Join(signatures, " "))
	}
	return nil
}
