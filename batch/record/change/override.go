package change

import (
	"encoding/json"
	"strconv"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

// Override is a person's decision that some rows are right as they are, whatever the handler gives for them.
type Override struct {
	Number  int64
	Handler string
	Note    string
	Keys    int64           // how many keys it has values for; a purge removes values
	Rows    []OverriddenRow // the first of these keys

	DecidedBy string
	DecidedAt time.Time
	// InForceAt is nil while the override waits for the approval of a second person.
	InForceAt  *time.Time `json:",omitempty"`
	ApprovedBy string     `json:",omitempty"`
	LiftedBy   string     `json:",omitempty"`
	LiftedAt   *time.Time `json:",omitempty"`
}

// Name is the name of an override in commands.
func (o Override) Name() string { return "override-" + strconv.FormatInt(o.Number, 10) }

// AwaitsApproval reports whether a second person still has to approve the override.
func (o Override) AwaitsApproval() bool { return o.InForceAt == nil && o.LiftedAt == nil }

// OverriddenRow has the values that an override gives to a key at one of its versions.
type OverriddenRow struct {
	Key     string
	Version int64
	Values  json.RawMessage // an object with the overridden members; null if the key is to have no row
	// Effects are the messages that a fold computed from these values, with the members that stay as they were told.
	Effects map[string][]string `json:",omitempty"`
}

// OverrideRequest asks to keep the rows of some keys as they are now.
type OverrideRequest struct {
	Handler string
	Keys    []string
	Members []string // none: those in which each row differs from the expected one
	Note    string
}

// Message describes the values.
func (r OverriddenRow) Message() message.Message {
	if string(r.Values) == "null" {
		return message.KeptWithoutRow(r.Key, r.Version)
	}
	if string(r.Values) == "{}" {
		return message.About(message.Text(r.Key), message.Of(bilingual.New("only messages", "só mensagens")))
	}
	return message.KeptValues(r.Key, r.Version, string(r.Values))
}
