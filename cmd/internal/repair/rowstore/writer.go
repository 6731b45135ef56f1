package rowstore

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/schema/bilingual"
)

// Changes says how a plan differs from the one before it.
type Changes struct {
	Found, New, Changed int64
	// Gone are those that the last plan had, that have not begun, and that this one lacks.
	Gone repair.Keys
	// Withdrawn has the keys of the refused steps whose rows are gone.
	Withdrawn []string `json:"-"`
}

// WantedEvent is an event that a plan should have.
type WantedEvent struct {
	Key     string
	Version int64
	At      time.Time
	Payload Payload
	// KeepsStored says that the event keeps its stored payload. No provider was asked about the row, so the payload
	// here lacks the columns of the reads.
	KeepsStored bool
}

// Writer brings a list into line with a plan, in one transaction.
type Writer struct {
	Reader
	list List
	// IsFixed says whether an event keeps its values. It must be true for one that has begun.
	IsFixed func(*Event) bool
	wanted  *PositionSet
	Changes Changes
	// VisitPlaced gets the position of each event that is not fixed, in the sequence of the plan. It may be nil.
	VisitPlaced func(position int64)
	// KeepsOthers says that the plan only adds to the list.
	KeepsOthers bool
	// WithdrawsRefusals lets the plan leave a row alone that is gone, although its first step was refused.
	WithdrawsRefusals bool
	// hasWritten says that the plan has added or rewritten any event. That includes rows without values, such as
	// skipped ones, which Changes does not count.
	hasWritten bool
}

// RepeatedKeyError says that a plan has a key twice.
type RepeatedKeyError string

func (e RepeatedKeyError) Error() string { return "repeated key " + string(e) }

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

// Write lets a plan put its events into a list, and empties the others that have not begun. The reader's transaction
// holds the lock on the record.
func Write(ctx context.Context, events Reader, list List, plan func(*Writer) error) (Changes, error) {
	w := &Writer{Reader: events, list: list, IsFixed: (*Event).HasBegun, wanted: new(PositionSet)}
	err := plan(w)
	if err == nil {
		err = w.emptyOthers(ctx)
	}
	if err == nil && w.Changes.Withdrawn != nil {
		_, err = w.Tx.Exec(ctx, withdrawSQL, w.Changes.Withdrawn, string(message.WithdrawnSuperseded))
	}
	hasGrown := w.Changes.New+w.Changes.Changed > 0
	if err == nil && (hasGrown || w.Changes.Gone.Count > 0 || w.hasWritten) {
		_, err = w.Tx.Exec(ctx, storeListSQL, pgx.StrictNamedArgs{
			"name": w.Name, "list": string(list), "events": w.Lists[list].Events, "has_grown": hasGrown,
		})
	}
	return w.Changes, err
}

// NoteOfRows stores some members of the [recordedList] of the rows.
func (r Reader) NoteOfRows(ctx context.Context, note map[string]any) error {
	_, err := r.Tx.Exec(ctx, noteOfListSQL, pgx.StrictNamedArgs{"name": r.Name, "list": string(Rows), "note": db.JSON(note)})
	return err
}

// readKnown returns the stored event for each wanted event of a page, or nil. An undo is looked up by its version,
// because it belongs to one round of its row. Any other event is the newest of its key.
func (w *Writer) readKnown(ctx context.Context, page []WantedEvent) ([]*Event, error) {
	names := make([]string, len(page))
	for i, wanted := range page {
		names[i] = wanted.Key
		if w.list.IsUndo() {
			names[i] = IDOfEvent(wanted.Key, wanted.Version)
		}
	}
	byName := map[string]*Event{}
	var err error
	if w.list.IsUndo() {
		var undos []*Event
		undos, err = w.WithIDs(ctx, names...)
		for _, undo := range undos {
			byName[undo.ID()] = undo
		}
	} else {
		byName, err = w.Newest(ctx, w.list, names)
	}
	known := make([]*Event, len(page))
	for i, name := range names {
		known[i] = byName[name]
	}
	return known, err
}

