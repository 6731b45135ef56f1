package statement

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/internal/teamcode/teamsql"
	"reprise.dev/reprise/batch/slips"
	"reprise.dev/reprise/ledger"
)

// A parameter that has its column's type may give another result than an untyped one, in two ways. Its value may
// change: a time loses its "T" on the way into a text. Or the server chooses another operator: a numeric times a float
// is a float, which is rounded in another way.

// conversion is a parameter whose column has another type than its place in the statement asks for.
type conversion struct {
	parameter parameter
	from, to  string
	// isOperand says that the parameter's type chooses an operator or a function, because it is neither cast nor
	// assigned as it is.
	isOperand bool
	// isUntyped says that the statement runs without casts.
	isUntyped bool
	// change describes the first value that has come out differently with and without the type of its column.
	change string
	// wasRefused says that release 0.6.0 had no result, because a value with a fraction stands in an integer's place.
	wasRefused bool
	// place has the SQL before the parameter, if the statement uses its name elsewhere too.
	place string
}

// typeNamesSQL looks beneath a domain, because that has the operators of its type.
const typeNamesSQL = `
	select pg_catalog.format_type($1::oid, -1),
		(select pg_catalog.format_type(coalesce(nullif(typbasetype, 0), oid), -1) from pg_catalog.pg_type where oid = $2::oid)`

var (
	integerTypes = []string{"smallint", "integer", "bigint"}
	numberTypes  = slices.Concat(integerTypes, []string{"numeric", "real", "double precision"})
	timeTypes    = []string{"timestamp with time zone", "timestamp without time zone"}
)

// changesValue also holds for the types whose values nearly always change, even if those of the first rows do not.
func (c conversion) changesValue() bool {
	from, isList := strings.CutSuffix(c.from, "[]")
	isListAsText := isList && !strings.HasSuffix(c.to, "[]")
	hasTimesAsTexts := isList && slices.Contains(timeTypes, from) && !slices.Contains(timeTypes, strings.TrimSuffix(c.to, "[]"))
	return c.change != "" || from == "real" || isListAsText || hasTimesAsTexts
}

// changesOperator is false for the pairs of types whose operators are known to agree.
func (c conversion) changesOperator(hasDivision bool) bool {
	from := strings.TrimSuffix(c.from, "[]")
	to := strings.TrimSuffix(c.to, "[]")
	switch {
	case !c.isOperand || from == to:
		return false
	case to == "text":
		return c.parameter.isCompared
	case slices.Contains(integerTypes, from):
		return !slices.Contains(numberTypes, to)
	case from == "numeric" && slices.Contains(integerTypes, to):
		return hasDivision
	case from == "date" || slices.Contains(timeTypes, from):
		return !slices.Contains(timeTypes, to)
	}
	return true
}

// advice returns the cast that gives the parameter the result which it does not have now. A plain cast to an integer
// would round a later row's fraction, which that release has refused.
func (c conversion) advice() string {
	name := "@" + c.parameter.name
	asPlanned := "(to_jsonb(" + name + ") #>> '{}')"
	if strings.HasSuffix(c.from, "[]") {
		asPlanned = "(to_json(" + name + ") #>> '{}')" // The other function would put spaces between the items.
	}
	switch {
	case c.isUntyped:
		return name + "::" + c.from
	case !c.changesValue() && !slices.Contains(integerTypes, c.to):
		return name + "::" + c.to
	case c.to == "text":
		return asPlanned
	case strings.HasSuffix(c.to, "[]"):
		return "array(select jsonb_array_elements_text(to_jsonb(" + name + ")))::" + c.to
	}
	return asPlanned + "::" + c.to
}

// FindConversions returns a doubt about the parameters whose results may depend on their types, for this effect or an
// earlier one. Its example has the cast for each, and is empty if there is none. The server compares all values of a
// sample, and of any other effect only a float with more digits than a cast keeps. It must not be called concurrently.
func (s *Statement) FindConversions(ctx context.Context, pool *pgxpool.Pool, a ledger.Attempt, isSample bool) (
	slips.Finding, error,
) {
	conversions, err := s.readConversions(ctx, pool)
	hasDivision := slices.ContainsFunc(s.tokens, func(token teamsql.Token) bool { return token.Is("/") })
	found := slips.Finding{Name: slips.ConvertedValue}
	var casts []string
	for i := range conversions {
		way := &conversions[i]
		if way.isUntyped {
			found.Name = "doubt:untyped-parameter"
		} else if s.Step.IsStrict {
			break // A file with "strict" is younger than untyped parameters, and cannot rely on them.
		}
		value, _ := s.valueOf(way.parameter, a) // The simulation names a value that is lacking.
		const digitsOfCast = 15
		isLongFloat := way.from == "double precision" && way.to == "numeric" && len(value.Raw) > digitsOfCast
		if way.change == "" && value.Type != gjson.Null && (isSample || isLongFloat) {
			way.change, err = way.describeChange(ctx, pool, value)
		}
		if err != nil {
			return found, err
		}
		hasFraction := value.Type == gjson.Number && value.Num != math.Trunc(value.Num)
		way.wasRefused = way.wasRefused || (hasFraction && !way.isUntyped && slices.Contains(integerTypes, way.to))
		if way.wasRefused {
			return slips.Finding{Name: found.Name}, nil
		}
		cast := way.advice() + way.place + way.change
		changesResult := way.changesValue() || way.changesOperator(hasDivision)
		if changesResult && !slices.Contains(casts, cast) {
			casts = append(casts, cast)
		}
	}
	found.Example = strings.Join(casts, "; ")
	return found, err
}

