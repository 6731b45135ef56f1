package statement

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/schema/bilingual"
)

// The server gives an untyped parameter the type of the other operand, or else text. So "@paid >= @due" would compare
// texts, and "@price / 2" would divide integers. In a repair file each parameter is cast to its column's type instead.

// castsSQL has no cast for a text, which stays as untyped as a quoted literal. A char(n) has one, or its padding would
// count. A record, or another type whose JSON is not its input, has none, because it can only be passed as JSON.
const castsSQL = `
	select case when element.oid = any('{text,varchar,name}'::regtype[]) and element.oid = own.oid then ''
		when element.typtype in ('c', 'p') then ''
		when element.oid >= 16384 and exists (
			select from pg_catalog.pg_cast where castsource = element.oid and casttarget = 'json'::regtype) then ''
		else pg_catalog.format_type(own.oid, -1) end
	from unnest(@types::oid[]) with ordinality described(type, place)
		join pg_catalog.pg_type own on own.oid = described.type
		join pg_catalog.pg_type element on element.oid = case own.typcategory when 'A' then own.typelem else own.oid end
	order by place`

func (s *Statement) rowsSQL() string {
	return "select * from (" + teamsql.Trim(s.Step.Rows) + "\n) reprise_row"
}

// castsOfColumns returns the type of each parameter's column, or "".
func (s *Statement) castsOfColumns(ctx context.Context, tx pgx.Tx, rowsSQL string) ([]string, error) {
	described, err := teamsql.Describe(ctx, tx, rowsSQL)
	if err != nil {
		return nil, err
	}
	var types []int64
	for _, field := range described.Fields {
		types = append(types, int64(field.DataTypeOID))
	}
	ofFields, err := db.Collect(ctx, tx, pgx.RowTo[string], castsSQL, pgx.QueryExecModeExec,
		pgx.StrictNamedArgs{"types": types})
	if err != nil {
		return nil, err
	}
	casts := make([]string, len(s.parameters))
	for i, p := range s.parameters {
		isItsColumn := func(field pgconn.FieldDescription) bool { return field.Name == p.name }
		at := slices.IndexFunc(described.Fields, isItsColumn)
		if isInContent := s.Step.Per == "" || s.Step.Per == p.name; isInContent && at >= 0 && at < len(ofFields) {
			casts[i] = ofFields[at]
		}
	}
	return casts, nil
}

// withCasts returns the numbered SQL with a cast for each parameter that has one.
func (s *Statement) withCasts(casts []string) string {
	sql := s.sql
	for _, token := range slices.Backward(teamsql.Lex(sql)) {
		number, _ := strconv.Atoi(token.Text[1:]) // Only that of a parameter is used.
		if token.Kind == teamsql.NumberedParameter && casts[number-1] != "" {
			sql = fmt.Sprintf("%s(%s::%s)%s", sql[:token.Start], token.Text, casts[number-1], sql[token.End():])
		}
	}
	return sql
}

// parser asks the server whether it takes some SQL, in a transaction that outlives a refusal.
type parser struct {
	conn *pgconn.PgConn
	// refusal is the answer to the last SQL. failure is the first error that says nothing about the SQL.
	refusal, failure error
	// types has those of the parameters of the last SQL that the server took.
	types []uint32
}

func (p *parser) takes(ctx context.Context, sql string, givenTypes ...uint32) bool {
	if p.failure == nil {
		p.failure = p.conn.Exec(ctx, "savepoint reprise_parse").Close()
	}
	if p.failure != nil {
		return false
	}
	described, refusal := p.conn.Prepare(ctx, "", sql, givenTypes)
	p.refusal = refusal
	if refusal == nil {
		p.types = described.ParamOIDs
	}
	p.failure = p.conn.Exec(ctx, "rollback to reprise_parse; release reprise_parse").Close()
	if p.refusal != nil && !teamsql.AboutSQL(p.refusal) && !teamsql.AboutValues(p.refusal) {
		p.failure = p.refusal
	}
	return p.refusal == nil
}

var namedNumber = lazy.Regexp(`\$(\d+)`)

// untypedParameter returns the index of the parameter for which the last refusal has found no type, or -1.
func (p *parser) untypedParameter() int {
	said := teamsql.Reply(p.refusal)
	named := namedNumber().FindStringSubmatch(said.Message)
	if said.Code != pgerrcode.IndeterminateDatatype || named == nil {
		return -1
	}
	number, _ := strconv.Atoi(named[1]) // It has only digits.
	return number - 1
}

