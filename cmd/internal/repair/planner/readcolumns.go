package planner

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5/pgtype"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/reads"
	"reprise.dev/reprise/cmd/internal/repair/rowquery"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/schema/bilingual"
)

// Only answers show which columns the reads give. So the plan learns them, and only then compares them with the steps.

// columnType is the name of the type in SQL that a column of a read has.
type columnType = string

const (
	typeOfNulls    columnType = "" // No row has had a value yet.
	typeOfNumbers  columnType = "numeric"
	typeOfBooleans columnType = "bool"
	typeOfTexts    columnType = "text"
	typeOfOthers   columnType = "jsonb"
)

func typeOf(value gjson.Result) columnType {
	return map[gjson.Type]columnType{
		gjson.Null: typeOfNulls, gjson.Number: typeOfNumbers, gjson.True: typeOfBooleans, gjson.False: typeOfBooleans,
		gjson.String: typeOfTexts, gjson.JSON: typeOfOthers,
	}[value.Type]
}

// planOfReads is what the answers for one plan have shown.
type planOfReads struct {
	*Repair
	types map[string]columnType
	// wanted counts the rows that get their steps.
	wanted int
}

// rowsReadTwice is how many rows the plan reads twice, to find columns that change at each reading.
const rowsReadTwice = 3

// whilePlanning asks for the rows that a plan may still change, and stores it if the steps fit their columns.
func (r *Repair) whilePlanning(ctx context.Context, store func() error) error {
	plan := &planOfReads{Repair: r, types: map[string]columnType{}}
	mayChange := func(_ *rowstore.Event, isFixed bool) bool { return !isFixed }
	pass := &askingPass{Repair: r, inspect: plan.inspect, asksFor: mayChange}
	return pass.run(ctx, func() error {
		if err := plan.checkSteps(); err != nil {
			return asUsage(err)
		}
		// Rows that have begun keep the columns of earlier plans.
		all := map[string]columnType{}
		maps.Copy(all, r.Record.Lists[rowstore.Rows].ReadColumns)
		for name, sort := range plan.types {
			all[name] = cmp.Or(sort, all[name])
		}
		r.setReadColumns(all)
		return store()
	})
}

func (p *planOfReads) inspect(ctx context.Context, results []reads.Result) error {
	var sample []reads.Result
	for _, result := range results {
		if result.Fault != nil {
			return asUsage(result.Fault)
		}
		if !result.IsWanted() {
			continue
		}
		p.wanted++
		if p.wanted <= rowsReadTwice {
			sample = append(sample, result)
		}
		for _, column := range result.Columns {
			known := p.types[column]
			found := typeOf(rowstore.Cell(result.Values, column))
			if known != typeOfNulls && found != typeOfNulls && known != found {
				return p.refuseColumn(column, bilingual.Errorf(
					"column %s is %s in one row and %s in another: convert it, as with tonumber or tostring",
					"a coluna %s é %s em uma linha e %s em outra: converta-a, como com tonumber ou tostring", column, known, found))
			}
			p.types[column] = cmp.Or(known, found)
		}
	}
	return p.checkSteadyColumns(ctx, sample)
}

// checkSteadyColumns reads a sample again, and refuses a column that changes at each reading, such as a timestamp. An
// apply would find every row changed, and would never send one.
func (p *planOfReads) checkSteadyColumns(ctx context.Context, sample []reads.Result) error {
	var rows []json.RawMessage
	for _, first := range sample {
		rows = append(rows, rowstore.WithoutColumns(first.Values, first.Columns))
	}
	again, err := p.Asker.Ask(ctx, rows, func(reads.Result) {})
	for i, second := range again {
		if columns := rowstore.DifferingColumns(sample[i].Values, second.Values); len(columns) > 0 {
			return p.refuseColumn(columns[0], bilingual.Errorf(
				"column %s differs between two readings of row %s, so no row could be confirmed at its turn: leave it out",
				"a coluna %s muda entre duas leituras da linha %s, e nenhuma linha poderia ser confirmada: deixe-a de fora",
				columns[0], rowstore.Cell(second.Values, "id").String()))
		}
	}
	return err
}

func (p *planOfReads) refuseColumn(column string, err error) error {
	at := slices.IndexFunc(p.File.Reads, func(read *file.Read) bool { return read.Uses(column) })
	return asUsage(p.File.ErrorInRead(p.File.Reads[max(at, 0)], "columns", err))
}

func (p *planOfReads) checkSteps() error {
	if p.wanted == 0 {
		return nil
	}
	p.setReadColumns(p.types)
	given := slices.AppendSeq([]string{}, maps.Keys(p.types))
	return cmp.Or(p.File.CheckColumnsOfReads(p.queryColumns, given), p.File.CheckColumnsOfSteps(p.Columns))
}

// setReadColumns puts the columns of the reads behind those of the query.
func (r *Repair) setReadColumns(types map[string]columnType) {
	r.readColumns = types
	r.Columns = slices.Clone(r.queryColumns)
	for _, name := range slices.Sorted(maps.Keys(r.TypesBeyondQuery())) {
		sort := types[name]
		typeOID := map[columnType]uint32{
			typeOfNumbers: pgtype.NumericOID, typeOfBooleans: pgtype.BoolOID, typeOfTexts: pgtype.TextOID,
		}[sort]
		r.Columns = append(r.Columns, rowquery.Column{
			Name: name, IsNumber: sort == typeOfNumbers, IsBoolean: sort == typeOfBooleans || sort == typeOfNulls,
			TypeOID: cmp.Or(typeOID, pgtype.JSONBOID),
		})
	}
}

// TypesBeyondQuery returns the types of the columns that reads give. It leaves out a column that an earlier file has
// read, and that today's query selects itself.
func (r *Repair) TypesBeyondQuery() map[string]columnType {
	types := rowstore.WithTextForNulls(r.readColumns)
	for _, column := range r.queryColumns {
		delete(types, column.Name)
	}
	return types
}
