package projection

import (
	"strconv"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/state"
)

// NewestSQL finds the newest version of each order within a scope. $7: orders; $8: types that the handler takes.
const NewestSQL = `
	select u.pedido_id, n.versao
	from unnest($7::text[]) u(pedido_id)
	cross join lateral (
		select e.versao from evento_arquivado e
		where e.pedido_id = u.pedido_id and e.tipo = any($8::text[]) and` + query.InScope + `
		order by e.versao desc limit 1) n`

// GivenBy returns the arguments of a statement that takes keys and their new states.
func GivenBy(t *state.Table, newest map[string]*Event) (orders []string, args []any) {
	events := make([]*Event, 0, len(newest))
	var deletions []*Event
	for order, p := range newest {
		if p.Order != order {
			named := *p
			named.Order, p = order, &named
		}
		if p.Delete {
			deletions = append(deletions, p)
		} else {
			events = append(events, p)
		}
	}
	return Given(t, append(events, deletions...))
}

// Given is [GivenBy] in a certain order. Deletions have no values, so they must come last.
func Given(t *state.Table, events []*Event) (orders []string, args []any) {
	orders, versions := make([]string, 0, len(events)), make([]int64, 0, len(events))
	var integers []int64
	var values []string
	for _, p := range events {
		orders, versions = append(orders, p.Order), append(versions, p.Version)
		if p.Delete {
			continue
		}
		// A stored result has the other form if the only column has become a bigint since, or was one.
		switch hasInteger := p.Values == ""; {
		case t.Integer() && hasInteger:
			integers = append(integers, p.Value)
		case t.Integer():
			integers = append(integers, gjson.Get(p.Values, "0").Int())
		case hasInteger:
			values = append(values, "["+strconv.FormatInt(p.Value, 10)+"]")
		default:
			values = append(values, p.Values)
		}
	}
	if t.Integer() {
		return orders, []any{orders, integers, versions}
	}
	return orders, []any{orders, values, versions}
}
