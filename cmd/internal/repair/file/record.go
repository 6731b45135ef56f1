package file

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/provider/recipient"
)

// Signature is a digest of what a step does, whatever its name, its spaces and its secrets are.
func (s *Step) Signature() string {
	contract := s.Provider
	parts := []string{contract.URL, contract.Request, strings.ToLower(contract.Statement), contract.Transport}
	text := strings.Join(append(parts, contract.Command...), "\x00")
	sum := sha256.Sum256([]byte(strings.Join(strings.Fields(strings.ReplaceAll(text, ";", "")), "")))
	return fmt.Sprintf("%x", sum[:8])
}

// Address is a digest of the step's whole URL, or "" if it has none.
func (s *Step) Address() string {
	if s.Provider.URL == "" {
		return ""
	}
	sum := sha256.Sum256([]byte(s.Provider.URL))
	return fmt.Sprintf("%x", sum[:8])
}

// Destination says where a step happens, without the path of a URL, which may be a secret.
func (s *Step) Destination() string {
	switch contract := s.Provider; {
	case contract.URL != "":
		return hostOf(contract.URL)
	case len(contract.Command) > 0:
		return contract.Command[0]
	}
	return s.Provider.Transport
}

// plainSegment is a word or a version. Any other part of a URL's path may be a secret, as that of a webhook is.
var plainSegment = lazy.Regexp(`^([{:@]?[A-Z]?[a-z]{0,15}([_.-][a-z]{1,15}){0,3}([A-Z][a-z]{2,15})?}?|v?\d{1,4}([.-]\d\d?){0,2})$`)

// Route returns the method and the path for a result of the step's program. It is "" for any other step than one by
// HTTP.
func (s *Step) Route(request []byte) string {
	address, err := url.Parse(s.Provider.URL)
	if err != nil || !s.Provider.IsWeb() {
		return ""
	}
	if s.Provider.LooksUpURL() {
		address.Path = "/" + hidden
	}
	segments := strings.Split(strings.TrimSuffix(address.Path, "/"), "/")
	for i, segment := range segments {
		if !plainSegment().MatchString(segment) {
			segments[i] = hidden
		}
	}
	if s.Provider.Request == "" {
		request = nil
	}
	path := strings.Join(segments, "/") + gjson.GetBytes(request, "path").Str
	return cmp.Or(gjson.GetBytes(request, "method").Str, "POST") + " " + cmp.Or(path, "/")
}

func hostOf(address string) string {
	if recipient.ColumnOf(address) != "" {
		return address
	}
	parsed, err := url.Parse(address)
	if err != nil {
		return hidden
	}
	return parsed.Scheme + "://" + parsed.Host
}

const hidden = "…"

// secretKeys may hold a secret itself in place of a reference to one.
var secretKeys = []string{"headers", "password", "proxy", "client_id", "token_params", "ca", "client_certificate"}

// Stored returns the file's keys for the record of a plan. It has references to secrets, and the hosts of URLs.
func (f *File) Stored() any { return withoutSecrets("", f.tree, false) }

func withoutSecrets(key string, value any, isSecret bool) any {
	isSecret = isSecret || slices.Contains(secretKeys, key)
	if tables := tablesOf(value); len(tables) > 0 {
		var shown []any
		for _, table := range tables {
			shown = append(shown, withoutSecrets("", table, isSecret))
		}
		return shown
	}
	switch value := value.(type) {
	case map[string]any:
		shown := map[string]any{}
		for name, member := range value {
			shown[name] = withoutSecrets(name, member, isSecret)
		}
		return shown
	case string:
		if isSecret && !secret.Ref(value).IsReference() {
			return hidden
		}
		if strings.HasSuffix(key, "url") {
			return hostOf(value)
		}
	}
	return value
}
