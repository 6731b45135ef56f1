package importer

import (
	"slices"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/events/decode"
)

// positionOf returns the position that an entry with a fault would have in the archive; 0 if it has none. Derived
// positions leave no room for such entries.
func (r *run) positionOf(row *decode.Row) int64 {
	switch {
	case r.o.Renumber:
	case row.Place == nil:
		return row.Position
	case !r.sorting && row.Own && r.stage != nil && r.stage.KeepsNumbers(row.Log):
		return row.Number
	}
	return 0
}

// ignoredPositions returns the positions of a parcel's ignored entries, given what became of its rows.
func (p parcel) ignoredPositions(out []archive.Outcome) []int64 {
	rejected := slices.Clone(p.rejectedAt)
	for i, o := range out {
		if o.Fault == nil {
			continue
		}
		if o.Fault.Code == value.CodePositionTaken {
			return nil // the file counts in another log than the archive
		}
		rejected = append(rejected, p.rows[i].Position)
	}
	// A link may have the position of its event.
	slices.Sort(rejected)
	return slices.DeleteFunc(slices.Clone(p.ignoredAt), func(at int64) bool {
		_, found := slices.BinarySearch(rejected, at)
		return found || at == 0
	})
}
