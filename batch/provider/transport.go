package provider

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/provider/statement"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// transport carries requests to a provider. Each send is at most one request, and none leaves after the context's
// deadline. Its errors are classified as in package ledger.
type transport interface {
	send(ctx context.Context, a ledger.Attempt, r request) (json.RawMessage, error)
	close()
}

// way is a kind of transport, as errors name it.
type way string

const (
	byHTTP      way = `url = "https://…"`
	bySMTP      way = `url = "smtp://…"`
	byCommand   way = "command"
	byFunction  way = "transport"
	byStatement way = "statement"
)

func (c Config) way() way {
	switch {
	case c.Statement != "":
		return byStatement
	case len(c.Command) > 0:
		return byCommand
	case c.Transport != "":
		return byFunction
	case strings.HasPrefix(c.URL, "smtp"):
		return bySMTP
	}
	return byHTTP
}

// openTransport reads the transport's secrets. Each error that is not nil begins with its key.
func openTransport(l *limits) (transport, []error) {
	switch l.way() {
	case bySMTP:
		return newRelay(l)
	case byCommand:
		return newCommand(l)
	case byFunction:
		return newFunction(l)
	case byStatement:
		return new(database), nil
	default:
		return newWeb(l)
	}
}

// requestKeys are the keys of every transport whose requests leave the database.
const requestKeys = "acts_within key_digest key_max_length look_up request request_file "

// commonKeys are the keys of every transport, and ownKeys those that only some have.
var (
	commonKeys = strings.Fields(`- timeout concurrency rate burst hours zone breaker_after breaker_wait formerly`)
	ownKeys    = map[way][]string{
		byHTTP: strings.Fields(requestKeys + `
			url like allow_http allow_hosts key_header headers secret signing_keys token_url client_id client_secret
			scopes token_params ca client_certificate client_key proxy deduplicates dedup_window refused_statuses
			not_sent_statuses done_statuses refused_answers not_sent_answers uncertain_answers receipt answer
			answer_file look_up_url look_up_found look_up_not_found look_up_proof look_up_denial`),
		bySMTP: strings.Fields(requestKeys + `
			url tls user password auth helo from token_url client_id client_secret scopes token_params
			ca client_certificate client_key proxy`),
		byCommand:   strings.Fields(requestKeys + `command folder env deduplicates dedup_window`),
		byFunction:  strings.Fields(requestKeys + `transport deduplicates dedup_window`),
		byStatement: {"statement"},
	}
)

// transportProblems checks the keys of the transport, and refuses those of others: they would promise what nothing
// keeps.
func (c Config) transportProblems(where string) (problems []error) {
	way, set, usual := c.way(), reflect.ValueOf(c), reflect.ValueOf(Default())
	for i := range set.NumField() {
		key, v := set.Type().Field(i).Tag.Get("toml"), set.Field(i)
		empty := v.IsZero() || (v.Kind() == reflect.Slice || v.Kind() == reflect.Map) && v.Len() == 0
		if key != "" && !empty && !slices.Contains(commonKeys, key) && !slices.Contains(ownKeys[way], key) &&
			!reflect.DeepEqual(v.Interface(), usual.Field(i).Interface()) {
			problems = append(problems, bilingual.Errorf("%s.%s does not go with %s: remove it",
				"%s.%s não combina com %s: remova essa chave", where, key, way))
		}
	}
	switch {
	case way == bySMTP:
		problems = append(problems, c.mailProblems(where)...)
	case way == byStatement:
		if _, err := statement.Parse(c.Statement); err != nil {
			problems = append(problems, fmt.Errorf("%s.statement: %w", where, err))
		}
	case way == byHTTP:
		if err := c.checkURL(c.URL); err != nil && !c.LooksUpURL() {
			problems = append(problems, fmt.Errorf("%s.url: %w", where, err))
		}
		problems = append(problems, c.addressProblems(where)...)
	}
	return problems
}

// tooLate returns an error if no request may leave any more.
func tooLate(ctx context.Context) error {
	if deadline, _ := ctx.Deadline(); passed(deadline) {
		return context.DeadlineExceeded
	}
	return ctx.Err()
}

// silence returns the reason why a request got no answer: the end of the context, or else the given one.
func silence(ctx context.Context, otherwise string) string {
	switch err := tooLate(ctx); {
	case errors.Is(err, context.DeadlineExceeded):
		return ReasonNoAnswer
	case err != nil:
		return ReasonInterrupted
	}
	return otherwise
}
