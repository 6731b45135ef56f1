package teamrows

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/numbered"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/ledger"
)

// Rows are those of one handler's table. A value serves one goroutine, for one piece of work.
type Rows struct {
	Events *projection.Reader

	// hasConsumer is nil until [Rows.HasConsumer] has found out.
	hasConsumer *bool
	// typesWithStates has the answers of [Rows.givesStates].
	typesWithStates map[string]bool
}

// followedParameters continues the parameters of a table's statement, which takes the keys as $1.
var followedParameters = numbered.Parameters{"handler": 2, "consumer": 3, "kinds": 4}

// followedSQL finds the keys whose row has had the version of an archived event to which no apply of the handler has
// moved it. That shows a consumer which writes versions. It takes a query for keys and versions.
var followedSQL = followedParameters.In(`
	select team_row.pedido_id, true from (%s) team_row(pedido_id, versao)
	where exists (
		with written as materialized (
			select diff.antes_versao, diff.depois_versao, apply.revertido_em from reprocessamento apply, lateral (
				select * from reprocessamento_diff
				where execucao_id = apply.id and pedido_id = team_row.pedido_id offset 0) diff
			where apply.manipulador = @handler and apply.modo = 'aplicar')
		select from (
			select team_row.versao union select antes_versao from written
			except select depois_versao from written
			where antes_versao is distinct from depois_versao and revertido_em is null) had
		where exists (select from evento_arquivado
			where pedido_id = team_row.pedido_id and versao = had.versao offset 0))`)

// untouchedSQL finds the keys whose rows are just as an apply of the handler wrote them, so that they hold nothing
// beyond their versions. It takes [state.Table.States]. The diff of a single integer has no image.
//
// It also returns whether the consumer has reserved an effect of the row's event: one of the given kinds, or one with a
// part. An apply that writes a row twice keeps one image from before, which hides the consumer's write in between.
var untouchedSQL = followedParameters.In(`
	select stored.key, exists (
		select from evento_arquivado event, lateral (
			(select execucao_id from efeito_aplicado
				where chave = any(array(select event.id || ':' || unnest(@kinds::text[]))) offset 0)
			union all
			(select execucao_id from efeito_aplicado
				where evento_id = event.id and chave <> evento_id || ':' || tipo_efeito offset 0)) entry
		where event.pedido_id = stored.key and event.versao = stored.version and entry.execucao_id = @consumer
		offset 0)
	from (%s) stored
	where exists (
		select from reprocessamento apply, lateral (
			select * from reprocessamento_diff where execucao_id = apply.id and pedido_id = stored.key offset 0) written
		where apply.manipulador = @handler and apply.modo = 'aplicar' and written.depois_versao = stored.version
			and coalesce(written.depois_estado = stored.image,
				to_jsonb(written.depois) = jsonb_path_query_first(stored.image, '$.*')))`)

// recentKeysSQL returns the keys of the newest events, as far as these have one of the types $1.
const recentKeysSQL = `
	select pedido_id
	from (select posicao, pedido_id, tipo from` + logrange.View + `order by posicao desc limit 2000) newest
	where tipo = any($1::text[]) group by pedido_id order by max(posicao) desc`

// sampleSQL bounds the rows of those keys that are examined, because each costs a look into every apply.
// It takes [state.Table.States], which has no tombstones: only Reprise writes those.
const sampleSQL = `select key, version from (%s) stored limit 200`

// Find returns the keys whose rows are followed. A row that only applies have written shows no consumer, for example
// one that a repair has filled in. It is followed if it is untouched, and the ledger or other rows show a consumer.
// kinds are the stored kinds of the handler's effects.
func (r *Rows) Find(ctx context.Context, q db.Querier, keys, kinds []string) (map[string]bool, error) {
	table := r.Events.Table
	handler := r.Events.Handler.Name()
	followed, err := db.Pairs[string, bool](ctx, q, fmt.Sprintf(followedSQL, table.Versions), keys, handler)
	if err != nil || len(followed) == len(keys) {
		return followed, err
	}
	others := slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return followed[key] })
	untouched, err := db.Pairs[string, bool](ctx, q, fmt.Sprintf(untouchedSQL, table.States), others, handler,
		ledger.Live, kinds)
	if err != nil || len(untouched) == 0 {
		return followed, err
	}
	hasConsumer, err := r.HasConsumer(ctx, q)
	for key, consumerHasSent := range untouched {
		followed[key] = hasConsumer || consumerHasSent
	}
	return followed, err
}

// HasConsumer reports whether the row of some recent event shows a consumer that writes versions.
func (r *Rows) HasConsumer(ctx context.Context, q db.Querier) (found bool, err error) {
	if r.hasConsumer != nil {
		return *r.hasConsumer, nil
	}
	table := r.Events.Table
	keys, err := db.Collect(ctx, q, pgx.RowTo[string], recentKeysSQL, r.Events.Types)
	if err == nil {
		keys = slices.DeleteFunc(keys, func(key string) bool { return table.CheckKey(key) != nil })
		anyFollowed := `select exists (` + fmt.Sprintf(followedSQL, fmt.Sprintf(sampleSQL, table.States)) + `)`
		err = q.QueryRow(ctx, anyFollowed, keys, r.Events.Handler.Name()).Scan(&found)
	}
	if err != nil {
		return false, fmt.Errorf("signs of a consumer in %s: %w", table.Name, err)
	}
	r.hasConsumer = &found
	return found, nil
}
