package send

import (
	"cmp"
	"context"

	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/record"
)

// findUnderOwnIDs notes the effects of renamed events that may have left under the id that the source gave them. The
// team's consumer knows only that id, so it records their effects as those of the older event that has it too.
func (s *Sender) findUnderOwnIDs(ctx context.Context, work *chunkWork, tasks []*effectTask) error {
	// Reprise's own consumer uses the ids of the archive.
	if work.Live {
		return nil
	}
	renamings, err := s.renamingsOf(ctx, work.Run)
	if err != nil {
		return err
	}
	var asked entryQuery
	tasksByOwnID := map[string][]*effectTask{}
	for _, task := range tasks {
		if task.correction != nil || task.rule.IsStep {
			continue
		}
		for _, renaming := range renamings {
			for _, id := range renaming.OwnIDs(task.effect.EventID) {
				asked.add(id, record.KindNames(work.Rules, task.effect.Kind)...)
				tasksByOwnID[id] = append(tasksByOwnID[id], task)
			}
		}
	}
	if asked.isEmpty() {
		return nil
	}
	entries, err := s.readEntries(ctx, asked)
	for _, entry := range entries {
		for _, task := range tasksByOwnID[entry.EventID] {
			isAlike := entry.Part == task.effect.Part &&
				record.StoredKind(work.Rules, entry.Kind) == record.StoredKind(work.Rules, task.effect.Kind)
			// The older event was gone from the source before the renamed one occurred.
			mayBeOfRenamed := entry.FirstAttempt.After(work.eventOf(task).At) || entry.HasContent(task.effect.Content)
			if isAlike && mayBeOfRenamed && mayBeSent(entry) {
				task.orphans = cmp.Or(task.orphans, &eventOrphans{})
				task.orphans.repeatedKey = entry.Key
			}
		}
	}
	return err
}

// renamingsOf reads the renamings once for a run. An event is renamed before any replay has it in its range.
func (s *Sender) renamingsOf(ctx context.Context, run *Run) (_ []archive.Renaming, err error) {
	notes := s.destinationNotes.of(run)
	notes.Lock()
	defer notes.Unlock()
	if notes.renamings == nil {
		notes.renamings, err = source.ReadRenamings(ctx, s.Pool)
	}
	return notes.renamings, err
}
