package past

import (
	"cmp"
	"context"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/accepted"
	"reprise.dev/reprise/batch/internal/lag"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
)

// compareStates compares the states of a chunk with the stored ones. An event with other values counts only if it is
// the newest of its key with a state; the stored state may be newer than the scope. For a fold, lagging has the keys
// whose newest event the consumer has not reached.
func (p *rangeWork) compareStates(ctx context.Context, tx pgx.Tx, chunk []projection.Event, lagging map[string]bool,
) error {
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
	for i := range chunk { // In this order the keys are often sorted already.
		e := &chunk[i]
		if newest[e.Order] != e {
			continue
		}
		p.countDecided(e)
		if e.Delete {
			deletions = append(deletions, e)
		} else {
			events = append(events, e)
		}
	}
	// Neighbours in this order are mostly neighbours in the indexes.
	slices.SortFunc(events, func(a, b *projection.Event) int { return strings.Compare(a.Order, b.Order) })
	p.found.States += int64(len(newest))
	_, given := projection.Given(p.Table, append(events, deletions...))
	rows, err := db.Collect(ctx, tx, pgx.RowToStructByName[replay.DiffRow], p.Table.Compare, given...)
	if err == nil && !p.Table.Folds() {
		rows, err = p.withoutOvertaken(ctx, tx, rows)
	}
	if err != nil {
		return err
	}
	slices.SortFunc(rows, func(a, b replay.DiffRow) int { return cmp.Compare(a.OrderID, b.OrderID) })
	var ahead []replay.DiffRow
	for _, d := range rows {
		e := newest[d.OrderID]
		if d.BeforeVersion != nil && *d.BeforeVersion > *d.AfterVersion {
			ahead = append(ahead, d)
		} else if p.folds() {
			p.judgeState(e, d, lagging[e.Order])
		} else {
			p.judgeState(e, d, p.lags(e))
		}
	}
	return p.judgeAhead(ctx, tx, newest, ahead)
}

// countDecided counts a state in which the record cannot judge the handler, because a person has decided its values.
func (p *rangeWork) countDecided(e *projection.Event) {
	switch isDecided, byHand := e.StateDecided(); {
	case byHand:
		p.countsOf(e).Omitted.Overridden++
	case isDecided:
		p.countsOf(e).Omitted.Accepted++
	}
}

// unexplainedSQL returns those of some keys and versions whose event will not come any more: the archive has a later
// version, or a check saw the row longer ago than $3.
const unexplainedSQL = `
	select ahead.key, true from unnest($1::text[], $2::bigint[]) ahead(key, version)
	where exists (select from evento_arquivado e where e.pedido_id = ahead.key and e.versao > ahead.version offset 0)
		or exists (select from verificacao verdict
			where verdict.adiante is not null and (verdict.adiante->>ahead.key)::bigint = ahead.version
				and verdict.julgada_em <= clock_timestamp() - $3::interval)`

// judgeAhead judges the rows with a version that no archived event has. The archive may get that event later than the
// consumer did. The history of a fold is judged when it is folded.
func (p *rangeWork) judgeAhead(ctx context.Context, tx pgx.Tx, newest map[string]*projection.Event,
	ahead []replay.DiffRow,
) (err error) {
	var unexplained map[string]bool
	if len(ahead) > 0 && !p.folds() {
		keys, versions := make([]string, len(ahead)), make([]int64, len(ahead))
		for i, d := range ahead {
			keys[i], versions[i] = d.OrderID, *d.BeforeVersion
		}
		unexplained, err = db.Pairs[string, bool](ctx, tx, unexplainedSQL, keys, versions,
			cmp.Or(p.Lag, lag.DefaultOfArchive))
	}
	for _, d := range ahead {
		e := newest[d.OrderID]
		if !unexplained[d.OrderID] {
			p.countsOf(e).Omitted.Unexplained++
			continue
		}
		example := change.Example{At: e.At, Key: e.Order, Recorded: image(d.BeforeState, d.Before)}
		p.note(difference{
			fault: replay.FaultUnexplained, event: e, examples: []change.Example{example}, isNotOfCode: true,
		})
	}
	return err
}

