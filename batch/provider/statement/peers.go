package statement

import (
	"context"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/ledger"
)

// choosePeers returns the values of some other planned rows, with which a trial compares an effect:
//
//   - the next row with other values, for which a statement that guards itself still writes;
//   - the row before, which has had the earlier steps that the statement may depend on;
//   - for each parameter a row with the same value, because a condition may name only the customer.
func (s *Statement) choosePeers(ctx context.Context, tx pgx.Tx, a ledger.Attempt, own []gjson.Result) (
	peers [][]gjson.Result, err error,
) {
	const mostPeers = 5
	contents, err := s.Step.Peers(ctx, tx, a.Key)
	var candidates [][]gjson.Result
	for _, content := range contents {
		if values, isWhole := s.valuesOfPeer(a, own, content); isWhole {
			candidates = append(candidates, values)
		}
	}
	choose := func(at int) {
		isChosen := func(peer []gjson.Result) bool { return areEqual(peer, candidates[at]) }
		if at >= 0 && len(peers) < mostPeers && !slices.ContainsFunc(peers, isChosen) {
			peers = append(peers, candidates[at])
		}
	}
	choose(slices.IndexFunc(candidates, func(values []gjson.Result) bool { return !areEqual(values, own) }))
	choose(len(candidates) - 1)
	for at := range own {
		choose(slices.IndexFunc(candidates, func(values []gjson.Result) bool { return values[at].Raw == own[at].Raw }))
	}
	return peers, err
}

func areEqual(one, other []gjson.Result) bool {
	return slices.EqualFunc(one, other, func(a, b gjson.Result) bool { return a.Raw == b.Raw })
}

// valuesOfPeer makes up the values that another row has yet to get, such as a receipt. They differ from the effect's
// own in one digit, so that they keep their type, and a statement that goes by them finds other rows.
func (s *Statement) valuesOfPeer(a ledger.Attempt, own []gjson.Result, content []byte) (
	values []gjson.Result, isWhole bool,
) {
	for at, p := range s.parameters {
		value := gjson.GetBytes(content, p.name)
		if p.ofStep || !gjson.GetBytes(a.Content, p.name).Exists() {
			value = withOtherDigit(own[at])
		}
		if value.Type == gjson.Null && !p.mayNull {
			return nil, false
		}
		values = append(values, value)
	}
	return values, true
}

func withOtherDigit(value gjson.Result) gjson.Result {
	text := []byte(value.Raw)
	if at := strings.LastIndexAny(value.Raw, "0123456789"); at >= 0 {
		text[at] = '1' + (text[at]-'0')%2
	}
	return gjson.ParseBytes(text)
}

// withOtherCharacter is [withOtherDigit], but also changes a text that has no digit.
func withOtherCharacter(value gjson.Result) gjson.Result {
	if value.Type == gjson.String && !strings.ContainsAny(value.Str, "0123456789") {
		return teamsql.StringValue("~" + value.Str)
	}
	return withOtherDigit(value)
}
