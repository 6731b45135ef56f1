package text

import (
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// NothingOwed says why the rest of an apply that ended early is not offered; it is empty for all other replays.
func NothingOwed(r record.Replay) bilingual.Text {
	switch {
	case r.State != record.Partial && r.State != record.Failed:
	case r.StaysReverted():
		return RestReverted
	case r.Repaired:
		return RestRepaired
	}
	return bilingual.Text{}
}