// Put adds the events of a page that are new, and gives those that have not begun their present values.
func (w *Writer) Put(ctx context.Context, page []WantedEvent) error {
	known, err := w.readKnown(ctx, page)
	if err != nil {
		return err
	}
	var added, changed []WantedEvent
	var changedPositions []int64
	isInPage := make(map[string]bool, len(page))
	for i, wanted := range page {
		e := known[i]
		isRepeated := isInPage[wanted.Key] || (e != nil && w.wanted.Has(e.Position))
		if isRepeated && !w.list.IsUndo() {
			return RepeatedKeyError(wanted.Key)
		}
		isInPage[wanted.Key] = true
		isWanted := wanted.Payload.Reading.IsWanted()
		if isWanted {
			w.Changes.Found++
		}
		mayBeginAnew := isWanted && !wanted.KeepsStored && !w.list.IsUndo()
		if e != nil && e.IsWhollyUndone() && !e.IsErased && mayBeginAnew {
			wanted.Version = e.Version + 2
		}
		if e == nil || e.Version < wanted.Version {
			w.place(w.FirstOf(w.list) + w.Lists[w.list].Events + int64(len(added)))
			added = append(added, wanted)
			continue
		}
		w.wanted.Add(e.Position)
		if e.IsErased || w.IsFixed(e) || wanted.KeepsStored {
			continue
		}
		mayLetGo := isWanted || !e.AwaitsReview() || (wanted.Payload.Reading.IsSkipped && w.withdrawRefusal(e))
		if !mayLetGo {
			continue
		}
		w.place(e.Position)
		if !w.list.IsUndo() {
			// A reviewer's values outlast a new plan.
			wanted.Payload.Set = e.Set
			wanted.Payload.Unset = e.Unset
		}
		if IsSameText([]byte(e.Text), []byte(wanted.Payload.text())) {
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
	return w.Append(ctx, added)
}

func (w *Writer) countChange(e *Event, wanted WantedEvent) {
	switch today := wanted.Payload.Reading; {
	case today.IsWanted() && e.Values == nil:
		w.Changes.New++
	case today.IsWanted():
		w.Changes.Changed++
	case today.IsSkipped && e.Values != nil:
		w.Changes.Gone.Add(e.Label())
	}
}

func (w *Writer) place(position int64) {
	if w.VisitPlaced != nil {
		w.VisitPlaced(position)
	}
}

func (w *Writer) Append(ctx context.Context, added []WantedEvent) error {
	if len(added) == 0 {
		return nil
	}
	list := w.Lists[w.list]
	first := w.FirstOf(w.list) + list.Events
	list.Events += int64(len(added))
	if list.Events > MostRows {
		return bilingual.Errorf("a repair holds at most %d rows: divide them among files with different names",
			"um reparo comporta no máximo %d linhas: divida-as entre arquivos com nomes diferentes", MostRows).
			Because(record.ErrUsage)
	}
	w.Lists[w.list] = list
	var ids, keys, payloads []string
	var versions []int64
	var times []time.Time
	for i, wanted := range added {
		if wanted.Payload.Reading.IsWanted() {
			w.Changes.New++
		}
		w.wanted.Add(first + int64(i))
		ids = append(ids, IDOfEvent(wanted.Key, wanted.Version))
		keys = append(keys, wanted.Key)
		versions = append(versions, wanted.Version)
		payloads = append(payloads, wanted.Payload.text())
		times = append(times, wanted.At)
	}
	_, err := w.Tx.Exec(ctx, appendSQL, pgx.StrictNamedArgs{
		"first": first, "type": w.Name + "." + string(w.list), "ids": ids, "keys": keys, "versions": versions,
		"payloads": payloads, "times": times,
	})
	if err != nil {
		return fmt.Errorf("store the rows of repair %s: %w", w.Name, err)
	}
	return nil
}

func (w *Writer) rewrite(ctx context.Context, positions []int64, changed []WantedEvent) error {
	if len(positions) == 0 {
		return nil
	}
	var payloads []string
	var times []time.Time
	for _, wanted := range changed {
		payloads = append(payloads, wanted.Payload.text())
		times = append(times, wanted.At)
	}
	_, err := w.Tx.Exec(ctx, `select reparo_regrava($1, $2::bigint[], $3::text[], $4::timestamptz[])`,
		w.Name, positions, payloads, times)
	return err
}

func (w *Writer) emptyOthers(ctx context.Context) error {
	if w.KeepsOthers {
		return nil
	}
	if w.list == Rows {
		if err := w.skipBegunRows(ctx, w.wanted); err != nil {
			return err
		}
	}
	return w.Each(ctx, w.list, w.wanted, func(events []*Event) error {
		var positions []int64
		var emptied []WantedEvent
		for _, e := range events {
			// A row keeps the reason for which a read has skipped it.
			isEmpty := e.Text == EmptyPayload || (e.Reading != nil && e.Reading.IsSkipped)
			isGone := !isEmpty && !e.IsErased && !w.IsFixed(e)
			if isGone && (!e.AwaitsReview() || w.withdrawRefusal(e)) {
				w.Changes.Gone.Add(e.Label())
				positions = append(positions, e.Position)
				emptied = append(emptied, WantedEvent{At: e.At})
			}
		}
		return w.rewrite(ctx, positions, emptied)
	})
}

const withdrawSQL = `select efeito_retira('', $1::text[], array_fill($2::text, array[cardinality($1::text[])]))`

// withdrawRefusal takes a row that is gone and has not begun. It reports whether only a refusal has kept that row for a
// reviewer, who could do nothing but give it up, and notes the refusal for its withdrawal.
func (w *Writer) withdrawRefusal(e *Event) bool {
	if !w.WithdrawsRefusals || e.HasEntry(func(found Entry) bool { return !found.WasRefused }) {
		return false
	}
	for kind := range e.Entries {
		w.Changes.Withdrawn = append(w.Changes.Withdrawn, e.KeyOf(kind))
	}
	return true
}
