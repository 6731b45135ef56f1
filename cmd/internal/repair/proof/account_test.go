package proof

import (
	"testing"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

func TestP29_StandingOfRow(t *testing.T) {
	t.Parallel()
	with := func(outcomes ...rowstore.Outcome) []rowstore.Outcome { return outcomes }
	for _, row := range []struct {
		facts rowFacts
		want  account.Standing
	}{
		{rowFacts{}, account.Skipped},
		{rowFacts{outcomes: with(rowstore.Done, rowstore.Seeded), hasBegun: true}, account.Done},
		{rowFacts{outcomes: with(rowstore.Seeded)}, account.Done},
		{rowFacts{outcomes: with(rowstore.Done), hasBegun: true, hasNoValues: true}, account.Done},
		{rowFacts{outcomes: with(rowstore.Done), hasBegun: true, awaitsGroup: true}, account.HalfDone},
		{
			rowFacts{outcomes: with(rowstore.Done, rowstore.InFlight), hasBegun: true, isCalledRight: true},
			account.HalfDone,
		},
		{rowFacts{outcomes: with(rowstore.Unsent)}, account.Unsent},
		{rowFacts{awaitsGroup: true}, account.Unsent},
		{rowFacts{outcomes: with(rowstore.Waiting), isLeftOut: true}, account.LeftOut},
		{rowFacts{outcomes: with(rowstore.Done, rowstore.Refused, rowstore.Waiting), hasBegun: true}, account.Refused},
		{rowFacts{outcomes: with(rowstore.Refused, rowstore.Uncertain)}, account.Uncertain},
		{rowFacts{outcomes: with(rowstore.Done, rowstore.Discarded), hasBegun: true}, account.GivenUp},
		{rowFacts{outcomes: with(rowstore.Undone), isWhollyUndone: true, isCalledRight: true}, account.Undone},
		{rowFacts{outcomes: with(rowstore.Done), isRedone: true}, account.Redone},
		{rowFacts{outcomes: with(rowstore.Done), isCalledRight: true}, account.CalledRight},
		{rowFacts{outcomes: with(rowstore.Left)}, account.LeftAlone},
		{rowFacts{hasNoValues: true}, account.LeftAlone},
		{rowFacts{outcomes: with(rowstore.Left), isFoundAnew: true}, account.Unplanned},
		{rowFacts{outcomes: with(rowstore.Uncertain), namedAs: []account.Standing{account.Hidden}}, account.Hidden},
		{rowFacts{isRedone: true, namedAs: []account.Standing{account.EarlierFile, account.Late}}, account.EarlierFile},
	} {
		if got := row.facts.standing(); got != row.want {
			t.Errorf("%+v: got %s, want %s", row.facts, got, row.want)
		}
	}
}
