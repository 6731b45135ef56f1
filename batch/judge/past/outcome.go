package past

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/lag"
	"reprise.dev/reprise/batch/record/scopesql"
	"reprise.dev/reprise/batch/rows/teamrows"
)

// RowOutcome is what a comparison says of a row. Each row in scope gets exactly one.
type RowOutcome int

// The outcomes for a row.
const (
	Agrees RowOutcome = iota
	// Wrong says that the row holds the event of its state, and has other values or should be gone.
	Wrong
	// Lacks says that the row is missing or behind, although its event is due.
	Lacks
	// Skipped says that no event gives a state, while the row has the values of one that the handler skips.
	Skipped
	// Lags says that the row is right apart from events that wait for the consumer.
	Lags
	// Ahead says that no archived event has the row's version.
	Ahead
	// Failed says that the row's state depends on an event without a result.
	Failed
	// Elsewhere says that the row has the state of an event outside the scope.
	Elsewhere
	Purged
	Marked
	// Stateless says that no event gives the row a state.
	Stateless
)

// JudgedRow is a row with its outcome.
type JudgedRow struct {
	// DiffRow has only the key if the row is just as expected, or has nothing to be compared with.
	record.DiffRow
	Outcome  RowOutcome
	Standing teamrows.Standing
	// Event gives the state with which the row was compared, or keeps it from being compared.
	Event *projection.Event
	// Waits says that the consumer has yet to bring the row to its last state, and IsLag that this would change its
	// values. The row may have a fault as well.
	Waits, IsLag bool
	// IsOverdue says of a row that is ahead that its event is no longer expected.
	IsOverdue bool
	isCarried bool
}

// outcomeOf is the table of cases for a row. Checks, their rotation, "verify" and deploys all go by it.
func outcomeOf(expected ExpectedRow, row teamrows.ComparedRow) RowOutcome {
	isSuperseded := row.Standing == teamrows.Superseded || row.Standing == teamrows.Obscured
	lacksEvent := row.Standing.LacksEvent()
	hasFailure := expected.newest != nil && expected.newest.Decides()
	switch {
	case row.Standing == teamrows.Marked:
		return Marked
	case row.Standing == teamrows.Ahead:
		return Ahead
	case hasFailure && (isSuperseded || !row.Differs):
		return outcomeOfFailure(expected.newest)
	case isSuperseded:
		return Elsewhere
	case !row.Differs:
		return Agrees
	// No event in scope has written the row, so its fault is that of the day which gave the state.
	case expected.isCarried && (lacksEvent || *row.BeforeVersion < expected.newest.Version):
		return Elsewhere
	case lacksEvent && expected.Waits:
		return Lags
	}
	return faultOf(row.DiffRow)
}

// faultOf tells the two faults of a row that differs apart.
func faultOf(row record.DiffRow) RowOutcome {
	if row.BeforeVersion != nil && *row.BeforeVersion == *row.AfterVersion {
		return Wrong
	}
	return Lacks
}

func outcomeOfFailure(event *projection.Event) RowOutcome {
	if event.Purged() {
		return Purged
	}
	return Failed
}

// judgeRows compares some rows with their expected states. due has the states that lagging rows should have without
// their waiting events. If it is nil, the handler is asked for those.
func (p *rangeWork) judgeRows(ctx context.Context, tx pgx.Tx, expected []ExpectedRow, due map[string]*projection.Event,
) ([]JudgedRow, error) {
	unsettled, isOvertaken, err := p.lookUpRows(ctx, tx, expected)
	if err != nil {
		return nil, err
	}
	rows := make([]JudgedRow, 0, len(expected))
	for _, one := range expected {
		key := one.State.Order
		if isOvertaken[key] {
			continue
		}
		found := teamrows.ComparedRow{DiffRow: record.DiffRow{OrderID: key}, Standing: teamrows.Level, State: one.State}
		if row := unsettled[key]; row != nil {
			found = *row
		}
		if found.Standing == teamrows.Behind && !one.Waits {
			found.AfterVersion = one.State.VersionFor(found.BeforeVersion)
		}
		row := JudgedRow{
			DiffRow: found.DiffRow, Outcome: outcomeOf(one, found), Standing: found.Standing, Event: found.State,
			isCarried: one.isCarried,
		}
		row.Waits = one.Waits && !one.isCarried && found.Standing.LacksEvent()
		row.IsLag = row.Outcome == Lags
		if row.Outcome == Failed || row.Outcome == Purged {
			row.Event = one.newest
		} else if one.isCarried {
			row.Event = new(*row.Event)
			row.Event.Position = one.newest.Position
			row.Event.At = one.newest.At
		}
		rows = append(rows, row)
	}
	if err := p.judgeAtDueVersions(ctx, tx, rows, due); err != nil {
		return nil, err
	}
	return rows, p.findOverdue(ctx, tx, rows)
}

