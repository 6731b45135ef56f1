package doubtful

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record/lag"
	"reprise.dev/reprise/batch/record/logrange"
)

// A producer may rename a member of its events. A fold that reads only the new name then adds nothing for the old
// events, and fails on none of them. So the events of a type that lack a usual member are a group of their own.

// memberSet has the paths of a payload's members, such as "price.cents" or "items[].sku". A null counts as absent.
type memberSet map[string]bool

func membersOf(payload []byte) memberSet {
	members := memberSet{}
	members.add("", gjson.ParseBytes(payload))
	return members
}

func (m memberSet) add(path string, value gjson.Result) {
	isList := value.IsArray()
	if !isList && !value.IsObject() {
		return
	}
	value.ForEach(func(name, inner gjson.Result) bool {
		innerPath := path + "[]"
		if !isList {
			innerPath = strings.TrimPrefix(path+"."+name.Str, ".")
		}
		if inner.Type != gjson.Null {
			m[innerPath] = true
			m.add(innerPath, inner)
		}
		return true
	})
}

// lacked returns those of some sorted members that the payload lacks. What lies within a lacked one needs no name.
func (m memberSet) lacked(usual []string) (lacked []string) {
	for _, path := range usual {
		encloses := func(outer string) bool {
			return strings.HasPrefix(path, outer+".") || strings.HasPrefix(path, outer+"[]")
		}
		if !m[path] && !slices.ContainsFunc(lacked, encloses) {
			lacked = append(lacked, path)
		}
	}
	return lacked
}

// recentPayloads is how many of a type's newest events count by themselves too. A new name would otherwise be unusual
// for the first days after a rename.
const recentPayloads = 20

// usualAmong returns the members that a tenth of some payloads have, or of the newest, which come first. They are
// sorted. A member of a single payload is its data, as in a map by product.
func usualAmong(payloads []memberSet) (usual []string) {
	for _, some := range [][]memberSet{payloads, payloads[:min(len(payloads), recentPayloads)]} {
		counts := map[string]int{}
		for _, members := range some {
			for path := range members {
				counts[path]++
			}
		}
		for path, count := range counts {
			if count >= 2 && 10*count >= len(some) {
				usual = append(usual, path)
			}
		}
	}
	slices.Sort(usual)
	return slices.Compact(usual)
}

const (
	// payloadsOfTypeSQL samples both ends of the archive, and the surroundings of one event in case its type is rare.
	payloadsOfTypeSQL = `
		select payload::text from evento_arquivado where payload <> expurgo_marca() and posicao in (
			(select posicao from (select posicao, tipo from` + logrange.View + `order by posicao limit 10000) event
				where tipo = @type limit 200)
			union (select posicao from (select posicao, tipo from` + logrange.View + `order by posicao desc limit 10000) event
				where tipo = @type limit 200)
			union (select posicao from (
				select posicao, tipo from` + logrange.View + `where posicao >= @near order by posicao limit 10000) event
				where tipo = @type limit 200))
		order by posicao desc`
	payloadsOfKeysSQL = `
		select asked.key, own.* from unnest(@keys::text[]) asked(key), lateral (
			select tipo, versao, posicao, ` + lag.CoversSQL + `, payload::text from evento_arquivado
			where pedido_id = asked.key and tipo = any(@types::text[]) and payload <> expurgo_marca() order by versao) own`
	typesNearSQL = `
		select own.tipo, min(own.posicao) from unnest(@keys::text[]) asked(key), lateral (
			select tipo, posicao from evento_arquivado
			where pedido_id = asked.key and tipo = any(@types::text[]) offset 0) own
		group by 1`
)

// sampleMembers finds the usual members of the listed types that some keys have.
func (e *Examiner) sampleMembers(ctx context.Context, q db.Querier, keys []string) error {
	unknown := slices.DeleteFunc(slices.Clone(e.events.Types), func(name string) bool {
		_, isKnown := e.usualMembers[name]
		return isKnown
	})
	if len(unknown) == 0 {
		return nil
	}
	positions, err := db.Pairs[string, int64](ctx, q, typesNearSQL, pgx.StrictNamedArgs{"keys": keys, "types": unknown})
	if err != nil {
		return err
	}
	for name, position := range positions {
		payloads, err := db.Collect(ctx, q, func(row pgx.CollectableRow) (memberSet, error) {
			return membersOf(row.RawValues()[0]), nil
		}, payloadsOfTypeSQL, pgx.StrictNamedArgs{"type": name, "near": position})
		if err != nil {
			return err
		}
		e.usualMembers[name] = usualAmong(payloads)
	}
	return nil
}

// addMemberGroups reads the payloads of some keys, and adds the groups of those that lack a usual member.
func (e *Examiner) addMemberGroups(ctx context.Context, q db.Querier, histories map[string]*keyHistory) error {
	keys := slices.Sorted(maps.Keys(histories))
	if len(keys) == 0 {
		return nil
	}
	if err := e.sampleMembers(ctx, q, keys); err != nil {
		return err
	}
	args := e.excuse.Args()
	maps.Copy(args, pgx.NamedArgs{"keys": keys, "types": e.events.Types})
	var key, eventType string
	var own groupOfKey
	var payload pgtype.DriverBytes
	rows, _ := q.Query(ctx, payloadsOfKeysSQL, args) // The loop returns the error.
	_, err := pgx.ForEachRow(rows,
		[]any{&key, &eventType, &own.FirstVersion, &own.FirstPosition, &own.MayLag, &payload},
		func() error {
			for _, member := range membersOf(payload).lacked(e.usualMembers[eventType]) {
				if group := (eventGroup{eventType, member}); !slices.Contains(e.named, group.String()) {
					histories[key].addGroup(group, own, own.FirstVersion)
				}
			}
			return nil
		})
	return err
}
