package setup

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/schema/bilingual"
)

// field is a column of an ordinary table.
type field struct {
	Name, Quoted     string
	Timed, Dated     bool // a date is a time too
	Serial, Stamped  bool // a sequence fills it; the clock does
	Required         bool
	sometimesMissing bool // a time that some rows of the sample lack
	unlikeliness     int  // of a time: how strongly the rows speak against it as the time of creation
}

type fields []field

// isTime is a condition on pg_type y. It looks through a domain.
const isTime = `coalesce(nullif(y.typbasetype, 0), y.oid) in ('timestamptz'::regtype, 'timestamp'::regtype, 'date'::regtype)`

const fieldsSQL = `
	select a.attname::text as name, quote_ident(a.attname) as quoted, ` + isTime + ` as timed,
		'date'::regtype in (y.oid, y.typbasetype) as dated,
		a.attidentity <> '' or x.filled like 'nextval(%' as serial,
		x.filled ~* '^\(?(now\(\)|current_|localtimestamp|\w+_timestamp\(\)|timezone\(.*now\(\))[^+-]*$' as stamped,
		a.attnotnull as required
	from pg_attribute a join pg_type y on y.oid = a.atttypid
	left join pg_attrdef d on d.adrelid = a.attrelid and d.adnum = a.attnum
	cross join lateral coalesce(pg_get_expr(d.adbin, d.adrelid), '') x(filled)
	where a.attrelid = to_regclass($1) and a.attnum > 0 order by a.attnum`

func (all fields) where(fits func(field) bool) fields {
	return slices.DeleteFunc(slices.Clone(all), func(f field) bool { return !fits(f) })
}

func (all fields) named(name string) fields {
	return all.where(func(f field) bool { return f.Name == name })
}

func (all fields) names() (names []string) {
	for _, f := range all {
		names = append(names, f.Name)
	}
	return names
}

// values lists the columns of a row t for a lateral join, each with its index.
func (all fields) values(cast string) string {
	rows := make([]string, len(all))
	for i, f := range all {
		rows[i] = fmt.Sprintf("(%d, t.%s::%s)", i, f.Quoted, cast)
	}
	return strings.Join(rows, ", ")
}

// look examines the columns of one table.
type look struct {
	tx     pgx.Tx
	table  string
	all    fields
	serial string // the column that a sequence fills, if there is one
	sample string // a select of some rows: the newest, if an index finds them
}

// chosen returns the column that a flag names, if it names one.
func (l look) chosen(part, name string) (fields, error) {
	found := l.all.named(name)
	if name != "" && len(found) == 0 {
		return nil, bilingual.Errorf("--column %s=%s: its columns are %s", "--column %s=%s: as colunas dela são %s",
			part, name, strings.Join(l.all.names(), ", "))
	}
	return found, nil
}

// The time of creation is never missing and never in the future, comes from a clock, and precedes a row's other such
// times. A clock shows in a default, or in fractions of a second.
//
// The time of a row's last update would move an edited row out of its window. It shows by being another time in many
// rows, and later in the rest. While no row has been edited, only its name tells: $3. $4 and $5 are the results of
// [look.unlikelyTimes].
const timesSQL = `
	with updating as materialized (
		select v.i from (%[1]s) t, lateral (values %[2]s) v(i, at), lateral (values %[2]s) other(i, at)
		group by v.i, other.i
		having bool_and(v.at > other.at - interval '1 second') and bool_or(v.at > other.at + interval '1 second')
			and 4 * count(*) filter (where v.at <= other.at + interval '1 second') >= count(*)
			and count(other.at) = count(*))
	select v.i, count(*) filter (where isfinite(v.at)) < count(*) as missing,
		16 * (count(*) filter (where isfinite(v.at)) < count(*))::int + 8 * bool_or(v.at > now() + interval '1 day')::int
			+ 4 * (v.i = any($4::int[]))::int + 2 * (v.i in (table updating) or v.i = any($3::int[]))::int
			+ (v.i = any($5::int[]))::int as unlikeliness
	from (%[1]s) t cross join lateral (values %[2]s) v(i, at)
	group by v.i having bool_or(isfinite(v.at))
	order by unlikeliness,
		v.i <> all($1::int[]),
		bool_and(v.at = date_trunc('second', v.at)), v.i = any($2::int[]),
		avg(extract(epoch from v.at)) filter (where isfinite(v.at)), v.i`

var namesAnUpdate = lazy.Regexp(`(?i)updat|modif|touch|edited|atualiz|alterad`)

