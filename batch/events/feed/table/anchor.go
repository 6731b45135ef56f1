package table

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"
)

// The row at the cursor shows whether the table is still the one that was read. Much of a row may change without that:
// an outbox marks what was published, a column is added, an address is masked.
var (
	names    = []string{"id", "uuid", "event_id", "event_identifier", "aggregateid", "aggregate_id", "stream_name", "stream_id"}
	payloads = []string{"payload", "data", "body"}
	lasting  = slices.Concat(names, payloads, []string{"created_at"})

	timestamp = lazy.Regexp(`^\d{4}-\d\d-\d\dT\d\d:`)
)

// anchor has digests of the columns of a row that tell one event from another, and of its times.
type anchor map[string]string

func anchorOf(row []byte) anchor {
	a := anchor{}
	gjson.ParseBytes(row).ForEach(func(name, v gjson.Result) bool {
		if v.Type != gjson.Null && (slices.Contains(lasting, name.Str) || timestamp().MatchString(v.Str)) {
			a[name.Str] = fmt.Sprintf("%.8x", sha256.Sum256([]byte(v.String())))
		}
		return true
	})
	return a
}

// differs reports whether a row is another event: by a name or its creation, or by its payload and all of its times.
func (a anchor) differs(row []byte) bool {
	var edited, sameTime bool
	for column, is := range anchorOf(row) {
		switch was, had := a[column]; {
		case !had:
		case slices.Contains(payloads, column):
			edited = edited || was != is
		case was == is:
			sameTime = sameTime || !slices.Contains(names, column)
		case slices.Contains(lasting, column):
			return true
		}
	}
	return edited && !sameTime
}

// agrees reports whether a row has one of the anchor's values. The cursor's column does not count: any row that is
// found by it has that value.
func (a anchor) agrees(row []byte, cursorColumn string) bool {
	for column, is := range anchorOf(row) {
		if column != cursorColumn && a[column] == is {
			return true
		}
	}
	return false
}
