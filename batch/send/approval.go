package send

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/replays/scopesql"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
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

// approvedEffects holds what an approved simulation recorded for the events whose effects the apply is about to send.
type approvedEffects struct {
	firstPosition, lastPosition int64
	// contents holds the content of each effect that the simulation listed, except suppressed and superseded effects.
	contents map[effectAddress]string
	// wasSimulated says, by position, whether the simulation is known to have read an event.
	wasSimulated map[int64]bool
}

// simulatedEffectsSQL reads the effects that a simulation listed between two positions.
const simulatedEffectsSQL = `
	select effect.posicao, list.tipo_efeito, coalesce(effect.parte, ''), effect.conteudo,
		list.destino not in ('suppressed', 'superseded')
	from reprocessamento_efeito list,
		unnest(list.posicoes, list.partes, list.conteudos) effect(posicao, parte, conteudo)
	where list.execucao_id = @simulation
		-- Each row lists many effects. This condition selects the rows that overlap the range, and can use the index on
		-- a row's first and last position.
		and list.posicoes[1] <= @last and list.posicoes[cardinality(list.posicoes)] >= @first
		and effect.posicao between @first and @last`

func (s *Sender) readApprovedEffects(ctx context.Context, run *Run, chunk []projection.Event, tasks []*effectTask) (
	approvedEffects, error,
) {
	approved := approvedEffects{
		firstPosition: chunk[tasks[0].eventIndex].Position,
		lastPosition:  chunk[tasks[len(tasks)-1].eventIndex].Position,
		contents:      map[effectAddress]string{},
		wasSimulated:  map[int64]bool{},
	}
	for _, task := range tasks {
		approved.wasSimulated[chunk[task.eventIndex].Position] = false
	}
	rows, err := s.Pool.Query(ctx, simulatedEffectsSQL, pgx.StrictNamedArgs{
		"simulation": run.Simulation, "first": approved.firstPosition, "last": approved.lastPosition,
	})
	if err != nil {
		return approved, err
	}
	var address effectAddress
	var content string
	var isSendable bool
	columns := []any{&address.position, &address.kind, &address.part, &content, &isSendable}
	_, err = pgx.ForEachRow(rows, columns, func() error {
		// To save memory, only the rows of the events being checked are kept. Events from a queue can lie far apart, so
		// the range of positions may include many other events.
		if _, isAsked := approved.wasSimulated[address.position]; !isAsked {
			return nil
		}
		approved.wasSimulated[address.position] = true
		if isSendable {
			address.kind = replay.StoredKind(run.Rules, address.kind)
			approved.contents[address] = content
		}
		return nil
	})
	return approved, err
}

// holdUnapproved compares the effects that an apply is about to send with its approved simulation. If the simulation
// read an event, each effect of that event must appear in the simulation's list with the same content. The function
// holds the effects that do not.
func (s *Sender) holdUnapproved(ctx context.Context, run *Run, chunk []projection.Event, tasks []*effectTask) error {
	approved, err := s.readApprovedEffects(ctx, run, chunk, tasks)
	if err != nil {
		return err
	}
	if err := s.barFollowersOfVanished(ctx, run, chunk, tasks, approved); err != nil {
		return err
	}
	reasons := map[*effectTask]message.Message{}
	for _, task := range tasks {
		kind := replay.StoredKind(run.Rules, task.effect.Kind)
		content, wasShown := approved.contents[effectAddress{chunk[task.eventIndex].Position, kind, task.effect.Part}]
		if !wasShown {
			reasons[task] = message.HeldNew(task.effect.Key(), run.Simulation)
		} else if !canonical.Equal([]byte(content), task.effect.Content) {
			reasons[task] = message.HeldChanged(task.effect.Key(), run.Simulation)
		}
	}
	if len(reasons) == 0 {
		return nil
	}
	if err := s.addEventsWithoutEffects(ctx, run, &approved); err != nil || run.approvalBinding == query.NeverListed {
		return err
	}
	for task, reason := range reasons {
		if run.approvalBinding == query.ListGone {
			// The simulation's list of effects is gone, so a simulated event cannot be told from one that arrived
			// later. The effect is therefore held in both cases.
			reason = message.HeldUnlisted(task.effect.Key(), run.Simulation)
		} else if !approved.wasSimulated[chunk[task.eventIndex].Position] {
			// The event arrived after the simulation, so the approval does not restrict its effects. As in a live
			// consumer, an effect is held only if it seems to repeat an orphan.
			task.holdIfRepeat()
			continue
		}
		task.bar(message.NewError(reason))
		// If the effect's request cannot be built, that error replaces the missing approval as the reported reason.
		// Otherwise the user would approve again, only to find that the effect still cannot be sent.
		s.barIfNoRequest(ctx, task)
	}
	return ctx.Err()
}

