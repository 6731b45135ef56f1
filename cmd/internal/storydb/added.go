package storydb

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"
)

const (
	// lastObjectSQL finds the bound above which an id belongs to an object that a story has added.
	lastObjectSQL = `
		select greatest((select max(oid) from pg_class), (select max(oid) from pg_proc), (select max(oid) from pg_type),
			(select max(oid) from pg_namespace), (select max(oid) from pg_extension))`

	// addedObjectsSQL lists only names that a statement can spell in one way, apart from their case. It leaves out the
	// parts of other objects, such as the type of a table's rows, and what is temporary.
	addedObjectsSQL = `
		select added.name::text, format('drop %s if exists %s cascade', added.kind, described.identity)
		from (
			select tableoid, oid, relname, case relkind
				when 'v' then 'view' when 'm' then 'materialized view' when 'S' then 'sequence' else 'table' end
			from pg_class where oid > @last and relkind in ('r', 'p', 'v', 'm', 'S')
			union all select tableoid, oid, proname, 'routine' from pg_proc where oid > @last
			union all select tableoid, oid, typname, 'type' from pg_type where oid > @last
			union all select tableoid, oid, nspname, 'schema' from pg_namespace where oid > @last
			union all select tableoid, oid, extname, 'extension' from pg_extension where oid > @last
		) added(catalogue, id, name, kind), pg_identify_object(added.catalogue, added.id, 0) described
		where added.name ~ '^[a-z0-9_]+$' and coalesce(described.schema, added.name) !~ '^pg_'
			and not exists (
				select from pg_depend part
				where (part.classid, part.objid, part.objsubid) = (added.catalogue, added.id, 0)
					and part.deptype in ('i', 'e') and (part.refclassid, part.refobjid) <> (part.classid, part.objid))`
)

// dropAddedObjects drops the tables, views, functions, types, schemas and extensions of the ended story.
func (d *keptDatabase) dropAddedObjects(ctx context.Context) error {
	rows, err := d.admin.Query(ctx, addedObjectsSQL, pgx.StrictNamedArgs{"last": d.lastObject})
	if err != nil {
		return err
	}
	var (
		name, drop   string
		names, drops []string
	)
	_, err = pgx.ForEachRow(rows, []any{&name, &drop}, func() error {
		names = append(names, name)
		drops = append(drops, drop)
		return nil
	})
	if err != nil || len(drops) == 0 {
		return err
	}
	// The next story may have an object of the same name with other types.
	d.keeper.ForgetStatementsOn(names)
	_, err = d.admin.Exec(ctx, strings.Join(drops, ";"))
	return err
}
