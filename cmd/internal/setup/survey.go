// Package setup finds the events in a database, and writes a first configuration for them. It only reads the database.
//
// # How guesses are tested
//
// A key may lack a part if its first type or its version starts again under another value of some column, or if a
// unique index has a further column beside it. A column that merely differs within a key, such as the user who acted,
// is no such sign. Where no type marks a beginning and there are no versions, the rows may be unable to show a wrong
// key.
//
// A time in the JSON may be the event's if it lies up to three days before the row's, or rises with each event of a
// key. A date, a time that lies ahead, and one that is the same in a key's events get no warning.
//
// The key of a state is the unique index under which most keys of the events have a row. In a tie the table's own
// serial number loses, unless the events are named after the table. A state is a fold if a key has several events.
package setup

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// Choice is what the user has decided already. What is empty is found out.
type Choice struct {
	Table, Cursor, Mapping string
	Columns                map[string]string // paths, by the archive's column
	Elsewhere              bool              // the database is not the one that Reprise's tables are for
}

// Table is a table or view that may hold events.
type Table struct {
	Name       string // as SQL writes it, with its schema
	Bare       string `json:"-"`
	Cursor     string
	Mapping    string `json:",omitempty"`
	Archive    bool   // it is Reprise's archive, which needs no source
	Known      bool   `json:"-"` // it has the columns of a known format
	Commission bool   `json:"-"` // the built-in handler has a state beside it
	Zoneless   bool   `json:"-"` // its times are rejected unless the source names their zone
	Sampled    int    // rows
	Types      []Type // the most frequent first

	Rows     *Ordinary       `json:",omitempty"` // nil: it has events
	Columns  []mapping.Guess `json:",omitempty"` // of the mapping that was worked out; nil: it needs none, or has one
	Handled  []Type          `json:"-"`          // those that the handler takes
	Event    string          // the oldest of the sample, as a handler gets it
	Key      string          // of that event
	Serial   bool            `json:"-"` // the cursor is a number
	proposal string          // the mapping, as TOML
	keyFault error           // what speaks against the way in which the proposal joins the key
	rows     []sampled
	unique   []uniqueIndex

	Notes []error `json:"-"`
	Unfit error   `json:"-"` // why it cannot be used
}

// Rows are read of relations that may have a payload, and whose name or columns speak of events. Any text may be a
// payload, so a relation that only has the name is possible.
// $1: the chosen one; $2: the job queue.
const relationsSQL = `
	select format('%I.%I', n.nspname, c.relname) as name, c.relname::text as bare,
		c.oid is not distinct from to_regclass('evento_arquivado') as archive,
		$1::text <> '' or coalesce(a.likely, false) as likely, c.relname ~* $3::text as possible
	from pg_class c join pg_namespace n on n.oid = c.relnamespace
	cross join lateral (
		select (c.relname ~* $3::text or bool_or(attname ~* 'type|tipo|kind|event')) and bool_or(
			atttypid in ('json'::regtype, 'jsonb'::regtype) or attname ~* 'payload|data$|body|json|content$|dados|conte.do|corpo'
		) as likely
		from pg_attribute where attrelid = c.oid and attnum > 0) a
	where c.relkind in ('r', 'p', 'v') and n.nspname !~ '^(pg_|information_schema$)' and n.nspname <> $2::text
		and case when $1::text = '' then not c.relispartition else c.oid = to_regclass(nullif($1::text, '')) end
	order by 1`

// own matches those of Reprise's tables that could be taken for a team's.
var own = lazy.Regexp(`^(efeito_(aplicado|ocorrencia)|fonte_mensagem|mudanca(_dia)?|verificacao|reprocessamento.*)$`)

// ofEvents matches the names that tables of events have.
var ofEvents = lazy.Regexp(`(?i)outbox|event|messag|mensage|saida|journal|watermill`)

// Survey returns the relations that may hold events, and the names of the others.
func Survey(ctx context.Context, pool *pgxpool.Pool, c Choice, reading func(name string),
) (tables []Table, others []string, err error) {
	type relation struct {
		Name, Bare                string
		Archive, Likely, Possible bool
	}
	queue, err := schema.FindQueue(ctx, pool)
	if err != nil {
		return nil, nil, err
	}
	all, err := db.Collect(ctx, pool, pgx.RowToStructByName[relation], relationsSQL, c.Table, queue,
		ofEvents().String())
	if err != nil {
		return nil, nil, err
	}
	migrated := slices.ContainsFunc(all, func(r relation) bool { return r.Bare == "reprise_migracao" })
	all = slices.DeleteFunc(all, func(r relation) bool {
		return migrated && c.Table == "" && own().MatchString(r.Bare) && !r.Archive
	})
	inspect := func(r relation) Table {
		reading(r.Name)
		t := Table{Name: r.Name, Bare: r.Bare, Archive: r.Archive && !c.Elsewhere, Cursor: c.Cursor, Mapping: c.Mapping}
		t.Unfit = db.Snapshot(ctx, pool, func(tx pgx.Tx) error { return t.inspect(ctx, tx, c.Columns) })
		if c.Table == "" && t.Unfit == nil && t.unconvincing() {
			t.Unfit = bilingual.Errorf("few of its names speak of events; if it has some, say --table %s",
				"poucos nomes dela falam de eventos; se ela os tem, use --table %s", t.Name)
		}
		return t
	}
	for _, r := range all {
		if r.Likely {
			tables = append(tables, inspect(r))
		}
	}
	noneFits := !slices.ContainsFunc(tables, func(t Table) bool { return t.Unfit == nil })
	for _, r := range all {
		if r.Likely {
			continue
		}
		if noneFits && r.Possible {
			if t := inspect(r); t.Unfit == nil {
				tables = append(tables, t)
				continue
			}
		}
		others = append(others, r.Name)
	}
	return tables, others, ctx.Err()
}