// eventsWithoutEffectsSQL finds the events between two positions that a simulation read without listing an effect.
var eventsWithoutEffectsSQL = `
	-- A simulation normally stores a list of the events that had no effects. If that list is missing, fully_read is the
	-- fallback. It finds the partitions that have gained no events since the simulation. All events in those partitions
	-- count as simulated.
	with fully_read as materialized (
		select posicao_de, posicao_ate from reprocessamento_particao part
		where execucao_id = @simulation
			-- The count(*) below is costly, so the case expression runs it only when needed. It is needed if the
			-- partition overlaps the requested positions and the simulation has not listed its events without effects.
			and case when posicao_de <= @last and posicao_ate >= @first and not exists (
				select from reprocessamento_evento where execucao_id = @simulation and destino = 'no-effects')
			then (contadores ->> 'Read')::bigint >= (select count(*) from evento_arquivado event
				where event.posicao between part.posicao_de and part.posicao_ate and` + scopesql.HasEvent + `) end)
	-- Events that failed in the simulation count as simulated too, so that the apply does not mistake them for later
	-- arrivals.
	select posicao from reprocessamento_falha where execucao_id = @simulation and posicao between @first and @last
	union all
	select listed
	from unnest(array['no-effects', 'unchanged', 'other-type']) fate, reprocessamento_evento list,
		unnest(list.posicoes) listed
	where list.execucao_id = @simulation and list.destino = fate and listed between @first and @last
		-- This bounds the scan. Each row lists positions from primeira onward. Of the rows that start before the
		-- requested range, only the last can have positions inside the range.
		and list.primeira between coalesce((
			select max(primeira) from reprocessamento_evento
			where execucao_id = @simulation and destino = fate and primeira <= @first), @first) and @last
	union all
	select posicao from fully_read, evento_arquivado
	where posicao between greatest(posicao_de, @first) and least(posicao_ate, @last)`

// addEventsWithoutEffects completes approved.wasSimulated. The simulation may have read an event without listing any
// effect for it. This function marks those events as simulated too.
func (s *Sender) addEventsWithoutEffects(ctx context.Context, run *Run, approved *approvedEffects) error {
	return db.LongTx(ctx, s.Pool, func(tx pgx.Tx) error {
		if run.approvalBinding == 0 {
			simulation, err := query.ReadReplay(ctx, tx, run.Simulation)
			if err != nil {
				return err
			}
			run.approvalBinding, err = query.BindingOf(ctx, tx, simulation)
			if err != nil {
				return err
			}
		}
		if run.approvalBinding != query.Listed {
			return nil
		}
		args := scopesql.Args(run.Scope, pgx.StrictNamedArgs{
			"simulation": run.Simulation, "first": approved.firstPosition, "last": approved.lastPosition,
		})
		positions, err := db.Collect(ctx, tx, pgx.RowTo[int64], eventsWithoutEffectsSQL, args)
		for _, position := range positions {
			approved.wasSimulated[position] = true
		}
		return err
	})
}

const storeEventsWithoutEffectsSQL = `
	insert into reprocessamento_evento (execucao_id, destino, primeira, particao, posicoes)
	values ($1, 'no-effects', $2, $3, $4)`

// storeEventsWithoutEffects records the simulated events for which the handler returned a state but no effect.
//
// The apply needs this list when it finds an effect that the simulation did not show. If the event was simulated, the
// effect is unapproved and must be held. If the event arrived after the simulation, the effect may be sent.
func storeEventsWithoutEffects(ctx context.Context, tx pgx.Tx, run *Run, partition int,
	chunk []projection.Event,
) error {
	if run.Mode != replay.Simulate || !replay.Sends(run.Rules) {
		return nil
	}
	var positions []int64
	for i := range chunk {
		if event := &chunk[i]; len(event.Effects) == 0 && event.Leads() {
			positions = append(positions, event.Position)
		}
	}
	if len(positions) == 0 {
		return nil
	}
	_, err := tx.Exec(ctx, storeEventsWithoutEffectsSQL, run.Execution, positions[0], partition, positions)
	if err != nil {
		return fmt.Errorf("keep which events have no effect: %w", err)
	}
	return nil
}