// times returns the columns that can be the time of an event, the likeliest first.
func (l look) times(ctx context.Context, name string) (ranked fields, err error) {
	timed, err := l.chosen("time", name)
	if err != nil {
		return nil, err
	}
	if name == "" {
		timed = l.all
	}
	if timed = timed.where(func(f field) bool { return f.Timed }); len(timed) == 0 {
		return nil, bilingual.New("an event's time needs a column of type timestamp or date; a view can convert another",
			"o horário de um evento precisa de uma coluna do tipo timestamp ou date; uma view pode converter outra")
	}
	stamped, dated, ofUpdates := []int{}, []int{}, []int{}
	for i, f := range timed {
		if namesAnUpdate().MatchString(f.Name) {
			ofUpdates = append(ofUpdates, i)
		}
		if f.Dated {
			dated = append(dated, i)
		} else if f.Stamped {
			stamped = append(stamped, i)
		}
	}
	constant, unordered, err := l.unlikelyTimes(ctx, timed)
	if err != nil {
		return nil, err
	}
	rows, err := l.tx.Query(ctx, fmt.Sprintf(timesSQL, l.sample, timed.values("timestamptz")), stamped, dated,
		ofUpdates, constant, unordered)
	if err != nil {
		return nil, err
	}
	var i, unlikeliness int
	var missing bool
	if _, err := pgx.ForEachRow(rows, []any{&i, &missing, &unlikeliness}, func() error {
		timed[i].sometimesMissing, timed[i].unlikeliness = missing, unlikeliness
		ranked = append(ranked, timed[i])
		return nil
	}); err != nil || len(ranked) > 0 {
		return ranked, err
	}
	return nil, bilingual.Errorf("no row has a time in %s", "nenhuma linha tem um horário em %s",
		strings.Join(timed.names(), ", "))
}

const repeatedSQL = `select count(*) - count(distinct t.%s) from %s t`

// ids returns the columns that tell the rows apart, the likeliest first, and whether the database sees to that.
func (l look) ids(ctx context.Context, name string) (ids fields, enforced bool, err error) {
	keys, err := db.Collect(ctx, l.tx, pgx.RowTo[[]string], uniqueSQL, l.table, false)
	if err != nil {
		return nil, false, err
	}
	for _, key := range keys {
		if len(key) == 1 && len(ids.named(key[0])) == 0 {
			ids = append(ids, l.all.named(key[0]).where(func(f field) bool { return f.Required })...)
		}
	}
	if name == "" && len(ids) > 0 {
		return ids, true, nil
	}
	if found := ids.named(name); len(found) > 0 {
		return found, true, nil
	}
	if ids, err = l.chosen("id", name); name == "" {
		ids, err = l.nearlyEnforced(ctx, keys)
	}
	if err != nil {
		return nil, false, err
	}
	return ids, false, l.refuseRepeats(ctx, ids[0])
}

// nearlyEnforced returns the unique columns that may be null, and the serial numbers that are unique in each partition.
// Values alone show nothing: amounts differ too, until two bills have the same.
func (l look) nearlyEnforced(ctx context.Context, keys [][]string) (ids fields, err error) {
	inPartitions, err := db.Collect(ctx, l.tx, pgx.RowTo[[]string], uniqueSQL, l.table, true)
	if err != nil {
		return nil, err
	}
	isKeyIn := func(keys [][]string, f field) bool {
		return slices.ContainsFunc(keys, func(key []string) bool { return slices.Equal(key, []string{f.Name}) })
	}
	ids = append(l.all.where(func(f field) bool { return f.Serial && isKeyIn(inPartitions, f) }),
		l.all.where(func(f field) bool { return !f.Serial && isKeyIn(keys, f) })...)
	if len(ids) > 0 {
		return ids, nil
	}
	if len(keys) == 0 {
		return nil, bilingual.New(
			"no index shows which column tells its rows apart; name one that never repeats or "+
				"changes with --column id=NAME",
			"nenhum índice mostra qual coluna distingue as linhas dela; indique uma que nunca "+
				"se repete nem muda com --column id=NOME")
	}
	var parts []string
	for _, name := range keys[0] {
		parts = append(parts, l.all.named(name)[0].Quoted)
	}
	return nil, bilingual.Errorf(
		"no single column tells its rows apart: its key is %s. Name one that never repeats or changes with "+
			"--column id=NAME, or join the key in a view, and say --table repair_rows --column id=row_id:\n"+
			"create view repair_rows as select row(%[1]s)::text as row_id, * from %[2]s;",
		"nenhuma coluna sozinha distingue as linhas dela: a chave é %s. Indique uma que nunca se repete nem muda com "+
			"--column id=NOME, ou junte a chave em uma view, e use --table repair_rows --column id=row_id:\n"+
			"create view repair_rows as select row(%[1]s)::text as row_id, * from %[2]s;",
		strings.Join(parts, ", "), l.table)
}

// refuseRepeats reads the whole table, because a source would take a row with a known id for an update, and drop it.
func (l look) refuseRepeats(ctx context.Context, id field) error {
	if err := db.RaiseLimits(ctx, l.tx); err != nil {
		return err
	}
	var repeated int64
	err := l.tx.QueryRow(ctx, fmt.Sprintf(repeatedSQL, id.Quoted, l.table)).Scan(&repeated)
	if err != nil || repeated == 0 {
		return err
	}
	return bilingual.Errorf("%s is no id: it is null or repeated in %d of the rows; name another with --column id=NAME",
		"%s não é um id: é nulo ou repetido em %d das linhas; indique outro com --column id=NOME", id.Name, repeated)
}
