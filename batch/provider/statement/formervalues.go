package statement

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/ledger"
)

// A statement that moves each time by seven hours takes some rows past the query's cut-off, and leaves the others in
// the query. That looks as if a trigger had taken most writes back. So such a statement notes a hash of each value that
// it replaces, by which the proof tells whether a row has its former values again.

// computedColumns returns the columns that a plain update assigns, if the query names one whose new value depends on
// the row. It returns none if the query names one that gets a constant, because all rows then leave the query alike.
func (s *Statement) computedColumns() []string {
	assigned := s.assignments()
	namedInQuery := possibleNames(s.Step.Rows)
	var isComputed bool
	for column, expression := range assigned {
		dependsOnRow := slices.ContainsFunc(expression, func(token teamsql.Token) bool {
			isOfColumn := func(p parameter) bool { return "@"+p.name == token.Text && !p.ofStep }
			return assigned[token.Name()] != nil || slices.ContainsFunc(s.parameters, isOfColumn)
		})
		if isNamed := slices.Contains(namedInQuery, column); isNamed && !dependsOnRow {
			return nil
		} else if isNamed {
			isComputed = true
		}
	}
	if !isComputed || s.Step.Per != "" {
		return nil
	}
	return slices.Sorted(maps.Keys(assigned))
}

// ComputedColumnsOfQuery returns [Statement.computedColumns] if the statement updates the table that the query selects
// from. A column of another table may have the same name, and says nothing of the query's.
func (s *Statement) ComputedColumnsOfQuery() []string {
	query := teamsql.Lex(s.Step.Rows)
	from := slices.IndexFunc(query, func(token teamsql.Token) bool { return token.Is("from") })
	if table, _ := tableAt(query, from+1); from < 0 || !strings.EqualFold(table, targetOf(s.tokens).table) {
		return nil
	}
	return s.computedColumns()
}

// findFormerColumns returns [Statement.computedColumns] if those are of the id's table.
func (s *Statement) findFormerColumns(ctx context.Context, tx pgx.Tx, origin originOfID) ([]string, error) {
	computed := s.computedColumns()
	if computed == nil || origin.table == "" || origin.mayGroupRows {
		return nil, nil
	}
	var isOwnTable bool
	err := tx.QueryRow(ctx, `select to_regclass($1) is not distinct from to_regclass($2)`, pgx.QueryExecModeExec,
		targetOf(s.tokens).table, origin.table).Scan(&isOwnTable)
	if err != nil || !isOwnTable {
		return nil, err
	}
	return computed, nil
}

// hashesSQL gives each of some planned rows a list with a hash for each column. The hashes are those of the values'
// types, and so do not depend on a session's time zone.
func (r *reach) hashesSQL() string {
	var hashes []string
	for _, column := range r.formerColumns {
		hashes = append(hashes, fmt.Sprintf("hash_record(row(%s, %s))", r.originOfID.expression, pgx.Identifier{column}.Sanitize()))
	}
	return fmt.Sprintf("select coalesce(json_object_agg((%s)::text, array[%s]), '{}') from %s",
		r.originOfID.expression, strings.Join(hashes, ", "), r.originOfID.plannedSQL())
}

// formerValues is what the column reparo_transacao.antes has.
type formerValues struct {
	Columns []string
	// Hashes has a list for each effect, by its key.
	Hashes map[string]json.RawMessage
}

// idOf returns the id of the planned row that an effect is of.
func idOf(key string) string {
	event, _, _ := ledger.SplitKey(key)
	_, id, _ := strings.Cut(event, "/")
	return id
}

// readFormerValues returns nil for a statement that needs none, or if the values have no hash.
func (s *Statement) readFormerValues(ctx context.Context, work transactionWork) (*formerValues, error) {
	tables := s.environment.reach.Load()
	if tables == nil || tables.formerColumns == nil {
		return nil, nil
	}
	var ids []string
	for _, attempt := range work.attempts {
		ids = append(ids, idOf(attempt.Key))
	}
	found, err := s.askIfAllowed(ctx, work.tx.Conn().PgConn(), tables.hashesSQL(), teamsql.ListOfIDs(ids)[0])
	if found == nil {
		return nil, err
	}
	former := &formerValues{Columns: tables.formerColumns, Hashes: map[string]json.RawMessage{}}
	byID := gjson.ParseBytes(found).Map()
	for at, attempt := range work.attempts {
		if hashes := byID[ids[at]]; hashes.Exists() {
			former.Hashes[attempt.Key] = json.RawMessage(hashes.Raw)
		}
	}
	return former, err
}

const formerHashesSQL = `
	select key, hashes::text from reparo_transacao, jsonb_each(antes -> 'Hashes') noted(key, hashes)
	where antes -> 'Columns' = to_jsonb(@columns::text[]) and key = any(@keys::text[])`

// FindStandingWrites returns those of some effects whose rows have none of the values that the statement has replaced.
// mayMatter is false if the statement writes no table that the file's query reads. own is Reprise's own pool.
func (s *Statement) FindStandingWrites(ctx context.Context, own, pool *pgxpool.Pool, keys []string) (
	stands map[string]bool, mayMatter bool, err error,
) {
	tables, err := s.readReach(ctx, pool)
	if err != nil {
		return nil, true, err
	}
	isRead := func(table string) bool { return slices.Contains(tables.read, table) }
	if tables.formerColumns == nil {
		return nil, tables.mayWriteAny || slices.ContainsFunc(tables.written, isRead), nil
	}
	former, err := db.Pairs[string, string](ctx, own, formerHashesSQL,
		pgx.StrictNamedArgs{"columns": tables.formerColumns, "keys": keys})
	if err != nil || len(former) == 0 {
		return nil, true, err
	}
	var ids []string
	for key := range former {
		ids = append(ids, idOf(key))
	}
	var byID map[string]gjson.Result
	err = teamsql.Read(ctx, pool, teamsql.SQL{Text: readingLimitsSQL}, func(_ *teamsql.Session, conn *pgx.Conn) error {
		reply := conn.PgConn().ExecParams(ctx, tables.hashesSQL(), teamsql.ListOfIDs(ids), nil, nil, nil).Read()
		if reply.Err == nil {
			byID = gjson.ParseBytes(reply.Rows[0][0]).Map()
		}
		return reply.Err
	})
	if teamsql.AboutSQL(err) { // This role may not read those columns.
		return nil, true, nil
	}
	stands = map[string]bool{}
	for key, hashes := range former {
		differ := func(before, today gjson.Result) bool { return before.Raw != today.Raw }
		stands[key] = slices.EqualFunc(gjson.Parse(hashes).Array(), byID[idOf(key)].Array(), differ)
	}
	return stands, true, err
}
