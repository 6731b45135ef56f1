package rowquery

import (
	"context"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/provider/statement"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// Writes says what a statement that runs for one row of a query may change in the result of that query. It errs on the
// side of a change.
type Writes struct {
	// Columns may change in any row, and ColumnsOfOthers in another row than the statement's own.
	Columns, ColumnsOfOthers []string
	// ReachesOthers says that another row may change, or leave the query.
	ReachesOthers bool
}

// changeableColumnsSQL returns the columns of some tables that an update with some words may change. It returns all
// without words, and all of a growing table.
const changeableColumnsSQL = `
	select relname::text, array_agg(attname::text) from pg_class join pg_attribute on attrelid = pg_class.oid
	where relname = any(@tables::name[]) and attnum > 0
		and (@words::name[] is null or attname = any(@words::name[]) or attgenerated <> ''
			or relname = any(@growing::name[]))
	group by 1`

// WritesOf compares a statement with the query's plan. goesByID says that the statement uses the id of its row.
func (q Query) WritesOf(ctx context.Context, pool *pgxpool.Pool, text string, goesByID bool) (Writes, error) {
	withoutID := []string{text}
	if goesByID {
		withoutID = nil
	}
	mayReachOthers, err := q.MayLoseRowsTo(ctx, pool, []string{text}, withoutID)
	if err != nil {
		return Writes{}, err
	}
	compared, err := q.compareWith(ctx, pool, text)
	if err != nil {
		return Writes{}, err
	}
	writes := Writes{ReachesOthers: mayReachOthers && compared.mayReadChange(teamsql.Lex(string(q)))}
	outputs := compared.outputs()
	for at, field := range compared.fields {
		if compared.isOpaque() || at >= len(outputs) || compared.mayChange(teamsql.Lex(outputs[at])) {
			writes.Columns = append(writes.Columns, field.Name)
		}
	}
	if writes.ReachesOthers {
		writes.ColumnsOfOthers = slices.DeleteFunc(slices.Clone(writes.Columns), func(name string) bool { return name == "id" })
	}
	return writes, nil
}

// planBesideStatement is the plan of a query, with what a statement may write.
type planBesideStatement struct {
	plan   teamsql.Step
	fields []pgconn.FieldDescription
	// changeable has the columns by their tables.
	changeable map[string][]string
	assigned   statement.Assignments
	// isUnknown says that the statement puts its SQL together, or that the query reads in a function.
	isUnknown bool
}

func (q Query) compareWith(ctx context.Context, pool *pgxpool.Pool, text string) (p planBesideStatement, err error) {
	parsed, err := statement.Parse(text)
	if err != nil {
		return p, err
	}
	tables, mayWriteAny, err := parsed.WrittenTables(ctx, pool)
	if err != nil {
		return p, err
	}
	p.assigned, err = parsed.ReadAssignments(ctx, pool)
	if err != nil {
		return p, err
	}
	p.changeable, err = db.Pairs[string, []string](ctx, pool, changeableColumnsSQL,
		pgx.StrictNamedArgs{"tables": tables, "words": p.assigned.Names, "growing": p.assigned.GrowingTables})
	if err == nil {
		err = pool.QueryRow(ctx, callsReaderSQL, pgx.StrictNamedArgs{"names": q.calledNames()}).Scan(&p.isUnknown)
	}
	if err == nil {
		p.fields, err = q.describe(ctx, pool)
	}
	if err != nil {
		return p, err
	}
	p.isUnknown = p.isUnknown || mayWriteAny
	return p, explained(teamsql.Rehearse(ctx, pool, func(_ *teamsql.Session, tx pgx.Tx) (err error) {
		p.plan, err = teamsql.Explain(ctx, tx, teamsql.Trim(string(q)))
		return err
	}))
}

// outputs returns the expression of each column. The plan of a union or of partitions has none.
func (p planBesideStatement) outputs() []string {
	if len(p.plan.Plans) == 0 {
		return nil
	}
	return p.plan.Plans[0].Output
}

func (p planBesideStatement) readsWrittenTable() bool {
	for step := range p.plan.All() {
		if p.changeable[step.Relation] != nil {
			return true
		}
	}
	return false
}

// isOpaque reports whether any column may change, because a write may make the query choose other rows beneath it.
func (p planBesideStatement) isOpaque() bool {
	if p.isUnknown || !p.readsWrittenTable() {
		return p.isUnknown
	}
	for step := range p.plan.All() {
		isInnerLimit := step.Type == "Limit" && !slices.Equal(step.Output, p.outputs())
		if isInnerLimit || step.Type == "Unique" {
			return true
		}
	}
	return false
}

// mayChange takes an expression as a plan prints it. One that comes from a subquery, an aggregate or a window counts as
// changeable as soon as the query reads any written table.
func (p planBesideStatement) mayChange(expression teamsql.Tokens) bool {
	if !p.readsWrittenTable() {
		return false
	}
	tableOf := map[string]string{}
	for step := range p.plan.All() {
		if step.Relation != "" {
			tableOf[step.Alias] = step.Relation
		}
	}
	for at, token := range expression {
		isCall := expression.At(at + 1).Is("(")
		isOfSubquery := token.Is("subplan", "initplan", "over") || token.Kind == teamsql.NumberedParameter
		isQualified := expression.At(at-1).Is(".") && !isDigits(expression.At(at-2).Text)
		table, isOfTable := tableOf[expression.At(at-2).Name()]
		switch {
		case isOfSubquery, isCall && token.Is(aggregates...), isQualified && !isOfTable:
			return true
		case isQualified && token.Is("*") && p.changeable[table] != nil:
			return true
		case isQualified && slices.Contains(p.changeable[table], token.Name()):
			return true
		case !isQualified && len(tableOf) == 1 && p.isChangeable(token.Name()):
			return true
		}
	}
	return false
}

func (p planBesideStatement) isChangeable(column string) bool {
	for _, columns := range p.changeable {
		if slices.Contains(columns, column) {
			return true
		}
	}
	return false
}

// mayReadChange is false only for writes that the query has no way to read. It could read a column without
// its name through a view, a star, a natural join, or a whole row.
func (p planBesideStatement) mayReadChange(query teamsql.Tokens) bool {
	if p.isUnknown || p.assigned.Names == nil {
		return true
	}
	var names []string
	for at, token := range query {
		isEveryColumn := token.Is("*") && query.At(at-1).Is("select", "distinct", ",", ".", ")")
		if isEveryColumn || token.Is("natural") || p.isChangeable(token.Name()) {
			return true
		}
		names = append(names, token.Name())
	}
	for step := range p.plan.All() {
		isBeneathView := step.Relation != "" && !slices.Contains(names, step.Relation)
		mayGrow := slices.Contains(p.assigned.GrowingTables, step.Relation)
		if isBeneathView || mayGrow || strings.Contains(strings.Join(step.Output, " "), ".*") {
			return true
		}
	}
	return false
}
