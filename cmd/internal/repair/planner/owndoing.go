package planner

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/cmd/internal/repair/reads"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/schema/bilingual"
)

// Two planned orders may have one charge. Once the first is refunded, the read of the second says "refunded already",
// or gives less. The repair's own step has then hidden that row, as a statement may hide one from the query.

// SharedReading is the cause of the failure of a row whose answer the repair's own step may have changed. Reading the
// row again does not end that failure.
const SharedReading = "shared"

var errSharedReading = bilingual.New(
	"the read skips it now, perhaps for a step of this repair: one for another row, or one that a restore has lost",
	"a leitura agora a pula, talvez por um passo deste reparo: o de outra linha, ou um que uma restauração perdeu")

// wasRestoredSQL tests whether the database was restored since a time, even if "reprise recover" has not run yet. After
// a restore, any changed answer may come from a step that the ledger has lost.
const wasRestoredSQL = `
	select exists (select from efeito_revisao where decisao = 'recuperar' and criado_em > $1)
		or (sistema, linha) <> (select * from efeito_servidor())
	from efeito_continuidade`

// markOwnDoing marks the rows whose answers the repair's own steps may have changed: planned rows that get another
// answer after a row with an equal request has begun, and new rows that such a request skips. It takes the marks of
// absence off the rows that are as planned, and skips those of which a person has said that they need nothing.
func (p *askingPass) markOwnDoing(ctx context.Context, events rowstore.Reader, page []FoundRow) error {
	planned, err := eventsOf(ctx, events, page)
	if err != nil {
		return err
	}
	isCalledRight, err := events.NeedingNothing(ctx, planned)
	if err != nil {
		return err
	}
	var back, hidden []int64
	requestsOf := map[int][]string{}
	for i, row := range planned {
		isOpen := row != nil && row.Reading != nil && row.IsUntouched() && !p.isFixed(row)
		switch {
		case row != nil && isCalledRight[row.Position] && !p.isFixed(row):
			page[i].IsAsked = true
			page[i].Reading = &reads.Reading{IsSkipped: true, Reason: "--is-right"}
		case row == nil && page[i].IsAsked && page[i].Reading.IsSkipped:
			requestsOf[i] = page[i].Reading.Asked()
		case !isOpen || !page[i].IsAsked || page[i].Reading.HasFailed():
		case row.IsHidden() && p.IsRewritten(row, page[i]):
		case page[i].departsFrom(row):
			requestsOf[i] = slices.Concat(row.Reading.Asked(), page[i].Reading.Asked())
		case row.Marks.Absence != "" && page[i].Reading.IsWanted() && p.IsInSameGroups(row.Values, page[i].Values):
			back = append(back, row.Position)
		}
	}
	hasBegun, err := p.begunRequests(ctx, events, requestsOf)
	var wasRestored bool
	if err == nil && len(requestsOf) > 0 {
		err = events.Tx.QueryRow(ctx, wasRestoredSQL, events.CreatedAt).Scan(&wasRestored)
	}
	if err != nil {
		return err
	}
	for i, requests := range requestsOf {
		isShared := slices.ContainsFunc(requests, func(request string) bool { return hasBegun[request] })
		mayBeOwnDoing := isShared || wasRestored
		today := page[i].Reading
		switch row := planned[i]; {
		case row == nil && !isShared:
		case row == nil:
			page[i].blameOwnStep()
		case !mayBeOwnDoing && row.IsHidden() && today.IsWanted() && p.IsInSameGroups(row.Values, page[i].Values):
			back = append(back, row.Position)
		case !mayBeOwnDoing || row.Marks.Absence == rowstore.LostByOthers:
		case row.Values == nil:
			page[i].blameOwnStep()
		case row.IsHidden():
			today.IsSkipped = true
		default:
			today.IsSkipped = true
			hidden = append(hidden, row.Position)
		}
	}
	if err := events.MarkAbsence(ctx, back, "", ""); err != nil {
		return err
	}
	return events.MarkAbsence(ctx, hidden, rowstore.MayBeHidden, events.Lists[rowstore.Rows].Query)
}

// blameOwnStep turns the reading of a row into the failure [SharedReading]. It is for a row that has no planned values,
// and so cannot be marked as hidden and sent by a redo.
func (f FoundRow) blameOwnStep() {
	f.Reading.IsSkipped = false
	f.Reading.Failure = reads.NewFailure(SharedReading, errSharedReading)
}

// departsFrom reports whether today's answers drop a row that the plan had not skipped, or give it other columns. Other
// columns do not count if the reads were edited since the plan.
func (f FoundRow) departsFrom(row *rowstore.Event) bool {
	if f.Reading.IsSkipped {
		return !row.Reading.IsSkipped
	}
	isOfRead := func(column string) bool { return slices.Contains(row.Reading.Columns, column) }
	return row.Reading.Under == f.Reading.Under &&
		slices.ContainsFunc(rowstore.DifferingColumns(row.Values, f.Values), isOfRead)
}

const rowsWithRequestsSQL = `
	select posicao from evento_arquivado where posicao between $1 and $2
		and (payload -> 'reading' -> 'requests' ?| $3 or payload -> 'reading' -> 'subjects' ?| $3)`

// begunRequests returns those of the given requests and subjects that a begun row has too.
func (p *askingPass) begunRequests(ctx context.Context, events rowstore.Reader, requestsOf map[int][]string) (
	map[string]bool, error,
) {
	hasBegun := map[string]bool{}
	var wanted []string
	for _, requests := range requestsOf {
		wanted = append(wanted, requests...)
	}
	if len(wanted) == 0 {
		return hasBegun, nil
	}
	positions, err := db.Collect(ctx, events.Tx, pgx.RowTo[int64], rowsWithRequestsSQL,
		events.First, events.First+rowstore.MostRows, wanted)
	for page := range slices.Chunk(positions, rowstore.PageOfRows) {
		rows, err := events.At(ctx, page)
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			isActedOn := (row.HasBegun() && !row.IsClosed()) || p.told.Has(row.Position)
			for _, request := range row.Reading.Asked() {
				hasBegun[request] = hasBegun[request] || isActedOn
			}
		}
	}
	return hasBegun, err
}
