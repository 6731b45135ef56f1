package planner

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/account"
	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rowquery"
)

// A planned row that the query no longer finds was mended by somebody else, or hidden by the repair's own writes: a
// payment that is found by its twin vanishes once the twin is refunded. The query cannot tell which. But a row that
// went while no statement of the repair ran was not hidden, so the query is read before and after each apply.

// rowMarks is what runs have noted of a row in the table reparo_linha.
type rowMarks struct {
	// Standing is that of the last account, or empty.
	Standing account.Standing
	// LeftQueries has the digests of the queries that have lacked the row after its repair.
	LeftQueries []string
	// Absence says why the query lacks a row that has not begun. Query is the digest of the one that planned it.
	Absence, Query string
	// IsOfRedo says that a person has asked for the row's steps, and IsRedone that they did so with a later event.
	IsOfRedo, IsRedone bool
}

// The values of [rowMarks.Absence].
const (
	lostByOthers = "alheia"
	mayBeHidden  = "suspeita"
)

// isPinned reports whether a hidden row gets its steps all the same.
func (m rowMarks) isPinned() bool { return m.IsOfRedo && m.Absence == mayBeHidden }

func (e *event) isHidden() bool {
	return e.marks.Absence == mayBeHidden && !e.marks.IsOfRedo && e.isUntouched() && e.Values != nil
}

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
	markAbsenceSQL = `
		insert into reparo_linha (posicao, ausencia, consulta)
		select unnest(@positions::bigint[]), nullif(@absence, ''), nullif(@query, '')
		on conflict (posicao) do update set ausencia = excluded.ausencia, consulta = excluded.consulta, refaz = false`
)

// NoteVanishedRows marks the planned rows that the query has lost since its last reading, and whether the repair's own
// writes may be the cause. Call it before anything is sent.
func (r *Repair) NoteVanishedRows(ctx context.Context) error {
	if !r.WasPlanned() {
		return nil
	}
	var last lastReading
	var hasHiddenRows bool
	if err := r.Pool.QueryRow(ctx, lastReadingSQL, r.File.Name).Scan(&last, &hasHiddenRows); err != nil {
		return fmt.Errorf("read when the rows of repair %s were last found: %w", r.File.Name, err)
	}
	if !r.mayHideRows && !hasHiddenRows {
		return nil
	}
	history, err := r.readHistory(ctx)
	if err != nil {
		return err
	}
	now := lastReading{Query: history.present.query}
	if last.Query == "" {
		last.Query = now.Query
	}
	return withReader(ctx, r.Pool, r.record, func(events reader) error {
		now.Writes, err = events.countWrites(ctx)
		if err != nil {
			return err
		}
		present, err := r.findPresentRows(ctx, events, history)
		if err != nil {
			return err
		}
		// A runner may be at work, so the writes are counted again now that the query has ended.
		writes, err := events.countWrites(ctx)
		if err != nil {
			return err
		}
		mayBeOwnDoing := r.mayHideRows && writes != last.Writes
		err = events.each(ctx, Rows, present, func(rows []*event) error {
			return r.markAbsences(ctx, events, history, rows, last.Query, mayBeOwnDoing)
		})
		if err == nil {
			_, err = events.tx.Exec(ctx, `update reparo set leitura = $2::jsonb where nome = $1`, r.File.Name, db.JSON(now))
		}
		return err
	})
}

// MayHideOpenUndo reports whether the steps could hide a row whose undo has begun and not ended. No plan has such a row
// yet, so nothing would miss it.
func (r *Repair) MayHideOpenUndo(ctx context.Context) (bool, error) {
	mayHideRows := r.mayHideRows || r.hasReads()
	if !mayHideRows || r.record.Lists[UndoOfRows].Events == 0 {
		return false, nil
	}
	undos, err := r.Count(ctx, UndoOfRows, Counting{})
	return undos.HalfDone.Count+undos.Uncertain.All.Count+undos.Refused.All.Count > 0, err
}

