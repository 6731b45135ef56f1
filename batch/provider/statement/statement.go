// Package statement carries out an effect with SQL that a team writes into its configuration. The SQL runs in the
// transaction that records the effect (see [ledger.Transactor]), so the effect happens exactly once.
package statement

import (
	"cmp"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// Statement is a team's statement, ready to run.
type Statement struct {
	// ShowChanges gets the [changes] of each effect as JSON, unless it is nil.
	ShowChanges func(key string, changes json.RawMessage)
	// Step is nil unless the statement stands in a repair file.
	Step *slips.Step

	sql         string
	parameters  []parameter // for $1, $2, …
	insertsInto string      // see [insertTarget]

	tokens teamsql.Tokens // of the text as it is written

	environment environment
	style       atomic.Pointer[bookingStyle] // nil until a correction has needed it
	takesJSON   atomic.Pointer[[]bool]       // for each parameter; nil until a text has needed it
	watch       watch
	// keepsAllImages is for a trial, which needs more rows than a canary shows.
	keepsAllImages bool
	// undoneSteps has the [Statement] for each text of the step that this one takes back.
	undoneSteps sync.Map
	// watchedRows has a [slips.WatchedRow] for the key of each waiting effect that is the first step of its row.
	watchedRows sync.Map
}

// parameter is one use of a name. Each use has a number of its own, so that the database finds the type for each.
type parameter struct {
	name    string
	earlier string // the member of the effect's context that has it; "" if the content has it
	ofStep  bool   // it is of an earlier step of a repair file, which a row may have skipped
	mayNull bool   // it is the first argument of coalesce

	isCompared bool // see [teamsql.Use]
	gluedTo    string
}

var (
	firstWords = []string{"insert", "update", "delete", "merge", "select", "with"}
	// ofEarlierEffect matches the names that come from [ledger.Effect.Context].
	ofEarlierEffect = lazy.Regexp(`^(original|after)_(key|answer|receipt)$`)

	errNoStatement = bilingual.New(
		"write one insert, update, delete, merge, or select of a function, with parameters such as @account",
		"escreva um único insert, update, delete, merge, ou select de uma função, com parâmetros como @conta")
)

// Parse refuses what is plainly no statement; [Statement.Check] asks the database. ofSteps are the names
// that stand for the values of earlier steps.
func Parse(text string, ofSteps ...string) (*Statement, error) {
	if !slices.Contains(firstWords, teamsql.FirstWord(text)) || teamsql.HasNumbered(text) {
		return nil, errNoStatement
	}
	tokens := teamsql.Lex(teamsql.Trim(text))
	s := &Statement{tokens: tokens, insertsInto: insertTarget(tokens)}
	s.sql = teamsql.Number(teamsql.Trim(text), func(use teamsql.Use) int {
		first, _, _ := strings.Cut(use.Name, ".")
		s.parameters = append(s.parameters, parameter{
			name: use.Name, earlier: ofEarlierEffect().FindString(first), ofStep: slices.Contains(ofSteps, first),
			mayNull: use.OpensCoalesce, isCompared: use.IsCompared, gluedTo: use.GluedTo,
		})
		return len(s.parameters)
	})
	return s, nil
}

// Lacks returns why an effect has no value for some parameter; nil if it has all. It leaves out @event_key, which only
// the archive has. A member that the effect's context lacks is a [*jq.AbsentError], as in a request.
func (s *Statement) Lacks(a ledger.Attempt) (ofContext error) {
	for _, p := range s.parameters {
		_, err := s.valueOf(p, a)
		// A simulation excuses a value that an earlier effect has yet to give, which must not hide any other fault.
		if _, isAbsent := errors.AsType[*jq.AbsentError](err); isAbsent {
			ofContext = cmp.Or(ofContext, err)
		} else if err != nil && !s.isEventKey(p, a) {
			return err
		}
	}
	return ofContext
}

// Values returns the parameters of an effect that lacks none, by their names, for a person to read.
func (s *Statement) Values(a ledger.Attempt) map[string]json.RawMessage {
	values := map[string]json.RawMessage{}
	for _, p := range s.parameters {
		if value, _ := s.valueOf(p, a); !s.isEventKey(p, a) {
			values["@"+p.name] = json.RawMessage(cmp.Or(value.Raw, "null"))
		}
	}
	return values
}

// SharableValues lists the parameters of a step for a content. No other row can have the same ones if they include its
// id, or a value that the content lacks, such as a receipt.
func (s *Statement) SharableValues(content json.RawMessage) (values string, mayBeEqual bool) {
	var pairs []string
	for _, p := range s.parameters {
		value := gjson.GetBytes(content, p.name)
		if p.name == "id" || !value.Exists() {
			return "", false
		}
		pairs = append(pairs, "@"+p.name+" = "+value.Raw)
	}
	return cmp.Or(strings.Join(pairs, ", "), s.sql), true
}

// isColumn reports whether a repair's row has a column that outranks one of Reprise's own names.
func (s *Statement) isColumn(p parameter, a ledger.Attempt) bool {
	isOwnName := p.name == teamsql.EventID || p.name == teamsql.EventKey || p.earlier != ""
	return s.Step != nil && isOwnName && gjson.GetBytes(a.Content, cmp.Or(p.earlier, p.name)).Exists()
}

func (s *Statement) isEventKey(p parameter, a ledger.Attempt) bool {
	return p.name == teamsql.EventKey && !s.isColumn(p, a)
}

func (s *Statement) valueOf(p parameter, a ledger.Attempt) (gjson.Result, error) {
	if s.isColumn(p, a) {
		return p.checked(gjson.GetBytes(a.Content, p.name))
	}
	// A row lacks the columns of a read that was not meant for it.
	mayBeUnread := s.Step != nil && s.Step.TypedRows != nil && !p.ofStep && p.earlier == "" && p.name != teamsql.EventID
	if mayBeUnread && p.mayNull {
		column, _, _ := strings.Cut(p.name, ".")
		if !gjson.GetBytes(a.Content, column).Exists() {
			return gjson.Result{}, nil
		}
	}
	return p.valueIn(a)
}

// valueIn finds a parameter's value. Null is an error unless the statement expects it: in SQL it would turn a balance
// into null, or a condition into false, without a word.
func (p parameter) valueIn(a ledger.Attempt) (gjson.Result, error) {
	var value gjson.Result
	switch content := gjson.ParseBytes(a.Content); {
	case p.name == teamsql.EventID:
		event, _, _ := ledger.SplitKey(a.Key)
		return teamsql.StringValue(event), nil
	case p.earlier != "":
		if gjson.GetBytes(a.Context, p.earlier).Type == gjson.Null {
			return value, &jq.AbsentError{Name: p.earlier}
		}
		value = gjson.GetBytes(a.Context, p.name)
	case p.ofStep:
		return p.valueOfStep(a)
	case isCorrection(content):
		var known bool
		if value, known = memberOfCorrection(content, p.name); !known {
			return value, message.NewError(message.ToldUnknown("@" + p.name))
		}
	default:
		value = content.Get(p.name)
	}
	return p.checked(value)
}

func (p parameter) checked(value gjson.Result) (gjson.Result, error) {
	switch {
	case !value.Exists():
		return value, message.NewError(message.LacksMember("@" + p.name))
	case value.Type == gjson.Null && !p.mayNull:
		return value, message.NewError(message.NullMember("@" + p.name))
	}
	return value, nil
}

// valueOfStep finds a value of an earlier step. That of a skipped step is null where the statement expects it, but a
// step that was done and has no such value is an error.
func (p parameter) valueOfStep(a ledger.Attempt) (gjson.Result, error) {
	name, _, _ := strings.Cut(p.name, ".")
	for _, holder := range []json.RawMessage{a.Context, a.Content} {
		if gjson.GetBytes(holder, name).Type != gjson.Null {
			return parameter{name: p.name, mayNull: p.mayNull}.valueIn(ledger.Attempt{Content: holder})
		}
	}
	if p.mayNull && !gjson.GetBytes(a.Context, name).Exists() {
		return gjson.Result{}, nil
	}
	return gjson.Result{}, &jq.AbsentError{Name: name}
}

// The members of a correction's body: see [record.Correction.Body].
const told, truth = "told", "true"

func isCorrection(content gjson.Result) bool {
	return strings.HasPrefix(content.Raw, `{"`+told+`":`) && content.Get(truth).Exists() && len(content.Map()) == 2
}

// memberOfCorrection reads a path that begins with told or true. Any other is a member of the true content, and in a
// retraction of what was told. All members of a content that is null are null.
func memberOfCorrection(body gjson.Result, path string) (value gjson.Result, known bool) {
	side, rest, _ := strings.Cut(path, ".")
	if side != told && side != truth {
		if side, rest = truth, path; body.Get(truth).Type == gjson.Null {
			side = told
		}
	}
	content := body.Get(side)
	switch {
	case side == told && content.Type == gjson.String && content.Str == "unknown":
		return value, false
	case rest == "" || content.Type == gjson.Null:
		return content, true
	}
	return content.Get(rest), true
}
