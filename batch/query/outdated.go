package query

import (
	"encoding/json"
	"time"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// Outdated is the current content of an effect that was sent with another one.
type Outdated struct {
	Replay  string // the newest replay over the effect's event, which computed it
	At      time.Time
	Content json.RawMessage // nil: the event does not lead to this effect any more
	// IsOwedAfterResend says that a resend leaves the effect to the next plan, which sends this content. That needs a
	// provider that cannot remember the key.
	IsOwedAfterResend bool `json:",omitempty"`
}

// Thread is an effect with its corrections.
type Thread struct {
	Entries []ledger.Entry // the effect, then its corrections, in order
	Now     *Outdated      // the correct content, if a replay found another one

	Exchanges map[string]ledger.Exchange `json:",omitempty"` // of the entries, by key
	Behind    int64                      `json:",omitempty"` // effects that wait behind the one that was asked for
}

// Corrects reports whether the effect with this key is a correction.
func (t Thread) Corrects(key string) bool { return len(t.Entries) > 0 && t.Entries[0].Key != key }

// Instead returns the correct content if it differs from a content that may have been sent; else nil.
func (t Thread) Instead(of json.RawMessage) *Outdated {
	if t.Now == nil || canonical.Equal(t.Now.Content, of) {
		return nil
	}
	return t.Now
}
