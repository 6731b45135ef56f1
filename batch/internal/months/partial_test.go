package months_test

import (
	"encoding/json"
	"slices"
	"strings"
	"time"
)

// listedReplay is what the month reads of a replay in JSON.
type listedReplay struct {
	ID                    string
	Scope                 struct{ From, To time.Time }
	PlannedAt, FinishedAt time.Time
}

// stillOwesEvents reports whether a partial apply rightly needs a person, although every row and message is right.
//
// An apply leaves a row alone that was edited since its simulation, and sends nothing for that key's events. An apply
// over another day may then rewrite the whole row of a fold. No apply has looked at the effects of the events that were
// left out, so the first one is not repaired.
func (m *month) stillOwesEvents(apply string) bool {
	var shown struct {
		Replay   listedReplay
		Failures []struct {
			Position int64
			Reason   string
		}
	}
	must(m.t, json.Unmarshal([]byte(m.ask(doneOrPartial, "replay", "show", apply, "--json").stdout), &shown))
	var replays []listedReplay
	must(m.t, json.Unmarshal([]byte(m.ask(doneOrPartial, "replay", "list", "--json").stdout), &replays))
	for _, failure := range shown.Failures {
		at := slices.IndexFunc(m.events, func(e *event) bool { return e.position == failure.Position })
		isOfEditedRow := at >= 0 && slices.Contains(m.editedKeys, m.events[at].key) &&
			strings.Contains(failure.Reason, "somebody has edited its row")
		if !isOfEditedRow {
			continue
		}
		day, err := time.Parse(time.DateOnly, m.date(m.events[at].daysAgo))
		must(m.t, err)
		mayHaveProcessed := func(other listedReplay) bool {
			missesDay := !other.Scope.To.IsZero() &&
				(!other.Scope.To.After(day) || !other.Scope.From.Before(day.AddDate(0, 0, 1)))
			return isApply(other.ID) && other.PlannedAt.After(shown.Replay.FinishedAt) && !missesDay
		}
		if !slices.ContainsFunc(replays, mayHaveProcessed) {
			return true
		}
	}
	return false
}
