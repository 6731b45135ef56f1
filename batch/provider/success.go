package provider

import (
	"encoding/json"
	"encoding/xml"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"
)

// A contract knows what a success looks like only for the requests that it lists. For any other, a provider may answer
// 200 to a payment that it has declined, or that still waits for the customer.

// knownSuccesses are the statuses by which the providers of the contracts say that they have acted, or have taken the
// work over. "pending" is none, and neither is "canceled", because what they mean depends on the request.
var knownSuccesses = strings.Fields(`ok success successful succeeded done complete completed active trialing paid
	captured refunded posted processed sent delivered accepted received queued`)

var statusName = regexp.MustCompile(`(?i)^(state|result|result_?code|outcome)$|status$`)

// needsKnownSuccess reports whether neither the contract nor a receipt says what a success looks like.
func (c *Config) needsKnownSuccess() bool {
	return c.Like != "" && c.like.route == "" && c.Receipt == ""
}

// isKnownSuccess reports whether a 2xx answer shows by itself that the provider has acted. Each status at its top level
// must be a known success. Many things have no status, such as a customer. The answer must then have the thing's id, or
// say "ok", or be a 204, none of which a gateway's greeting does.
func isKnownSuccess(r reply) bool {
	if !r.whole || saysNo(r) {
		return false
	}
	hasStatus := false
	for name, value := range gjson.ParseBytes(r.body).Map() {
		if !statusName.MatchString(name) || value.Type == gjson.Null || value.Type == gjson.JSON {
			continue
		}
		if !slices.Contains(knownSuccesses, strings.ToLower(value.String())) {
			return false
		}
		hasStatus = true
	}
	return hasStatus || r.status == http.StatusNoContent || anySign([]Sign{"id", "sid", "ok=true"}, r)
}

var (
	outcomeName = regexp.MustCompile(`^(?i:status|result|ack)$`)
	failureWord = regexp.MustCompile(`^(?i:fail(ed|ure)?(withwarning)?|error|declined|rejected|refused)$`)
)

// reportsFailure reports whether the top-level status of an answer says that nothing has happened. A request that sets
// a status, as that of an order to "rejected", gets its own word back.
func reportsFailure(r reply) bool {
	for name, word := range outcomesIn(r.body) {
		if failureWord.MatchString(strings.TrimSpace(word)) &&
			!strings.EqualFold(outcomesIn(storable(r.asked))[name], word) {
			return true
		}
	}
	return false
}

// outcomesIn returns the top-level statuses of a body in JSON, in a form or in XML, by their names in small letters.
func outcomesIn(stored json.RawMessage) (words map[string]string) {
	take := func(name, word string) {
		if word != "" && len(name) <= len("result") && outcomeName.MatchString(name) {
			if words == nil {
				words = map[string]string{}
			}
			words[strings.ToLower(name)] = word
		}
	}
	body := gjson.ParseBytes(stored)
	var document struct {
		Attributes []xml.Attr `xml:",any,attr"`
		Elements   []struct {
			XMLName xml.Name
			Text    string `xml:",chardata"`
		} `xml:",any"`
	}
	switch text := strings.TrimSpace(body.Str); {
	case body.IsObject():
		body.ForEach(func(name, value gjson.Result) bool { take(name.Str, value.Str); return true })
	case strings.HasPrefix(text, "<"):
		decoder := xml.NewDecoder(strings.NewReader(text))
		// The words are ASCII.
		decoder.CharsetReader = func(_ string, input io.Reader) (io.Reader, error) { return input, nil }
		// What was read before a fault still counts.
		_ = decoder.Decode(&document)
		for _, attribute := range document.Attributes {
			take(attribute.Name.Local, attribute.Value)
		}
		for _, element := range document.Elements {
			take(element.XMLName.Local, element.Text)
		}
	default:
		form, _ := url.ParseQuery(text) // It has the fields that can be read.
		for name := range form {
			take(name, form.Get(name))
		}
	}
	return words
}
