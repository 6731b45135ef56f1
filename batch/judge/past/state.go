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

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/record/lag"
	"reprise.dev/reprise/batch/record/scopesql"
)

// compareStates compares the expected states of a chunk with the rows of the team's table. A key's expected state comes
// from its newest event that produces a state. The argument lagging matters only for a fold. A key is in lagging if the
// live consumer has yet to reach the key's newest event.
func (p *rangeWork) compareStates(ctx context.Context, tx pgx.Tx, chunk []projection.Event, lagging map[string]bool,
) error {
	newest := make(map[string]*projection.Event, len(chunk))
	for i := range chunk {
		event := &chunk[i]
		if event.Leads() && (newest[event.Order] == nil || newest[event.Order].Version < event.Version) {
			newest[event.Order] = event
		}
	}
	if len(newest) == 0 {
		return nil
	}
	if err := p.judgeRaised(ctx, tx, chunk, newest); err != nil {
		return err
	}
	var events, deletions []*projection.Event
	// Looping over the chunk instead of the map makes the sort below cheaper, because a chunk is often sorted by key
	// already.
	for i := range chunk {
		event := &chunk[i]
		if newest[event.Order] != event {
			continue
		}
		p.countDecided(event)
		switch {
		case p.scannedRows.spares(event):
		case event.Delete:
			deletions = append(deletions, event)
		default:
			events = append(events, event)
		}
	}
	// Sorted keys are mostly neighbours in the table's index too, which makes the look-ups cheaper.
	slices.SortFunc(events, func(a, b *projection.Event) int { return strings.Compare(a.Order, b.Order) })
	p.found.States += int64(len(newest))
	_, given := projection.Given(p.Table, append(events, deletions...))
	rows, err := db.Collect(ctx, tx, pgx.RowToStructByName[record.DiffRow], p.Table.Compare, given...)
	lags := func(event *projection.Event) bool { return lagging[event.Order] || (!p.isFold() && p.isLag(event)) }
	waiting := map[string]int64{}
	for key, event := range newest {
		if lags(event) {
			waiting[key] = event.Version
		}
	}
	if err == nil && !p.Table.Folds() {
		rows, err = p.withoutOvertaken(ctx, tx, rows, waiting)
	}
	if err == nil {
		err = p.judgeAtDueVersion(ctx, tx, chunk, newest, waiting)
	}
	if err != nil {
		return err
	}
	slices.SortFunc(rows, func(a, b record.DiffRow) int { return cmp.Compare(a.OrderID, b.OrderID) })
	var ahead []record.DiffRow
	for _, row := range rows {
		event := newest[row.OrderID]
		if !lags(event) {
			row.AfterVersion = event.VersionFor(row.BeforeVersion)
		}
		if row.BeforeVersion != nil && *row.BeforeVersion > *row.AfterVersion {
			ahead = append(ahead, row)
		} else {
			p.judgeState(event, row, lags(event))
		}
	}
	return p.judgeAhead(ctx, tx, newest, ahead)
}

// countDecided counts a row with accepted or overridden values. A person has declared those values right, so the row
// says nothing about whether the handler is right.
func (p *rangeWork) countDecided(event *projection.Event) {
	switch isDecided, byHand := event.StateDecided(); {
	case byHand:
		p.countsOf(event).Omitted.Overridden++
	case isDecided:
		p.countsOf(event).Omitted.Accepted++
	}
}

// unexplainedSQL finds the state rows whose events are no longer expected to reach the archive. Its arguments are the
// keys and versions of rows that match no archived event. It returns the keys of the rows found.
const unexplainedSQL = `
	select ahead.key, true from unnest(@keys::text[], @versions::bigint[]) ahead(key, version)
	-- The archive already has a later version of the key.
	where exists (select from evento_arquivado event
			where event.pedido_id = ahead.key and event.versao > ahead.version offset 0)
		-- A check has already seen the row at this version, and the time for its event to arrive has run out.
		or exists (select from verificacao verdict
			where verdict.adiante is not null and (verdict.adiante->>ahead.key)::bigint = ahead.version
				and verdict.julgada_em <= clock_timestamp() - @archive_lag::interval)`

