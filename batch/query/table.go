package query

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"sync"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/roundtrip"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
)

// tables caches the handlers' tables from the database's catalogue.
type tables struct {
	mu   sync.Mutex
	read map[string]*state.Table // by handler
}

// Table returns the state table of a handler, with its statements; nil if it has effects only. It reads
// the table again if that was altered.
func (s *Reader) Table(ctx context.Context, h replay.Handler) (*state.Table, error) {
	described := h.State()
	if described == nil {
		return nil, nil
	}
	s.tables.mu.Lock()
	defer s.tables.mu.Unlock()
	if t, ok := s.tables.read[h.Name()]; ok {
		if t.WasJustCompared() {
			return t, nil
		}
		if err := t.CheckUnaltered(ctx, s.pool); err == nil {
			return t, nil
		} else if !errors.Is(err, state.ErrAltered) {
			return nil, err
		}
	}
	t, err := state.Read(ctx, roundtrip.Unprepared(s.pool), h.Name(), *described)
	if err != nil {
		return nil, err
	}
	if s.tables.read == nil {
		s.tables.read = map[string]*state.Table{}
	}
	s.tables.read[h.Name()] = t
	return t, nil
}

// Opening returns the snapshot state from which a key's fold starts, and its version. Without one it returns nil and a
// version below all others.
func (s *Reader) Opening(ctx context.Context, h replay.Handler, key string) (before json.RawMessage, version int64,
	err error,
) {
	const none = math.MinInt64
	t, err := s.Table(ctx, h)
	if err != nil || t == nil || t.Snapshot == nil {
		return nil, none, err
	}
	stored, err := db.One[state.Stored](ctx, s.pool, t.Snapshot.States, []string{key})
	if db.IsNoRows(err) {
		return nil, none, nil
	}
	if err != nil {
		return nil, none, fmt.Errorf("read %s: %w", t.Snapshot.Name, err)
	}
	integer, values, err := t.FromStored(stored.Image)
	if err != nil {
		return nil, none, message.NewError(message.BadSnapshot(t.Snapshot.Name, message.Of(err)))
	}
	return t.Object(integer, values), stored.Version, nil
}

// Tables returns the tables of all handlers, by name. It refuses a table that does not fit.
func (s *Reader) Tables(ctx context.Context) (map[string]*state.Table, error) {
	all := make(map[string]*state.Table, len(s.handlers))
	var wrong []error
	for name, h := range s.handlers {
		t, err := s.Table(ctx, h)
		if err != nil {
			wrong = append(wrong, err)
		} else if t != nil {
			all[name] = t
		}
	}
	return all, errors.Join(wrong...)
}

// ShapeOf returns the columns of a replay's diff. A replay that another program created counts as one of the original
// handler.
func (s *Reader) ShapeOf(ctx context.Context, id string) (record.Shape, error) {
	handler := record.Original
	var scope record.Scope
	err := s.pool.QueryRow(ctx, `select manipulador, posicao_ate from reprocessamento where id = $1`, id).
		Scan(&handler, &scope.LastPos)
	if err != nil && !db.IsNoRows(err) {
		return record.Shape{}, fmt.Errorf("handler of %s: %w", id, err)
	}
	if !scope.Abilities().WritesState {
		shape, _, err := s.plannedShape(ctx, id)
		return shape, err
	}
	return s.shape(ctx, handler), nil
}

// shape returns the columns of a handler's diffs. A handler that is unknown here, or whose table changed, has plain
// numbers.
func (s *Reader) shape(ctx context.Context, handler string) record.Shape {
	plain := record.Shape{Measure: record.Measure{Column: "depois"}}
	h, ok := s.handlers[handler]
	if !ok {
		return plain
	}
	t, err := s.Table(ctx, h)
	switch {
	case err != nil:
		return plain
	case t == nil:
		return record.Shape{}
	}
	return t.Shape()
}
