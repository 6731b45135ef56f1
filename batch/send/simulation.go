package send

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/ledger"
)

// readLedgerForSimulation is the [ledgerReader] of a simulation. It reads each effect's status. It also marks the
// effects that are in doubt, and loads the extra data for their requests. An apply learns about doubts and loads that
// data only just before it sends an effect.
func (s *Sender) readLedgerForSimulation(ctx context.Context, work *chunkWork) error {
	if err := s.readBriefStatuses(ctx, takeUnread(work.tasks)); err != nil {
		return err
	}
	if err := s.showOutdatedResends(ctx, work); err != nil {
		return err
	}
	if err := s.markInDoubt(ctx, work.tasks); err != nil {
		return err
	}
	return s.loadRequestContexts(ctx, work.tasks)
}

// briefEntriesSQL reads the few columns that tell whether an effect is done, with the index of its key in the array.
const briefEntriesSQL = `
	select asked.ordinal, entry.*
	from (
		select unnest(@keys::text[]) as chave, generate_series(0, cardinality(@keys::text[]) - 1) as ordinal) asked,
	lateral (
		select estado, execucao_id, desfecho, conteudo_hash,
			-- A row without a hash can only be compared by its content.
			case when @with_contents or conteudo_hash is null then conteudo::text end
		-- "offset 0" forces one index look-up for each key. Without it, the planner could choose a join that scans the
		-- whole ledger.
		from efeito_aplicado where chave = asked.chave offset 0) entry`

// readBriefStatuses is a cheaper form of [Sender.readStatuses]. Nearly all effects of a simulation are absent or done,
// and a few columns suffice to tell that. Only the other effects are read in full.
func (s *Sender) readBriefStatuses(ctx context.Context, tasks []*effectTask) error {
	barInvalid(tasks)
	tasks = withoutConcluded(tasks)
	if len(tasks) == 0 {
		return nil
	}
	keys := make([]string, len(tasks))
	for i, task := range tasks {
		keys[i] = task.effect.Key()
	}
	var needFullRead []*effectTask
	differing := 0
	err := s.forEachBriefEntry(ctx, keys, func(index int, entry *ledger.Entry) {
		task := tasks[index]
		status, isSure := entry.Status(task.effect.Content)
		if status.Differs {
			differing++
		}
		if isSure {
			task.setStatus(status)
		} else {
			needFullRead = append(needFullRead, task)
		}
	})
	if err != nil {
		return fmt.Errorf("effects that the ledger knows: %w", err)
	}
	s.readsContentsEagerly.Store(differing > len(keys)/8)
	return s.readStatuses(ctx, needFullRead)
}

// forEachBriefEntry calls visit for each key that has a row. The entry and its hash are valid during the call only.
func (s *Sender) forEachBriefEntry(ctx context.Context, keys []string, visit func(int, *ledger.Entry)) error {
	return db.InTx(ctx, s.Pool, func(tx pgx.Tx) error {
		if err := db.DisableSeqScan(ctx, tx); err != nil {
			return err
		}
		rows, err := tx.Query(ctx, briefEntriesSQL,
			pgx.StrictNamedArgs{"keys": keys, "with_contents": s.readsContentsEagerly.Load()})
		if err != nil {
			return err
		}
		var index int
		var entry ledger.Entry
		var state, execution, result pgtype.DriverBytes
		columns := []any{
			&index, &state, &execution, &result, (*pgtype.DriverBytes)(&entry.Hash), (*[]byte)(&entry.Content),
		}
		_, err = pgx.ForEachRow(rows, columns, func() error {
			assignIfChanged(&entry.State, state)
			assignIfChanged(&entry.Execution, execution)
			assignIfChanged(&entry.Result, result)
			visit(index, &entry)
			return nil
		})
		return err
	})
}

// assignIfChanged copies text to target only if they differ. That usually saves an allocation, because a column mostly
// has the same text as in the previous row.
func assignIfChanged[T ~string](target *T, text []byte) {
	if string(*target) != string(text) {
		*target = T(text)
	}
}

// effectsInDoubtSQL returns the indexes of the given effects that a restore or a seed has put in doubt.
const effectsInDoubtSQL = `
	select distinct asked.ordinal::int - 1
	from unnest(@events::text[], @kinds::text[], @are_corrections::boolean[])
			with ordinality asked(event_id, kind, is_correction, ordinal),
		lateral (select * from evento_arquivado where id = asked.event_id offset 0) event,
		efeito_duvida doubt, unnest(doubt.tipos, doubt.efeitos) doubted(event_type, kind)
	-- The event lies in the range that is in doubt.
	where efeito_duvida_cobre(doubt, event.ocorrido_em, event.posicao, event.pedido_id)
		-- An empty type or kind stands for all.
		and doubted.event_type in (event.tipo, '') and doubted.kind in (asked.kind, '')
		-- Only a restore can put a correction in doubt. A seed describes the time before the ledger existed, when no
		-- corrections were sent.
		and (doubt.motivo = 'restaurado' or not asked.is_correction)`

// markInDoubt marks the effects that are in doubt, because an apply would find them uncertain. Reading the ledger is
// not enough: such an effect may get its row only when a run tries to reserve it.
func (s *Sender) markInDoubt(ctx context.Context, tasks []effectTask) error {
	var hasDoubts bool
	err := s.Pool.QueryRow(ctx, `select exists (select from efeito_duvida)`).Scan(&hasDoubts)
	if err != nil || !hasDoubts {
		return err
	}
	var withoutRow []*effectTask
	var asked entryQuery
	var areCorrections []bool
	for i := range tasks {
		task := &tasks[i]
		if task.outcome != outcomeUnsent || task.wasBegun() {
			continue
		}
		kind := task.effect.Kind
		if task.correction != nil {
			// A correction is in doubt if the effect that it corrects is.
			_, kind, _ = ledger.SplitKey(task.correction.Of)
		}
		withoutRow = append(withoutRow, task)
		asked.add(task.effect.EventID, kind)
		areCorrections = append(areCorrections, task.correction != nil)
	}
	if len(withoutRow) == 0 {
		return nil
	}
	inDoubt, err := db.Collect(ctx, s.Pool, pgx.RowTo[int], effectsInDoubtSQL,
		pgx.StrictNamedArgs{"events": asked.eventIDs, "kinds": asked.kinds, "are_corrections": areCorrections})
	if err != nil {
		return fmt.Errorf("effects in doubt: %w", err)
	}
	for _, index := range inDoubt {
		task := withoutRow[index]
		task.outcome = outcomeUncertain
		if task.correction != nil {
			task.status.Reason = reasonRestored
		}
	}
	return nil
}

// predictCalls sets the outcomes of a simulation's effects without calling a provider. Some effects would have to wait,
// for example behind a blocker. They count as applied too, because the apply may send them later, and the approval of
// the simulation has to cover them.
func (s *Sender) predictCalls(ctx context.Context, work *chunkWork) error {
	for i := range work.tasks {
		if task := &work.tasks[i]; task.outcome == outcomeUnsent {
			s.barIfNoRequest(ctx, task)
		}
	}
	// The loop above may have barred prerequisites. Planning the chunk again bars their followers too.
	planChunk(work.Rules, work.chunk, work.tasks, nil)
	for i := range work.tasks {
		task := &work.tasks[i]
		switch task.outcome {
		case outcomeUnsent:
			task.outcome = outcomeApplied
			if task.hasStuckBlocker() {
				task.forecast.blocked = true
			}
		case outcomePending:
			task.outcome = outcomeElsewhere
		}
	}
	work.endCalls()
	return ctx.Err()
}
