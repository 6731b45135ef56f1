package planner

import (
	"testing"

	"reprise.dev/reprise/batch/account"
)

func TestP29_StandingOfRow(t *testing.T) {
	t.Parallel()
	with := func(outcomes ...Outcome) []Outcome { return outcomes }
	for _, row := range []struct {
		facts rowFacts
		want  account.Standing
	}{
		{rowFacts{}, account.Skipped},
		{rowFacts{outcomes: with(Done, Seeded), hasBegun: true}, account.Done},
		{rowFacts{outcomes: with(Seeded)}, account.Done},
		{rowFacts{outcomes: with(Done), hasBegun: true, hasNoValues: true}, account.Done},
		{rowFacts{outcomes: with(Done), hasBegun: true, awaitsGroup: true}, account.HalfDone},
		{rowFacts{outcomes: with(Done, InFlight), hasBegun: true, isCalledRight: true}, account.HalfDone},
		{rowFacts{outcomes: with(Unsent)}, account.Unsent},
		{rowFacts{awaitsGroup: true}, account.Unsent},
		{rowFacts{outcomes: with(Waiting), isLeftOut: true}, account.LeftOut},
		{rowFacts{outcomes: with(Done, Refused, Waiting), hasBegun: true}, account.Refused},
		{rowFacts{outcomes: with(Refused, Uncertain)}, account.Uncertain},
		{rowFacts{outcomes: with(Done, Discarded), hasBegun: true}, account.GivenUp},
		{rowFacts{outcomes: with(Undone), isWhollyUndone: true, isCalledRight: true}, account.Undone},
		{rowFacts{outcomes: with(Done), isRedone: true}, account.Redone},
		{rowFacts{outcomes: with(Done), isCalledRight: true}, account.CalledRight},
		{rowFacts{outcomes: with(Left)}, account.LeftAlone},
		{rowFacts{hasNoValues: true}, account.LeftAlone},
		{rowFacts{outcomes: with(Left), isFoundAnew: true}, account.Unplanned},
		{rowFacts{outcomes: with(Uncertain), namedAs: []account.Standing{account.Hidden}}, account.Hidden},
		{rowFacts{isRedone: true, namedAs: []account.Standing{account.EarlierFile, account.Late}}, account.EarlierFile},
	} {
		if got := row.facts.standing(); got != row.want {
			t.Errorf("%+v: got %s, want %s", row.facts, got, row.want)
		}
	}
}