// cursorsSQL lists the columns that may grow with each row, the safest first. $2: the chosen one.
const cursorsSQL = `
	select a.attname::text as name, k.timed, c.relkind = 'p' as partitioned,
		k.timed and $2::text = '' and a.attname !~* $3::text as guessed,
		c.relkind = 'v' or exists (select from pg_index where indrelid = c.oid and indkey[0] = a.attnum) as indexed
	from pg_class c join pg_attribute a on a.attrelid = c.oid and a.attnum > 0
	left join pg_attrdef d on d.adrelid = c.oid and d.adnum = a.attnum
	cross join lateral (
		select a.atttypid in ('timestamp'::regtype, 'timestamptz'::regtype)
				or a.atttypid = 'date'::regtype and $2::text <> '' as timed,
			a.atttypid in ('int4'::regtype, 'int8'::regtype) as whole,
			a.attidentity <> '' or coalesce(pg_get_expr(d.adbin, d.adrelid) like 'nextval(%', false) as serial) k
	where c.oid = to_regclass($1) and case
		when $2::text <> '' then a.attname = $2::text
		when k.timed then true
		else k.whole and (k.serial or a.attname ~* '^(global_?(position|index|id)|seq_id|event_number|posicao)$'
			or c.relkind = 'v' and a.attname = 'seq') end
	order by k.timed, guessed, not k.serial, k.timed and not a.attnotnull and a.attname !~* $3::text, indexed desc, a.attnum`

// ofCreation matches the names of times that are set once.
const ofCreation = `^((created|inserted|recorded)_?(at|on)?|(criado|inserido)_?em)$`

const (
	mayCommissionSQL = `select coalesce(has_table_privilege(to_regclass('comissao'), 'select'), false)`
	commissionSQL    = `select exists (select from comissao)`
)

type cursor struct {
	Name                        string
	Timed, Indexed, Partitioned bool
	Guessed                     bool // a time of which nothing says that it is set once
}

func (t *Table) inspect(ctx context.Context, tx pgx.Tx, chosen map[string]string) error {
	if t.Archive {
		return t.inspectArchive(ctx, tx)
	}
	by, err := t.findCursor(ctx, tx)
	if err != nil {
		return err
	}
	t.Cursor, t.Serial = by.Name, !by.Timed
	refusals := slices.Clip(t.Notes)
	unfit := t.sample(ctx, tx, by, chosen)
	if at := t.Column("ocorrido_em").From; by.Guessed && at != "" && at != by.Name && !strings.Contains(at, ".") {
		t.Cursor, t.Notes = at, refusals
		if by, err = t.findCursor(ctx, tx); err != nil {
			return err
		}
		unfit = t.sample(ctx, tx, by, chosen) // in the order of the new cursor
	}
	if by.Timed {
		t.Notes = append(t.Notes, bilingual.Errorf(
			"%s is a time, so a row that commits over 5 minutes late is missed; a bigserial column is safe (--cursor)",
			"%s é um horário, e uma linha gravada com mais de 5 minutos de atraso se perde; uma coluna bigserial é segura (--cursor)",
			by.Name))
	}
	t.noteIndex(by)
	return unfit
}

func (t *Table) noteIndex(by cursor) {
	if !by.Indexed {
		create := "create index concurrently"
		if by.Partitioned { // which PostgreSQL cannot index concurrently
			create = "create index"
		}
		t.Notes = append(t.Notes, bilingual.Errorf("without an index on the cursor each poll reads the whole table: %s on %s (%s)",
			"sem um índice no cursor cada consulta lê a tabela inteira: %s on %s (%s)",
			create, t.Name, pgx.Identifier{by.Name}.Sanitize()))
	}
}

func (t *Table) inspectArchive(ctx context.Context, tx pgx.Tx) error {
	t.Cursor, t.Mapping = "posicao", ""
	if err := t.sample(ctx, tx, cursor{Name: t.Cursor, Indexed: true}, nil); err != nil {
		return err
	}
	if !slices.ContainsFunc(t.Types, func(e Type) bool { return e.Name == "pedido.pago" }) {
		return nil
	}
	if err := tx.QueryRow(ctx, mayCommissionSQL).Scan(&t.Commission); err != nil || !t.Commission {
		return err
	}
	return tx.QueryRow(ctx, commissionSQL).Scan(&t.Commission)
}

// findCursor returns the first column that a source accepts, and notes why it refuses better ones.
func (t *Table) findCursor(ctx context.Context, tx pgx.Tx) (cursor, error) {
	columns, err := db.Collect(ctx, tx, pgx.RowToStructByName[cursor], cursorsSQL, t.Name, t.Cursor, ofCreation)
	if err != nil {
		return cursor{}, err
	}
	if len(columns) == 0 && t.Cursor != "" {
		columns = []cursor{{Name: t.Cursor}} // the source says that it is absent
	}
	check := source.CheckCursor
	if t.Rows != nil {
		check = source.CheckCursorOfRows
	}
	for _, c := range columns {
		if err = check(ctx, tx, t.Name, c.Name); !errors.Is(err, record.ErrUsage) {
			return c, err
		}
		t.Notes = append(t.Notes, err)
	}
	return cursor{}, cmp.Or[error](err, bilingual.New(
		"no column seems to grow with each row; name one with --cursor, or add a bigserial column",
		"nenhuma coluna parece crescer a cada linha; indique uma com --cursor, ou crie uma coluna bigserial"))
}