// typedSQL returns the SQL that runs. If the server takes no form of it, that is the one whose error psql would give.
func (s *Statement) typedSQL(ctx context.Context, pool *pgxpool.Pool) (sql string, err error) {
	if s.Step == nil {
		return s.sql, nil
	}
	prefersUntyped, err := s.keepsUntypedSQL(ctx, pool)
	if err != nil {
		return "", err
	}
	rowsSQL := s.rowsSQL()
	if s.Step.TypedRows != nil {
		rowsSQL, err = s.Step.TypedRows(ctx)
	}
	if err != nil {
		return "", err
	}
	err = teamsql.Rehearse(ctx, pool, func(_ *teamsql.Session, tx pgx.Tx) error {
		casts, err := s.castsOfColumns(ctx, tx, rowsSQL)
		if err != nil {
			return err
		}
		server := &parser{conn: tx.Conn().PgConn()}
		sql = s.sql
		if !prefersUntyped || !server.takes(ctx, sql) {
			sql = s.withCasts(s.chooseCasts(ctx, server, casts))
		}
		return server.failure
	})
	return sql, err
}

func (s *Statement) chooseCasts(ctx context.Context, server *parser, ofColumns []string) []string {
	casts := slices.Clone(ofColumns)
	takes := func() bool { return server.takes(ctx, s.withCasts(casts)) }
	tryCast := func(at int, cast string) {
		earlier := casts[at]
		casts[at] = cast
		if earlier != cast && !takes() {
			casts[at] = earlier
		}
	}
	for !takes() {
		// A quoted literal counts as a text where nothing else decides, as in jsonb_build_object.
		if at := server.untypedParameter(); at >= 0 && casts[at] == "" && s.parameters[at].mayBeText() {
			casts[at] = "text"
			continue
		}
		if !server.takes(ctx, s.sql) {
			return casts
		}
		// One parameter that only works untyped, such as a number beside a text, takes no other's type away.
		clear(casts)
		for at, cast := range ofColumns {
			tryCast(at, cast)
		}
		break
	}
	// The value of "meta -> 'name'" goes into a text without the quotes that a cast from JSON would add. Each parameter
	// is tried beside the typed others, because two untyped ones would make a text of "@meta || @patch".
	var intoOtherTypes []int
	for at, cast := range casts {
		if !strings.HasPrefix(cast, "json") || s.parameters[at].isCompared {
			continue
		}
		casts[at] = ""
		if takes() && server.types[at] != pgtype.JSONOID && server.types[at] != pgtype.JSONBOID {
			intoOtherTypes = append(intoOtherTypes, at)
		}
		casts[at] = cast
	}
	for _, at := range intoOtherTypes {
		tryCast(at, "")
	}
	return casts
}

// mayBeText is false for the values that are often numbers or objects, and that no column describes.
func (p parameter) mayBeText() bool {
	return !strings.Contains(p.name, ".") && p.name != "rows" && !strings.HasSuffix(p.name, "_answer")
}

// refuseTwoMeanings is for "tags<@allowed", where psql reads the operator "<@" and a column.
func (s *Statement) refuseTwoMeanings(ctx context.Context, tx pgx.Tx, sql string) error {
	server := &parser{conn: tx.Conn().PgConn()}
	for at, p := range s.parameters {
		if p.gluedTo == "" {
			continue
		}
		// The parameter stays in the text, so that the others keep their numbers.
		use := regexp.MustCompile(fmt.Sprintf(`%s(\(\$%d::[^)]*\)|\$%[2]d\b)`, regexp.QuoteMeta(p.gluedTo), at+1))
		asColumn := fmt.Sprintf("%s@ (case when $%d then %s end)", p.gluedTo, at+1, p.name)
		if server.takes(ctx, use.ReplaceAllLiteralString(sql, asColumn)) {
			return bilingual.Errorf(
				`%s@%s has two meanings: write "%[1]s@ %[2]s" for the operator and the column, or "%[1]s@ @%[2]s" or "%[1]s @%[2]s" for the parameter`,
				`%s@%s tem dois sentidos: escreva "%[1]s@ %[2]s" para o operador e a coluna, ou "%[1]s@ @%[2]s" ou "%[1]s @%[2]s" para o parâmetro`,
				p.gluedTo, p.name).Because(ErrFaulty)
		}
	}
	return server.failure
}
