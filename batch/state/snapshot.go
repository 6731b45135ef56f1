package state

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// Snapshot is the table from which a fold starts.
type Snapshot struct {
	Name, Schema string // quoted for SQL
	// States reads the snapshot state of each key ($1 keys): [Stored].
	States string
	// Drift ($1 execution id) counts the keys of a simulation's diff whose snapshot has changed since.
	Drift string
	// Row is the version and state of the key n.chave as JSON, for Drift.
	Row   string
	lacks []message.Message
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
	s := &Snapshot{Name: found.Name, Schema: found.Schema}
	var wrong []message.Message
	look := func(name string, to column) (a attribute, ok bool) {
		i := slices.IndexFunc(attributes, func(a attribute) bool { return a.Name == name })
		if i < 0 {
			wrong = append(wrong, message.NoColumn(name, namesOf(attributes)))
			return a, false
		}
		a = attributes[i]
		if a.Type != to.Type {
			wrong = append(wrong, message.WrongType(name, a.Type, []string{to.Type}))
		}
		if strings.Contains(a.Lacks, "select") {
			s.lacks = append(s.lacks, message.NoRight("select", name))
		}
		return a, true
	}
	rows := Table{Name: s.Name, described: replay.Table{KeyPrefix: t.Prefix(), KeySeparator: t.described.KeySeparator}}
	for _, c := range t.keyStart {
		a, _ := look(c.Name, c)
		rows.keyStart = append(rows.keyStart, column{attribute: a, kind: c.kind})
	}
	key, ok := look(cmp.Or(described.Key, t.Key.Name), t.Key)
	rows.Key = column{attribute: key, kind: t.Key.kind}
	if rows.indexes, err = readIndexes(ctx, q, s.Name); err != nil {
		return nil, err
	}
	if ok {
		wrong = append(wrong, rows.checkUnique()...)
	}
	version, ok := look(cmp.Or(described.Version, t.Version.Name), t.Version)
	if ok && !version.NotNull {
		wrong = append(wrong, message.VersionNull(version.Name, s.Name, version.Quoted))
	}
	image := t.list(func(_ int, c column) string {
		a, _ := look(cmp.Or(described.Columns[c.Name], c.Name), c)
		return literal(c.Name) + ", " + column{attribute: a, kind: c.kind}.read("c")
	})
	if len(wrong) > 0 {
		return nil, misfit(handler, described.Table, wrong...)
	}
	s.States = fmt.Sprintf(`
	select u.chave as key, c.%s as version, jsonb_build_object(%s) as image
	from unnest($1::text[]) u(chave)
	cross join lateral (select * from %s c where %s offset 0) c`,
		version.Quoted, image, s.Name, rows.MatchEvent("c", "u.chave"))
	s.Row = fmt.Sprintf(`coalesce((select jsonb_build_array(c.%s, jsonb_build_object(%s))
		from %s c where %s), 'null')`, version.Quoted, image, s.Name, rows.Match("c", "n.chave"))
	s.Drift = fmt.Sprintf(`
	select count(*) from (select %s as chave, abertura from reprocessamento_diff where execucao_id = $1) n
	where n.abertura <> %s`, t.Cast("pedido_id"), s.Row)
	return s, nil
}

// CheckSnapshot refuses a role that cannot read the snapshot.
func (t *Table) CheckSnapshot(handler string) error {
	if t.Snapshot == nil {
		return nil
	}
	return refuseLacks(handler, t.Snapshot.Name, t.Snapshot.lacks)
}
