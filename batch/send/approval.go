package send

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger/canonical"
)

// takeUnadmitted returns the unsent effects that still need two checks: whether they repeat an orphan, and whether they
// were approved. It advances them to stageAdmitted, so that each is checked only once.
func (w *chunkWork) takeUnadmitted() []*effectTask {
	var candidates []*effectTask
	for i := range w.tasks {
		task := &w.tasks[i]
		if task.outcome != outcomeUnsent || task.stage >= stageAdmitted {
			continue
		}
		task.advanceTo(stageAdmitted)
		if !w.wasAdmittedBeforeSweep(task) {
			candidates = append(candidates, task)
		}
	}
	return candidates
}

// effectAddress identifies an effect in the list of a simulation.
type effectAddress struct {
	position   int64
	kind, part string
}

// approvedEffects has the content of each effect that an approved simulation listed, except suppressed and superseded
// effects.
type approvedEffects map[effectAddress]string

// simulatedEffectsSQL reads the effects that a simulation listed between two positions.
const simulatedEffectsSQL = `
	select effect.posicao, list.tipo_efeito, coalesce(effect.parte, ''), effect.conteudo
	from reprocessamento_efeito list,
		unnest(list.posicoes, list.partes, list.conteudos) effect(posicao, parte, conteudo)
	where list.execucao_id = @simulation and list.destino not in ('suppressed', 'superseded')
		-- Each row lists many effects. This condition selects the rows that overlap the range, and can use the index on
		-- a row's first and last position.
		and list.posicoes[1] <= @last and list.posicoes[cardinality(list.posicoes)] >= @first
		and effect.posicao between @first and @last`

func (s *Sender) readApprovedEffects(ctx context.Context, run *Run, chunk []projection.Event, tasks []*effectTask) (
	approvedEffects, error,
) {
	isAsked := map[int64]bool{}
	for _, task := range tasks {
		isAsked[chunk[task.eventIndex].Position] = true
	}
	rows, err := s.Pool.Query(ctx, simulatedEffectsSQL, pgx.StrictNamedArgs{
		"simulation": run.Simulation,
		"first":      chunk[tasks[0].eventIndex].Position, "last": chunk[tasks[len(tasks)-1].eventIndex].Position,
	})
	if err != nil {
		return nil, err
	}
	approved := approvedEffects{}
	var address effectAddress
	var content string
	_, err = pgx.ForEachRow(rows, []any{&address.position, &address.kind, &address.part, &content}, func() error {
		// To save memory, only the rows of the events being checked are kept. Events from a queue can lie far apart, so
		// the range of positions may include many other events.
		if isAsked[address.position] {
			address.kind = record.StoredKind(run.Rules, address.kind)
			approved[address] = content
		}
		return nil
	})
	return approved, err
}

// holdUnapproved holds the effects of an apply that its approved simulation did not show with the same content. That
// includes those of events which were archived later.
func (s *Sender) holdUnapproved(ctx context.Context, run *Run, chunk []projection.Event, tasks []*effectTask) error {
	approved, err := s.readApprovedEffects(ctx, run, chunk, tasks)
	if err != nil {
		return err
	}
	if err := s.barFollowersOfVanished(ctx, run, chunk, tasks, approved); err != nil {
		return err
	}
	for _, task := range tasks {
		kind := record.StoredKind(run.Rules, task.effect.Kind)
		content, wasShown := approved[effectAddress{chunk[task.eventIndex].Position, kind, task.effect.Part}]
		switch {
		case !wasShown:
			task.bar(message.NewError(message.HeldNew(task.effect.Key(), run.Simulation)))
		case !canonical.Equal([]byte(content), task.effect.Content):
			task.bar(message.NewError(message.HeldChanged(task.effect.Key(), run.Simulation)))
		default:
			continue
		}
		// If the effect's request cannot be built, that error replaces the missing approval as the reported reason.
		// Otherwise the user would approve again, only to find that the effect still cannot be sent.
		s.barIfNoRequest(ctx, task)
	}
	return ctx.Err()
}
