package provider

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/schema/bilingual"
)

// headers are sent with every request. A value may be a reference, which is read for each request, so that a rotated
// secret needs no restart.
type headers struct {
	fixed  http.Header
	values map[string]*secret.Value
	like   likeness // It is set only if the key "secret" is.
}

const authorization = "Authorization"

// ownHeaders are set by the HTTP client.
var ownHeaders = []string{"Host", "Content-Length", "Transfer-Encoding", "Connection", "Trailer", "Expect"}

func (c Config) secretHeader() string {
	return http.CanonicalHeaderKey(cmp.Or(c.like.SecretHeader, authorization))
}

func (c Config) newHeaders() (headers, error) {
	h := headers{
		fixed: http.Header{
			"Content-Type": {"application/json"}, "Accept": {"application/json"}, "User-Agent": {"reprise"},
		},
		values: map[string]*secret.Value{},
	}
	if !validName(c.KeyHeader) {
		return h, bilingual.Errorf(
			"key_header: %q is not the name of a header",
			"key_header: %q não é nome de cabeçalho",
			c.KeyHeader,
		)
	}
	own := append(slices.Clone(ownHeaders), http.CanonicalHeaderKey(c.KeyHeader))
	if c.Secret != "" {
		own = append(own, c.secretHeader())
	}
	for name, ref := range c.Headers {
		switch name := http.CanonicalHeaderKey(name); {
		case slices.Contains(own, name):
			return h, bilingual.Errorf(
				"headers: %s is set by the client itself",
				"headers: %s é definido pelo próprio cliente",
				name,
			)
		case !validName(name):
			return h, bilingual.Errorf("headers: %q is not the name of a header", "headers: %q não é nome de cabeçalho", name)
		default:
			h.values[name] = secret.NewValue(ref)
		}
	}
	if c.Secret != "" {
		h.values[c.secretHeader()] = secret.NewValue(c.Secret)
		h.like = c.like
	}
	_, _, err := h.now()
	return h, err
}

// now returns the current headers, and the secrets among them. An error names the header, never its value.
func (h headers) now() (header http.Header, secrets []string, err error) {
	header = h.fixed.Clone()
	for _, name := range slices.Sorted(maps.Keys(h.values)) {
		text, err := h.values[name].Text()
		if err != nil {
			return nil, nil, fmt.Errorf("headers: %s: %w", name, err)
		}
		if !validValue(text) {
			return nil, nil, bilingual.Errorf(
				"headers: %s: it holds a line break, or blanks around it",
				"headers: %s: tem uma quebra de linha, ou espaços em volta",
				name,
			)
		}
		if name == authorization {
			text = h.like.asHeader(text)
		}
		header.Set(name, text)
		if h.values[name].Secret() {
			secrets = append(secrets, text)
		}
	}
	return header, secrets, nil
}

// inNames are the characters allowed in header names.
const inNames = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789!#$%&'*+-.^_`|~"

func validName(s string) bool { return s != "" && strings.Trim(s, inNames) == "" }

// validValue reports whether a header can carry s unchanged.
func validValue(s string) bool {
	return strings.TrimSpace(s) == s && !strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r == 0x7f })
}
