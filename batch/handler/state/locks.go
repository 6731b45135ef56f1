package state

import (
	"fmt"
	"strings"
)

// The statements of a table lock a row as an ordinary update or deletion would.
const (
	lockToUpdate = "for no key update " + waitMarker
	lockToDelete = "for update " + waitMarker

	// waitMarker marks the places at which [WithoutWaiting] inserts "nowait".
	waitMarker = "/* reprise: waits for the row */"
)

// WithoutWaiting returns one of a table's statements in the form that fails at once if another transaction holds a row.
// The statement holds other rows by then, and the application would queue up behind those.
func WithoutWaiting(statement string) string {
	return strings.ReplaceAll(statement, waitMarker, "nowait")
}

// locksSQL finds out which rows are in use. A row is busy if the statement sees it, but cannot lock it.
const locksSQL = `
{{define "Claim"}}
	select listed.pedido
	from unnest(@keys::text[]) listed(pedido), lateral (select {{.Cast "listed.pedido"}} as chave) wanted
	where {{template "busy" .}}{{range .Children}} or {{template "busy" .Table}}{{end}}
{{- end}}

{{define "busy"}}
	(select count(*) from {{relation .Schema .Name}} stored where {{.Match "stored" "wanted.chave"}}) >
		(select count(*)
			from (select from {{relation .Schema .Name}} stored
				where {{.Match "stored" "wanted.chave"}} for no key update skip locked) stored)
{{- end}}

{{define "Await"}}
	select from {{relation .Schema .Name}} stored where {{.MatchEvent "stored" "@key::text"}} for no key update
{{- end}}`

// LockChildren returns a statement that locks the rows of some keys and their child rows, or "" if the table has no
// children. It must precede Put and Revert: a statement sees the child rows as they were before it locked their parent.
// keys is a query for keys of events.
func (t *Table) LockChildren(keys string) string { return t.lockChildren(keys, lockToUpdate) }

// LockChildrenToDelete is [Table.LockChildren] for Remove. It also keeps others from adding child rows.
func (t *Table) LockChildrenToDelete(keys string) string { return t.lockChildren(keys, lockToDelete) }

func (t *Table) lockChildren(keys, lock string) string {
	if len(t.Children) == 0 {
		return ""
	}
	counts := make([]string, len(t.Children))
	for i, c := range t.Children {
		counts[i] = fmt.Sprintf("(select count(*) from (select from %s f where %s %s) f)", c.relation(),
			c.Match("f", "c.chave"), lock)
	}
	return fmt.Sprintf(`
		select sum(%s) from (%s) u(chave),
			lateral (select %s as chave from %s c where %s offset 0 %s) c`,
		strings.Join(counts, " + "), keys, t.KeyOf("c"), t.relation(), t.MatchEvent("c", "u.chave"), lock)
}

// An upsert that assigns a column of a unique index locks the row against foreign keys even if the value stays. An
// ordinary update does so only if the value changes. So rows whose unique values stay get an upsert of their own, which
// does not assign these columns.

// SetsUnique reports whether a column that the handler writes belongs to a unique index.
func (t *Table) SetsUnique() bool { return t.KeepsUnique("c", "n") != "" }

// KeepsUnique returns the condition under which a projected row has exactly the unique values of a stored one.
func (t *Table) KeepsUnique(stored, projected string) string {
	if t.AvoidsUpserts() {
		return ""
	}
	var same []string
	for i, column := range t.Columns {
		if column.InUnique {
			same = append(same, fmt.Sprintf(`%s::text collate "C" is not distinct from %s.v%d::text`,
				column.storedValue(stored), projected, i+1))
		}
	}
	if t.Version.InUnique {
		same = append(same, fmt.Sprintf("%s.%s = %s.versao", stored, t.Version, projected))
	}
	if len(same) == 0 {
		return ""
	}
	return fmt.Sprintf("%s.%s is not null and %s", stored, t.Version, strings.Join(same, " and "))
}

// SetOthers returns the assignments of an upsert that leaves the unique values alone.
func (t *Table) SetOthers() string {
	var set []string
	for _, c := range t.Columns {
		if c.child == nil && !c.InUnique {
			set = append(set, c.Quoted+" = excluded."+c.Quoted)
		}
	}
	// An upsert must assign something, so the version is assigned if nothing else is.
	if !t.Version.InUnique || len(set) == 0 {
		set = append(set, t.Version.Quoted+" = excluded."+t.Version.Quoted)
	}
	if t.Touched != "" {
		set = append(set, t.Touched+" = excluded."+t.Touched)
	}
	return strings.Join(set, ", ")
}
