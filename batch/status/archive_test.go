package status_test

import (
	"slices"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/status"
)

// TestP16_Archive_QuietWeekends: the archive is old only if it is older than usual at this time of the week.
func TestP16_Archive_QuietWeekends(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		usual, now int // hours without events, up to this time of the week
		stale      bool
	}{
		"a weekend":                  {60, 60, false},
		"a feed that died first":     {60, 100, true},
		"a shop that rests at night": {10, 35, true},
		"a shop that never rests":    {0, 60, true},
		"an outage of weeks":         {0, 700, true},
	} {
		b := batchtest.New(t)
		b.Exec(`insert into evento_arquivado select h, 'ev-' || h, 'T', 'P-' || h, 1, '{}', now() - h * interval '1 hour'
			from generate_series($2::int, 1000) h where h % 168 >= $1`, c.usual, c.now)
		s, err := status.Read(t.Context(), b.Pool, status.Query{Limits: status.Limits{ArchiveAge: 30 * time.Hour}})
		stale := slices.ContainsFunc(s.Needs, func(f status.Finding) bool { return f.Kind == status.Archive })
		if err != nil || stale != c.stale {
			t.Errorf("%s: %v, %+v", name, err, s.Needs)
		}
	}
}
