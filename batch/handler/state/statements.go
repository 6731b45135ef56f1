package state

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"text/template"

	"reprise.dev/reprise/batch/handler/numbered"
)

// statementTemplates has all statements of a table. They share these aliases:
//
//	stored  A row of the team's table.
//	wanted  A projected row, which is the state that a key is to get. Its columns are the event's key "pedido", the
//	        row's key "chave", "versao", the values v1, v2 and so on, and "apaga" for a deletion.
//	seen    A wanted row together with what the statement has found in the table.
//	diff    A row of reprocessamento_diff.
//
// Their own columns are Portuguese, like the stored ones. "antes" and "depois" are before and after. "grava" says that
// a row is to be written, "igual" that it is right already, and "superado" that it must be left alone. "resto" has the
// columns that the handler does not write.
var statementTemplates = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("").Funcs(fragmentFuncs).Funcs(approvedFuncs).Parse(
		statementParameters.In(templatesSQL)))
})

const templatesSQL = wantedSQL + compareSQL + writeSQL + stepwiseSQL + revertSQL + historySQL + childrenSQL + locksSQL +
	approvedSQL + addressSQL

// expressionNames has the name of each common table expression of the templates, without a child's number.
var expressionNames = sync.OnceValue(func() [][]string {
	return regexp.MustCompile(`(\w+)(?:\{\{[^}]*\}\})? as (?:(?:not )?materialized )?\(`).
		FindAllStringSubmatch(templatesSQL, -1)
})

// relationName adds its schema to a table of the team that one of those expressions would hide.
func relationName(schema, name string) string {
	stem := strings.TrimRight(name, "0123456789")
	isIt := func(found []string) bool { return found[1] == stem }
	if strings.Contains(templatesSQL, stem) && slices.ContainsFunc(expressionNames(), isIt) {
		return schema + "." + name
	}
	return name
}

func (t *Table) relation() string { return relationName(t.Schema, t.Name) }

// statementParameters has the numbers that the fields of [Table] promise to their callers. Names that share a number
// never occur in the same statement.
var statementParameters = numbered.Parameters{
	// Most statements take keys, and some take their states too.
	"keys": 1, "values": 2, "versions": 3, "apply": 4, "compared_replay": 4, "again": 5,
	// Diff, Drift, Write and the reverts read what a replay has stored.
	"replay": 1, "shard": 2, "only_keys": 2,
	// History and Inherit take these after the keys.
	"bases": 2, "row_versions": 2, "images": 3,
	// Edited and Astray compare with an approved simulation.
	"simulation": 1, "most": 2, "without": 3, "approved_apply": 2, "first_key": 3, "end_key": 4,
	// Await takes a single key.
	"key": 1,
}

// privateFragments is a [Table], or a template's value that embeds one.
type privateFragments interface {
	touchedNow() string
	typedFrom(row string) string
	conflictOf(row string) string
}

// fragmentFuncs gives the templates the fragments that are not exported, which they cannot call as methods.
var fragmentFuncs = template.FuncMap{
	"relation":    relationName,
	"touchedNow":  privateFragments.touchedNow,
	"typedFrom":   privateFragments.typedFrom,
	"conflictOf":  privateFragments.conflictOf,
	"snapshotRow": func(snapshot *Snapshot) string { return snapshot.rowOfWanted },
}

// writeTemplate is the value of the template of Write, which takes its states from a stored shard or from its
// arguments.
type writeTemplate struct {
	*Table
	Given bool
	// Execution is the parameter with the apply's id. Again is the one that says whether it may have written the keys
	// before.
	Execution, Again string
	// Collation is always empty, because all writers must lock rows in the sequence of the database's own collation.
	Collation string
}

// diffTemplate is the value of the template of Diff. It locks nothing, so it may sort keys by their bytes, which is
// faster.
type diffTemplate struct {
	*Table
	Collation string
}

// generateStatements fills in the table's statements from their templates.
func (t *Table) generateStatements() (err error) {
	build := func(name string, of any) string {
		var sql strings.Builder
		if failed := statementTemplates().ExecuteTemplate(&sql, name, of); failed != nil {
			err = fmt.Errorf("statement %s for %s: %w", name, t.Name, failed)
		}
		return sql.String()
	}
	for name, statement := range map[string]*string{
		"Drift": &t.Drift, "Follow": &t.Follow, "Versions": &t.Versions,
		"States": &t.States, "Wrong": &t.Wrong, "Put": &t.Put, "Remove": &t.Remove, "History": &t.History,
		"Inherit": &t.Inherit, "Compare": &t.Compare, "Unlike": &t.Unlike, "Claim": &t.Claim, "Await": &t.Await,
		"Astray": &t.Astray, "Edited": &t.Edited,
	} {
		*statement = build(name, t)
	}
	if len(t.Children) > 0 || t.AvoidsUpserts() {
		t.Follow = ""
	}
	t.Revert = build("Revert", revertTemplate{t, false})
	t.RevertSome = build("Revert", revertTemplate{t, true})
	t.Revertible = build("Revertible", revertTemplate{t, false})
	t.RevertibleSome = build("Revertible", revertTemplate{t, true})
	t.Diff = build("Diff", diffTemplate{Table: t, Collation: ` collate "C"`})
	t.Write = build("Write", writeTemplate{Table: t, Execution: "$1", Again: "$3::boolean"})
	t.WriteSome = build("Write", writeTemplate{Table: t, Given: true, Execution: "$4::text", Again: "$5::boolean"})
	return err
}
