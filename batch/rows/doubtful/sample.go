package doubtful

import (
	"context"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/batch/rows/teamrows"
)

const (
	// A sample has at most keysOfEachSide keys with the group, and as many without it. It grows by keysAtOnce, and ends
	// early once its keys have mostSampledEvents.
	keysOfEachSide    = 60
	keysAtOnce        = 20
	mostSampledEvents = 50_000
	foldedAtOnce      = 4096
)

// neighboursSQL reads the events around a position, the nearest first. The differing rows themselves would be no
// sample: they would accuse each group that they have. Earlier events of the group's type follow, in case that is rare.
const neighboursSQL = `
	with near as materialized (
		(select posicao, pedido_id, tipo from` + logrange.View + `where posicao <= @anchor order by posicao desc limit 5000)
		union (select posicao, pedido_id, tipo from` + logrange.View + `where posicao > @anchor order by posicao limit 5000)
		union (select * from (
			select posicao, pedido_id, tipo from` + logrange.View + `where posicao <= @anchor order by posicao desc limit 200000
		) earlier where tipo = @type limit @most))
	select pedido_id, tipo = @type, case when tipo = @type and @with_payloads and place <= 1000 then (
		select nullif(payload, expurgo_marca())::text from evento_arquivado where posicao = ranked.posicao limit 1) end
	from (
		select *, abs(posicao::numeric - @anchor::bigint) as distance,
			row_number() over (partition by tipo order by abs(posicao::numeric - @anchor::bigint), posicao) as place
		from near where tipo = @type or tipo = any(@listed::text[])) ranked
	order by distance, posicao`

// neighbours returns the keys that had events around one of a group, with and without it. The nearest come first.
func (e *Examiner) neighbours(ctx context.Context, q db.Querier, group eventGroup, anchor int64,
) (with, without []string, err error) {
	var nearest []string
	hasGroup := map[string]bool{}
	var key string
	var isOfType bool
	var payload pgtype.DriverBytes
	rows, _ := q.Query(ctx, neighboursSQL, pgx.StrictNamedArgs{ // The loop returns the error.
		"anchor": anchor, "type": group.eventType, "listed": e.events.Types, "most": keysOfEachSide,
		"with_payloads": group.lackedMember != "",
	})
	_, err = pgx.ForEachRow(rows, []any{&key, &isOfType, &payload}, func() error {
		had, isKnown := hasGroup[key]
		if !isKnown {
			nearest = append(nearest, key)
		}
		lacksMember := payload != nil &&
			slices.Contains(membersOf(payload).lacked(e.usualMembers[group.eventType]), group.lackedMember)
		hasGroup[key] = had || (isOfType && (group.lackedMember == "" || lacksMember))
		return nil
	})
	with = slices.DeleteFunc(slices.Clone(nearest), func(key string) bool { return !hasGroup[key] })
	without = slices.DeleteFunc(nearest, func(key string) bool { return hasGroup[key] })
	return with[:min(len(with), keysOfEachSide)], without[:min(len(without), keysOfEachSide)], err
}

// drawSample compares the rows of a group's neighbours, by turns with and without it.
func (e *Examiner) drawSample(ctx context.Context, q db.Querier, group eventGroup, anchor int64) ([]sampledKey, error) {
	with, without, err := e.neighbours(ctx, q, group, anchor)
	if err != nil {
		return nil, err
	}
	var keys []string
	for i := range keysOfEachSide {
		for _, side := range [][]string{without, with} {
			if i < len(side) {
				keys = append(keys, side[i])
			}
		}
	}
	return e.compareSample(ctx, q, keys)
}

// sampledRow is a row that was compared at its own version.
type sampledRow struct {
	version int64
	agrees  bool
}

// compareSample returns those of some keys whose rows can be compared.
func (e *Examiner) compareSample(ctx context.Context, q db.Querier, keys []string) (sample []sampledKey, err error) {
	var events int64
	for some := range slices.Chunk(keys, keysAtOnce) {
		histories, err := e.readHistories(ctx, q, some)
		if err == nil {
			err = e.addMemberGroups(ctx, q, histories)
		}
		if err == nil {
			err = e.compareRows(ctx, q, some, histories)
		}
		if err != nil {
			return nil, err
		}
		for _, key := range some {
			history := histories[key]
			if row := e.sampledRows[key]; history != nil && row != nil {
				events += history.events
				sample = append(sample, sampledKey{history.groupsIn(row), row.agrees, history.isDecided})
			}
		}
		if events >= mostSampledEvents {
			break
		}
	}
	return sample, nil
}

// groupsIn returns the groups of which a row says something. One that agrees says nothing of events that the consumer
// has yet to book.
func (h *keyHistory) groupsIn(row *sampledRow) (groups []eventGroup) {
	for group, own := range h.groups {
		if isWaiting := own.MayLag && row.version < own.FirstVersion; !isWaiting || !row.agrees {
			groups = append(groups, group)
		}
	}
	return groups
}

// compareRows fills in the sampled rows of some keys. Each is compared at its own version, so that a lagging consumer
// makes none differ.
func (e *Examiner) compareRows(ctx context.Context, q db.Querier, keys []string, histories map[string]*keyHistory,
) error {
	keys = slices.DeleteFunc(slices.Clone(keys), func(key string) bool {
		_, wasCompared := e.sampledRows[key]
		return wasCompared || histories[key] == nil
	})
	if len(keys) == 0 {
		return nil
	}
	rows, err := db.Collect(ctx, q, pgx.RowToStructByName[state.Stored], e.events.Table.States, keys)
	if err != nil {
		return err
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
		e.sampledRows[key] = nil
	}
	if err := e.compareAt(ctx, q, versions); err != nil {
		return err
	}
	return e.discountOwnWrites(ctx, q, keys)
}

func (e *Examiner) compareAt(ctx context.Context, q db.Querier, versions map[string]int64) error {
	states, err := e.events.NewFolder(record.Scope{}, foldedAtOnce, nil).StatesAt(ctx, q, versions)
	if err != nil {
		return err
	}
	for key, folded := range states {
		folded.Version = math.MaxInt64 // No stored version is newer than this one, so the values alone are compared.
		e.sampledRows[key] = &sampledRow{version: versions[key], agrees: true}
	}
	rows := teamrows.Rows{Events: e.events}
	wrong, err := rows.Differing(ctx, q, states)
	for _, row := range wrong {
		e.sampledRows[row.OrderID].agrees = false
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
		e.sampledRows[key] = nil
		if differed {
			e.sampledRows[key] = &sampledRow{}
		}
	}
	return err
}
