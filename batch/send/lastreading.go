package send

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/ledger"
)

// The event of a repair file stands for a row that others may change at any time. So the row is read once more when
// nothing else keeps its first step waiting. The file's handler knows how to read it, and this file acts on the verdict.

// watchedRowOf returns nil unless the task is the first step that the repair does for its row. The caller holds the
// dispatcher's lock.
func (w *chunkWork) watchedRowOf(task *effectTask) slips.WatchedRow {
	row := w.eventOf(task).Watched
	if row == nil {
		return nil
	}
	// A step that an export has shown was not the repair's, so it explains no change of the row.
	isOwnStep := func(sibling effectTask) bool {
		return sibling.wasSent() && !strings.HasPrefix(sibling.status.Execution, "semeadura/")
	}
	if slices.ContainsFunc(tasksOfEvent(w.tasks, task.eventIndex), isOwnStep) {
		return nil
	}
	return row
}

// confirmRow requires the row of a repair file to be as planned at its first step, and at a retry of that step.
// Otherwise it gives the task its outcome.
func (s *Sender) confirmRow(ctx context.Context, run *Run, call *effectCall) (mayGoOn bool, err error) {
	if call.row == nil {
		return true, nil
	}
	task := &call.task
	committer, mayCommit := s.Providers[task.rule.Provider].(statementProvider)
	isStatement := mayCommit && committer.Commits()
	verdict, err := call.row.Confirm(ctx, !isStatement, call.noteTurn)
	switch {
	case err != nil:
		return false, fmt.Errorf("read the row of %s again: %w", task.effect.Key(), err)
	case verdict.Readings != nil && !verdict.IsLeft:
		s.Log.Warn("the row of a retried step has changed, and somebody else may have done that step",
			"effect", task.effect.Key(), "doubt", slips.ChangedReading)
	case verdict.Readings != nil:
		return false, s.leaveRetryToReviewer(ctx, run, task, verdict)
	case verdict.IsLeft:
		task.drop(outcomeSuperseded, message.WithdrawnSuperseded)
	}
	return !verdict.IsLeft, nil
}

const noteReadingsSQL = `
	insert into efeito_ocorrencia (chave, execucao_id, tipo, detalhe, resposta) values ($1, $2, $3, '', $4::text::jsonb)`

// leaveRetryToReviewer makes an effect uncertain, because its earlier attempt or somebody else has changed its row.
// The later steps of the row wait for that decision.
func (s *Sender) leaveRetryToReviewer(ctx context.Context, run *Run, task *effectTask, verdict slips.RowVerdict) error {
	key := task.effect.Key()
	_, err := s.Pool.Exec(ctx, noteReadingsSQL, key, run.Execution, readingsOccurrence, string(verdict.Readings))
	if err != nil {
		return fmt.Errorf("record the readings of %s: %w", key, err)
	}
	return s.leaveToReviewer(ctx, run, task, changedReading)
}

// leaveToReviewer makes an effect uncertain in the place of its retry.
func (s *Sender) leaveToReviewer(ctx context.Context, run *Run, task *effectTask, reason message.Word) error {
	if _, err := s.withdrawEffects(ctx, run.Execution, withdrawalReasons{task.effect.Key(): reason}, nil); err != nil {
		return err
	}
	err := s.readStatuses(ctx, []*effectTask{task})
	if task.status.Standing == ledger.Absent {
		task.outcome = outcomePending // Somebody else holds its row in the ledger, so the queue brings it back.
	}
	return err
}

// These words are stored: the first as the kind of an occurrence, and the second as the reason of an uncertain effect.
const (
	readingsOccurrence              = "leituras"
	changedReading     message.Word = "leitura-mudou"
)
