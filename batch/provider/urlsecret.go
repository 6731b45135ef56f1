package provider

import (
	"maps"
	"net/url"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"
)

// A provider may quote the request in its answer, and a URL may hold a key. But programs read answers, so a mask must
// not take "succeeded" for a secret because the URL has "?status=succeeded".

var (
	// secretName is that of a parameter whose value is a secret, whatever it looks like.
	secretName = lazy.Regexp(`(?i)(api|access|auth|secret|private|subscription|license)[-_.]?(key|token)$|` +
		`(^|[-_.])token$|(secret|password|passwd|signature|credential)s?$|^(pass|pwd|sig|auth|authorization)$`)
	// vagueName may as well be that of a coupon's code, or of the key to sort by.
	vagueName = lazy.Regexp(`(?i)^(key|code|appid)$|token$`)
	// plainWords are such as "balance_transactions", "chat.postMessage" and "mg2.example.com".
	plainWords = lazy.Regexp(`^(([A-Z]?[a-z]{2,15}[-_.,]?){1,6}|[a-z\d-]+(\.[a-z\d-]+)*\.[a-z]{2,10})$`)
)

func looksLikeToken(text string) bool {
	const shortestToken = 12
	return len(text) >= shortestToken && !plainWords().MatchString(text)
}

// secretsInURLs returns the values that their names show to be keys, and the other parts that look like a token, as
// the path of a webhook does. It gives each as it is written, and without its escapes.
func secretsInURLs(addresses ...string) (keys, suspects []string) {
	for _, address := range addresses {
		parsed, err := url.Parse(address)
		if err != nil {
			continue // [Config.Problems] reports it.
		}
		for parameter := range strings.SplitSeq(parsed.RawQuery, "&") {
			name, written, hasValue := strings.Cut(parameter, "=")
			if !hasValue {
				written = name
			}
			value, _ := url.QueryUnescape(written) // A faulty escape leaves only the written form.
			isToken := looksLikeToken(written)
			isKey := secretName().MatchString(name) || (vagueName().MatchString(name) && isToken)
			if isKey && hasValue {
				keys = append(keys, written, value)
			} else if isToken {
				suspects = append(suspects, written, value)
			}
		}
		for segment := range strings.SplitSeq(parsed.Path, "/") {
			if looksLikeToken(segment) {
				suspects = append(suspects, segment)
			}
		}
	}
	return keys, suspects
}

// secretsOfCustomer returns the parts of a looked-up URL that are no plain words, and its whole path and query. Any of
// them may be the customer's secret, and many servers quote the request.
func secretsOfCustomer(to *url.URL) []string {
	keys, suspects := secretsInURLs(to.String())
	parts := slices.Concat(strings.Split(to.Path, "/"), slices.Concat(slices.Collect(maps.Values(to.Query()))...))
	return slices.Concat(keys, suspects, slices.DeleteFunc(parts, plainWords().MatchString),
		[]string{to.RawQuery, to.EscapedPath(), to.Path})
}
