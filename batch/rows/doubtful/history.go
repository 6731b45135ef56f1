package doubtful

import (
	"context"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record/lag"
)

// keyHistory is the outline of the archived events of a fold's key.
type keyHistory struct {
	events                      int64
	firstVersion, newestVersion int64
	// isDecided says that a person has fixed the row's values, last at decidedVersion.
	isDecided      bool
	decidedVersion int64
	// groups has those that the handler does not ignore, unless a decision follows their events.
	groups map[eventGroup]groupOfKey
}

// groupOfKey sums up the events of one group and one key.
type groupOfKey struct {
	FirstVersion, FirstPosition int64
	// MayLag says that the consumer may not have reached any of them.
	MayLag bool
}

const typesOfKeysSQL = `
	select asked.key, own.* from unnest(@keys::text[]) asked(key), lateral (
		select tipo as type, count(*) as events, min(versao) as first_version, max(versao) as newest_version,
			min(posicao) as first_position, bool_and(` + lag.CoversSQL + `) as may_lag
		from evento_arquivado where pedido_id = asked.key group by tipo) own`

// readHistories leaves out the keys that have a snapshot.
func (e *Examiner) readHistories(ctx context.Context, q db.Querier, keys []string) (map[string]*keyHistory, error) {
	type typeOfKey struct {
		Key, Type             string
		Events, NewestVersion int64
		groupOfKey
	}
	table := e.events.Table
	keys = slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return table.CheckKey(key) != nil })
	args := e.excuse.Args()
	args["keys"] = keys
	types, err := db.Collect(ctx, q, pgx.RowToStructByName[typeOfKey], typesOfKeysSQL, args)
	if err != nil {
		return nil, err
	}
	decidedVersions, err := e.readDecidedVersions(ctx, q, keys)
	if err != nil {
		return nil, err
	}
	histories := make(map[string]*keyHistory, len(keys))
	for _, own := range types {
		history := histories[own.Key]
		if history == nil {
			history = &keyHistory{firstVersion: math.MaxInt64, newestVersion: math.MinInt64}
			history.decidedVersion, history.isDecided = decidedVersions[own.Key]
			histories[own.Key] = history
		}
		history.events += own.Events
		history.firstVersion = min(history.firstVersion, own.FirstVersion)
		history.newestVersion = max(history.newestVersion, own.NewestVersion)
		if !slices.Contains(e.named, own.Type) {
			history.addGroup(eventGroup{eventType: own.Type}, own.groupOfKey, own.NewestVersion)
		}
	}
	if table.Snapshot == nil {
		return histories, nil
	}
	snapshots, err := db.Collect(ctx, q, pgx.RowToStructByName[state.Stored], table.Snapshot.States, keys)
	for _, snapshot := range snapshots {
		delete(histories, snapshot.Key)
	}
	return histories, err
}

// addGroup notes the key's first events of a group, which reach up to a version.
func (h *keyHistory) addGroup(group eventGroup, first groupOfKey, upTo int64) {
	_, isKnown := h.groups[group]
	if isKnown || (h.isDecided && upTo <= h.decidedVersion) {
		return
	}
	if h.groups == nil {
		h.groups = map[eventGroup]groupOfKey{}
	}
	h.groups[group] = first
}

// readDecidedVersions returns, by key, the last version at which a person has fixed values of its row.
func (e *Examiner) readDecidedVersions(ctx context.Context, q db.Querier, keys []string) (map[string]int64, error) {
	decisions, err := e.events.Accepted.Read(ctx, q, e.events.Handler.Name(), e.events.Table,
		func() []string { return keys })
	versions := map[string]int64{}
	for key, overrides := range decisions.Overrides {
		for _, override := range overrides {
			if !override.KeepsNoColumn() {
				versions[key] = max(versions[key], override.Version)
			}
		}
	}
	return versions, err
}