func (r reader) countWrites(ctx context.Context) (writes int64, err error) {
	kinds := slices.DeleteFunc(slices.Collect(maps.Keys(r.Steps)), func(kind string) bool {
		return !r.Steps[kind].IsStatement
	})
	err = r.tx.QueryRow(ctx, writesSQL, kinds).Scan(&writes)
	return writes, err
}

// findPresentRows returns the rows that the query finds in their planned groups, and those that a group was told of. It
// takes the marks of absence off them.
func (r *Repair) findPresentRows(ctx context.Context, events reader, history *fileHistory) (*positionSet, error) {
	present, err := events.toldRows(ctx)
	if err != nil {
		return nil, err
	}
	if err := r.newPastJudge(history).unpinStaleRows(ctx, events, present); err != nil {
		return nil, err
	}
	return present, r.eachOfQuery(ctx, r.withEvents(ctx, events, func(found []foundRow, planned []*event) error {
		var back []int64
		for i, row := range planned {
			if row == nil || (row.Values != nil && !r.isInSameGroups(row.Values, found[i].Values)) {
				continue
			}
			present.add(row.Position)
			// With reads, only the provider can say that a row is back.
			awaitsReading := r.hasReads() && row.Reading != nil
			if row.marks.Absence != "" && !row.marks.isPinned() && !awaitsReading {
				back = append(back, row.Position)
			}
		}
		return events.markAbsence(ctx, back, "", "")
	}))
}

// isInSameGroups is false for a row that has slid into another batch, as it does under row_number().
func (r *Repair) isInSameGroups(planned, found json.RawMessage) bool {
	for _, column := range r.File.GroupColumns() {
		if then := cell(planned, column); found == nil || (then.Exists() && then.Raw != cell(found, column).Raw) {
			return false
		}
	}
	return found != nil
}

// markAbsences marks those of some absent rows that have no mark yet. lastQuery is the one that last had them.
func (r *Repair) markAbsences(ctx context.Context, events reader, history *fileHistory, absent []*event,
	lastQuery string, mayBeOwnDoing bool,
) error {
	absent = slices.DeleteFunc(absent, func(row *event) bool {
		wantsNothing := r.File.Steps[0].Per == "" && len(row.states(r.File)) == 0
		return row.marks.Absence != "" || row.Values == nil || !row.isUntouched() || wantsNothing
	})
	var stillFound map[string]json.RawMessage
	if mayBeOwnDoing && lastQuery != history.present.query {
		// What the earlier query still finds was lost by the edit.
		var err error
		stillFound, _, err = r.askEarlierQuery(ctx, history, lastQuery, absent)
		if err != nil {
			return err
		}
	}
	var hidden, lost []int64
	for _, row := range absent {
		if mayBeOwnDoing && !r.isInSameGroups(row.Values, stillFound[row.label()]) {
			hidden = append(hidden, row.Position)
		} else {
			lost = append(lost, row.Position)
		}
	}
	plannedBy := cmp.Or(events.Lists[Rows].Query, lastQuery)
	if err := events.markAbsence(ctx, hidden, mayBeHidden, plannedBy); err != nil {
		return err
	}
	return events.markAbsence(ctx, lost, lostByOthers, plannedBy)
}

func (r reader) markAbsence(ctx context.Context, positions []int64, absence, query string) error {
	if len(positions) == 0 {
		return nil
	}
	_, err := r.tx.Exec(ctx, markAbsenceSQL, pgx.StrictNamedArgs{"positions": positions, "absence": absence, "query": query})
	return err
}

// askEarlierQuery returns the values with which an earlier text of the query finds some rows now. It has no answer if
// that text is unknown, or no longer fits the tables.
func (r *Repair) askEarlierQuery(ctx context.Context, history *fileHistory, query string, rows []*event) (
	found map[string]json.RawMessage, hasAnswer bool, err error,
) {
	text, isKnown := history.texts[query]
	if !isKnown || len(rows) == 0 {
		return nil, false, nil
	}
	var ids []string
	for _, row := range rows {
		ids = append(ids, row.label())
	}
	found, err = rowquery.Query(text).Again(ctx, r.Tables, ids)
	if errors.Is(err, replay.ErrUsage) {
		return nil, false, nil
	}
	return found, err == nil, err
}
