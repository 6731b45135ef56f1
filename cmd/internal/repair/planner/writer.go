package planner

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/schema/bilingual"
)

// Changes says how a plan differs from the one before it.
type Changes struct {
	Found, New, Changed int64
	// Gone are those that the last plan had, that have not begun, and that this one lacks.
	Gone repair.Keys
}

// wantedEvent is an event that a plan should have.
type wantedEvent struct {
	key     string
	version int64
	at      time.Time
	payload payload
	// keepsStored says that no provider was asked about the row, so that its payload is incomplete.
	keepsStored bool
}

// writer brings a list into line with a plan, in one transaction.
type writer struct {
	reader
	list List
	// isFixed says whether an event keeps its values.
	isFixed func(*event) bool
	wanted  *positionSet
	changes Changes
	// visitPlaced gets the position of each event that is not fixed, in the sequence of the plan. It may be nil.
	visitPlaced func(position int64)
	// keepsOthers says that the plan only adds to the list.
	keepsOthers bool
	// hasWritten is also true if only rows without values have changed, which changes does not count.
	hasWritten bool
}

// repeatedKeyError says that a plan has a key twice.
type repeatedKeyError string

func (e repeatedKeyError) Error() string { return "repeated key " + string(e) }

const (
	noteOfListSQL = `
		update reparo set listas = listas || jsonb_build_object(@list::text, coalesce(listas -> @list::text, '{}') || @note::jsonb)
		where nome = @name`
	storeListSQL = `
		update reparo set repousa_desde = case when repousa_desde >= (
				select coalesce(max(criado_em), '-infinity') from reprocessamento where manipulador = @name and modo = 'aplicar')
				then clock_timestamp() end,
			listas = listas || jsonb_build_object(@list::text, coalesce(listas -> @list::text, '{}') ||
				jsonb_build_object('Events', @events::bigint, 'ChangedAt', clock_timestamp(), 'GrownAt',
					case when @has_grown::boolean then to_jsonb(clock_timestamp()) else listas -> @list::text -> 'GrownAt' end))
		where nome = @name`
	appendSQL = `
		insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em, historico)
		select @first + place - 1, id, @type, key, version, payload::jsonb, at, true
		from unnest(@ids::text[], @keys::text[], @versions::bigint[], @payloads::text[], @times::timestamptz[])
			with ordinality added(id, key, version, payload, at, place)`
)

// write lets a plan put its events into a list, and empties the others that have not begun. The reader's transaction
// holds the lock on the record.
func write(ctx context.Context, events reader, list List, plan func(*writer) error) (Changes, error) {
	w := &writer{reader: events, list: list, isFixed: (*event).hasBegun, wanted: newPositionSet(events.firstOf(list))}
	err := plan(w)
	if err == nil {
		err = w.emptyOthers(ctx)
	}
	hasGrown := w.changes.New+w.changes.Changed > 0
	if err == nil && (hasGrown || w.changes.Gone.Count > 0 || w.hasWritten) {
		_, err = w.tx.Exec(ctx, storeListSQL, pgx.StrictNamedArgs{
			"name": w.Name, "list": string(list), "events": w.Lists[list].Events, "has_grown": hasGrown,
		})
	}
	return w.changes, err
}

// noteOfRows stores some members of the [recordedList] of the rows.
func (r reader) noteOfRows(ctx context.Context, note map[string]any) error {
	_, err := r.tx.Exec(ctx, noteOfListSQL, pgx.StrictNamedArgs{"name": r.Name, "list": string(Rows), "note": db.JSON(note)})
	return err
}

// readKnown returns the event that the list has for each of a page, or nil. An undo belongs to one version of its row,
// and anything else to the newest.
func (w *writer) readKnown(ctx context.Context, page []wantedEvent) ([]*event, error) {
	names := make([]string, len(page))
	for i, wanted := range page {
		names[i] = wanted.key
		if w.list.IsUndo() {
			names[i] = idOfEvent(wanted.key, wanted.version)
		}
	}
	byName := map[string]*event{}
	var err error
	if w.list.IsUndo() {
		var undos []*event
		undos, err = w.withIDs(ctx, names...)
		for _, undo := range undos {
			byName[undo.id()] = undo
		}
	} else {
		byName, err = w.newest(ctx, w.list, names)
	}
	known := make([]*event, len(page))
	for i, name := range names {
		known[i] = byName[name]
	}
	return known, err
}

