package hold

import (
	"context"
	"maps"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// Effect is a missing effect, or a correction.
type Effect struct {
	Key string
	// Kind is the stored kind of the effect, or of the one that it corrects.
	Kind         string
	IsCorrection bool

	// These describe its event. Its time is looked up if it is zero.
	RowKey            string
	Position, Version int64
	At                time.Time
}

// Found maps the keys of effects to the keys of their events.
type Found map[string]string

// Asked is the set of effects that a search examines. It defines the relation "asked".
type Asked struct {
	sql  string
	args pgx.NamedArgs
}

const givenSQL = `
	asked as materialized (
		select chave, tipo, is_correction, pedido_id, posicao, versao,
			coalesce(known_time, (select ocorrido_em from evento_arquivado where posicao = given.posicao))
				as ocorrido_em
		from unnest(@keys::text[], @kinds::text[], @are_corrections::boolean[], @row_keys::text[],
			@positions::bigint[], @versions::bigint[], @times::timestamptz[])
			given(chave, tipo, is_correction, pedido_id, posicao, versao, known_time))`

// These asks about some effects.
func These(effects []Effect) Asked {
	n := len(effects)
	keys := make([]string, n)
	kinds := make([]string, n)
	rowKeys := make([]string, n)
	positions := make([]int64, n)
	versions := make([]int64, n)
	areCorrections := make([]bool, n)
	times := make([]*time.Time, n)
	for i, effect := range effects {
		keys[i] = effect.Key
		kinds[i] = effect.Kind
		rowKeys[i] = effect.RowKey
		positions[i] = effect.Position
		versions[i] = effect.Version
		areCorrections[i] = effect.IsCorrection
		if !effect.At.IsZero() {
			times[i] = &effect.At
		}
	}
	return Asked{givenSQL, pgx.NamedArgs{
		"keys": keys, "kinds": kinds, "are_corrections": areCorrections, "row_keys": rowKeys, "positions": positions,
		"versions": versions, "times": times,
	}}
}

const simulatedSQL = `
	asked as materialized (
		select named.chave, @originals::jsonb ->> list.tipo_efeito as tipo,
			list.tipo_efeito = any(@corrections::text[]) as is_correction,
			event.pedido_id, event.posicao, event.versao, event.ocorrido_em
		from reprocessamento_efeito list
		cross join unnest(list.posicoes, list.partes) shown(posicao, parte)
		cross join lateral (select * from evento_arquivado where posicao = shown.posicao offset 0) event
		cross join lateral (select case when shown.parte <> '' then efeito_chave(event.id, list.tipo_efeito, shown.parte)
			else event.id || ':' || list.tipo_efeito end as chave) named
		where list.execucao_id = @listing and list.destino = 'applied' and @originals::jsonb ? list.tipo_efeito
			and (event.pedido_id = any(@without::text[])) is not true and event.payload <> expurgo_marca()
			and not exists (select from efeito_aplicado where chave = named.chave and not (livre and reenvio) offset 0))`

// InSimulation asks about the effects of some kinds that a simulation would send, and that nobody has begun since. It
// leaves out those of some keys.
func InSimulation(simulation string, rules map[string]record.Rule, kinds, withoutKeys []string) Asked {
	originals := map[string]string{}
	corrections := []string{}
	corrected := record.Corrections(rules)
	for _, kind := range kinds {
		originals[kind] = record.StoredKind(rules, kind)
		if corrected[kind] != "" {
			originals[kind] = corrected[kind]
			corrections = append(corrections, kind)
		}
	}
	return Asked{simulatedSQL, pgx.NamedArgs{
		"listing": simulation, "originals": db.JSON(originals), "corrections": corrections, "without": withoutKeys,
	}}
}

// find runs a statement that goes on from the relation "asked", and that returns the columns of [Found].
func (a Asked) find(ctx context.Context, q db.Querier, rest string, args pgx.NamedArgs) (Found, error) {
	maps.Copy(args, a.args)
	return db.Pairs[string, string](ctx, q, `with`+a.sql+rest, args)
}
