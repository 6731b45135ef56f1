package provider

import (
	"cmp"
	"encoding/json"
	"encoding/xml"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"
)

// A contract knows what a success looks like only for the requests that it lists. For any other, a provider may answer
// 200 to a payment that it has declined, or that still waits for the customer.

// knownSuccesses are the statuses by which the providers of the contracts say that they have acted, or have taken the
// work over. "pending" is none, and neither is "canceled", because what they mean depends on the request.
var knownSuccesses = strings.Fields(`ok success successful succeeded done complete completed active trialing paid
	captured refunded posted processed sent delivered accepted received queued`)

var statusName = lazy.Regexp(`(?i)^(state|result|result_?code|outcome)$|status$`)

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
		if !statusName().MatchString(name) || value.Type == gjson.Null || value.Type == gjson.JSON {
			continue
		}
		if !slices.Contains(knownSuccesses, strings.ToLower(value.String())) {
			return false
		}
		hasStatus = true
	}
	return hasStatus || r.status == http.StatusNoContent || anySign([]Sign{"id", "sid", "ok=true"}, r)
}

var failureWord = lazy.Regexp(`^(?i:fail(ed|ure)?(withwarning)?|error|declined|rejected|refused)$`)

// reportsFailure reports whether the top-level status of an answer says that nothing has happened. A request that sets
// a status, as that of an order to "rejected", gets its own word back.
func reportsFailure(r reply) bool {
	answered := topLevelOf(r.body)
	return slices.ContainsFunc([]string{"status", "result", "ack"}, func(name string) bool {
		word := strings.TrimSpace(answered[name].Str)
		return word != "" && failureWord().MatchString(word) &&
			!strings.EqualFold(topLevelOf(storable(r.asked))[name].Str, word)
	})
}

// saysNo reports whether a successful answer has one of the usual forms of a failure. Many providers put an error
// without content beside each success, such as one with the code 0, or a table of empty lists.
func saysNo(r reply) bool {
	answered := topLevelOf(r.body)
	says := func(name, word string) bool {
		return strings.EqualFold(strings.TrimSpace(answered[name].String()), word)
	}
	switch {
	case says("ok", "false"), says("success", "false"):
		return true
	case says("ok", "true"):
		return false
	}
	return slices.ContainsFunc([]string{"errors", "error"}, func(name string) bool {
		found := answered[name]
		isEmpty := says(name, "") || says(name, "false") || says(name, "0") || (found.IsArray() && len(found.Array()) == 0)
		return !isEmpty && !isEmptyError(found) && found.Get("code").String() != "0"
	})
}

var outcomeNames = []string{"status", "result", "ack", "ok", "success", "error", "errors"}

// topLevelOf returns those members of a body in JSON, in a form or in XML that tell its outcome, by their names in
// small letters.
func topLevelOf(stored json.RawMessage) (members map[string]gjson.Result) {
	take := func(name, value gjson.Result) bool {
		if at := slices.IndexFunc(outcomeNames,
			func(known string) bool { return strings.EqualFold(known, name.Str) }); at >= 0 {
			if members == nil {
				members = map[string]gjson.Result{}
			}
			members[outcomeNames[at]] = value
		}
		return true
	}
	takeText := func(name, text string) { take(gjson.Result{Str: name}, gjson.Result{Type: gjson.String, Str: text}) }
	body := gjson.ParseBytes(stored)
	switch text := strings.TrimSpace(body.Str); {
	case body.IsObject():
		body.ForEach(take)
	case strings.HasPrefix(text, "<"):
		var root element
		decoder := xml.NewDecoder(strings.NewReader(text))
		// The words are ASCII, and what was read before a fault still counts.
		decoder.CharsetReader = func(_ string, input io.Reader) (io.Reader, error) { return input, nil }
		_ = decoder.Decode(&root)
		takeText(root.XMLName.Local, root.Inner)
		for _, attribute := range root.Attributes {
			takeText(attribute.Name.Local, attribute.Value)
		}
		for _, inner := range root.Elements {
			takeText(inner.XMLName.Local, cmp.Or(strings.TrimSpace(inner.Text), inner.Inner))
		}
	default:
		form, _ := url.ParseQuery(text) // It has the fields that can be read.
		for name := range form {
			takeText(name, form.Get(name))
		}
	}
	return members
}

type element struct {
	XMLName    xml.Name
	Text       string     `xml:",chardata"`
	Inner      string     `xml:",innerxml"`
	Attributes []xml.Attr `xml:",any,attr"`
	Elements   []element  `xml:",any"`
}