// describeChange returns "" unless a value comes out differently with and without its column's type.
func (c conversion) describeChange(ctx context.Context, pool *pgxpool.Pool, value gjson.Result) (string, error) {
	var converted, direct string
	err := teamsql.Rehearse(ctx, pool, func(_ *teamsql.Session, tx pgx.Tx) error {
		sql := fmt.Sprintf("select $1::text::%s::%s::text, $1::text::%[2]s::text", c.from, c.to)
		return tx.QueryRow(ctx, sql, pgx.QueryExecModeExec, teamsql.Text(value)).Scan(&converted, &direct)
	})
	// A value that cannot go both ways has only one meaning.
	if teamsql.AboutSQL(err) || teamsql.AboutValues(err) || (err == nil && converted == direct) {
		return "", nil
	}
	return fmt.Sprintf(" (@%s %s → %s)", c.parameter.name, direct, converted), err
}

func (s *Statement) readConversions(ctx context.Context, pool *pgxpool.Pool) (conversions []conversion, err error) {
	if known := s.conversions.Load(); known != nil {
		return *known, nil
	}
	isUntyped, err := s.keepsUntypedSQL(ctx, pool)
	if err != nil {
		return nil, err
	}
	typedSQL, err := s.chooseSQL(ctx, pool, false)
	if err != nil {
		return nil, err
	}
	err = teamsql.Rehearse(ctx, pool, func(_ *teamsql.Session, tx pgx.Tx) error {
		server := &parser{conn: tx.Conn().PgConn()}
		if !server.takes(ctx, typedSQL) {
			return server.failure
		}
		ofColumns := server.types
		if !server.takes(ctx, s.sql) {
			return server.failure
		}
		ofPlaces := server.types
		for at, p := range s.parameters {
			if ofColumns[at] == ofPlaces[at] {
				continue
			}
			way := conversion{parameter: p, isUntyped: isUntyped, isOperand: s.isOperand(ctx, server, at, ofPlaces)}
			way.place = s.placeOf(at)
			err := tx.QueryRow(ctx, typeNamesSQL, pgx.QueryExecModeExec, int64(ofColumns[at]), int64(ofPlaces[at])).
				Scan(&way.from, &way.to)
			if err := cmp.Or(server.failure, err); err != nil {
				return err
			}
			conversions = append(conversions, way)
		}
		return nil
	})
	if err == nil {
		s.conversions.Store(&conversions)
	}
	return conversions, err
}

// isOperand asks the server, which takes the word "default" only in the place of a whole assigned value.
func (s *Statement) isOperand(ctx context.Context, server *parser, parameter int, types []uint32) bool {
	tokens := teamsql.Lex(s.sql)
	at := slices.IndexFunc(tokens, func(token teamsql.Token) bool { return token.Text == fmt.Sprint("$", parameter+1) })
	isInCastCall := tokens.At(at-2).Is("cast") && tokens.At(at+1).Is("as")
	isCast := tokens.At(at+1).Is(":") || isInCastCall
	return !isCast && !server.takes(ctx, s.sql[:tokens[at].Start]+"default"+s.sql[tokens[at].End():], types...)
}

// placeOf quotes the end of the SQL up to a parameter, so that only this use of its name gets the cast.
func (s *Statement) placeOf(parameter int) string {
	const quotedTokens = 4
	var places []int
	uses := 0
	for at, token := range s.tokens {
		if token.Kind == teamsql.NamedParameter {
			places = append(places, at)
		}
		if token.Text == "@"+s.parameters[parameter].name {
			uses++
		}
	}
	if uses < 2 {
		return ""
	}
	quoted := ""
	for at := max(places[parameter]-quotedTokens, 0); at <= places[parameter]; at++ {
		if s.tokens.At(at-1).End() < s.tokens[at].Start {
			quoted += " "
		}
		quoted += s.tokens[at].Text
	}
	return " (…" + quoted + ")"
}
