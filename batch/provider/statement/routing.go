package statement

import (
	"context"
	"strconv"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/ledger"
)

// A trigger or a rule may put a new row into a table that inherits from the one that an insert names. The server then
// reports that no row was inserted, just as it does if a trigger drops the row. Its statistics tell the two apart.

// mayRouteSQL returns a row if a table has heirs, or may be the empty parent of future ones.
const mayRouteSQL = `
	select from pg_class where oid = to_regclass($1) and relkind = 'r'
		and (relhassubclass or case when relhastriggers then pg_relation_size(oid) = 0 end)`

// routedRowsSQL counts the rows that this session has written into the heirs of a table.
const routedRowsSQL = heirsSQL + `
	select coalesce(sum(pg_stat_get_xact_tuples_inserted(oid) + pg_stat_get_xact_tuples_updated(oid)), 0) from heir`

const heirsSQL = `
	with recursive heir(oid) as (
		select inhrelid from pg_inherits where inhparent = to_regclass($1)
		union select inhrelid from pg_inherits join heir on inhparent = heir.oid)`

// insertTarget returns the table into which the main statement inserts, as it is written, or "" if it is no insert.
func insertTarget(all teamsql.Tokens) (table string) {
	depth := 0
	for i, token := range all {
		switch {
		case token.Is("("):
			depth++
		case token.Is(")"):
			depth--
		case depth == 0 && token.Is("into") && all.At(i-1).Is("insert"):
			table = all.At(i + 1).Text
			for next := i + 2; all.At(next).Is("."); next += 2 {
				table += "." + all.At(next+1).Text
			}
			return table
		}
	}
	return ""
}

// executeRouted runs the statement for each effect, and counts what has reached the heirs of its table as its rows.
func (s *Statement) executeRouted(ctx context.Context, conn *pgconn.PgConn, texts [][][]byte) ([]Result, error) {
	results := make([]Result, len(texts))
	before, err := s.countRouted(ctx, conn)
	for i := 0; err == nil && i < len(texts); i++ {
		reply := conn.ExecParams(ctx, s.runningSQL(), texts[i], nil, nil, nil)
		results[i] = s.resultOf(reply)
		if _, err := reply.Close(); err != nil {
			return nil, err
		}
		var after int64
		after, err = s.countRouted(ctx, conn)
		results[i].Rows = max(results[i].Rows, after-before)
		before = after
	}
	return results, err
}

func (s *Statement) countRouted(ctx context.Context, conn *pgconn.PgConn) (int64, error) {
	result := conn.ExecParams(ctx, routedRowsSQL, [][]byte{[]byte(s.insertsInto)}, nil, nil, nil).Read()
	if result.Err != nil {
		return 0, result.Err
	}
	return strconv.ParseInt(string(result.Rows[0][0]), 10, 64)
}

// replacingRuleSQL names a rule that runs in the place of the verb $2 on the table $1.
const replacingRuleSQL = `
	select min(rulename::text) from pg_catalog.pg_rewrite where ev_class = pg_catalog.to_regclass($1) and is_instead
		and ev_type::text = case $2::text when 'update' then '2' when 'insert' then '3' else '4' end`

// refuseUntouched names a rule as the cause, because the server counts no row of a statement with another verb.
func (s *Statement) refuseUntouched(ctx context.Context, conn *pgconn.PgConn) error {
	var answer []byte
	if written := targetOf(s.tokens); written.table != "" {
		rule, err := s.askAsRole(ctx, conn, replacingRuleSQL, []byte(written.table), []byte(written.verb))
		if err != nil {
			return classify(err)
		}
		if len(rule) > 0 {
			answer = append(gjson.AppendJSONString([]byte(`{"regra":`), string(rule)), '}')
		}
	}
	return ledger.RefusedBy(string(message.NoRowTouched), answer)
}
