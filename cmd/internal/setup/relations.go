package setup

import (
	"context"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/schema"
)

// Relation is a table or view, as the catalogue describes it.
type Relation struct {
	Name         string // as SQL writes it, with its schema
	Schema, Bare string
	Visible      bool // its bare name leads to it, for the application
	Offered      bool // it has a time, and is neither a partition nor one of Reprise's own
}

// ownTables matches the tables of Reprise other than its archive. It only keeps them out of a list.
const ownTables = `^(agenda_(decisao|disparo)|ambiente|comissao|estado_(apagado|herdado)|evento_(chegada|origem)|` +
	`executor|expurgo_alvo|importacao|mapeamento_anterior|posicao_ignorada|quatro_olhos|rodizio(_linha)?|verificacao|` +
	`reparo(_plano|_aceite|_linha|_escrita|_transacao|_valor)?|` +
	`(ao_vivo|efeito|excecao|fonte|mudanca|passada|reprise|reprocessamento)(_.*)?)$`

// $1: the job queue's schema; $2: that of Reprise's tables; $3: their names.
const allRelationsSQL = `
	select format('%I.%I', n.nspname, c.relname) as name, n.nspname::text as schema, c.relname::text as bare,
		pg_table_is_visible(c.oid) as visible,
		not c.relispartition and not (n.nspname = $2::text and c.relname ~ $3::text) and exists (
			select from pg_attribute a join pg_type y on y.oid = a.atttypid
			where a.attrelid = c.oid and a.attnum > 0 and ` + isTime + `) as offered
	from pg_class c join pg_namespace n on n.oid = c.relnamespace
	where c.relkind in ('r', 'p', 'v') and n.nspname !~ '^(pg_|information_schema$)' and n.nspname <> $1::text
	order by 1`

// Relations lists the tables and views of a database. installed is the schema of Reprise's tables.
func Relations(ctx context.Context, pool *pgxpool.Pool, installed string) (all []Relation, err error) {
	err = db.Snapshot(ctx, pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, schema.ApplicationNamesSQL); err != nil {
			return err
		}
		queue, err := schema.FindQueue(ctx, tx)
		if err != nil {
			return err
		}
		all, err = db.Collect(ctx, tx, pgx.RowToStructByName[Relation], allRelationsSQL, queue, installed, ownTables)
		return err
	})
	return all, err
}

// Named returns the relation that a person means. Quotes may be missing, since a shell removes them. Failing that, it
// returns those that have the name in another schema or in other letters.
func Named(all []Relation, typed string) (meant *Relation, similar []Relation) {
	plain := strings.ReplaceAll(typed, `"`, "")
	if i := slices.IndexFunc(all, func(r Relation) bool {
		return typed == r.Name || plain == r.Schema+"."+r.Bare || plain == r.Bare && r.Visible
	}); i >= 0 {
		return &all[i], nil
	}
	return nil, slices.DeleteFunc(slices.Clone(all), func(r Relation) bool {
		return !strings.EqualFold(plain, r.Bare) && !strings.EqualFold(plain, r.Schema+"."+r.Bare)
	})
}
