package teamsql

import (
	"context"
	"fmt"
	"math/big"
	"strconv"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/tidwall/gjson"
)

// A value travels as text, which the server reads as the type of its parameter. For most types that text is the string
// or the number as it stands. The others are these:
//
//	json, jsonb   The value is passed as JSON, so a string stays a string whatever it holds.
//	money         Its text depends on lc_monetary, so the server writes it for the number.
//	integers      A whole number may be written as 120.0 or 1.2e2.
//	arrays        A list becomes an array, whose elements follow the same rules.
//	hstore        An object becomes its pairs.

const moneyOID = 790

// parameterType is the type of a parameter beneath all domains.
type parameterType struct {
	oid       uint32
	element   *parameterType // It is nil unless the type is an array.
	delimiter string         // It separates values of this type in an array.
	isHstore  bool
}

func (t parameterType) isJSON() bool { return t.oid == pgtype.JSONOID || t.oid == pgtype.JSONBOID }

func (t parameterType) isInteger() bool {
	return t.oid == pgtype.Int2OID || t.oid == pgtype.Int4OID || t.oid == pgtype.Int8OID
}

// ParameterTypes returns the types of a query's parameters. The server is asked once in the life of a session.
func (s *Session) ParameterTypes(ctx context.Context, conn *pgconn.PgConn, sql string) ([]uint32, error) {
	if known, isKnown := s.describedQueries.Load(sql); isKnown {
		return known.([]uint32), nil
	}
	described, err := conn.Prepare(ctx, "", sql, nil)
	if err != nil {
		return nil, err
	}
	s.describedQueries.Store(sql, described.ParamOIDs)
	return described.ParamOIDs, nil
}

// Binder turns values into the texts of parameters. Its connection is in a transaction with the role's settings.
type Binder struct {
	Session *Session
	Conn    *pgconn.PgConn
	// HasAsked says that the binder has run a statement, which has replaced the connection's unnamed one.
	HasAsked bool
}

// Texts returns the texts of $1, $2, … for the types that the server has named. A null has none.
func (b *Binder) Texts(ctx context.Context, oids []uint32, values []gjson.Result) ([][]byte, error) {
	texts := make([][]byte, len(values))
	for i, value := range values {
		// The server refuses a value for which it has found no parameter.
		if value.Type == gjson.Null || i >= len(oids) {
			continue
		}
		wanted, err := b.typeOf(ctx, oids[i])
		if err != nil {
			return nil, err
		}
		text, err := b.textOf(ctx, wanted, value)
		if err != nil {
			return nil, err
		}
		texts[i] = append([]byte{}, text...)
	}
	return texts, nil
}

// A point before exactly three digits may separate thousands, so such a string is left to the locale.
var (
	decimalAmount = lazy.Regexp(`^-?[0-9]+\.([0-9]{1,2}|[0-9]{4,})$`)
	shortExponent = lazy.Regexp(`^[-0-9.]+([eE][-+]?[0-9]{1,2})?$`)
)

func (b *Binder) textOf(ctx context.Context, wanted parameterType, value gjson.Result) (string, error) {
	isNumber := value.Type == gjson.Number
	switch {
	case wanted.isJSON():
		return value.Raw, nil
	case wanted.isHstore && value.IsObject():
		return hstoreOf(value), nil
	case wanted.element != nil && value.IsArray():
		return b.arrayOf(ctx, *wanted.element, value)
	case wanted.oid == moneyOID && (isNumber || decimalAmount().MatchString(value.Str)):
		row, err := b.ask(ctx, `select $1::numeric::money`, Text(value))
		if err != nil {
			return "", err
		}
		return string(row[0]), nil
	case wanted.isInteger() && isNumber && strings.ContainsAny(value.Raw, ".eE") &&
		shortExponent().MatchString(value.Raw):
		if exact, ok := new(big.Rat).SetString(value.Raw); ok && exact.IsInt() {
			return exact.Num().String(), nil
		}
	}
	return Text(value), nil
}

var arrayEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

func hstoreOf(object gjson.Result) string {
	var pairs []string
	object.ForEach(func(name, value gjson.Result) bool {
		text := "NULL"
		if value.Type != gjson.Null {
			text = `"` + arrayEscapes.Replace(Text(value)) + `"`
		}
		pairs = append(pairs, `"`+arrayEscapes.Replace(name.Str)+`"=>`+text)
		return true
	})
	return strings.Join(pairs, ",")
}

// arrayOf writes a list as an array. A list inside it is a further dimension, unless the elements are JSON.
func (b *Binder) arrayOf(ctx context.Context, element parameterType, list gjson.Result) (string, error) {
	var texts []string
	for _, value := range list.Array() {
		var text string
		var err error
		switch {
		case value.Type == gjson.Null && b.Session.role["array_nulls"] == "off":
			// The server would read a null as the word. It refuses this text, and quotes it as the reason.
			return "a null in a list needs array_nulls = on", nil
		case value.Type == gjson.Null:
			text = "NULL"
		case value.IsArray() && !element.isJSON() && element.element == nil:
			text, err = b.arrayOf(ctx, element, value)
		default:
			text, err = b.textOf(ctx, element, value)
			text = `"` + arrayEscapes.Replace(text) + `"`
		}
		if err != nil {
			return "", err
		}
		texts = append(texts, text)
	}
	return "{" + strings.Join(texts, element.delimiter) + "}", nil
}

const typeSQL = `
	select typbasetype, case when typinput = 'pg_catalog.array_in'::regproc then typelem else 0 end, typdelim,
		typname = 'hstore'
	from pg_catalog.pg_type where oid = $1`

// IsJSON reports whether a parameter of a type gets its value as JSON.
func (b *Binder) IsJSON(ctx context.Context, oid uint32) (bool, error) {
	found, err := b.typeOf(ctx, oid)
	return found.isJSON(), err
}

func (b *Binder) typeOf(ctx context.Context, oid uint32) (parameterType, error) {
	if known, isKnown := b.Session.parameterTypes.Load(oid); isKnown {
		return known.(parameterType), nil
	}
	row, err := b.ask(ctx, typeSQL, strconv.FormatUint(uint64(oid), 10))
	if err != nil {
		return parameterType{}, err
	}
	found := parameterType{oid: oid, delimiter: string(row[2]), isHstore: string(row[3]) == "t"}
	if base := oidOf(row[0]); base != 0 {
		found, err = b.typeOf(ctx, base)
	} else if element := oidOf(row[1]); element != 0 {
		found.element = new(parameterType)
		*found.element, err = b.typeOf(ctx, element)
	}
	if err == nil {
		b.Session.parameterTypes.Store(oid, found)
	}
	return found, err
}

func oidOf(text []byte) uint32 {
	oid, _ := strconv.ParseUint(string(text), 10, 32) // The server has written it.
	return uint32(oid)
}

func (b *Binder) ask(ctx context.Context, sql, argument string) (row [][]byte, err error) {
	b.HasAsked = true
	result := b.Conn.ExecParams(ctx, sql, [][]byte{[]byte(argument)}, nil, nil, nil).Read()
	if result.Err != nil {
		return nil, result.Err
	}
	if len(result.Rows) != 1 {
		return nil, fmt.Errorf("type %s of a parameter has just been dropped", argument)
	}
	return result.Rows[0], nil
}

// Text returns a string without its quotes, and any other value as JSON.
func Text(value gjson.Result) string {
	if value.Type == gjson.String {
		return value.Str
	}
	return value.Raw
}

// StringValue returns a text as a value.
func StringValue(text string) gjson.Result {
	return gjson.ParseBytes(gjson.AppendJSONString(nil, text))
}