// put adds the events of a page that are new, and gives those that have not begun their present values.
func (w *writer) put(ctx context.Context, page []wantedEvent) error {
	known, err := w.readKnown(ctx, page)
	if err != nil {
		return err
	}
	var added, changed []wantedEvent
	var changedPositions []int64
	isInPage := make(map[string]bool, len(page))
	for i, wanted := range page {
		e := known[i]
		isRepeated := isInPage[wanted.key] || (e != nil && w.wanted.has(e.Position))
		if isRepeated && !w.list.IsUndo() {
			return repeatedKeyError(wanted.key)
		}
		isInPage[wanted.key] = true
		isWanted := wanted.payload.Reading.IsWanted()
		if isWanted {
			w.changes.Found++
		}
		mayBeginAnew := isWanted && !wanted.keepsStored && !w.list.IsUndo()
		if e != nil && e.isWhollyUndone() && !e.IsErased && mayBeginAnew {
			wanted.version = e.Version + 2
		}
		if e == nil || e.Version < wanted.version {
			w.place(w.firstOf(w.list) + w.Lists[w.list].Events + int64(len(added)))
			added = append(added, wanted)
			continue
		}
		w.wanted.add(e.Position)
		isKeptForReview := !isWanted && e.awaitsReview()
		if e.IsErased || w.isFixed(e) || wanted.keepsStored || isKeptForReview {
			continue
		}
		w.place(e.Position)
		if !w.list.IsUndo() {
			// A reviewer's values outlast a new plan.
			wanted.payload.Set = e.Set
			wanted.payload.Unset = e.Unset
		}
		if isSameText([]byte(e.Text), []byte(wanted.payload.text())) {
			continue
		}
		changed = append(changed, wanted)
		changedPositions = append(changedPositions, e.Position)
		w.countChange(e, wanted)
	}
	w.hasWritten = w.hasWritten || len(changed)+len(added) > 0
	if err := w.rewrite(ctx, changedPositions, changed); err != nil {
		return err
	}
	return w.append(ctx, added)
}

func (w *writer) countChange(e *event, wanted wantedEvent) {
	switch today := wanted.payload.Reading; {
	case today.IsWanted() && e.Values == nil:
		w.changes.New++
	case today.IsWanted():
		w.changes.Changed++
	case today.IsSkipped && e.Values != nil:
		w.changes.Gone.Add(e.label())
	}
}

func (w *writer) place(position int64) {
	if w.visitPlaced != nil {
		w.visitPlaced(position)
	}
}

func (w *writer) append(ctx context.Context, added []wantedEvent) error {
	if len(added) == 0 {
		return nil
	}
	list := w.Lists[w.list]
	first := w.firstOf(w.list) + list.Events
	list.Events += int64(len(added))
	if list.Events > MostRows {
		return bilingual.Errorf("a repair holds at most %d rows: divide them among files with different names",
			"um reparo comporta no máximo %d linhas: divida-as entre arquivos com nomes diferentes", MostRows).
			Because(replay.ErrUsage)
	}
	w.Lists[w.list] = list
	var ids, keys, payloads []string
	var versions []int64
	var times []time.Time
	for i, wanted := range added {
		if wanted.payload.Reading.IsWanted() {
			w.changes.New++
		}
		w.wanted.add(first + int64(i))
		ids = append(ids, idOfEvent(wanted.key, wanted.version))
		keys = append(keys, wanted.key)
		versions = append(versions, wanted.version)
		payloads = append(payloads, wanted.payload.text())
		times = append(times, wanted.at)
	}
	_, err := w.tx.Exec(ctx, appendSQL, pgx.StrictNamedArgs{
		"first": first, "type": w.Name + "." + string(w.list), "ids": ids, "keys": keys, "versions": versions,
		"payloads": payloads, "times": times,
	})
	if err != nil {
		return fmt.Errorf("store the rows of repair %s: %w", w.Name, err)
	}
	return nil
}

func (w *writer) rewrite(ctx context.Context, positions []int64, changed []wantedEvent) error {
	if len(positions) == 0 {
		return nil
	}
	var payloads []string
	var times []time.Time
	for _, wanted := range changed {
		payloads = append(payloads, wanted.payload.text())
		times = append(times, wanted.at)
	}
	_, err := w.tx.Exec(ctx, `select reparo_regrava($1, $2::bigint[], $3::text[], $4::timestamptz[])`,
		w.Name, positions, payloads, times)
	return err
}

func (w *writer) emptyOthers(ctx context.Context) error {
	if w.keepsOthers {
		return nil
	}
	return w.each(ctx, w.list, w.wanted, func(events []*event) error {
		var positions []int64
		var emptied []wantedEvent
		for _, e := range events {
			// A row keeps the reason for which a read has skipped it.
			isEmpty := e.Text == emptyPayload || (e.Reading != nil && e.Reading.IsSkipped)
			if !isEmpty && !e.IsErased && !w.isFixed(e) && !e.awaitsReview() {
				w.changes.Gone.Add(e.label())
				positions = append(positions, e.Position)
				emptied = append(emptied, wantedEvent{at: e.At})
			}
		}
		return w.rewrite(ctx, positions, emptied)
	})
}
