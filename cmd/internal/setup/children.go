package setup

import (
	"context"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/schema/bilingual"
)

// Child describes the table of a list in the state.
type Child struct {
	Name, Table, Parent string
	Key, Columns        []string
	ParentColumns       []string `json:",omitempty"` // instead of Parent
}

// referrersSQL lists the tables with a foreign key to just the columns $2 of table $1, and their own in that sequence.
const referrersSQL = `
	select k.conrelid::regclass::text as table, c.relname::text as bare, m.parents
	from pg_constraint k join pg_class c on c.oid = k.conrelid
	cross join lateral (
		select array_agg(r.attname::text order by array_position($2::text[], p.attname::text)) as parents,
			array_agg(p.attname::text) as referred
		from unnest(k.conkey, k.confkey) u(own, other)
		join pg_attribute r on r.attrelid = k.conrelid and r.attnum = u.own
		join pg_attribute p on p.attrelid = k.confrelid and p.attnum = u.other) m
	where k.contype = 'f' and k.conparentid = 0 and k.confrelid = to_regclass($1) and k.conrelid <> k.confrelid
		and m.referred @> $2::text[] and m.referred <@ $2::text[]
	order by 1, k.oid`

type referrer struct {
	Table, Bare string
	Parents     []string
}

// ofLines matches the names of tables whose rows are parts of another. Payments refer to an order too, and are not.
var ofLines = lazy.Regexp(`(?i)(^|_|[a-z])(lines?|items?|itens|linhas?)($|_)`)

// lineName matches the columns that usually tell lines apart.
var lineName = lazy.Regexp(`(?i)^(sku|(product|produto|item)(_?id)?|(line|linha)_?(no|nr|number|numero)?|position|posicao)$`)

// findChildren describes the named tables; without any, those that refer to the state and are called like lines.
func (s *State) findChildren(ctx context.Context, q db.Querier, handler string, named []string) error {
	referrers, err := db.Collect(ctx, q, pgx.RowToStructByName[referrer], referrersSQL, s.Table, s.way.names())
	if err != nil {
		return err
	}
	tables := slices.Clone(named)
	for _, r := range referrers {
		if len(named) == 0 && ofLines().MatchString(r.Bare) {
			tables = append(tables, r.Table)
		}
	}
	for _, table := range tables {
		found, err := state.Inspect(ctx, q, handler, table)
		if err == nil && !s.hasChild(found.Name) {
			err = s.addChild(ctx, q, found, referrers)
		}
		if err != nil {
			return err
		}
	}
	for _, r := range referrers {
		if !s.hasChild(r.Table) {
			s.Notes = append(s.Notes, bilingual.Errorf("%s refers to %s, and is left alone; if its rows belong to the state: --child %[1]s",
				"%s se refere a %s, e fica como está; se as linhas dela fazem parte do estado: --child %[1]s", r.Table, s.Table))
		}
	}
	return nil
}

func (s *State) hasChild(table string) bool {
	return slices.ContainsFunc(s.Children, func(c Child) bool { return c.Table == table })
}

// words returns those of a table's name, without its schema.
func words(table string) []string {
	return strings.Split(name(camel().ReplaceAllString(table[strings.LastIndexByte(table, '.')+1:], "${1}_$2")), "-")
}

var camel = lazy.Regexp(`([a-z])([A-Z])`)

