package projection

import (
	"strconv"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record/scopesql"
)

// NewestSQL finds the newest version of each of some keys within a scope, among the events of some types. The
// planner takes "is not null" for nearly always true. If it expected one match, it would read and sort a whole history.
const NewestSQL = `
	select u.pedido_id, n.versao
	from unnest(@keys::text[]) u(pedido_id)
	cross join lateral (
		select event.versao from evento_arquivado event
		where event.pedido_id = u.pedido_id
			and (case when event.tipo = any(@types::text[]) and` + scopesql.HasEvent + ` then true end) is not null
		order by event.versao desc limit 1) n`

// GivenBy returns the arguments of a statement that takes keys and their new states.
func GivenBy(table *state.Table, newest map[string]*Event) (orders []string, args []any) {
	events := make([]*Event, 0, len(newest))
	var deletions []*Event
	for order, event := range newest {
		if event.Order != order {
			named := *event
			named.Order = order
			event = &named
		}
		if event.Delete {
			deletions = append(deletions, event)
		} else {
			events = append(events, event)
		}
	}
	return Given(table, append(events, deletions...))
}

// Given is [GivenBy] in a certain order. Deletions have no values, so they must come last.
func Given(table *state.Table, events []*Event) (orders []string, args []any) {
	orders = make([]string, 0, len(events))
	versions := make([]int64, 0, len(events))
	var integers []int64
	var values []string
	for _, event := range events {
		orders = append(orders, event.Order)
		versions = append(versions, event.Version)
		if event.Delete {
			continue
		}
		// A stored result has the other form if the only column has become a bigint since, or was one.
		switch hasInteger := event.Values == ""; {
		case table.Integer() && hasInteger:
			integers = append(integers, event.Value)
		case table.Integer():
			integers = append(integers, gjson.Get(event.Values, "0").Int())
		case hasInteger:
			values = append(values, "["+strconv.FormatInt(event.Value, 10)+"]")
		default:
			values = append(values, event.Values)
		}
	}
	if table.Integer() {
		return orders, []any{orders, integers, versions}
	}
	return orders, []any{orders, values, versions}
}
