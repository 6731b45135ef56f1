package months_test

import (
	"encoding/json"
	"slices"
	"strings"
	"time"
)

// An apply leaves out the events of a row that was edited since its simulation, or that would overtake a skipped event.
// An apply over another day may then rewrite the whole row of a fold. No apply has looked at the effects of the events
// that were left out, so the first apply still needs a person, although every row and message is right.

// listedReplay is what the month reads of a replay in JSON.
type listedReplay struct {
	ID                    string
	Scope                 struct{ From, To time.Time }
	PlannedAt, FinishedAt time.Time
}

// listedFailure is an event that a replay has left out.
type listedFailure struct {
	Position        int64
	OrderID, Reason string
}

// stillOwesEvents reports whether an apply has left out an event for a true reason, and no later apply has covered it.
func (m *month) stillOwesEvents(apply string) bool {
	var shown struct {
		Replay   listedReplay
		Failures []listedFailure
	}
	must(m.t, json.Unmarshal([]byte(m.ask(doneOrPartial, "replay", "show", apply, "--json").stdout), &shown))
	var replays []listedReplay
	must(m.t, json.Unmarshal([]byte(m.ask(doneOrPartial, "replay", "list", "--json").stdout), &replays))
	return slices.ContainsFunc(shown.Failures, func(failure listedFailure) bool {
		var occurredAt time.Time
		must(m.t, m.database.QueryRow(m.t.Context(),
			`select ocorrido_em from evento_arquivado where posicao = $1`, failure.Position).Scan(&occurredAt))
		wasCoveredLater := slices.ContainsFunc(replays, func(other listedReplay) bool {
			isBeforeEnd := other.Scope.To.IsZero() || occurredAt.Before(other.Scope.To)
			isInScope := !occurredAt.Before(other.Scope.From) && isBeforeEnd
			return isApply(other.ID) && other.PlannedAt.After(shown.Replay.FinishedAt) && isInScope
		})
		return m.hasTrueReason(failure) && !wasCoveredLater
	})
}

// hasTrueReason reports whether the month has had the edit or the skipped event that a failure names.
func (m *month) hasTrueReason(failure listedFailure) bool {
	if strings.Contains(failure.Reason, "somebody has edited its row") {
		return slices.Contains(m.editedKeys, failure.OrderID)
	}
	return slices.ContainsFunc(m.events, func(e *event) bool {
		return e.wasSkipped && e.key == failure.OrderID &&
			strings.Contains(failure.Reason, "its row has not reached the event "+e.id+" ")
	})
}
