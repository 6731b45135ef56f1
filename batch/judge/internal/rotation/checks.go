package rotation

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/replayid"
	"reprise.dev/reprise/batch/record/timetable"
)

const replaceCheckSQL = `
	update verificacao set estado = 'substituida', fechada_em = clock_timestamp(), relatar = false, refazer = false
	where execucao_id = $1 and removida_em is null and estado in ('aberta', 'reparada')`

// renewChecks compares the keys of the rotation's open checks again. It replaces a check that is outdated, or some of
// whose rows the check of a day has found since, by one of the rows that still need it. If the turn has found
// more rows, they all go into one check, because one wrong statement may have spoiled the rows of many turns.
func (t *nightTurn) renewChecks(ctx context.Context) error {
	const mostMerged = 20_000
	for _, id := range t.OpenChecks {
		checked, err := query.ReadReplay(ctx, t.tx, id)
		if err != nil {
			return err
		}
		isOutdated := slices.Contains(t.OutdatedChecks, id) || len(t.Reader.Differences(checked)) > 0
		if !isOutdated && len(checked.Scope.Orders)+len(t.spoiled) > mostMerged {
			continue
		}
		rows, _, err := t.comparer.CompareRows(ctx, checked.Scope.Orders, t.Lag)
		if err != nil {
			return err
		}
		histories, err := t.readHistories(ctx, rows, id)
		if err != nil {
			return err
		}
		stillWrong, isSettled := selectStillWrong(rows, histories, *checked.Scope.LastPos)
		if !isSettled {
			*t.PostponedAt = time.Now()
		}
		// A row with failed events counts once for each of them.
		hasShrunk := int64(len(stillWrong)) < min(checked.Verdict.Left.Count(), int64(len(checked.Scope.Orders)))
		if !isSettled || (!hasShrunk && !isOutdated && len(t.spoiled) == 0) {
			continue
		}
		replaced, err := t.tx.Exec(ctx, replaceCheckSQL, id)
		if err != nil {
			return err
		}
		if replaced.RowsAffected() > 0 { // Otherwise a person has just acknowledged it.
			maps.Copy(t.spoiled, stillWrong)
		}
	}
	return nil
}

// selectStillWrong returns the wrong rows that no other open finding has, with the positions of their events.
//
// It reports false if any row is on the move. A new check could not judge a row that is ahead of the archive, and
// its repair would take a lagging row past events whose effects have yet to be sent.
func selectStillWrong(rows []past.DifferingRow, histories []rowHistory, checkedUpTo int64,
) (wrong map[string]int64, isSettled bool) {
	wrong = map[string]int64{}
	for i, row := range rows {
		switch {
		case histories[i].IsReportedAsItIs && !row.IsLagging: // A diff also lists the rows that only lag.
		case row.IsAhead, row.IsLagging, lacksEvent(row) && row.Position > checkedUpTo:
			return nil, false
		default:
			wrong[row.OrderID] = row.Position
		}
	}
	return wrong, true
}

// queueCheck queues one check for all rows that have gone wrong. Its scope ends at their present events, so that a
// repair leaves later ones to the live consumer.
func (t *nightTurn) queueCheck(ctx context.Context) error {
	const longestName = 80 // The rest of an id is for the date and a number.
	if len(t.spoiled) == 0 {
		return nil
	}
	name := t.Schedules[0]
	id := name
	if len(t.Reader.Handlers()) > 1 {
		id += "-" + t.Handler
	}
	id = unfitForID().ReplaceAllString(id, "-")
	id = strings.TrimLeft(id[:min(len(id), longestName)]+"-rows-", "-") + t.Now.In(t.Zone).Format(time.DateOnly)
	id, err := replayid.Free(ctx, t.tx, id)
	if err != nil {
		return err
	}
	positions := slices.Collect(maps.Values(t.spoiled))
	request := record.Request{ID: id, Handler: t.Handler, Scope: record.Scope{
		Orders:   slices.Sorted(maps.Keys(t.spoiled)),
		FirstPos: new(slices.Min(positions)), LastPos: new(slices.Max(positions)),
	}}
	queue := t.Queue.CheckEach(timetable.Checks{Schedule: name + record.RotationSuffix, Tolerance: t.Tolerance},
		func(time.Time) []record.Request { return []record.Request{request} })
	_, err = queue(ctx, t.tx, t.Now)
	return err
}

var unfitForID = lazy.Regexp(`[^A-Za-z0-9]+`)