func (s *State) addChild(ctx context.Context, q db.Querier, found state.Found, referrers []referrer) error {
	c, thing := Child{Table: found.Name}, s.thing()
	parents := s.parentsIn(found, referrers)
	switch len(parents) {
	case 0:
		return bilingual.Errorf("%s has neither a foreign key to %s nor a column %s_id: describe it in the configuration",
			"%s não tem chave estrangeira para %s nem coluna %s_id: descreva-a na configuração", c.Table, s.Table, thing)
	case 1:
		c.Parent = parents[0]
	default:
		c.ParentColumns = parents
	}
	rest := slices.DeleteFunc(words(c.Table), func(w string) bool { return strings.TrimSuffix(w, "s") == thing })
	c.Name = strings.Join(rest, "_")
	for c.Name == "" || slices.Contains(s.Columns, c.Name) ||
		slices.ContainsFunc(s.Children, func(o Child) bool { return o.Name == c.Name }) {
		c.Name = strings.TrimPrefix(c.Name+"_rows", "_")
	}
	if err := s.findChildColumns(ctx, q, &c, found, parents); err != nil {
		return err
	}
	unique, err := db.Collect(ctx, q, pgx.RowTo[[]string], uniqueSQL, c.Table, false)
	for _, set := range unique {
		key := slices.DeleteFunc(set, func(name string) bool { return slices.Contains(parents, name) })
		if c.Key == nil && len(key) > 0 &&
			!slices.ContainsFunc(key, func(name string) bool { return !slices.Contains(c.Columns, name) }) {
			c.Key = key
		}
	}
	if i := slices.IndexFunc(c.Columns, lineName().MatchString); c.Key == nil && i >= 0 {
		c.Key = []string{c.Columns[i]}
		s.Notes = append(s.Notes, bilingual.Errorf("%s: only its name suggests that %s tells the rows of one key apart",
			"%s: só o nome sugere que %s distingue as linhas de uma chave", c.Table, c.Columns[i]))
	} else if c.Key == nil {
		s.Notes = append(s.Notes, bilingual.Errorf(
			"%s: nothing tells the rows of one key apart, so one that changes is deleted and inserted anew; set its key if you can",
			"%s: nada distingue as linhas de uma chave, e uma que muda é apagada e inserida de novo; defina key, se puder", c.Table))
	}
	s.Children = append(s.Children, c)
	return err
}

// findChildColumns chooses the columns that the handler writes. It needs all required ones, since it inserts the rows.
func (s *State) findChildColumns(ctx context.Context, q db.Querier, c *Child, found state.Found, parents []string,
) error {
	w := way{table: c.Table, separator: s.way.separator, asked: s.way.asked}
	w.columns = make([]state.FoundColumn, len(parents))
	var writable []state.FoundColumn
	for _, column := range found.Columns {
		if i := slices.Index(parents, column.Name); i >= 0 {
			w.columns[i] = column
		} else if column.Kind == "" && column.Needed {
			return bilingual.Errorf("a state cannot hold %s.%s, which is %s, and a row cannot be without it: give it a default",
				"um estado não guarda %s.%s, que é %s, e uma linha não fica sem ela: dê a ela um valor padrão",
				c.Table, column.Quoted, column.Type)
		} else if s.canWrite(c.Table, column) {
			writable = append(writable, column)
		}
	}
	var quoted, left []string
	for _, column := range w.columns {
		quoted = append(quoted, column.Quoted)
	}
	if !slices.ContainsFunc(w.columns, func(column state.FoundColumn) bool { return column.Indexed }) {
		s.Notes = append(s.Notes, Unindexed(c.Table, strings.Join(quoted, ", ")))
	}
	var err error
	if !slices.ContainsFunc(w.columns, func(column state.FoundColumn) bool { return !canBeKey(column) }) {
		left, err = s.held.ungiven(ctx, q, w, writable)
	}
	c.Columns = s.without(c.Table, writable, left, true)
	return err
}

// parentsIn returns the columns that name a child's parent: by its foreign key, else by their names.
func (s *State) parentsIn(child state.Found, referrers []referrer) (parents []string) {
	if i := slices.IndexFunc(referrers, func(r referrer) bool { return r.Table == child.Name }); i >= 0 {
		return referrers[i].Parents
	}
	for at, key := range s.way.names() {
		i := slices.IndexFunc(child.Columns, func(c state.FoundColumn) bool {
			plain := strings.Join(words(c.Name), "")
			namesThing := at == len(s.way.columns)-1 && (plain == s.thing()+"id" || plain == "id"+s.thing())
			return namesThing || (c.Name == key && plain != "id")
		})
		if i < 0 {
			return nil
		}
		parents = append(parents, child.Columns[i].Name)
	}
	return parents
}

// Unindexed is the warning for a child table without an index on the column of its parent.
func Unindexed(table, column string) error {
	return bilingual.Errorf("%s is read whole for each key, which is slow once it is large: create index on %[1]s (%s)",
		"%s é lida inteira para cada chave, o que fica lento quando ela cresce: create index on %[1]s (%s)", table, column)
}
