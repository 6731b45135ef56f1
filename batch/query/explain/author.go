package explain

import (
	"context"
	"encoding/json"
	"time"

	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/repaired"
	"reprise.dev/reprise/schema/bilingual"
)

// author finds the replay that wrote a state, or whose revert restored it: the last one.
func (r *reader) author(s *State) {
	var last time.Time
	for _, run := range r.Runs {
		d := run.Diff
		if run.Mode != record.Apply || run.Handler != s.Handler || d == nil {
			continue
		}
		if run.is(s, d.AfterVersion, &d.After, d.AfterState) && !run.At.Before(last) {
			s.By, s.Reverted, last = run.ID, false, run.At
		}
		if at := run.Reverted; at != nil && at.After(last) && run.is(s, d.BeforeVersion, d.Before, d.BeforeState) {
			s.By, s.Reverted, last = run.ID, true, *at
		}
	}
}

// is reports whether a state has the version and the values of one side of the replay's diff.
func (run Run) is(s *State, version, value *int64, values json.RawMessage) bool {
	if version == nil || *version != s.Version {
		return false
	}
	if values != nil {
		return string(values) == string(s.Values)
	}
	var columns map[string]int64
	return value != nil && json.Unmarshal(s.Values, &columns) == nil && columns[run.Shape.Measure.Column] == *value
}

// nameRepair says what a repair file has done to a row. A state without values stands for a missing row.
func (r *reader) nameRepair(ctx context.Context, table *state.Table, s *State) error {
	write, err := repaired.LastWrite(ctx, r.tx, s.Handler, state.Stored{Key: r.ID, Version: s.Version, Image: s.Values})
	switch {
	case write.Repair == "" || s.By != "":
	case write.Stands:
		s.Repair = write.Repair
	case write.IsDeletion && s.Values == nil:
		r.deleted = append(r.deleted, message.Of(bilingual.Errorf("repair %s has deleted its row in %s",
			"o reparo %s apagou a linha dele em %s", write.Repair, table.Name)))
	case s.Values != nil && (table.Folds() || write.Version == s.Version):
		r.deleted = append(r.deleted, message.Of(bilingual.Errorf("repair %s wrote its row at version %d, and it has changed since",
			"o reparo %s gravou a linha dele na versão %d, e ela mudou depois", write.Repair, write.Version)))
	}
	return err
}
