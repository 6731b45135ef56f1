package schema

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/bilingual"
)

// ErrOtherSchema: the consumer's tables are in another schema than the current one. A second ledger would not know
// which effects were sent. The error around it names both schemas and the remedy.
var ErrOtherSchema = bilingual.Errorf("the tables are in another schema", "as tabelas estão em outro schema")

const (
	consumersTables = `'efeito_aplicado', 'evento_arquivado'`
	isLasting       = `c.relkind in ('r', 'p', 'v', 'm', 'f') and c.relpersistence <> 't'`
)

// consumersSQL finds a consumer's tables outside of the current schema.
const consumersSQL = `
select n.nspname, string_agg(c.relname, ', ' order by c.relname)
from pg_class c join pg_namespace n on n.oid = c.relnamespace
where c.relname in (` + consumersTables + `) and ` + isLasting + ` and n.nspname <> $1
group by 1 order by 1`

// CheckPlace returns an [ErrOtherSchema] if another schema has a consumer's tables.
func CheckPlace(ctx context.Context, pool *pgxpool.Pool) error {
	used, err := InUse(ctx, pool)
	if err != nil {
		return err
	}
	rows, err := pool.Query(ctx, consumersSQL, used)
	if err != nil {
		return fmt.Errorf("look for tables in other schemas: %w", err)
	}
	var others []error
	var name, tables string
	_, err = pgx.ForEachRow(rows, []any{&name, &tables}, func() error {
		others = append(others, bilingual.Errorf("schema %s holds %s", "o schema %s tem %s", name, tables))
		return nil
	})
	if err != nil {
		return fmt.Errorf("look for tables in other schemas: %w", err)
	}
	if len(others) == 0 {
		return nil
	}
	return bilingual.Errorf(
		"%w: %w, and this connection uses schema %s: say which is meant with --schema, or with search_path in the database URL",
		"%w: %w, e esta conexão usa o schema %s: diga qual é o certo com --schema, ou com search_path na URL do banco",
		ErrOtherSchema, bilingual.List(others), used,
	)
}

// secondSQL finds a ledger of Reprise outside of the current schema. The database has one job queue, so a second ledger
// would receive the jobs of the first.
const secondSQL = `
select n.nspname from pg_class c join pg_namespace n on n.oid = c.relnamespace
where c.relname = '` + versionTable + `' and c.relkind = 'r' and c.relpersistence <> 't' and n.nspname <> $1
order by 1 limit 1`

// checkOnly refuses a second ledger in one database.
func checkOnly(ctx context.Context, pool *pgxpool.Pool, used string) error {
	var other string
	switch err := pool.QueryRow(ctx, secondSQL, used).Scan(&other); {
	case errors.Is(err, pgx.ErrNoRows):
		return nil
	case err != nil:
		return fmt.Errorf("look for another ledger: %w", err)
	}
	return bilingual.Errorf(
		"%w: this database has its ledger in schema %s, and holds only one: use that schema with --schema %s, or another database",
		"%w: este banco tem seu registro de efeitos no schema %s, e só cabe um: use esse schema com --schema %s, ou outro banco",
		ErrOtherSchema, other, other,
	)
}

// chosen reports whether the caller selected a schema, instead of using the role's default.
func chosen(conn *pgx.ConnConfig) bool { return conn.RuntimeParams[searchPath] != "" }

const searchPath = "search_path"

// hiddenSQL lists the tables whose row-level security silently hides rows from this connection.
const hiddenSQL = `
select coalesce(string_agg(c.relname, ', ' order by c.relname), '')
from pg_class c
where c.relnamespace = (select relnamespace from pg_class where oid = to_regclass('efeito_aplicado'))
  and c.relrowsecurity and current_setting('row_security') = 'on' and row_security_active(c.oid)`

// checkHidden refuses a connection with hidden rows: they would count as missing, or as not sent.
func checkHidden(ctx context.Context, conn interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
},
) error {
	var tables string
	if err := conn.QueryRow(ctx, hiddenSQL).Scan(&tables); err != nil {
		return fmt.Errorf("look for hidden rows: %w", err)
	}
	if tables == "" {
		return nil
	}
	return bilingual.Errorf(
		"%w: row-level security hides rows of %s from this role: give it a policy that shows all, or bypassrls, "+
			"and set row_security = off for it, so that hidden rows are errors",
		"%w: a segurança por linha esconde linhas de %s deste usuário: dê a ele uma política que mostre todas, ou bypassrls, e defina row_security = off para ele, para que linhas escondidas sejam erros",
		ErrSession, tables,
	)
}
