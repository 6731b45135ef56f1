package provider

import (
	"encoding/json"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/schema/bilingual"
)

// ExplainTestMode is nil unless the secret, the host or a stored answer shows that the provider only pretends to act.
// It knows the signs of all contracts, because a step needs no "like" to have a test key. It never quotes a secret.
func (c Config) ExplainTestMode(stored json.RawMessage) error {
	if c.way() != byHTTP {
		return nil
	}
	known := termsOfAll()
	for _, beginning := range known.TestSecrets {
		if c.hasSecretThatBegins(beginning) {
			return bilingual.New("its secret is a test key", "o segredo dele é uma chave de teste")
		}
	}
	if to, err := url.Parse(c.URL); err == nil && slices.Contains(known.TestHosts, strings.ToLower(to.Hostname())) {
		return bilingual.Errorf("%s is a host for tests", "%s é um host de testes", to.Hostname())
	}
	c.QuotedPaths = nil // Any part of the answer will do.
	answer, _ := c.ReadStored(stored)
	for _, sign := range signsOf(known.TestAnswers) {
		if sign.in(reply{body: answer, whole: true}) {
			return bilingual.Errorf("its answer has %s", "a resposta dele tem %s", sign)
		}
	}
	return nil
}

func (c Config) hasSecretThatBegins(beginning string) bool {
	begins := func(word string) bool { return strings.HasPrefix(word, beginning) }
	keys, _ := secretsInURLs(c.URL)
	refs := slices.AppendSeq([]secret.Ref{c.Secret}, maps.Values(c.Headers))
	return slices.ContainsFunc(keys, begins) || slices.ContainsFunc(refs, func(ref secret.Ref) bool {
		text, _ := ref.Read() // A secret that cannot be read has sent nothing.
		return slices.ContainsFunc(strings.Fields(text), begins)
	})
}

// IsInTestMode reports whether the secret or the host shows that the provider only pretends to act.
func (c Config) IsInTestMode() bool { return c.ExplainTestMode(nil) != nil }

// WasOnlyRehearsed reports whether a request has left in test mode, and today's would not. It takes the request's context
// and its stored answer.
func (c Config) WasOnlyRehearsed(requestContext, stored json.RawMessage) bool {
	if gjson.GetBytes(requestContext, slips.TestModeMember).Bool() {
		return !c.IsInTestMode()
	}
	return c.isAnswerToTestKey(stored)
}