// judgeAhead judges the rows whose version matches no archived event. The event may simply have reached the live
// consumer before it reached the archive. So the row becomes a fault only when the event is no longer expected. The
// rows of a fold are counted but never become faults here, because folding already reports missing events.
func (p *rangeWork) judgeAhead(ctx context.Context, tx pgx.Tx, newest map[string]*projection.Event,
	ahead []record.DiffRow,
) (err error) {
	if p.ListsKeys {
		p.found.ahead = append(p.found.ahead, ahead...)
	}
	var unexplained map[string]bool
	if len(ahead) > 0 && !p.isFold() {
		keys := make([]string, len(ahead))
		versions := make([]int64, len(ahead))
		for i, row := range ahead {
			keys[i] = row.OrderID
			versions[i] = *row.BeforeVersion
		}
		unexplained, err = db.Pairs[string, bool](ctx, tx, unexplainedSQL,
			pgx.StrictNamedArgs{"keys": keys, "versions": versions, "archive_lag": cmp.Or(p.Lag, lag.DefaultOfArchive)})
	}
	for _, row := range ahead {
		event := newest[row.OrderID]
		p.found.Ahead = appendLimited(p.found.Ahead, record.RowAhead{Key: row.OrderID, Version: *row.BeforeVersion})
		p.found.AheadN++
		if !unexplained[row.OrderID] {
			p.countsOf(event).Omitted.Unexplained++
			continue
		}
		example := change.Example{At: event.At, Key: event.Order, Recorded: describeRow(row.BeforeState, row.Before)}
		p.addDifference(resultDifference{
			fault: record.FaultUnexplained, event: event, examples: []change.Example{example}, isNotOfCode: true,
		})
	}
	return err
}

// countStateless counts the rows whose version comes from a stateless event, which is one for which the handler returns
// no state. Such rows are not faults, because some consumers raise the row's version for every event. The raised rows
// among them are left to [rangeWork.judgeRaised].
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
	if err != nil {
		return err
	}
	first, last := scopesql.Bounds(p.within)
	raised, err := p.rows.Raised(ctx, tx, p.unrepaired.Between(first, last), keys)
	for i := range chunk {
		event := &chunk[i]
		version, found := versions[event.Order]
		_, isRaised := raised[event.Order]
		if found && event.Fate == projection.Stateless && version == event.Version && !isRaised {
			p.countsOf(event).Omitted.Stateless++
		}
	}
	return err
}

// judgeState classifies a row that differs from the expected state as lag, as wrong or as absent. The caller must not
// pass a row whose version is higher than the event's. Such rows go to [rangeWork.judgeAhead].
func (p *rangeWork) judgeState(event *projection.Event, row record.DiffRow, lags bool) {
	hasVersion := row.BeforeVersion != nil && *row.BeforeVersion == *row.AfterVersion
	if !hasVersion && lags {
		p.countsOf(event).Omitted.Lag++
		if p.ListsKeys {
			p.found.Lagging = append(p.found.Lagging, event.Order)
		}
		return
	}
	p.found.Wrong = appendLimited(p.found.Wrong, row)
	p.found.WrongN++
	if p.ListsKeys {
		p.found.Rows = append(p.found.Rows, row)
	}
	// A row of version 0 is from before its consumer wrote versions, so a deploy may have made its values differ.
	isUnversioned := !hasVersion && p.Within != nil && row.BeforeVersion != nil && *row.BeforeVersion == 0
	if (hasVersion || isUnversioned) && !row.Deleted() {
		wrong := p.describeDifference(record.FaultWrong, event, event.Order, "", accepted.OfRow(p.Table, row), &row)
		p.noteCurrenciesOfRow(wrong.members, row)
		wrong.isOfAnyDay = p.lastCompared[event.Order].isStateless
		wrong.isUnversioned = isUnversioned
		p.addDifference(wrong)
		return
	}
	example := change.Example{At: event.At, Key: event.Order, Recorded: describeRow(row.BeforeState, row.Before)}
	if !row.Deleted() {
		example.Computed = describeRow(row.AfterState, &row.After)
	}
	// A fold's row may lack only events that came after the compared ones. Their check must report it, because a repair
	// of the compared events stops before them.
	lacksOnlyLaterEvents := p.isFold() && !hasVersion && row.BeforeVersion != nil &&
		*row.BeforeVersion >= p.lastCompared[event.Order].version
	p.addDifference(resultDifference{
		fault: record.FaultAbsent, event: event, examples: []change.Example{example}, isNotOfCode: lacksOnlyLaterEvents,
	})
}

