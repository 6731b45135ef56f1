package provider

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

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
func (p *Provider) FindCredentials(ctx context.Context, e ledger.Effect) []string {
	attempt := p.attemptAt(e)
	envelopeOf := func(altered ...string) (envelope string, err error) {
		attempt.Context = recipient.Replace(e.Context, altered, recipient.Alter)
		result, err := p.shaper.ask(ctx, cmp.Or(p.Kinds[e.Kind], e.Kind), attempt)
		members, _ := result.(map[string]any)
		for _, name := range envelopeMembers {
			if members[name] != nil {
				text, _ := jq.Encode(members[name]) // Building the request reports what cannot be encoded.
				envelope += string(text)
			}
		}
		return envelope, err
	}
	usual, failure := envelopeOf()
	mayHaveEnvelope := failure != nil && slices.ContainsFunc(envelopeMembers, jq.OutlineOf(p.Request).HasWord)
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
		if secretName.MatchString(column) {
			ofAll = append(ofAll, value)
		}
	}
	return ofAll, ofFailures
}
