package rowstore

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// NewValues is what a reviewer gives to a refused step, and to the later steps of its row or group. It needs no file.
type NewValues struct {
	key, row string
	values   Answers
	// Changes has each value beside the one that it replaces.
	Changes []ValueChange
}

const eventOfStepSQL = `
	select event.payload::text, event.versao, array(select value ->> 'Per' from jsonb_each(passos) where value ? 'Per'),
		coalesce(listas -> 'rows', '{}')
	from evento_arquivado event join reparo on event.posicao between primeira and primeira + 999999999
	where event.id = @id`

// ReadNewValues checks some settings of the form COLUMN=VALUE against the step with a key. row names one row of a
// group, or is empty.
func ReadNewValues(ctx context.Context, pool *pgxpool.Pool, key, row string, settings []string) (NewValues, error) {
	given := NewValues{key: key, values: Answers{}}
	eventID, _, _ := ledger.SplitKey(key)
	var planned Payload
	var text string
	var version int64
	var groupColumns []string
	var list recordedList
	err := pool.QueryRow(ctx, eventOfStepSQL, pgx.StrictNamedArgs{"id": eventID}).
		Scan(&text, &version, &groupColumns, &list)
	if err == nil {
		err = json.Unmarshal([]byte(text), &planned)
	}
	if db.IsNoRows(err) || (err == nil && (version%2 == 0 || planned.Values == nil)) {
		return given, refuseSetting("%s is no step of a repair file's planned row or group",
			"%s não é um passo de uma linha ou grupo planejado de um arquivo de reparo", key)
	}
	if err != nil {
		return given, err
	}
	planned = planned.WithNewValues()
	values := planned.Values
	isGroup := planned.Per != ""
	at := slices.IndexFunc(planned.Members, func(one Member) bool { return one.ID() == row })
	switch {
	case row != "" && !isGroup:
		return given, refuseSetting("%s has one row, so leave --order out", "%s tem uma só linha; omita --order", key)
	case row != "" && at < 0:
		return given, refuseSetting("the group of %s has no row %q", "o grupo de %s não tem a linha %q", key, row)
	case row != "":
		given.row = row
		values = planned.Members[at].Values
	case len(planned.Members) == 1:
		values = planned.Members[0].Values
	}
	for _, setting := range settings {
		column, text, hasValue := strings.Cut(setting, "=")
		earlier := Cell(values, column)
		isOfRows := isGroup && len(planned.Members) > 0 && Cell(planned.Members[0].Values, column).Exists()
		switch {
		case !hasValue || given.values[column] != nil:
			return given, refuseSetting("write each column once, as COLUMN=VALUE", "escreva cada coluna uma vez, como COLUNA=VALOR")
		case column == "id":
			return given, refuseSetting("the id names its row for good", "o id identifica a linha para sempre")
		case row != "" && column == planned.Per:
			return given, refuseSetting("%s belongs to the whole group, so leave --order out",
				"%s pertence ao grupo inteiro; omita --order", column)
		case isGroup && column != planned.Per && slices.Contains(groupColumns, column):
			return given, refuseSetting("%s forms the groups of another step, so only that step can take it",
				"%s forma os grupos de outro passo, por isso só esse passo o aceita", column)
		case !earlier.Exists() && isOfRows:
			return given, refuseSetting("each row of the group has its own %s: say which one with --order ID",
				"cada linha do grupo tem seu próprio %s: diga qual com --order ID", column)
		case !earlier.Exists():
			columns := slices.Sorted(maps.Keys(gjson.ParseBytes(values).Map()))
			return given, refuseSetting("there is no %q here, only: %s", "não há %q aqui, só: %s", column, strings.Join(columns, ", "))
		}
		value, isValid := valueLike(earlier, text)
		if !isValid {
			return given, refuseSetting("%s is %s, and %q is no such value: write it as JSON does, such as 1250, 12.50 or true",
				"%s é %s, e %q não é um valor desse tipo: escreva-o como em JSON, por exemplo 1250, 12.50 ou true",
				column, earlier.Raw, text)
		}
		if typeOID, isKnown := list.ColumnTypes[column]; isKnown && earlier.Type != gjson.JSON {
			typed, err := readAsType(ctx, pool, column, text, typeOID)
			if err != nil {
				return given, err
			}
			if earlier.Type == gjson.Null {
				value = typed
			}
		}
		given.values[column] = value
		given.Changes = append(given.Changes, ValueChange{Column: column, Planned: []byte(earlier.Raw), Found: value})
	}
	return given, nil
}

