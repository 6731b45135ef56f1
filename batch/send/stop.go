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

// The database refuses every reservation under an emergency stop. The sender still reads the stops before it calls, so
// that stopped effects go into the queue with the right reason, and effects of other kinds go on.

// emergencyStopsSQL maps each stopped kind, under its present and its former names, to the name that the person typed.
// A stop of all kinds appears as the empty string.
const emergencyStopsSQL = `select name, tipo_efeito from efeito_parada, unnest(nomes || tipo_efeito) name`

// stoppedKind is the map key under which the sender remembers an emergency stop. It has its own type, so that it cannot
// collide with the name of a provider.
type stoppedKind string

// blockedUntilPersonActs describes an obstacle that does not end by itself. It looks like a provider that is closed for
// an hour, so that a daemon checks it now and then, and a pass ends instead of waiting.
func blockedUntilPersonActs(reason message.Message) *Blocked {
	return &Blocked{Why: reason, Closed: &replay.ClosedError{Why: reason, Until: time.Now().Add(time.Hour)}}
}

// readEmergencyStops returns the kinds that are stopped. If all kinds are stopped, it also blocks the work.
func (s *Sender) readEmergencyStops(ctx context.Context, work *chunkWork) (map[string]string, error) {
	stops, err := db.Pairs[string, string](ctx, s.Pool, emergencyStopsSQL)
	if err != nil {
		return nil, fmt.Errorf("emergency stops: %w", err)
	}
	// The host on which a person stopped a kind may not have known that the kind was renamed.
	for stopped, name := range maps.Clone(stops) {
		for _, other := range replay.KindNames(work.Rules, stopped) {
			stops[other] = name
		}
	}
	if _, stopsAll := stops[""]; stopsAll {
		work.endCalls()
		work.blocked = blockedUntilPersonActs(message.EmergencyStop(""))
	}
	for kind := range work.Rules {
		if name, isStopped := stops[kind]; isStopped {
			blocked := blockedUntilPersonActs(message.EmergencyStop(name))
			s.closures.Store(stoppedKind(kind), providerClosure{*blocked, time.Now()})
		} else {
			s.closures.Delete(stoppedKind(kind))
		}
	}
	return stops, nil
}

// isApplyEnded reports whether a reservation was refused because its apply is paused, cancelled or reverted.
func isApplyEnded(err error) bool {
	refusal, ok := errors.AsType[*pgconn.PgError](err)
	return ok && refusal.Code == "RP013"
}
