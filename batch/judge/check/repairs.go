package check

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/repaired"
	"reprise.dev/reprise/batch/send/forestalled"
)

// mostNamedKeys is how many rows a verdict names, so that its advice can be a command.
const mostNamedKeys = 20

// hasRepairNewsSQL is about the row of a verdict. The margin is for a transaction that was open at the last comparison.
// Rarer news, such as an erasure or the answer to a look-up, is noticed by the first comparison of the next day. An
// approval and the ledger do not depend on this, because they search for themselves.
const hasRepairNewsSQL = `exists (select from reparo) and (
	revista_em::date is distinct from clock_timestamp()::date
	or (select criado_em from efeito_revisao order by id desc limit 1) > revista_em - interval '5 minutes'
	or exists (
		select from reprocessamento work
		where (work.estado in ('enfileirado', 'executando', 'pausado')
				or work.terminado_em > revista_em - interval '5 minutes')
			and exists (select from reparo where nome = work.manipulador offset 0))) is true`

// mayFindMore reports whether a search through all faults could have another result than at the last comparison.
func (c *endedCheck) mayFindMore(now *checkComparison) bool {
	faults := func(f record.Findings) [5]int64 {
		return [5]int64{f.Missing, f.OtherValue, f.Unwanted, f.Wrong, f.Absent}
	}
	return c.isFirstJudgement() || c.hasRepairNews || faults(c.verdict.Left) != faults(now.Findings)
}

// nameRepairs adds to a comparison which of its faults a repair file may explain.
func (c *endedCheck) nameRepairs(ctx context.Context, tx pgx.Tx, now *checkComparison) error {
	if !c.hasRepairFiles || !c.isComplete() {
		return nil
	}
	if !c.mayFindMore(now) {
		now.Forestalled = c.verdict.Left.Forestalled
	} else if now.Missing+now.OtherValue+now.Unwanted > 0 {
		effects, err := forestalled.InSimulation(ctx, tx, c.ID)
		if err != nil {
			return err
		}
		effects.Count = min(effects.Count, now.Missing+now.OtherValue+now.Unwanted)
		now.Forestalled = effects.OrNil()
	}
	if c.table == nil {
		return nil
	}
	rows, err := repaired.InSimulation(ctx, tx, c.Replay, c.table, mostNamedKeys)
	rows.Count = min(rows.Count, now.Wrong+now.Absent)
	now.Repaired = rows.OrNil()
	if err == nil && c.isFirstJudgement() {
		err = repaired.ForgetRightRows(ctx, tx, c.Replay)
	}
	if err == nil && now.Wrong+now.Absent > 0 && !now.hasUnlistedFaults {
		// The simulation has not seen the repair's values, so only a new check can name the repair.
		now.hasUnlistedFaults, err = repaired.HasWrittenSince(ctx, tx, c.Replay)
	}
	return err
}