func refuseSetting(english, portuguese string, args ...any) error {
	return bilingual.Errorf("--set: "+english, "--set: "+portuguese, args...).Because(record.ErrUsage)
}

// valueLike reads a text as a value of the same sort as an earlier one. A null says nothing of its column, so in its
// place anything that is not JSON is a text.
func valueLike(earlier gjson.Result, text string) (value json.RawMessage, isValid bool) {
	isJSON := json.Valid([]byte(text))
	if earlier.Type == gjson.String || (earlier.Type == gjson.Null && !isJSON) {
		quoted, _ := json.Marshal(text) // Encoding a string cannot fail.
		return quoted, true
	}
	given := gjson.Parse(text)
	isSameSort := given.Type == earlier.Type || (given.IsBool() && earlier.IsBool())
	return json.RawMessage(text), isJSON && (isSameSort || earlier.Type == gjson.Null)
}

// readAsType lets the server read a text as a value of a column. So 12.50 cannot pass for whole cents.
func readAsType(ctx context.Context, pool *pgxpool.Pool, column, text string, typeOID uint32) (json.RawMessage, error) {
	var value json.RawMessage
	err := pool.AcquireFunc(ctx, func(conn *pgxpool.Conn) error {
		result := conn.Conn().PgConn().
			ExecParams(ctx, `select to_jsonb($1)`, [][]byte{[]byte(text)}, []uint32{typeOID}, nil, nil).Read()
		if result.Err == nil {
			value = result.Rows[0][0]
		}
		return result.Err
	})
	if refusal, isRefused := errors.AsType[*pgconn.PgError](err); isRefused && pgerrcode.IsDataException(refusal.Code) {
		return nil, refuseSetting("column %s cannot have that value: %s", "a coluna %s não pode ter esse valor: %s",
			column, refusal.Message)
	}
	return value, err
}

// Store gives the values to the step. The repair's next plan shows them, and only its approval sends them.
func (v NewValues) Store(ctx context.Context, pool *pgxpool.Pool) error {
	_, err := pool.Exec(ctx, `select reparo_corrige($1, $2, $3::jsonb)`, v.key, v.row, db.JSON(v.values))
	refusal, isRefused := errors.AsType[*pgconn.PgError](err)
	switch {
	case isRefused && refusal.Code == pgerrcode.ObjectInUse:
		return bilingual.New("--set: an apply of this repair is unfinished; finish or cancel it first",
			"--set: uma aplicação deste reparo está inacabada; termine-a ou cancele-a antes").Because(record.ErrHeld)
	case isRefused && (refusal.Code == pgerrcode.InvalidParameterValue || refusal.Code == pgerrcode.NoDataFound):
		return bilingual.Errorf("--set: only a refused step takes new values, because any other may have left; %s is none",
			"--set: só um passo recusado aceita valores novos, porque qualquer outro pode ter saído; %s não é um", v.key).
			Because(record.ErrState)
	}
	return err
}

// ValueChange is a column that would leave with its planned value.
type ValueChange struct {
	Row, Step, Column string
	Planned, Found    json.RawMessage
	// Resend is the key of the effect, if a reviewer could resend it with the found value. IsOfGroup says that the
	// effect is a group's, and not a row's.
	Resend    string
	IsOfGroup bool
}

// GivenValues returns the values that a reviewer has set for a row or group, each beside the planned one.
func (e *Event) GivenValues() (changes []ValueChange) {
	add := func(label string, planned json.RawMessage, given Answers) {
		for _, column := range slices.Sorted(maps.Keys(given)) {
			if earlier := Cell(planned, column); earlier.Exists() {
				changes = append(changes, ValueChange{
					Row: label, Column: column, Planned: []byte(earlier.Raw), Found: given[column],
				})
			}
		}
	}
	add(e.Label(), e.Values, e.Set[""])
	for _, row := range e.Members {
		given := e.NewValuesOf(row)
		delete(given, e.Per)
		add(row.ID(), row.Values, given)
	}
	return changes
}
