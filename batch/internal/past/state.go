package past

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
)

// betweenSQL finds the newest event of each order that is newer than one version and older than another, in scope. $7
// orders, $8 and $9: versions; $10: types that the handler takes.
const betweenSQL = `
	select u.i, e.posicao, e.id, e.tipo, e.pedido_id, e.versao, e.payload, e.ocorrido_em, e.historico is true,
		e.metadados_origem
	from unnest($7::text[], $8::bigint[], $9::bigint[]) with ordinality as u(pedido_id, acima, abaixo, i)
	cross join lateral (
		select * from evento_arquivado e
		where e.pedido_id = u.pedido_id and e.versao > u.acima and e.versao < u.abaixo and e.tipo = any($10::text[]) and` +
	query.InScope + `
		order by e.versao desc limit 1) e`

// compareStates compares the states of a chunk with the stored ones. An event with other values counts only if it is
// the newest of its key with a state; the stored state may be newer than the scope.
func (p *part) compareStates(ctx context.Context, tx pgx.Tx, chunk []projection.Event, rule accepted.Rule) error {
	newest := make(map[string]*projection.Event, len(chunk))
	for i := range chunk {
		if e := &chunk[i]; e.Leads() && (newest[e.Order] == nil || newest[e.Order].Version < e.Version) {
			newest[e.Order] = e
		}
	}
	if len(newest) == 0 {
		return nil
	}
	var events, deletions []*projection.Event
	for _, e := range newest {
		if e.Delete {
			deletions = append(deletions, e)
		} else {
			events = append(events, e)
		}
	}
	// Neighbours in this order are mostly neighbours in the indexes.
	slices.SortFunc(events, func(a, b *projection.Event) int { return strings.Compare(a.Order, b.Order) })
	p.States += int64(len(newest))
	_, given := projection.Given(p.Table, append(events, deletions...))
	rows, err := db.Collect(ctx, tx, pgx.RowToStructByName[replay.DiffRow], p.Table.Compare, given...)
	if err == nil && !p.Table.Folds() {
		rows, err = p.withoutOvertaken(ctx, tx, rows)
	}
	if err != nil {
		return err
	}
	slices.SortFunc(rows, func(a, b replay.DiffRow) int { return cmp.Compare(a.OrderID, b.OrderID) })
	for _, d := range rows {
		p.judgeState(newest[d.OrderID], d, rule)
	}
	return nil
}

// countStateless counts the rows that were written for an event which now gives no state. Some consumers only raise
// the version for such an event, so they are no difference.
func (p *part) countStateless(ctx context.Context, tx pgx.Tx, chunk []projection.Event) error {
	var keys []string
	for i := range chunk {
		if chunk[i].Fate == projection.Stateless {
			keys = append(keys, chunk[i].Order)
		}
	}
	if len(keys) == 0 {
		return nil
	}
	versions, err := db.Pairs[string, int64](ctx, tx, p.Table.Versions, keys)
	for i := range chunk {
		e := &chunk[i]
		if version, found := versions[e.Order]; found && e.Fate == projection.Stateless && version == e.Version {
			p.Omitted.Stateless++
		}
	}
	return err
}

func (p *part) judgeState(e *projection.Event, d replay.DiffRow, rule accepted.Rule) {
	if d.BeforeVersion != nil && *d.BeforeVersion > *d.AfterVersion {
		p.Omitted.Unexplained++
		return
	}
	var differences []accepted.Difference
	if accepted.SameVersion(d) {
		differences = accepted.OfRow(p.Table, d)
		if rule.Allows(e, "", differences) {
			p.Omitted.Accepted++
			return
		}
		differences = rule.Left(e, "", differences)
	}
	p.Wrong, p.WrongN = firstOf(p.Wrong, d), p.WrongN+1
	switch {
	case accepted.SameVersion(d):
		p.Values.Wrong++
		p.note(&p.Values, e, e.Order, "", differences, &d)
	case p.lags(e):
		p.Omitted.Lag++
	default:
		p.Presence.Absent++
		example := change.Example{At: e.At, Key: e.Order, Recorded: image(d.BeforeState, d.Before)}
		if !d.Deleted() {
			example.Computed = image(d.AfterState, &d.After)
		}
		p.Presence.Note(example)
	}
}