// countStateless counts the rows that were written for an event which now gives no state. Some consumers only raise
// the version for such an event, so they are no difference.
func (p *rangeWork) countStateless(ctx context.Context, tx pgx.Tx, chunk []projection.Event) error {
	var keys []string
	for i := range chunk {
		if chunk[i].Fate == projection.Stateless && p.Table.CheckKey(chunk[i].Order) == nil {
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
			p.countsOf(e).Omitted.Stateless++
		}
	}
	return err
}

// judgeState judges a row that is not the expected one, and not newer than its event.
func (p *rangeWork) judgeState(e *projection.Event, d replay.DiffRow, lags bool) {
	hasVersion := d.BeforeVersion != nil && *d.BeforeVersion == *d.AfterVersion
	if !hasVersion && lags {
		p.countsOf(e).Omitted.Lag++
		if p.ListsKeys {
			p.found.Lagging = append(p.found.Lagging, e.Order)
		}
		return
	}
	p.found.Wrong = firstOf(p.found.Wrong, d)
	p.found.WrongN++
	if p.ListsKeys {
		p.found.Rows = append(p.found.Rows, d)
	}
	if hasVersion && !d.Deleted() {
		p.note(p.inMembers(replay.FaultWrong, e, e.Order, "", accepted.OfRow(p.Table, d), &d))
		return
	}
	example := change.Example{At: e.At, Key: e.Order, Recorded: image(d.BeforeState, d.Before)}
	if !d.Deleted() {
		example.Computed = image(d.AfterState, &d.After)
	}
	p.note(difference{fault: replay.FaultAbsent, event: e, examples: []change.Example{example}})
}

func image(state []byte, measure *int64) string {
	if len(state) == 0 && measure != nil {
		return fmt.Sprint(*measure)
	}
	return excerpt(string(state))
}

var decimal = regexp.MustCompile(`^-?[0-9]{1,40}(\.[0-9]{1,40})?$`)

// inMembers describes a result that differs in some members. row is nil for an effect.
func (p *rangeWork) inMembers(fault replay.Fault, e *projection.Event, key, kind string,
	differences []accepted.Difference, row *replay.DiffRow,
) difference {
	found := difference{fault: fault, event: e, kind: kind}
	for _, d := range differences {
		example := change.Example{
			At: e.At, Key: key, Member: d.Member, Recorded: excerpt(d.Recorded), Computed: excerpt(d.Computed),
		}
		if c, is := p.firstOfList(row, d.Member); is {
			example.Member, example.Recorded, example.Computed = c.Column, excerpt(c.Before), excerpt(c.After)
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
		found.members = append(found.members, m)
		found.examples = append(found.examples, example)
	}
	if len(differences) == 0 {
		found.examples = []change.Example{{At: e.At, Key: key}}
	}
	return found
}

// firstOfList returns the first child row that differs, since an excerpt of the whole list may end before it.
func (p *rangeWork) firstOfList(row *replay.DiffRow, member string) (first replay.Change, is bool) {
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

// withoutOvertaken drops the keys for which the compared span has a newer event with a state, and those whose rows the
// consumer has deleted for any later event.
func (p *rangeWork) withoutOvertaken(ctx context.Context, tx pgx.Tx, suspects []replay.DiffRow) (
	[]replay.DiffRow, error,
) {
	versions := make(map[string]int64, len(suspects))
	for _, d := range suspects {
		versions[d.OrderID] = *d.AfterVersion
	}
	newer, err := p.rows.NewestStates(ctx, tx, p.within, versions)
	if err != nil {
		return nil, err
	}
	missing := map[string]int64{}
	for _, d := range suspects {
		if d.BeforeVersion == nil && newer[d.OrderID] == nil {
			missing[d.OrderID] = *d.AfterVersion
		}
	}
	deleted, err := p.rows.Deleted(ctx, tx, missing)
	return slices.DeleteFunc(suspects, func(d replay.DiffRow) bool {
		return newer[d.OrderID] != nil || deleted[d.OrderID]
	}), err
}
