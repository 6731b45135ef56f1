package provider

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// envelopeMembers are the members of a program's result that make the headers and the URL of a request.
var envelopeMembers = []string{"headers", "path", "query"}

// FindCredentials returns the columns of the recipient's row that reach the headers or the URL of an effect's request.
// It alters each column in turn, and looks whether those change, so it does not matter how the program is spelled. A
// column with which the program fails counts too.
// The URL and the signing keys are always among them.
func (p *Provider) FindCredentials(ctx context.Context, e ledger.Effect) []string {
	columns := append(p.shaper.columnsReaching(ctx, e, envelopeMembers), p.LookedUpColumns()...)
	slices.Sort(columns)
	return slices.Compact(columns)
}

// columnsReaching returns the columns of the recipient's row on which some members of a program's result depend.
func (s *shaper) columnsReaching(ctx context.Context, e ledger.Effect, reached []string) []string {
	if s.program == nil {
		return []string{}
	}
	attempt := s.attemptAt(e)
	envelopeOf := func(altered ...string) (envelope string, err error) {
		attempt.Context = recipient.Replace(e.Context, altered, recipient.Alter)
		result, err := s.ask(ctx, cmp.Or(s.Kinds[e.Kind], e.Kind), attempt)
		members, _ := result.(map[string]any)
		for _, name := range reached {
			if members[name] != nil {
				text, _ := jq.Encode(members[name]) // Building the request reports what cannot be encoded.
				envelope += string(text)
			}
		}
		return envelope, err
	}
	usual, failure := envelopeOf()
	mayHaveEnvelope := failure != nil && slices.ContainsFunc(reached, jq.OutlineOf(s.Request).HasWord)
	if usual == "" && !mayHaveEnvelope {
		return []string{}
	}
	row := gjson.GetBytes(e.Context, recipient.Member).Map()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(row)), func(column string) bool {
		altered, err := envelopeOf(column)
		return err == nil && failure == nil && altered == usual
	})
}

// withoutCredentials returns why no request can be built, in words that quote no credential. An error may show any part
// of a value, so it is that of a second try with blanks in their place.
func (s *shaper) withoutCredentials(ctx context.Context, kind string, a ledger.Attempt, failure error) error {
	columns := recipient.Credentials(a.Context)
	_, isNull := errors.AsType[*jq.NullError](failure)
	if _, isAbsent := errors.AsType[*jq.AbsentError](failure); isAbsent || isNull || len(columns) == 0 {
		return failure
	}
	a.Context = recipient.Replace(a.Context, columns, recipient.Blank)
	if _, _, err := s.build(ctx, kind, a); err != nil {
		return err
	}
	return bilingual.Errorf("the request fails with the looked-up values of %v, which are not shown",
		"a chamada falha com os valores consultados de %v, que não são mostrados", columns)
}

// credentialsOf returns the looked-up values that are taken out of every answer, and those that are taken out of a
// failure. A success keeps the others, because such a value may as well be the id of an account.
func credentialsOf(a ledger.Attempt) (ofAll, ofFailures []string) {
	for _, column := range recipient.Credentials(a.Context) {
		value := gjson.GetBytes(a.Context, recipient.Member+"."+gjson.Escape(column)).String()
		ofFailures = append(ofFailures, value)
		if secretName().MatchString(column) {
			ofAll = append(ofAll, value)
		}
	}
	return ofAll, ofFailures
}

// AskedWithRow is [Config.Asked] for an effect whose context has the recipient's row. It computes the request twice with
// made-up credentials, and hides the values that differ. So the real ones reach no result and no error.
func (c Config) AskedWithRow(ctx context.Context, e ledger.Effect) (json.RawMessage, error) {
	program, _, err := c.programs("")
	if err != nil {
		return nil, err
	}
	hidden := append(c.newShaper(program).columnsReaching(ctx, e, envelopeMembers), c.LookedUpColumns()...)
	for column := range gjson.GetBytes(e.Context, recipient.Member).Map() {
		if secretName().MatchString(column) {
			hidden = append(hidden, column)
		}
	}
	hidden = slices.Compact(slices.Sorted(slices.Values(hidden)))
	var results [2]any
	for i, madeUp := range []func(string, gjson.Result) json.RawMessage{recipient.Blank, recipient.Alter} {
		e.Context = recipient.Replace(e.Context, hidden, madeUp)
		asked, err := c.Asked(ctx, e)
		if asked == nil {
			return nil, err
		}
		results[i], _ = jq.Decode(asked) // It was encoded just now.
	}
	return jq.Encode(withoutDifferences(results[0], results[1]))
}

// withoutDifferences keeps of a text that differs only the words before the difference, such as "Bearer".
func withoutDifferences(one, other any) any {
	switch one := one.(type) {
	case map[string]any:
		members, _ := other.(map[string]any)
		for name := range one {
			one[name] = withoutDifferences(one[name], members[name])
		}
		return one
	case string:
		text, _ := other.(string)
		if one == text {
			return one
		}
		for one != "" && !strings.HasPrefix(text, one) {
			one = one[:strings.LastIndexAny(one[:len(one)-1], " /=")+1]
		}
		return one + "…"
	}
	if reflect.DeepEqual(one, other) {
		return one
	}
	return "…"
}
