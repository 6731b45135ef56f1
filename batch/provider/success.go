package provider

import (
	"net/http"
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

// needsKnownSuccess reports whether neither the contract nor a step's receipt says what a success looks like.
func (c *Config) needsKnownSuccess() bool {
	return c.Step != nil && c.Like != "" && c.like.route == "" && c.Receipt == ""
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