func describeRow(state []byte, measure *int64) string {
	if len(state) == 0 && measure != nil {
		return fmt.Sprint(*measure)
	}
	return excerpt(string(state))
}

var decimalPattern = regexp.MustCompile(`^-?[0-9]{1,40}(\.[0-9]{1,40})?$`)

// describeDifference describes a row or an effect that differs in some members. The row is nil for an effect.
func (p *rangeWork) describeDifference(fault record.Fault, event *projection.Event, key, kind string,
	differences []accepted.Difference, row *record.DiffRow,
) resultDifference {
	found := resultDifference{fault: fault, event: event, kind: kind}
	for _, d := range differences {
		example := change.Example{
			At: event.At, Key: key, Member: d.Member, Recorded: excerpt(d.Recorded), Computed: excerpt(d.Computed),
		}
		if c, is := p.firstDifferingChild(row, d.Member); is {
			example.Member = c.Column
			example.Recorded = excerpt(c.Before)
			example.Computed = excerpt(c.After)
		}
		m := change.Member{Kind: kind, Name: d.Member, Count: 1}
		if decimalPattern.MatchString(d.Recorded) && decimalPattern.MatchString(d.Computed) {
			m.Recorded = d.Recorded
			m.Computed = d.Computed
		}
		if row != nil && row.Before != nil {
			if measure := p.Table.Shape().Measure; measure.Column == d.Member {
				m.Recorded = formatScaled(*row.Before, measure.Places)
				m.Computed = formatScaled(row.After, measure.Places)
				m.Unit = measure.Unit
			}
		}
		found.members = append(found.members, m)
		found.examples = append(found.examples, example)
	}
	if len(differences) == 0 {
		found.examples = []change.Example{{At: event.At, Key: key}}
	}
	return found
}

// firstDifferingChild returns the first difference in a list of child rows, to be shown as an example. The whole list
// would be a poor example, because it is shortened for display and the difference might be cut off.
func (p *rangeWork) firstDifferingChild(row *record.DiffRow, member string) (first record.Change, is bool) {
	if row == nil || len(p.Table.Children) == 0 {
		return first, false
	}
	for _, c := range row.Changes(p.Table.Shape()) {
		if strings.HasPrefix(c.Column, member+"[") {
			return record.Change{Column: c.Column, Before: cmp.Or(c.Before, "null"), After: cmp.Or(c.After, "null")}, true
		}
	}
	return first, false
}

// formatScaled turns a count of the smallest unit into a decimal number, such as 1234 with two places into "12.34".
func formatScaled(units int64, places int) string {
	places = max(places, 0)
	ten := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(places)), nil)
	return new(big.Rat).SetFrac(big.NewInt(units), ten).FloatString(places)
}

// withoutOvertaken removes the rows that were compared with an outdated event. That is the case if a later event in the
// comparison's scope sets the key's state, or if the row is missing because a later event deleted it. If the later event is
// lag, its key and version are noted in waiting.
func (p *rangeWork) withoutOvertaken(ctx context.Context, tx pgx.Tx, suspects []record.DiffRow,
	waiting map[string]int64,
) ([]record.DiffRow, error) {
	versions := make(map[string]int64, len(suspects))
	for _, row := range suspects {
		versions[row.OrderID] = *row.AfterVersion
	}
	newer, err := p.rows.NewestStates(ctx, tx, p.within, versions)
	if err != nil {
		return nil, err
	}
	missing := map[string]int64{}
	for _, row := range suspects {
		if row.BeforeVersion == nil && newer[row.OrderID] == nil {
			missing[row.OrderID] = *row.AfterVersion
		}
		if later := newer[row.OrderID]; later != nil && p.isLag(later) {
			waiting[row.OrderID] = later.Version
		}
	}
	deleted, err := p.rows.Deleted(ctx, tx, missing)
	return slices.DeleteFunc(suspects, func(row record.DiffRow) bool {
		return newer[row.OrderID] != nil || deleted[row.OrderID]
	}), err
}
