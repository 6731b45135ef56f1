package teamsql

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// A statement that writes state is Reprise's, but the triggers, defaults and checks that it sets off are the team's.
// They run inside it, so the whole statement gets the role's settings. This file keeps its own parts from changing
// their meaning under those.

// OwnJSON is to_jsonb for a value whose JSON depends on settings, such as an instant. Images of rows are stored and
// compared, so they must have one form.
const OwnJSON = "/* reprise: in its own formats */ to_jsonb"

// jsonFormats are the settings that the function reprise_json sets.
var jsonFormats = []string{"TimeZone", "DateStyle", "IntervalStyle", "extra_float_digits", "bytea_output"}

// writingTx is a transaction that knows the session of its pool.
type writingTx struct {
	pgx.Tx
	session *Session
}

// ForWriting returns a transaction in which [Writer] can switch to the role's settings.
func (s *Session) ForWriting(tx pgx.Tx) pgx.Tx { return writingTx{Tx: tx, session: s} }

// Writer returns the querier for statements that write a team's table, in a transaction from [Session.ForWriting].
func Writer(tx pgx.Tx) db.Querier {
	if writing, ok := tx.(writingTx); ok {
		return tableWriter(writing)
	}
	return tx
}

// tableWriter runs each statement between the two switches of the settings, in one round trip.
type tableWriter writingTx

// Query implements [db.Querier].
func (w tableWriter) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	var batch pgx.Batch
	batch.Queue(w.session.enterForSQL(sql))
	batch.Queue(w.session.keepMeaning(sql), args...)
	batch.Queue(w.session.leaveSQL)
	results := w.SendBatch(ctx, &batch)
	_, _ = results.Exec() // The rows repeat its error.
	rows, err := results.Query()
	if err != nil {
		_ = results.Close()
	}
	return &batchRows{Rows: rows, batch: results}, err
}

// QueryRow implements [db.Querier].
func (w tableWriter) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	rows, _ := w.Query(ctx, sql, args...) // The rows repeat its error.
	return firstRow{rows}
}

// batchRows are the rows of a statement, which end its batch when they end.
type batchRows struct {
	pgx.Rows
	batch    pgx.BatchResults
	batchErr error
}

// Next implements [pgx.Rows].
func (r *batchRows) Next() bool {
	hasRow := r.Rows.Next()
	if !hasRow {
		r.Close()
	}
	return hasRow
}

// Close implements [pgx.Rows].
func (r *batchRows) Close() {
	r.Rows.Close()
	r.batchErr = r.batch.Close()
}

// Err implements [pgx.Rows].
func (r *batchRows) Err() error { return cmp.Or(r.Rows.Err(), r.batchErr) }

type firstRow struct{ rows pgx.Rows }

// Scan implements [pgx.Row].
func (r firstRow) Scan(into ...any) error {
	_, err := pgx.CollectOneRow(r.rows, func(row pgx.CollectableRow) (any, error) { return nil, row.Scan(into...) })
	return err
}

// enterForSQL is [Session.EnterSQL] for a statement that was built under Reprise's search_path. If the role's path
// would lead one of its names to another table, the schema of Reprise goes first.
func (s *Session) enterForSQL(sql string) string {
	if len(s.hiddenNames) == 0 {
		return s.enterSQL
	}
	all := Lex(sql)
	for i, token := range all {
		isPlainName := all.At(i-1).Is("from", "join", "into", "update", "using", ":") && !all.At(i+1).Is(".")
		if isPlainName && slices.Contains(s.hiddenNames, token.Name()) {
			ownFirst := maps.Clone(s.role)
			ownFirst["search_path"] = s.ownSchema + ", " + s.role["search_path"]
			return s.switchSQL(ownFirst)
		}
	}
	return s.enterSQL
}

// keepMeaning adapts a statement of Reprise to the role's settings.
func (s *Session) keepMeaning(sql string) string {
	if slices.ContainsFunc(jsonFormats, s.differsIn) {
		sql = strings.ReplaceAll(sql, OwnJSON, s.ownSchema+".reprise_json")
	}
	if !s.differsIn("standard_conforming_strings") {
		return sql
	}
	for _, token := range slices.Backward(Lex(sql)) {
		if token.Text[0] == '\'' && strings.Contains(token.Text, `\`) {
			sql = sql[:token.Start] + " e" + strings.ReplaceAll(token.Text, `\`, `\\`) + sql[token.End():]
		}
	}
	return sql
}

func (s *Session) differsIn(setting string) bool {
	// Most servers have this name for UTC. They are spared a call of reprise_json for each value.
	return strings.TrimPrefix(s.role[setting], "Etc/") != s.own[setting]
}
