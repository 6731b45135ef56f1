package roles

import (
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/internal/rights"
)

// handOverSQL makes a role the owner of Reprise's objects, because no grant lets a role alter a table. It does all or
// nothing. The arguments: the role, the schema, the job queue's schema, the tables, the names of the functions.
const handOverSQL = `
declare
    heir regrole := %[1]s;
    home regnamespace := %[2]s;
    queue oid := to_regnamespace(%[3]s);
    former oid[] := array(select relowner from pg_class where relnamespace = home
        and relname in ('reprise_migracao', 'efeito_aplicado', 'evento_arquivado'));
    member regrole;
    object text;
    -- Since PostgreSQL 16 a member may inherit a role's rights without being allowed to act as it, or the reverse.
    -- Giving a table away and migrating need both.
    has_options boolean := current_setting('server_version_num')::int >= 160000;
    acting text := case when has_options then 'set' else 'member' end;
begin
    -- Roles belong to the whole server: the owners of this database must not become owners of another.
    if queue is null or exists (select from pg_shdepend s join pg_database d on d.oid = s.dbid
            where s.refobjid = heir and s.deptype = 'o' and d.datname <> current_database()) then
        return;
    end if;
    -- The former owners lose nothing; a live consumer may connect as one of them.
    for member in select distinct r from unnest(former) r
        where not (pg_has_role(r, heir, 'usage') and pg_has_role(r, heir, acting))
    loop
        execute concat('grant ', heir, ' to ', member, case when has_options then ' with inherit true, set true' end);
        if not pg_has_role(member, heir, 'usage') then
            raise insufficient_privilege;
        end if;
    end loop;
    for object in
        select name from (
            select 1 as turn, 'schema ' || oid::regnamespace as name, nspowner as owner from pg_namespace where oid = queue
            union all
            select 2, 'table ' || c.oid::regclass, c.relowner
            from pg_class c join pg_class root on root.oid = coalesce(pg_partition_root(c.oid), c.oid)
            where c.relkind in ('r', 'p')
              and (root.relnamespace = queue or root.relnamespace = home and root.relname = any(%[4]s))
            union all
            select 3, 'type ' || oid::regtype, typowner from pg_type where typnamespace = queue and typtype = 'e'
            union all
            select 4, 'function ' || oid::regprocedure, proowner from pg_proc
            where pronamespace = queue or pronamespace = home and proname = any(%[5]s)) o
        -- What another role made under one of our names must not get the rights of the owner.
        where owner <> heir and pg_has_role(owner, heir, 'usage')
        order by turn
    loop
        execute concat('alter ', object, ' owner to ', heir);
    end loop;
exception when insufficient_privilege or invalid_grant_operation then
    raise warning 'the tables keep their owner: %%', sqlerrm;
end`

// handOver returns the statement that gives Reprise's objects to a role.
func handOver(place Place, role string) string {
	return block(fmt.Sprintf(handOverSQL, literal(quote(role)), literal(quote(place.Schema)),
		literal(place.queue()), ownTables(), literal(rights.OwnFunctions)))
}

// ownTables returns the names of Reprise's tables as an SQL array.
func ownTables() string {
	return literal("{" + strings.Join(slices.Concat(everything, Internal), ", ") + "}")
}
