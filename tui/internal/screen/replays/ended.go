package replays

import (
	"context"
	"strconv"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/tui/internal/screen"
)

// maxEnded is how many unfinished ended replays are examined, from the top of the list.
const maxEnded = 20

// moving is how long calls in flight may still move the checkpoints of an ended replay.
const moving = time.Minute

// settled maps [endedKey] to the number of settled events at the end.
type settled map[string]int64

// short reports whether a replay may have ended before all of its events were settled. Its progress tells; the summary
// of an apply counts all events by the result of their state.
func short(r record.Replay) bool {
	switch r.State {
	case record.Partial, record.Failed, record.Cancelled:
		return r.Events != nil && (r.State != record.Partial || r.Mode == record.Apply)
	case record.Queued, record.Running, record.Paused, record.Done:
	}
	return false
}

// endedKey identifies one end of a replay, which may be resumed and end again.
func endedKey(r record.Replay) string {
	at := ""
	if r.UpdatedAt != nil {
		at = r.UpdatedAt.Format(time.RFC3339Nano)
	}
	return r.ID + " " + strconv.Itoa(r.Generation) + " " + at
}

// readEnded reads their progress: once, or until it no longer changes. Failed reads are repeated with the next list.
func (m *Model) readEnded() tea.Cmd {
	var todo []record.Replay
	for i, r := range m.inMemory() {
		_, known := m.ended[endedKey(r)]
		fresh := r.UpdatedAt != nil && m.env.Now().Sub(*r.UpdatedAt) < moving
		if (!known || fresh) && i < maxEnded && short(r) {
			todo = append(todo, r)
		}
	}
	if len(todo) == 0 || m.reading {
		return nil
	}
	m.reading = true
	source, ctx := m.source, m.env.Ctx
	return func() tea.Msg {
		ctx, cancel := context.WithTimeout(ctx, screen.Quick)
		defer cancel()
		found := settled{}
		for _, r := range todo {
			p, err := source.Progress(ctx, r.ID)
			if err != nil {
				break
			}
			found[endedKey(r)] = p.Settled
		}
		return found
	}
}

// takeEnded stores the results.
func (m *Model) takeEnded(found settled) {
	m.reading = false
	for key, read := range found {
		m.ended[key] = read
	}
}
