package send

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// The database enforces an emergency stop by refusing to reserve the stopped effects. The sender nevertheless reads the
// stops before it makes calls. It can then queue the stopped effects with the right reason, and keep sending the other
// kinds.

// emergencyStopsSQL lists the stopped kinds. A kind may have been renamed, so the query returns one row for each
// present or former name. The second column is the name used in the emergency stop itself. An empty name means that all
// kinds are stopped.
const emergencyStopsSQL = `select name, tipo_efeito from efeito_parada, unnest(nomes || tipo_efeito) name`

// stoppedKind is the map key under which the sender remembers an emergency stop. It has its own type, so that it cannot
// collide with the name of a provider.
type stoppedKind string

// blockedUntilPersonActs returns the [Blocked] for an obstacle that only a person can remove, such as an emergency
// stop. It reports the obstacle as a provider that is closed for an hour. A long-lived runner then checks again from
// time to time, and a pass ends instead of waiting.
func blockedUntilPersonActs(reason message.Message) *Blocked {
	return &Blocked{Why: reason, Closed: &record.ClosedError{Why: reason, Until: time.Now().Add(time.Hour)}}
}

// readEmergencyStops returns the kinds that are stopped. If all kinds are stopped, it also marks the chunk as blocked,
// so that no further call starts.
func (s *Sender) readEmergencyStops(ctx context.Context, work *chunkWork) (map[string]string, error) {
	stops, err := db.Pairs[string, string](ctx, s.Pool, emergencyStopsSQL)
	if err != nil {
		return nil, fmt.Errorf("emergency stops: %w", err)
	}
	// A stop applies to every name of a renamed kind. The host that stored the stop may not have known all those names,
	// so they are added here.
	for stopped, name := range maps.Clone(stops) {
		for _, other := range record.KindNames(work.Rules, stopped) {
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
