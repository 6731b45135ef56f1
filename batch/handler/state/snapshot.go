package state

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// Snapshot is the table from which a fold starts.
type Snapshot struct {
	// Name and Schema are quoted for SQL.
	Name, Schema string
	// States reads the snapshot state of each key ($1 keys): [Stored].
	States string
	// Drift ($1 execution id) counts the keys of a simulation's diff whose snapshot has changed since.
	Drift string
	// Row is the version and state of the key n.chave as JSON, for Drift.
	Row string
	// rowOfWanted is Row for the key wanted.chave, which [Table.Diff] stores.
	rowOfWanted string
	lacks       []message.Message
}

// readSnapshot compares the description of a snapshot with the database. Its columns need the types of the state's
// table, so that each state fits.
func (t *Table) readSnapshot(ctx context.Context, q db.Querier, handler string,
	described replay.Snapshot,
) (*Snapshot, error) {
	found, attributes, err := findTable(ctx, q, handler, described.Table)
	if err != nil {
		return nil, err
	}
	snapshot := &Snapshot{Name: found.Name, Schema: found.Schema}
	var wrong []message.Message
	look := func(name string, to stateColumn) (attribute catalogueColumn, ok bool) {
		i := slices.IndexFunc(attributes, func(a catalogueColumn) bool { return a.Name == name })
		if i < 0 {
			wrong = append(wrong, message.NoColumn(name, namesOf(attributes)))
			return attribute, false
		}
		attribute = attributes[i]
		if attribute.Type != to.Type {
			wrong = append(wrong, message.WrongType(name, attribute.Type, []string{to.Type}))
		}
		if strings.Contains(attribute.Lacks, "select") {
			snapshot.lacks = append(snapshot.lacks, message.NoRight("select", name))
		}
		return attribute, true
	}
	rows := Table{
		Name:      snapshot.Name,
		described: replay.Table{KeyPrefix: t.Prefix(), KeySeparator: t.described.KeySeparator},
	}
	for _, c := range t.keyStart {
		a, _ := look(c.Name, c)
		rows.keyStart = append(rows.keyStart, stateColumn{catalogueColumn: a, kind: c.kind})
	}
	key, ok := look(cmp.Or(described.Key, t.Key.Name), t.Key)
	rows.Key = stateColumn{catalogueColumn: key, kind: t.Key.kind}
	rows.indexes, err = readIndexes(ctx, q, snapshot.Name)
	if err != nil {
		return nil, err
	}
	if ok {
		wrong = append(wrong, rows.checkUnique()...)
	}
	version, ok := look(cmp.Or(described.Version, t.Version.Name), t.Version)
	if ok && !version.NotNull {
		wrong = append(wrong, message.VersionNull(version.Name, snapshot.Name, version.Quoted))
	}
	image := t.joinValues(func(_ int, c stateColumn) string {
		a, _ := look(cmp.Or(described.Columns[c.Name], c.Name), c)
		return quoteLiteral(c.Name) + ", " + stateColumn{catalogueColumn: a, kind: c.kind}.storedValue("c")
	})
	if len(wrong) > 0 {
		return nil, misfitError(handler, described.Table, wrong...)
	}
	snapshot.States = fmt.Sprintf(`
	select u.chave as key, c.%s as version, jsonb_build_object(%s) as image
	from unnest($1::text[]) u(chave)
	cross join lateral (select * from %s c where %s offset 0) c`,
		version.Quoted, image, relationName(snapshot.Schema, snapshot.Name), rows.MatchEvent("c", "u.chave"))
	rowOf := func(key string) string {
		return fmt.Sprintf(`coalesce((select jsonb_build_array(c.%s, jsonb_build_object(%s))
		from %s c where %s), 'null')`, version.Quoted, image,
			relationName(snapshot.Schema, snapshot.Name), rows.Match("c", key))
	}
	snapshot.Row = rowOf("n.chave")
	snapshot.rowOfWanted = rowOf("wanted.chave")
	snapshot.Drift = fmt.Sprintf(`
	select count(*) from (select %s as chave, abertura from reprocessamento_diff where execucao_id = $1) n
	where n.abertura <> %s`, t.Cast("pedido_id"), snapshot.Row)
	return snapshot, nil
}

// CheckSnapshot refuses a role that cannot read the snapshot.
func (t *Table) CheckSnapshot(handler string) error {
	if t.Snapshot == nil {
		return nil
	}
	return refuseLacks(handler, t.Snapshot.Name, t.Snapshot.lacks)
}
