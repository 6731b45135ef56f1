package batchtest

import (
	"time"

	"reprise.dev/reprise/batch/record"
)

// Window is the scope of the events of [history] from one position until before another.
func Window(first, end int64) record.Scope {
	from, to := time.Unix(first, 0).UTC(), time.Unix(end, 0).UTC()
	return record.Scope{From: &from, To: &to, Zone: "UTC"}
}
