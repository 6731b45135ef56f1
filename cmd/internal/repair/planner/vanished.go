package planner

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/cmd/internal/repair/edits"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// A planned row that the query no longer finds was mended by somebody else, or hidden by the repair's own writes: a
// payment that is found by its twin vanishes once the twin is refunded. The query cannot tell which. But a row that
// went while no statement of the repair ran was not hidden, so the query is read before and after each apply.

// lastReading is the repair as it was when its query was last read for vanished rows.
type lastReading struct {
	// Writes counts the statements that had run.
	Writes int64
	Query  string
}

const (
	lastReadingSQL = `
		select coalesce(leitura, '{}'), exists (select from reparo_linha
			where posicao between primeira and primeira + 999999999 and ausencia = 'suspeita')
		from reparo where nome = $1`
	writesSQL = `
		select count(*) from efeito_aplicado
		where starts_with(estado, 'concluido') and tipo_efeito = any($1::text[]) and desfecho = 'aplicado'`
)

// NoteVanishedRows marks the planned rows that the query has lost since its last reading, and whether the repair's own
// writes may be the cause. Call it before anything is sent.
func (r *Repair) NoteVanishedRows(ctx context.Context) error { return r.noteOwnDoing(ctx, false) }

// noteOwnDoing does the work of [Repair.NoteVanishedRows], and also marks the rows whose values the repair's own writes
// may have changed. With takesTodaysValues it takes the mark off the changed rows that had it before.
func (r *Repair) noteOwnDoing(ctx context.Context, takesTodaysValues bool) error {
	if !r.WasPlanned() {
		return nil
	}
	var last lastReading
	var hasHiddenRows bool
	if err := r.Pool.QueryRow(ctx, lastReadingSQL, r.File.Name).Scan(&last, &hasHiddenRows); err != nil {
		return fmt.Errorf("read when the rows of repair %s were last found: %w", r.File.Name, err)
	}
	if !r.MayHideRows && !hasHiddenRows {
		return nil
	}
	history, err := r.ReadHistory(ctx)
	if err != nil {
		return err
	}
	now := lastReading{Query: history.Present.Query}
	if last.Query == "" {
		last.Query = now.Query
	}
	return r.WithReader(ctx, func(events rowstore.Reader) error {
		now.Writes, err = countWrites(ctx, events)
		if err != nil {
			return err
		}
		present, rewritten, err := r.findPresentRows(ctx, events, history, takesTodaysValues)
		if err != nil {
			return err
		}
		// A runner may be at work, so the writes are counted again now that the query has ended.
		writes, err := countWrites(ctx, events)
		if err != nil {
			return err
		}
		mayBeOwnDoing := r.MayHideRows && writes != last.Writes
		if mayBeOwnDoing {
			plannedBy := cmp.Or(events.Lists[rowstore.Rows].Query, last.Query)
			if err := events.MarkAbsence(ctx, rewritten, rowstore.MayBeHidden, plannedBy); err != nil {
				return err
			}
		}
		err = events.Each(ctx, rowstore.Rows, present, func(rows []*rowstore.Event) error {
			return r.markAbsences(ctx, events, history, rows, last.Query, mayBeOwnDoing)
		})
		if err == nil {
			_, err = events.Tx.Exec(ctx, `update reparo set leitura = $2::jsonb where nome = $1`, r.File.Name, db.JSON(now))
		}
		return err
	})
}

func countWrites(ctx context.Context, events rowstore.Reader) (writes int64, err error) {
	kinds := slices.DeleteFunc(slices.Collect(maps.Keys(events.Steps)), func(kind string) bool {
		return !events.Steps[kind].IsStatement
	})
	err = events.Tx.QueryRow(ctx, writesSQL, kinds).Scan(&writes)
	return writes, err
}

// findPresentRows returns the rows that the query finds in their planned groups, and those that a group was told of. It
// takes the marks of absence off the found rows, unless the repair's own writes may have changed their values. Such
// rows are returned in rewritten, if they have no mark yet.
func (r *Repair) findPresentRows(ctx context.Context, events rowstore.Reader, history *edits.History,
	takesTodaysValues bool,
) (present *rowstore.PositionSet, rewritten []int64, err error) {
	present, err = events.ToldRows(ctx)
	if err == nil {
		err = history.UnpinStaleRows(ctx, events, present)
	}
	if err != nil {
		return nil, nil, err
	}
	notePresent := func(found []FoundRow, planned []*rowstore.Event) error {
		var back []int64
		for i, row := range planned {
			if row == nil || (row.Values != nil && !r.IsInSameGroups(row.Values, found[i].Values)) {
				continue
			}
			isRewritten := !present.Has(row.Position) && r.IsRewritten(row, found[i])
			present.Add(row.Position)
			// With reads, only the provider can say that a row is back.
			awaitsReading := r.HasReads() && row.Reading != nil
			switch {
			case isRewritten && !row.IsHidden():
				rewritten = append(rewritten, row.Position)
			case isRewritten && !takesTodaysValues:
			case isRewritten, row.Marks.Absence != "" && !row.Marks.IsPinned() && !awaitsReading:
				back = append(back, row.Position)
			}
		}
		return events.MarkAbsence(ctx, back, "", "")
	}
	err = r.eachOfQuery(ctx, r.withEvents(ctx, events, notePresent))
	return present, rewritten, err
}

// IsRewritten reports whether a row that has got nothing has another value in a column which a step uses, and which the
// statements for other rows may change.
func (r *Repair) IsRewritten(row *rowstore.Event, found FoundRow) bool {
	used := r.File.OwnWrites().Used
	if len(used) == 0 || row.Values == nil || row.IsOwed() || !row.IsUntouched() {
		return false
	}
	return slices.ContainsFunc(rowstore.DifferingColumns(row.Values, found.Values), func(column string) bool {
		return slices.Contains(used, column)
	})
}

// markAbsences marks those of some absent rows that have no mark yet. lastQuery is the one that last had them.
func (r *Repair) markAbsences(ctx context.Context, events rowstore.Reader, history *edits.History,
	absent []*rowstore.Event,
	lastQuery string, mayBeOwnDoing bool,
) error {
	absent = slices.DeleteFunc(absent, func(row *rowstore.Event) bool {
		wantsNothing := r.File.Steps[0].Per == "" && len(row.States(r.File)) == 0
		return row.Marks.Absence != "" || row.Values == nil || !row.IsUntouched() || wantsNothing
	})
	var stillFound map[string]json.RawMessage
	if mayBeOwnDoing && lastQuery != history.Present.Query {
		// If the earlier query still finds a row, the edit of the query has lost it, and not the repair's own writes.
		var err error
		stillFound, _, err = history.AskEarlierQuery(ctx, lastQuery, absent)
		if err != nil {
			return err
		}
	}
	var hidden, lost []int64
	for _, row := range absent {
		if mayBeOwnDoing && !r.IsInSameGroups(row.Values, stillFound[row.Label()]) {
			hidden = append(hidden, row.Position)
		} else {
			lost = append(lost, row.Position)
		}
	}
	plannedBy := cmp.Or(events.Lists[rowstore.Rows].Query, lastQuery)
	if err := events.MarkAbsence(ctx, hidden, rowstore.MayBeHidden, plannedBy); err != nil {
		return err
	}
	return events.MarkAbsence(ctx, lost, rowstore.LostByOthers, plannedBy)
}
