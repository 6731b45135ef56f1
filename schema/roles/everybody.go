package roles

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// ErrEverybody means that the public rights of all roles bypass the limits of those that [SQL] grants.
var ErrEverybody = bilingual.Errorf(
	"public rights bypass the limits of the roles",
	"direitos públicos contornam os limites dos papéis",
)

// everybodySQL finds public rights beyond reading, and functions and operators in the schema of the tables that have
// the name of one of PostgreSQL's: a statement calls them instead if they fit its arguments better, with the rights of
// its role. Each row is a remedy. $1: the tables; $2: the schema of the job queue.
const everybodySQL = `
with ledger as (select relnamespace as schema, relowner as owner from pg_class where oid = to_regclass('efeito_aplicado')),
trusted as (
    select oid from pg_roles where rolsuper union select owner from ledger
    union select datdba from pg_database where datname = current_database()
    union select nspowner from pg_namespace join ledger on oid = schema)
select 1 as n, format('revoke create on schema %s from public;', schema::regnamespace) from ledger
where has_schema_privilege('public', schema, 'create')
union all
select 2, format('revoke %s on %s from public;', string_agg(lower(a.privilege_type), ', ' order by a.privilege_type), c.oid::regclass)
from ledger l, pg_class c, aclexplode(c.relacl) a
where (c.relnamespace = l.schema and c.relname = any($1) or c.relnamespace = to_regnamespace($2) and c.relkind = 'r')
  and a.grantee = 0 and a.privilege_type <> 'SELECT'
group by c.oid
union all
select 3, format('drop routine %s cascade;', p.oid::regprocedure) from ledger l, pg_proc p
where p.pronamespace = l.schema and p.proowner not in (select oid from trusted)
  and exists (select from pg_proc c where c.proname = p.proname and c.pronamespace = 'pg_catalog'::regnamespace)
union all
select 4, format('drop operator %s cascade;', o.oid::regoperator) from ledger l, pg_operator o
where o.oprnamespace = l.schema and o.oprowner not in (select oid from trusted)
  and exists (select from pg_operator c where c.oprname = o.oprname and c.oprnamespace = 'pg_catalog'::regnamespace)
order by 1, 2`

// CheckEverybody returns an [ErrEverybody] with the remedies if public rights bypass the limits of the roles.
func CheckEverybody(ctx context.Context, pool *pgxpool.Pool) error {
	queue, err := schema.FindQueue(ctx, pool)
	if err != nil {
		return err
	}
	rows, err := pool.Query(ctx, everybodySQL, slices.Concat(everything, Internal), quote(queue))
	if err != nil {
		return fmt.Errorf("look at the rights of everybody: %w", err)
	}
	defer rows.Close()
	var remedies []string
	for rows.Next() {
		var n int
		var remedy string
		if err := rows.Scan(&n, &remedy); err != nil {
			return fmt.Errorf("look at the rights of everybody: %w", err)
		}
		remedies = append(remedies, remedy)
	}
	if err := rows.Err(); err != nil {
		return fmt.Errorf("look at the rights of everybody: %w", err)
	}
	if len(remedies) == 0 {
		return nil
	}
	return bilingual.Errorf(
		"%w: as the owner of schema and tables run %s",
		"%w: como dono do schema e das tabelas, execute %s",
		ErrEverybody, strings.Join(remedies, " "),
	)
}
