package send

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
)

// effectLists groups the effects of a chunk by kind and outcome. Each group is stored as one row of arrays, which is
// much smaller than a row for each effect.
type effectLists map[kindAndOutcome]*effectList

type kindAndOutcome struct {
	kind    string
	outcome effectOutcome
}

type effectList struct {
	positions []int64
	// This slice stays nil until an effect with a part is added.
	parts    []string
	contents []string
	instants []int64 // These are the times of the events, in Unix microseconds.
}

func (l effectLists) add(kind string, outcome effectOutcome, event *projection.Event, part string, content []byte) {
	list := l[kindAndOutcome{kind, outcome}]
	if list == nil {
		list = &effectList{}
		l[kindAndOutcome{kind, outcome}] = list
	}
	if part != "" && list.parts == nil {
		list.parts = make([]string, len(list.positions))
	}
	if list.parts != nil {
		list.parts = append(list.parts, part)
	}
	list.positions = append(list.positions, event.Position)
	list.contents = append(list.contents, string(content))
	if outcome == outcomeApplied && !event.At.IsZero() {
		list.instants = append(list.instants, event.At.UnixMicro())
	}
}

// Keep stores the outcome of each effect, for listing and comparing replays. Call Keep in the transaction that moves
// the partition's checkpoint. It omits barred and waiting effects, which [Settled.Record] stores.
func (s *Settled) Keep(ctx context.Context, tx pgx.Tx, r *Run, partition int) error {
	lists := effectLists{}
	for i := range s.tasks {
		if task := &s.tasks[i]; task.outcome != outcomeBarred && task.outcome != outcomeWaiting {
			lists.add(task.effect.Kind, task.outcome, &s.chunk[task.eventIndex], task.effect.Part, task.effect.Content)
		}
	}
	lists.addRuledOut(r, s.chunk[:s.Events])
	if err := s.storeRepeats(ctx, tx, r, partition); err != nil {
		return err
	}
	return lists.store(ctx, tx, r, partition)
}

// KeepRuledOut stores the list of a chunk's suppressed effects, for a replay that sends nothing.
func KeepRuledOut(ctx context.Context, tx pgx.Tx, r *Run, partition int, chunk []projection.Event) error {
	lists := effectLists{}
	lists.addRuledOut(r, chunk)
	return lists.store(ctx, tx, r, partition)
}

func (l effectLists) addRuledOut(run *Run, chunk []projection.Event) {
	for i := range chunk {
		event := &chunk[i]
		for _, wanted := range event.Effects {
			rule, _ := record.RuleOf(run.Rules, wanted.Kind)
			if outcome := outcomeByRule(&rule, event); outcome != outcomeUnsent {
				l.add(wanted.Kind, outcome, event, wanted.Part, wanted.Content)
			}
		}
	}
}

func (l effectLists) store(ctx context.Context, tx pgx.Tx, run *Run, partition int) error {
	if len(l) == 0 {
		return nil
	}
	rows := make([][]any, 0, len(l))
	for group, list := range l {
		// The event times are optional: they only speed up the timeline in a simulation's summary. They are stored only
		// for a simulation, and only if all are known. Without them, the timeline reads the times from the archive.
		if run.Mode != record.Simulate || len(list.instants) != len(list.positions) {
			list.instants = nil
		}
		rows = append(rows, []any{
			run.Execution, partition, group.kind, group.outcome.String(),
			list.positions, list.parts, list.contents, list.instants,
		})
	}
	_, err := tx.CopyFrom(ctx, pgx.Identifier{"reprocessamento_efeito"},
		[]string{"execucao_id", "particao", "tipo_efeito", "destino", "posicoes", "partes", "conteudos", "instantes"},
		pgx.CopyFromRows(rows))
	if err != nil {
		return fmt.Errorf("keep what became of effects: %w", err)
	}
	return nil
}
