package provider

import (
	"context"
	"encoding/json"
	"maps"
	"os"
	"slices"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/ledger"
)

// lockedTransport stands in for one whose secret this process lacks. A plan needs none, and nothing can leave by it.
type lockedTransport struct{ cause error }

func (l lockedTransport) send(context.Context, ledger.Attempt, request) (json.RawMessage, error) {
	return nil, &ledger.NotSentError{Err: l.cause, Wait: true}
}

func (lockedTransport) close() {}

func (c Config) lacksSecret() bool {
	refs := []secret.Ref{c.Secret, c.Password, c.ClientID, c.ClientSecret, c.ClientCertificate, c.ClientKey, c.Proxy}
	isUnreadable := func(ref secret.Ref) bool {
		_, err := ref.Read()
		return ref != "" && err != nil
	}
	isUnset := func(variable string) bool { return os.Getenv(variable) == "" }
	refs = slices.AppendSeq(append(refs, c.SigningKeys...), maps.Values(c.Headers))
	return slices.ContainsFunc(refs, isUnreadable) || slices.ContainsFunc(c.Env, isUnset)
}

// LackingSecret returns why a client that was opened under MayLackSecrets can make no request, or nil.
func (p *Provider) LackingSecret() error {
	locked, _ := p.transport.(lockedTransport)
	return locked.cause
}
