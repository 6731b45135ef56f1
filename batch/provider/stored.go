package provider

import (
	"encoding/json"
	"slices"
)

// Release 0.8.0 did not mark a request that left in test mode. Stripe's stored answer still shows it.

// HasLiveKey reports whether the secret is a key with which Stripe really acts.
func (c Config) HasLiveKey() bool {
	return c.way() == byHTTP && slices.ContainsFunc([]string{"sk_live_", "rk_live_"}, c.hasSecretThatBegins)
}

func (c Config) isAnswerToTestKey(stored json.RawMessage) bool {
	return at(stored, "livemode").Raw == "false" && c.HasLiveKey()
}