func image(state []byte, measure *int64) string {
	if len(state) == 0 && measure != nil {
		return fmt.Sprint(*measure)
	}
	return excerpt(string(state))
}

var decimal = regexp.MustCompile(`^-?[0-9]{1,40}(\.[0-9]{1,40})?$`)

// note records the members in which a result differs. row is nil for an effect.
func (p *part) note(t *change.Tally, e *projection.Event, key, kind string, differences []accepted.Difference,
	row *replay.DiffRow,
) {
	example := change.Example{At: e.At, Key: key}
	for i, d := range differences {
		if i == 0 {
			example.Member, example.Recorded, example.Computed = d.Member, excerpt(d.Recorded), excerpt(d.Computed)
			if c, is := p.firstOfList(row, d.Member); is {
				example.Member, example.Recorded, example.Computed = c.Column, excerpt(c.Before), excerpt(c.After)
			}
		}
		m := change.Member{Kind: kind, Name: d.Member, Count: 1}
		if decimal.MatchString(d.Recorded) && decimal.MatchString(d.Computed) {
			m.Recorded, m.Computed = d.Recorded, d.Computed
		}
		if row != nil && row.Before != nil {
			if measure := p.Table.Shape().Measure; measure.Column == d.Member {
				m.Recorded, m.Computed = scaled(*row.Before, measure.Places), scaled(row.After, measure.Places)
				m.Unit = measure.Unit
			}
		}
		t.Sum(m)
	}
	t.Note(example)
}

// firstOfList returns the first child row that differs, since an excerpt of the whole list may end before it.
func (p *part) firstOfList(row *replay.DiffRow, member string) (first replay.Change, is bool) {
	if row == nil || len(p.Table.Children) == 0 {
		return first, false
	}
	for _, c := range row.Changes(p.Table.Shape()) {
		if strings.HasPrefix(c.Column, member+"[") {
			return replay.Change{Column: c.Column, Before: cmp.Or(c.Before, "null"), After: cmp.Or(c.After, "null")}, true
		}
	}
	return first, false
}

// scaled returns a number of the last decimal place as a decimal number.
func scaled(units int64, places int) string {
	places = max(places, 0)
	ten := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(places)), nil)
	return new(big.Rat).SetFrac(big.NewInt(units), ten).FloatString(places)
}

// withoutOvertaken drops the keys for which the archive holds a newer event with a state. Newer events without a state
// do not count.
func (p *part) withoutOvertaken(ctx context.Context, tx pgx.Tx, suspects []replay.DiffRow) (wrong []replay.DiffRow,
	err error,
) {
	first, last := query.Bounds(p.within)
	below := slices.Repeat([]int64{math.MaxInt64}, len(suspects))
	for len(suspects) > 0 {
		orders, above := make([]string, len(suspects)), make([]int64, len(suspects))
		for i, d := range suspects {
			orders[i], above[i] = d.OrderID, *d.AfterVersion
		}
		args := append(query.ScopeArgs(p.within, first, last), orders, above, below, p.events.Types)
		chunk, places, err := p.events.ReadSome(ctx, tx, betweenSQL, args)
		if err != nil {
			return nil, fmt.Errorf("newer events: %w", err)
		}
		newer := make(map[int]projection.Event, len(suspects))
		for n, i := range places {
			newer[i-1] = chunk[n]
		}
		var again []replay.DiffRow
		var belowAgain []int64
		for i, d := range suspects {
			switch e, found := newer[i]; {
			case !found:
				wrong = append(wrong, d)
			case !e.Leads():
				again, belowAgain = append(again, d), append(belowAgain, e.Version)
			}
		}
		suspects, below = again, belowAgain
	}
	return wrong, nil
}
