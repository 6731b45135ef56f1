package recipient

import (
	"encoding/json"
	"maps"
	"slices"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"
)

// mailOrPhone matches the values by which a reviewer knows whom an effect is for.
var mailOrPhone = lazy.Regexp(`^([^\s@:/]+@[^\s@:/]+\.[^\s@:/]+|\+[\d ()-]{7,20})$`)

// ForPeople returns a stored context as it may be printed. Releases up to 0.8.0 stored the whole row, and did not note
// which columns are credentials. So of such a row only mail addresses and phone numbers are shown.
func ForPeople(stored json.RawMessage) json.RawMessage {
	if gjson.GetBytes(stored, CredentialsMember).Exists() {
		return stored
	}
	columns := slices.Collect(maps.Keys(gjson.GetBytes(stored, Member).Map()))
	return Replace(stored, columns, func(_ string, value gjson.Result) json.RawMessage {
		if mailOrPhone().MatchString(value.Str) {
			return json.RawMessage(value.Raw)
		}
		return json.RawMessage(`"…"`)
	})
}
