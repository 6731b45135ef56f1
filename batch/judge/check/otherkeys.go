package check

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/scopesql"
)

// A simulation's diff lacks a key whose row is newer than its events, or whose events give no state. This file has the
// comparison ask the handler about those keys, so that no row of the day is passed over.

const (
	// omittedKeysSQL finds such keys among the simulated ones.
	omittedKeysSQL = `
		select pedido_id from evento_arquivado event
		where event.tipo = any(@types::text[]) and` + scopesql.HasEvent + `
		except select pedido_id from reprocessamento_diff where execucao_id = @check order by 1`
	unlistedKeysSQL = `
		select key from unnest(@keys::text[]) key
		where not exists (select from reprocessamento_diff where execucao_id = @check and pedido_id = key offset 0) order by 1`
	archivedVersionsSQL = `
		select key, true from unnest(@keys::text[], @versions::bigint[]) seen(key, version)
		where exists (select from evento_arquivado where pedido_id = seen.key and versao = seen.version offset 0)`
)

// otherKeys returns all such keys at the first judgement, and later those that were ahead or faulty.
func (c *comparison) otherKeys(ctx context.Context) ([]string, error) {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(c.aheadRows)), maps.Keys(c.skippedRows))
	switch {
	case !c.isFirstJudgement():
	case c.day != nil:
		keys = c.day.Keys
	case c.Summary.Orders < c.Summary.Written+c.Summary.Unchanged:
		return db.Collect(ctx, c.tx, pgx.RowTo[string], omittedKeysSQL,
			scopesql.Args(c.Scope, pgx.StrictNamedArgs{"check": c.ID, "types": c.handler.Types()}))
	}
	if len(keys) == 0 {
		return nil, nil
	}
	return db.Collect(ctx, c.tx, pgx.RowTo[string], unlistedKeysSQL, pgx.StrictNamedArgs{"check": c.ID, "keys": keys})
}

func (c *comparison) compareOtherKeys(ctx context.Context) error {
	keys, err := c.otherKeys(ctx)
	if err != nil {
		return fmt.Errorf("keys that the diff lacks: %w", err)
	}
	for page := range slices.Chunk(slices.Compact(keys), mostFollowedRows) {
		rows, err := c.session.JudgeKeys(ctx, c.Scope, page)
		if err != nil {
			return err
		}
		for _, row := range rows {
			c.countOther(row)
		}
	}
	return nil
}

func (c *comparison) countOther(row past.JudgedRow) {
	*row.CountIn(&c.now.rows)++
	switch row.Outcome {
	case past.Ahead:
		c.now.ahead = append(c.now.ahead, row)
	case past.Skipped:
		c.now.skippedRows = withVersion(c.now.skippedRows, row)
		c.addRow(record.FaultWrong, row.Event, row.DiffRow, false)
	case past.Wrong, past.Lacks:
		// The row stays on the list of those that are compared again, until a new simulation shows it.
		c.now.aheadRows = withVersion(c.now.aheadRows, row)
		c.addRow(faultByPresence(row.DiffRow), row.Event, row.DiffRow, true)
	case past.Lags:
		c.now.aheadRows = withVersion(c.now.aheadRows, row)
		c.now.addLag(row.Event)
		// The rotation has reported the row, and a version that is back in the archive does not show that it is right.
		if c.verdict.IsOfRotation() {
			c.now.unproven++
		}
	}
}

func withVersion(versions map[string]int64, row past.JudgedRow) map[string]int64 {
	if versions == nil {
		versions = map[string]int64{}
	}
	if len(versions) < mostFollowedRows {
		versions[row.OrderID] = *cmp.Or(row.BeforeVersion, new(int64))
	}
	return versions
}

// countRowsAhead counts the rows whose version matches no archived event. While that event may still arrive, the row
// counts as awaited. After that time, it counts as unexplained and is a fault.
func (c *comparison) countRowsAhead(ctx context.Context) error {
	now := &c.now
	hasArrived, err := c.findArrived(ctx)
	if err != nil {
		return err
	}
	// If all rows are ahead, the default time for their events would make the verdict clean although nothing was
	// compared. So they get that time only if the schedule sets one.
	isBlind := c.Summary.Orders == 0 && c.verdict.Tolerance.Lag == 0
	slices.SortFunc(now.ahead, func(a, b past.JudgedRow) int { return cmp.Compare(a.OrderID, b.OrderID) })
	var named []record.RowAhead
	for _, row := range now.ahead {
		if hasArrived[row.OrderID] {
			continue
		}
		if row.IsOverdue || isBlind {
			now.Unexplained++
		} else {
			now.Ahead++
		}
		now.aheadRows = withVersion(now.aheadRows, row)
		if len(named) < mostNamedKeys {
			named = append(named, record.RowAhead{Key: row.OrderID, Version: *row.BeforeVersion})
		}
	}
	now.RowsAhead, err = past.NameRowsAhead(ctx, c.tx, now.Ahead+now.Unexplained, named)
	if now.RowsAhead != nil {
		now.RowsAhead.Since = new(cmp.Or(c.verdict.JudgedAt, c.session.Now()))
	}
	now.Unexplained += now.unproven
	return err
}

// findArrived returns the keys whose awaited events have been archived, while their rows are ahead again. A busy row
// may be ahead at every comparison. The rotation renews its own check of such a row, whose values have yet to be
// compared.
func (c *comparison) findArrived(ctx context.Context) (map[string]bool, error) {
	var keys []string
	var versions []int64
	for _, row := range c.now.ahead {
		if awaited, wasAhead := c.aheadRows[row.OrderID]; wasAhead && awaited != *row.BeforeVersion {
			keys = append(keys, row.OrderID)
			versions = append(versions, awaited)
		}
	}
	if len(keys) == 0 || c.verdict.IsOfRotation() {
		return nil, nil
	}
	return db.Pairs[string, bool](ctx, c.tx, archivedVersionsSQL, pgx.StrictNamedArgs{"keys": keys, "versions": versions})
}
