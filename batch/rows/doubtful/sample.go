package doubtful

import (
	"context"
	"maps"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/lag"
	"reprise.dev/reprise/batch/record/logrange"
)

const (
	// A sample has at most keysOfEachSide keys with the type, and as many without it. It grows by keysAtOnce, and ends
	// early once its keys have mostSampledEvents.
	keysOfEachSide    = 60
	keysAtOnce        = 20
	mostSampledEvents = 50_000
	foldedAtOnce      = 4096
)

// neighboursSQL draws keys from the events around a position, by turns with and without a type, and the nearest first.
// The differing rows themselves would be no sample: they would accuse each type that they have.
const neighboursSQL = `
	with near as materialized (
		(select posicao, pedido_id, tipo, ocorrido_em, historico from` + logrange.View + `
			where posicao <= @anchor order by posicao desc limit 5000)
		union all
		(select posicao, pedido_id, tipo, ocorrido_em, historico from` + logrange.View + `
			where posicao > @anchor order by posicao limit 5000)
	), neighbour as (
		select pedido_id as key, bool_or(tipo = @type) as has_type,
			min(abs(posicao::numeric - @anchor::bigint)) as distance,
			bool_or(tipo = any(@listed::text[])) as has_listed_type,
			bool_or((ocorrido_em at time zone 'UTC')::date
				= (select (ocorrido_em at time zone 'UTC')::date from near where posicao = @anchor)) is true as is_of_same_day,
			bool_and(` + lag.CoversSQL + `) filter (where tipo = @type) is true as may_lag
		from near group by pedido_id)
	select key, is_of_same_day, may_lag, (
		select min(ocorrido_em) filter (where tipo = @type) > min(ocorrido_em) + interval '1 day' from near) is true
			as is_new_type
	from (select *, row_number() over (partition by has_type order by distance) as place
		from neighbour where has_type or has_listed_type) ranked
	where place <= @most order by place, has_type`

type neighbour struct {
	Key         string
	IsOfSameDay bool
	// MayLag says that the consumer may not have reached the key's events of the type.
	MayLag    bool
	IsNewType bool
}

// drawSample compares the rows of keys that had events around one of a type.
func (e *Examiner) drawSample(ctx context.Context, q db.Querier, name string, anchor int64) (typeSample, error) {
	var drawn typeSample
	excuse, err := lag.Read(ctx, q, e.events.Handler.Name(), 0, "")
	if err != nil {
		return drawn, err
	}
	args := excuse.Args()
	maps.Copy(args, pgx.NamedArgs{"anchor": anchor, "type": name, "listed": e.events.Types, "most": keysOfEachSide})
	neighbours, err := db.Collect(ctx, q, pgx.RowToStructByName[neighbour], neighboursSQL, args)
	if err != nil || len(neighbours) == 0 {
		return drawn, err
	}
	drawn.isNewType = neighbours[0].IsNewType
	drawn.keys, err = e.compareSample(ctx, q, neighbours)
	return drawn, err
}

// compareSample returns those of some keys whose rows can be compared.
func (e *Examiner) compareSample(ctx context.Context, q db.Querier, neighbours []neighbour) ([]sampledKey, error) {
	var sampled []sampledKey
	var events int64
	for some := range slices.Chunk(neighbours, keysAtOnce) {
		histories, err := e.compareNeighbours(ctx, q, some)
		if err != nil {
			return nil, err
		}
		for _, one := range some {
			history := histories[one.Key]
			agrees := e.agreements[one.Key]
			// A row that agrees says nothing of an event that the consumer has yet to book.
			if history == nil || agrees == nil || (one.MayLag && *agrees) {
				continue
			}
			events += history.events
			sampled = append(sampled, sampledKey{
				unlistedTypes: slices.Collect(maps.Keys(history.unlisted)), agrees: *agrees,
				isDecided: history.isDecided, isOfSameDay: one.IsOfSameDay,
			})
		}
		if events >= mostSampledEvents {
			break
		}
	}
	return sampled, nil
}

// compareNeighbours fills in the agreements of some keys, and returns their histories. Each row is compared at its own
// version, so that a lagging consumer makes none differ.
func (e *Examiner) compareNeighbours(ctx context.Context, q db.Querier, neighbours []neighbour) (
	map[string]*keyHistory, error,
) {
	keys := make([]string, len(neighbours))
	for i, one := range neighbours {
		keys[i] = one.Key
	}
	histories, err := e.readHistories(ctx, q, keys)
	if err != nil {
		return nil, err
	}
	keys = slices.DeleteFunc(keys, func(key string) bool {
		_, wasCompared := e.agreements[key]
		return wasCompared || histories[key] == nil
	})
	rows, err := db.Collect(ctx, q, pgx.RowToStructByName[state.Stored], e.events.Table.States, keys)
	if err != nil {
		return nil, err
	}
	versions := map[string]int64{}
	for _, row := range rows {
		switch newest := histories[row.Key].newestVersion; {
		case row.Version == 0: // The row is from before its consumer wrote versions.
			versions[row.Key] = newest
		case row.Version <= newest:
			versions[row.Key] = row.Version
		}
	}
	for _, key := range keys {
		e.agreements[key] = nil
	}
	if err := e.compareAt(ctx, q, versions); err != nil {
		return nil, err
	}
	return histories, e.discountOwnWrites(ctx, q, keys)
}

func (e *Examiner) compareAt(ctx context.Context, q db.Querier, versions map[string]int64) error {
	states, err := e.events.NewFolder(record.Scope{}, foldedAtOnce, nil).StatesAt(ctx, q, versions)
	if err != nil || len(states) == 0 {
		return err
	}
	for key, folded := range states {
		folded.Version = math.MaxInt64 // No stored version is newer than this one, so the values alone are compared.
		e.agreements[key] = new(true)
	}
	_, given := projection.GivenBy(e.events.Table, states)
	wrong, err := db.Collect(ctx, q, pgx.RowToStructByName[record.DiffRow], e.events.Table.Wrong, given...)
	for _, row := range wrong {
		e.agreements[row.OrderID] = new(false)
	}
	return err
}

// ownWritesSQL says for each row that an apply has written whether it differed at the very version that it had.
const ownWritesSQL = `
	select key, (diff.antes_versao in (0, diff.depois_versao)
		and (diff.antes, diff.antes_estado) is distinct from (diff.depois, diff.depois_estado)) is true
	from unnest(@keys::text[]) key, lateral (
		select * from reprocessamento_diff where execucao_id = @apply and pedido_id = key offset 0) diff`

// discountOwnWrites keeps the rows that the apply has just repaired from bearing witness against those that it has not
// reached yet.
func (e *Examiner) discountOwnWrites(ctx context.Context, q db.Querier, keys []string) error {
	if e.apply == "" {
		return nil
	}
	written, err := db.Pairs[string, bool](ctx, q, ownWritesSQL, pgx.StrictNamedArgs{"apply": e.apply, "keys": keys})
	for key, differed := range written {
		e.agreements[key] = nil
		if differed {
			e.agreements[key] = new(false)
		}
	}
	return err
}
