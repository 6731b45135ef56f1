package tui

import (
	"context"
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/tui/internal/screen/action"
	"reprise.dev/reprise/tui/internal/screen/compare"
	"reprise.dev/reprise/tui/internal/screen/diff"
	"reprise.dev/reprise/tui/internal/screen/effects"
	"reprise.dev/reprise/tui/internal/screen/explain"
	"reprise.dev/reprise/tui/internal/screen/failures"
	"reprise.dev/reprise/tui/internal/screen/overview"
	"reprise.dev/reprise/tui/internal/screen/progress"
	"reprise.dev/reprise/tui/internal/screen/replays"
	"reprise.dev/reprise/tui/internal/screen/review"
	"reprise.dev/reprise/tui/internal/screen/schedule"
)

// Data is the complete data source and command interface of the dashboard; each screen declares its own part. Calls
// have a deadline and may be concurrent. Lists are paged: a page has fewer than limit rows only at the end. Results
// belong to the dashboard and must not change afterwards.
type Data interface {
	// Now is the database's clock, the base of every age on the screen.
	Now(ctx context.Context) (time.Time, error)
	// Identity names the connected database and role. An error says why the database cannot be used.
	Identity(ctx context.Context) (record.Identity, error)
	action.Stopper
	overview.Source
	replays.Source
	progress.Source
	diff.Source
	review.Source
	schedule.Source
	failures.Source
	effects.Source
	explain.Source
	compare.Source
}
