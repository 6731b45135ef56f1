package past

import (
	"testing"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/rows/teamrows"
)

func TestOutcomeOf(t *testing.T) {
	t.Parallel()
	stateless := &projection.Event{Version: 5, Fate: projection.Stateless}
	failed := &projection.Event{Version: 5, Fate: projection.Poison}
	purged := &projection.Event{Version: 5, Fate: projection.Poison, Reason: message.PurgedEvent()}
	const missing = -1
	for name, c := range map[string]struct {
		expected       ExpectedRow
		standing       teamrows.Standing
		stored, wanted int64
		differs        bool
		want           RowOutcome
	}{
		"as expected":                       {ExpectedRow{}, teamrows.Level, 3, 3, false, Agrees},
		"other values":                      {ExpectedRow{}, teamrows.Level, 3, 3, true, Wrong},
		"other values, though the day lags": {ExpectedRow{Waits: true}, teamrows.Level, 3, 3, true, Wrong},
		"raised and right":                  {ExpectedRow{}, teamrows.Raised, 4, 4, false, Agrees},
		"raised and wrong":                  {ExpectedRow{}, teamrows.Raised, 4, 4, true, Wrong},
		"missing":                           {ExpectedRow{}, teamrows.Missing, missing, 3, true, Lacks},
		"missing for lag":                   {ExpectedRow{Waits: true}, teamrows.Missing, missing, 3, true, Lags},
		"behind":                            {ExpectedRow{}, teamrows.Behind, 2, 3, true, Lacks},
		"behind for lag":                    {ExpectedRow{Waits: true}, teamrows.Behind, 2, 3, true, Lags},
		"behind with the right values":      {ExpectedRow{}, teamrows.Behind, 0, 3, false, Agrees},
		"ahead with the same values":        {ExpectedRow{}, teamrows.Ahead, 9, 3, false, Ahead},
		"of a later state":                  {ExpectedRow{}, teamrows.Superseded, 4, 3, true, Elsewhere},
		"of a later day's failure":          {ExpectedRow{}, teamrows.Obscured, 4, 3, true, Elsewhere},
		"of a failure in scope":             {ExpectedRow{newest: failed}, teamrows.Obscured, 5, 3, true, Failed},
		"right up to a failure":             {ExpectedRow{newest: failed}, teamrows.Level, 3, 3, false, Failed},
		"wrong before a failure":            {ExpectedRow{newest: failed}, teamrows.Level, 3, 3, true, Wrong},
		"of a purged event":                 {ExpectedRow{newest: purged}, teamrows.Superseded, 5, 3, true, Purged},
		"marked as deleted":                 {ExpectedRow{}, teamrows.Marked, missing, 3, true, Marked},
		"spoiled for a note":                {ExpectedRow{newest: stateless, isCarried: true}, teamrows.Raised, 5, 5, true, Wrong},
		"wrong, and not written for a note": {ExpectedRow{newest: stateless, isCarried: true}, teamrows.Level, 3, 3, true, Elsewhere},
	} {
		row := teamrows.ComparedRow{Standing: c.standing, Differs: c.differs}
		row.AfterVersion = &c.wanted
		if c.stored != missing {
			row.BeforeVersion = &c.stored
		}
		if got := outcomeOf(c.expected, row); got != c.want {
			t.Errorf("%s: outcome %d, want %d", name, got, c.want)
		}
	}
}