// lookUpRows returns the rows that are not just as expected. If the comparison is split into several queries,
// isOvertaken has the keys whose rows another of them compares.
func (p *rangeWork) lookUpRows(ctx context.Context, tx pgx.Tx, expected []ExpectedRow) (
	unsettled map[string]*teamrows.ComparedRow, isOvertaken map[string]bool, err error,
) {
	states := make([]*projection.Event, len(expected))
	stateless := map[string]int64{}
	for i, one := range expected {
		states[i] = one.State
		if one.newest != nil && !one.newest.Decides() {
			stateless[one.State.Order] = one.newest.Version
		}
	}
	rows, err := p.rows.Compare(ctx, tx, states)
	if err == nil && len(rows) > 0 && p.Within != nil && !p.isFold() {
		isOvertaken, err = p.findOvertaken(ctx, tx, expected, rows)
		rows = slices.DeleteFunc(rows, func(row teamrows.ComparedRow) bool { return isOvertaken[row.OrderID] })
	}
	if err == nil {
		err = p.rows.Follow(ctx, tx, rows, stateless)
	}
	if err != nil {
		return nil, nil, err
	}
	unsettled = make(map[string]*teamrows.ComparedRow, len(rows))
	missing := map[string]int64{}
	for i, row := range rows {
		unsettled[row.OrderID] = &rows[i]
		if row.Standing == teamrows.Missing {
			missing[row.OrderID] = *row.AfterVersion
		}
	}
	deleted, err := p.rows.Deleted(ctx, tx, missing)
	for key := range deleted {
		unsettled[key].Standing = teamrows.Superseded
	}
	return unsettled, isOvertaken, err
}

// findOvertaken returns the keys of those rows that have a newer handled event in another query of the comparison.
func (p *rangeWork) findOvertaken(ctx context.Context, tx pgx.Tx, expected []ExpectedRow, rows []teamrows.ComparedRow,
) (map[string]bool, error) {
	keys := make([]string, len(rows))
	for i, row := range rows {
		keys[i] = row.OrderID
	}
	versions, err := p.newestVersions(ctx, tx, p.within, keys)
	isOvertaken := map[string]bool{}
	for _, one := range expected {
		if version, wasAsked := versions[one.State.Order]; wasAsked && version > cmp.Or(one.newest, one.State).Version {
			isOvertaken[one.State.Order] = true
		}
	}
	return isOvertaken, err
}

// judgeAtDueVersions finds the faults of waiting rows that their lag does not explain. That includes a row which has
// the values of its waiting event already, because a fold would count that event twice.
func (p *rangeWork) judgeAtDueVersions(ctx context.Context, tx pgx.Tx, rows []JudgedRow,
	due map[string]*projection.Event,
) (err error) {
	waiting := map[string]*JudgedRow{}
	var lagging []teamrows.LaggingRow
	for i := range rows {
		if row := &rows[i]; row.Waits {
			waiting[row.OrderID] = row
			stored := *cmp.Or(row.BeforeVersion, new(int64(teamrows.NoVersion)))
			lagging = append(lagging, teamrows.LaggingRow{Key: row.OrderID, Stored: stored, Waiting: row.Event.Version})
		}
	}
	var wrong []teamrows.WrongRow
	if due == nil {
		wrong, err = p.rows.WrongAtDueVersion(ctx, tx, p.within, p.excuse, lagging)
	} else {
		due = maps.Clone(due)
		maps.DeleteFunc(due, func(key string, _ *projection.Event) bool { return waiting[key] == nil })
		wrong, err = p.rows.WrongAt(ctx, tx, due)
	}
	for _, found := range wrong {
		row := waiting[found.OrderID]
		row.DiffRow = found.DiffRow
		row.Outcome = faultOf(found.DiffRow)
		// The due event of a fold may be older than the compared days.
		if due == nil && !p.isFold() && scopesql.Has(p.Scope, found.Event.Position, found.Event.At, found.Event.Type) {
			row.Event = found.Event
		}
	}
	return err
}

// overdueSQL finds the rows whose events are no longer expected to reach the archive. Its arguments are the keys and
// versions of rows that match no archived event.
const overdueSQL = `
	select ahead.key, true from unnest(@keys::text[], @versions::bigint[]) ahead(key, version)
	-- The archive already has a later version of the key.
	where exists (select from evento_arquivado event
			where event.pedido_id = ahead.key and event.versao > ahead.version offset 0)
		-- A check has already seen the row at this version, and the time for its event to arrive has run out.
		or exists (select from verificacao verdict
			where verdict.adiante is not null and (verdict.adiante->>ahead.key)::bigint = ahead.version
				and verdict.julgada_em <= clock_timestamp() - @archive_lag::interval)`

// findOverdue marks the rows that have been ahead for too long. An event may simply have reached the live consumer
// before it reached the archive.
func (p *rangeWork) findOverdue(ctx context.Context, tx pgx.Tx, rows []JudgedRow) error {
	var keys []string
	var versions []int64
	for _, row := range rows {
		if row.Outcome == Ahead {
			keys = append(keys, row.OrderID)
			versions = append(versions, *row.BeforeVersion)
		}
	}
	if len(keys) == 0 {
		return nil
	}
	isOverdue, err := db.Pairs[string, bool](ctx, tx, overdueSQL,
		pgx.StrictNamedArgs{"keys": keys, "versions": versions, "archive_lag": cmp.Or(p.Lag, lag.DefaultOfArchive)})
	for i := range rows {
		rows[i].IsOverdue = isOverdue[rows[i].OrderID]
	}
	return err
}
