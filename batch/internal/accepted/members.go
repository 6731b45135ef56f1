package accepted

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
	"reprise.dev/reprise/ledger/canonical"
)

// Difference is a member with two values, as JSON; "" is none.
type Difference struct{ Member, Recorded, Computed string }

// OfContents returns the members in which an effect was sent otherwise than it is wanted. A nil truth means that it is
// not wanted at all; told is nil if the ledger has only its hash.
func OfContents(told, truth json.RawMessage) []Difference {
	switch {
	case truth == nil:
		return []Difference{{change.Whole, string(told), ""}}
	case len(told) == 0 || canonical.IsPurged(told):
		return []Difference{{change.Any, "…", string(truth)}}
	}
	return between("", gjson.ParseBytes(told), gjson.ParseBytes(truth), true)
}

// OfStates returns the columns in which two images of a row differ.
func OfStates(stored, computed json.RawMessage) []Difference {
	return between("", gjson.ParseBytes(stored), gjson.ParseBytes(computed), false)
}

// OfRow returns the columns in which a stored row differs from the expected one.
func OfRow(t *state.Table, d replay.DiffRow) []Difference {
	if !t.Integer() {
		return OfStates(d.BeforeState, d.AfterState)
	}
	if d.Before == nil || *d.Before == d.After {
		return nil
	}
	return []Difference{{t.Columns[0].Name, strconv.FormatInt(*d.Before, 10), strconv.FormatInt(d.After, 10)}}
}

// PathOf returns the name of a member inside another, or at the top if that is "".
func PathOf(outer, member string) string {
	if outer == "" && member != "" {
		return member
	}
	return outer + "." + member
}

// between compares two values, and objects member by member. nested: also the objects inside them.
func between(name string, a, b gjson.Result, nested bool) (list []Difference) {
	switch {
	case a.IsObject() && b.IsObject() && (name == "" || nested):
		left, right := a.Map(), b.Map()
		all := maps.Clone(left)
		maps.Copy(all, right)
		for _, member := range slices.Sorted(maps.Keys(all)) {
			list = append(list, between(PathOf(name, member), left[member], right[member], nested)...)
		}
	case a.Raw == b.Raw || a.Exists() && b.Exists() && canonical.Equal([]byte(a.Raw), []byte(b.Raw)):
	case name == "":
		list = []Difference{{change.Any, a.Raw, b.Raw}}
	default:
		list = []Difference{{name, a.Raw, b.Raw}}
	}
	return list
}
