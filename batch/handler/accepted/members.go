package accepted

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/ledger/canonical"
)

// Difference is a member with its recorded and its computed value, as JSON. An empty string means that the member is
// absent.
type Difference struct{ Member, Recorded, Computed string }

// OfContents compares two contents of an effect, and returns the members that differ. The argument told is the content
// that was sent, or nil if the ledger has only its hash. The argument truth is the right content, or nil if the effect
// is unwanted.
func OfContents(told, truth json.RawMessage) []Difference {
	switch {
	case truth == nil:
		return []Difference{{change.Whole, string(told), ""}}
	case len(told) == 0 || canonical.IsPurged(told):
		return []Difference{{change.Any, "…", string(truth)}}
	}
	return diffValues("", gjson.ParseBytes(told), gjson.ParseBytes(truth), true)
}

// OfStates returns the columns that differ between a stored row and a computed one. Both are given as JSON objects.
func OfStates(stored, computed json.RawMessage) []Difference {
	return diffValues("", gjson.ParseBytes(stored), gjson.ParseBytes(computed), false)
}

// OfRow returns the columns in which a stored row differs from the expected one.
func OfRow(t *state.Table, d record.DiffRow) []Difference {
	if !t.Integer() {
		return OfStates(d.BeforeState, d.AfterState)
	}
	if d.Before == nil || *d.Before == d.After {
		return nil
	}
	return []Difference{{t.Columns[0].Name, strconv.FormatInt(*d.Before, 10), strconv.FormatInt(d.After, 10)}}
}

// PathOf joins the name of a member to that of the object which contains it. The outer name is empty at the top level.
func PathOf(outer, member string) string {
	if outer == "" && member != "" {
		return member
	}
	return outer + "." + member
}

// diffValues returns the differences between two JSON values. The top-level objects are compared member by member.
// Inner objects are compared in the same way if nested is true, and as whole values otherwise.
func diffValues(name string, a, b gjson.Result, nested bool) (list []Difference) {
	switch {
	case a.IsObject() && b.IsObject() && (name == "" || nested):
		membersOfA := a.Map()
		membersOfB := b.Map()
		all := maps.Clone(membersOfA)
		maps.Copy(all, membersOfB)
		for _, member := range slices.Sorted(maps.Keys(all)) {
			list = append(list, diffValues(PathOf(name, member), membersOfA[member], membersOfB[member], nested)...)
		}
	case a.Raw == b.Raw, a.Exists() && b.Exists() && canonical.Equal([]byte(a.Raw), []byte(b.Raw)):
		return nil
	case name == "":
		list = []Difference{{change.Any, a.Raw, b.Raw}}
	default:
		list = []Difference{{name, a.Raw, b.Raw}}
	}
	return list
}
