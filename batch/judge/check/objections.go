package check

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/judge/objection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/doubtful"
	"reprise.dev/reprise/batch/send/hold"
)

// sourceLimit is short, because the verdict is locked meanwhile. An approval reads the sources for longer.
const sourceLimit = 3 * time.Second

// addObjections adds to a comparison what speaks against its repair. A check without faults pays nothing for that.
func (c *endedCheck) addObjections(ctx context.Context, tx pgx.Tx, reader *query.Reader, now *checkComparison) error {
	if !c.isComplete() || now.Missing+now.OtherValue+now.Unwanted+now.Wrong+now.Absent == 0 {
		return nil
	}
	doubts, err := c.readDoubts(ctx, tx, now)
	if err != nil {
		return err
	}
	// The search reads the whole day and its sources, so one that has found nothing is repeated only after a change.
	var found objection.Result
	if c.mayFindMore(now) || c.verdict.Left.Objections != nil {
		found, err = objection.Search{
			Simulation: c.Replay, Table: c.table, Rules: c.Rules, Without: doubts.Keys(),
			CompareSources: reader.SourceComparer(), SourceLimit: sourceLimit,
		}.Find(ctx, tx)
		if err == nil && now.Missing > 0 {
			found.Unrecorded, err = c.findUnrecorded(ctx, tx)
		}
	}
	if now.Missing > 0 {
		found.Modeless = c.modelessKinds
	}
	if len(found.Messages()) > 0 {
		now.Objections = &found.Objections
	}
	return err
}

func (c *endedCheck) findUnrecorded(ctx context.Context, tx pgx.Tx) ([]record.UnrecordedKind, error) {
	kinds := hold.CoverableKinds(c.Rules)
	consumers, err := hold.ReadConsumers(ctx, tx, c.Rules)
	if err != nil {
		return nil, err
	}
	unrecorded, err := hold.InSimulation(c.ID, c.Rules, record.KindNames(c.Rules, kinds...), nil).
		Unrecorded(ctx, tx, hold.Replay{ID: c.ID, Handler: c.Handler, Table: c.table}, consumers)
	return unrecorded.ByKind(), err
}

// readDoubts also notes the rows that no apply writes.
func (c *endedCheck) readDoubts(ctx context.Context, tx pgx.Tx, now *checkComparison) (doubtful.Doubts, error) {
	if c.table == nil {
		return nil, nil
	}
	doubts, err := doubtful.AtFirstSight(ctx, tx, projection.NewReader(c.handler, c.table), c.ID)
	// A deploy may have broken the handler since the check. That has a finding of its own, and must not stop this one.
	const healthyTransaction = 'T'
	if err != nil && !c.isFirstJudgement() && tx.Conn().PgConn().TxStatus() == healthyTransaction {
		now.Doubtful = c.verdict.Left.Doubtful
		return nil, ctx.Err()
	}
	now.Doubtful = doubts.SumUp()
	// The first events of some keys may have been imported, and only a new simulation can fold them.
	if countWithoutBeginning(now.Doubtful) < countWithoutBeginning(c.verdict.Left.Doubtful) {
		now.hasUnknownRows = true
	}
	return doubts, err
}

func countWithoutBeginning(rows *record.DoubtfulRows) int64 {
	if rows == nil {
		return 0
	}
	return rows.WithoutBeginning.Count
}
