package repaired

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record/slips"
)

// searchablePages is the size of a table that a step may scan while it holds its locks. That takes some milliseconds.
const searchablePages = 1024

// ownStepSQL says whether a transaction may have changed what a handler checks, and how many rows it has written there.
const ownStepSQL = familySQL + `
	select ` + mayWriteCheckedSQL + ` and tabelas && array(select relation from family), ` + expectedRowsSQL + `,
		(select sum(pg_relation_size(relation)) from family) <= @most_pages * current_setting('block_size')::bigint
	from reparo_transacao where numero = @number`

// storeOwnRowsSQL takes the rows of some keys that this very transaction has written, or with no keys all such rows. It
// marks the transaction as complete if there can be no others.
var storeOwnRowsSQL = state.ParseSQL(`
	with step as materialized (
		select numero, unnest(@in_progress::bigint[]) as number, `+repairOfStepsSQL+` as repair, criada_em
		from reparo_transacao where numero = @number
	), written as materialized (
		{{- range $i, $part := .Parts}}{{if $i}} union all{{end}}
		select {{$part.KeyOf "part"}} as chave, step.*
		from {{$part.Name}} part join step on step.number = part.xmin::text::bigint
		where @keys::text[] is null and age(part.xmin) <= 0
		union all
		select {{$part.KeyOf "part"}}, step.*
		from (select distinct {{$.Cast "key"}} as chave from unnest(@keys::text[]) key) asked, lateral (
			select xmin, * from {{$part.Name}} part where {{$part.Match "part" "asked.chave"}} offset 0) part
		join step on step.number = part.xmin::text::bigint
		{{- end}}
	), stored as (`+storeWrittenSQL+`)
	update reparo_transacao set completa_para = completa_para || @handler::text
	where numero = @number and (@keys::text[] is null or (select count(*) from written) >= @expected)`, nil)

// CollectInStep stores the keys of the rows that a step has written, before its transaction commits. No other session
// can have updated those rows yet.
//
// The values that the step got and returned are only candidates for keys, which the rows' xmin confirms. If they lead
// to fewer rows than the step has written, a small table is scanned. A large one is left to [Collect].
func CollectInStep(ctx context.Context, tx pgx.Tx, handler string, table *state.Table, step slips.NotedStep) error {
	var writesChecked, isSmall bool
	var expectedRows int64
	err := tx.QueryRow(ctx, ownStepSQL, pgx.StrictNamedArgs{
		"tables": table.Tables(), "checked_columns": table.UsedColumns(), "number": step.Number,
		"most_pages": searchablePages,
	}).Scan(&writesChecked, &expectedRows, &isSmall)
	store := func(keys []string) (isComplete bool) {
		tag, failure := tx.Exec(ctx, storeOwnRowsSQL(table), pgx.StrictNamedArgs{
			"handler": handler, "number": step.Number, "in_progress": step.InProgress, "keys": keys, "expected": expectedRows,
		})
		err = failure
		return tag.RowsAffected() > 0
	}
	if err == nil && writesChecked {
		byName, byValue := candidatesIn(table, step.Values)
		isComplete := store(byName)
		if err == nil && !isComplete {
			if isSmall {
				byValue = nil
			}
			store(byValue)
		}
	}
	if err != nil {
		return fmt.Errorf("note the rows of %s that a step has written: %w", table.Name, err)
	}
	return nil
}

// candidatesIn returns the keys that some objects may name. Neither result is nil.
func candidatesIn(table *state.Table, objects [][]byte) (byName, byValue []string) {
	byName = []string{}
	byValue = []string{}
	for _, object := range objects {
		eachObject(gjson.ParseBytes(object), func(members map[string]string) {
			named := keysIn(table, members)
			byName = append(byName, named.byName...)
			byValue = append(byValue, named.byValue...)
		})
	}
	slices.Sort(byValue)
	return byName, slices.Compact(byValue)
}
