package send

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// The database refuses every reservation under an emergency stop. A dispatch looks first, so that the effects wait in
// good order and those of other kinds go on.

// stopsSQL maps each name of a stopped kind to the name of its stop; "" stands for all kinds.
const stopsSQL = `select n, tipo_efeito from efeito_parada, unnest(nomes || tipo_efeito) n`

// stoppedKind is the key of a kind's closure.
type stoppedKind string

// untilAPerson blocks a run by something that does not end by itself. It is checked again now and then, and a pass ends
// meanwhile.
func untilAPerson(why message.Message) *Blocked {
	return &Blocked{Why: why, Closed: &replay.ClosedError{Why: why, Until: time.Now().Add(time.Hour)}}
}

// readStops returns the kinds that are stopped. A stop of all blocks the work.
func (s *Sender) readStops(ctx context.Context, w *work) (map[string]string, error) {
	stops, err := db.Pairs[string, string](ctx, s.Pool, stopsSQL)
	if err != nil {
		return nil, fmt.Errorf("emergency stops: %w", err)
	}
	// The host that gave a stop may not have known the other names of its kind.
	for stopped, name := range maps.Clone(stops) {
		for _, other := range replay.KindNames(w.Rules, stopped) {
			stops[other] = name
		}
	}
	if _, all := stops[""]; all {
		w.over, w.blocked = true, untilAPerson(message.EmergencyStop(""))
	}
	for kind := range w.Rules {
		if name, stopped := stops[kind]; stopped {
			s.closed.Store(stoppedKind(kind), closure{*untilAPerson(message.EmergencyStop(name)), time.Now()})
		} else {
			s.closed.Delete(stoppedKind(kind))
		}
	}
	return stops, nil
}

// applyEnded reports whether a reservation was refused because its apply is paused, cancelled or reverted.
func applyEnded(err error) bool {
	said, ok := errors.AsType[*pgconn.PgError](err)
	return ok && said.Code == "RP013"
}
