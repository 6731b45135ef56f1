package write

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/state"
)

// A row is followed if a team's consumer goes on from it by its version. Only then does the version say which events the
// row holds. Beside a consumer that writes no versions a row may hold later ones, which a fold must not leave out.

// followedSQL finds the keys whose row has had the version of an archived event to which no apply of the handler $3
// has moved it. That shows a consumer which writes versions.
const followedSQL = `
	select u.pedido_id, true from unnest($1::text[], $2::bigint[]) u(pedido_id, versao)
	where exists (
		with written as materialized (
			select d.antes_versao, d.depois_versao, apply.revertido_em from reprocessamento apply, lateral (
				select * from reprocessamento_diff where execucao_id = apply.id and pedido_id = u.pedido_id offset 0) d
			where apply.manipulador = $3 and apply.modo = 'aplicar')
		select from (
			select u.versao union select antes_versao from written
			except select depois_versao from written
			where antes_versao is distinct from depois_versao and revertido_em is null) had
		where exists (select from evento_arquivado where pedido_id = u.pedido_id and versao = had.versao offset 0))`

// untouchedSQL finds those of the keys $1 whose rows are just as an apply of the handler $2 wrote them, so that they
// hold nothing beyond their versions. It takes [state.Table.States]. The diff of a single integer has no image.
const untouchedSQL = `
	select stored.key from (%s) stored
	where exists (
		select from reprocessamento apply, lateral (
			select * from reprocessamento_diff where execucao_id = apply.id and pedido_id = stored.key offset 0) written
		where apply.manipulador = $2 and apply.modo = 'aplicar' and written.depois_versao = stored.version
			and coalesce(written.depois_estado = stored.image,
				to_jsonb(written.depois) = jsonb_path_query_first(stored.image, '$.*')))`

// recentKeysSQL returns the keys of the newest events, as far as these have one of the types $1.
const recentKeysSQL = `
	select distinct pedido_id from (select pedido_id, tipo from evento_arquivado order by posicao desc limit 2000) newest
	where tipo = any($1::text[])`

// findFollowed returns the keys whose rows are followed. A row that only applies have written shows no consumer, for
// example one that a repair has filled in. It is followed if it is untouched, and the row of some recent event is
// followed.
func (t *turn) findFollowed(ctx context.Context, tx pgx.Tx, keys []string, rowVersions map[string]int64) (
	map[string]bool, error,
) {
	r := t.target
	followed, err := db.Pairs[string, bool](ctx, tx, followedSQL, keys, versionsOf(keys, rowVersions), r.Handler.Name())
	if err != nil || len(followed) == len(keys) {
		return followed, err
	}
	others := slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return followed[key] })
	untouched, err := db.Collect(ctx, tx, pgx.RowTo[string], fmt.Sprintf(untouchedSQL, r.Table.States), others,
		r.Handler.Name())
	if err != nil || len(untouched) == 0 {
		return followed, err
	}
	writesVersions, err := t.consumerWritesVersions(ctx, tx)
	for _, key := range untouched {
		followed[key] = writesVersions
	}
	return followed, err
}

// consumerWritesVersions reports whether the row of some recent event is followed. A turn finds that out once.
func (t *turn) consumerWritesVersions(ctx context.Context, tx pgx.Tx) (bool, error) {
	if t.writesVersions != nil {
		return *t.writesVersions, nil
	}
	r := t.target
	keys, err := db.Collect(ctx, tx, pgx.RowTo[string], recentKeysSQL, r.Events.Types)
	if err != nil {
		return false, err
	}
	keys = fittingKeys(r.Table, keys)
	rowVersions, err := readVersions(ctx, tx, r.Table, keys)
	if err != nil {
		return false, err
	}
	var found bool
	err = tx.QueryRow(ctx, `select exists (`+followedSQL+`)`, keys, versionsOf(keys, rowVersions), r.Handler.Name()).
		Scan(&found)
	if err == nil {
		t.writesVersions = &found
	}
	return found, err
}

// fittingKeys removes the keys that no row of a table can have.
func fittingKeys(table *state.Table, keys []string) []string {
	return slices.DeleteFunc(keys, func(key string) bool { return table.CheckKey(key) != nil })
}
