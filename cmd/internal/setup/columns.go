package setup

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

// Parts are the parts of an event as a handler calls them, each with its column in the archive.
var Parts = [][2]string{
	{"id", "id"},
	{"type", "tipo"},
	{"key", "pedido_id"},
	{"version", "versao"},
	{"payload", "payload"},
	{"time", "ocorrido_em"},
}

// Part returns what a handler calls a column of the archive; "" for the position.
func Part(column string) string {
	if i := slices.IndexFunc(Parts, func(p [2]string) bool { return p[1] == column }); i >= 0 {
		return Parts[i][0]
	}
	return ""
}

// uniqueSQL lists the columns of each unique index, without those that only say in which partition a row is.
const uniqueSQL = `
	select array(
		select a.attname::text from pg_attribute a
		where a.attrelid = i.indrelid and a.attnum = any(i.indkey[0:i.indnkeyatts - 1]) and a.attnum <> all(coalesce(
			(select partattrs::int2[] from pg_partitioned_table where partrelid = i.indrelid and $2), '{}'))
		order by a.attnum)
	from pg_index i where i.indrelid = to_regclass($1) and i.indisunique and i.indpred is null and i.indexprs is null
	order by not i.indisprimary, i.indexrelid`

const requiredSQL = `select attname::text from pg_attribute where attrelid = to_regclass($1) and attnum > 0 and attnotnull`

// proposedRows is the number of rows from each end of a sample that a proposal looks at.
const proposedRows = 500

// propose works out a mapping, and decodes the rows with it.
func (t *Table) propose(ctx context.Context, tx pgx.Tx, documents [][]byte, chosen map[string]string) (err error) {
	known := mapping.Known{Table: true, Chosen: chosen}
	if t.Serial {
		known.Cursor = t.Cursor
	}
	known.Unique, err = db.Collect(ctx, tx, pgx.RowTo[[]string], uniqueSQL, t.Name, true)
	if err != nil {
		return err
	}
	if known.Required, err = db.Collect(ctx, tx, pgx.RowTo[string], requiredSQL, t.Name); err != nil {
		return err
	}
	var events []gjson.Result
	for i, document := range documents {
		if i < proposedRows || i >= len(documents)-proposedRows {
			events = append(events, gjson.ParseBytes(document))
		} else {
			known.Others = append(known.Others, gjson.ParseBytes(document))
		}
	}
	p := known.Propose(events)
	if p.Refusal != nil {
		return p.Refusal
	}
	t.Columns = slices.Clone(p.Columns)
	for i := range p.Columns {
		p.Columns[i].Samples = nil // anybody may read the file, and no erasure reaches it
	}
	t.proposal = p.TOML()
	if missing := p.Missing(); len(missing) > 0 {
		return lacking(missing, events[0])
	}
	t.keyFault = p.Warning
	if p.SoleKind != "" {
		t.Notes = append(t.Notes, bilingual.Errorf(
			"all rows have one %s, so the key leaves it out; if others will have the same ids, run init with "+
				"--column key=%[1]s,%[2]s before the first pass",
			"todas as linhas têm um só %s, e a chave o omite; se outros vierem a ter os mesmos ids, execute init com "+
				"--column key=%[1]s,%[2]s antes da primeira passada",
			p.SoleKind, strings.Join(t.Column("pedido_id").Paths(), ",")))
	}
	file, err := os.CreateTemp("", "reprise-mapping-")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	_, err = file.WriteString(t.proposal)
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	if err := t.read(ctx, documents, file.Name()); err != nil && len(chosen) > 0 {
		return bilingual.Errorf("%w; its columns are %s", "%w; as colunas dela são %s", err, columnsOf(events[0]))
	} else if err != nil {
		return err
	}
	return nil
}

func columnsOf(row gjson.Result) string {
	var names []string
	for _, name := range row.Get("@keys").Array() {
		names = append(names, name.Str)
	}
	return strings.Join(names, ", ")
}

// lacking names the flags for the parts that no column fits.
func lacking(columns []string, row gjson.Result) error {
	var parts, flags []string
	for _, column := range columns {
		parts, flags = append(parts, Part(column)), append(flags, "--column "+Part(column)+"=NAME")
	}
	err := bilingual.Errorf("none of %s seems to be an event's %s: say %s",
		"nenhuma de %s parece ser o %s de um evento: use %s",
		columnsOf(row), strings.Join(parts, ", "), strings.Join(flags, " "))
	switch {
	case slices.Contains(columns, "tipo"):
		return bilingual.Errorf(`%w; if all have one type, --column "type='order.paid'"`,
			`%w; se todos têm um só tipo, --column "type='order.paid'"`, err)
	case slices.Contains(columns, "payload"):
		return bilingual.Errorf("%w; --column payload=. takes the whole row", "%w; --column payload=. usa a linha toda", err)
	}
	return bilingual.Errorf("%w; a member of JSON is written payload.order_id",
		"%w; um membro de JSON se escreve payload.order_id", err)
}

// Column returns the place of one of the archive's columns, if a mapping was worked out.
func (t *Table) Column(name string) (g mapping.Guess) {
	if i := slices.IndexFunc(t.Columns, func(g mapping.Guess) bool { return g.Column == name }); i >= 0 {
		g = t.Columns[i]
	}
	return g
}

// Doubts returns the columns for which several places fit.
func (t *Table) Doubts() []mapping.Guess {
	return slices.DeleteFunc(slices.Clone(t.Columns), func(g mapping.Guess) bool { return g.Rivals == nil })
}

// unconvincing reports whether a table may just as well be any other with a column of JSON.
func (t *Table) unconvincing() bool {
	return !ofEvents().MatchString(t.Bare) && slices.ContainsFunc(t.Columns, func(g mapping.Guess) bool {
		return g.ByValues && g.Column != "ocorrido_em"
	})
}

// Sparse reports whether the number of a row is the version of its event.
func (t *Table) Sparse() bool { return t.Serial && t.Column("versao").From == t.Cursor }

// Versions returns how the events of a key are numbered, for a fold; "" if the sample does not tell.
func (t *Table) Versions() string {
	if t.Sparse() {
		return replay.Sparse
	}
	seen := map[sampled]bool{}
	for _, e := range t.rows {
		seen[sampled{key: e.key, version: e.version}] = true
	}
	for e := range seen {
		if e.version == 0 || e.version > 1 && !seen[sampled{key: e.key, version: e.version - 1}] {
			return ""
		}
	}
	return replay.Consecutive
}

// Counted reports whether the archive counts the versions of each key.
func (t *Table) Counted() bool { return t.rows[0].version == 0 }
