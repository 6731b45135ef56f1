package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/jobqueue"
	"reprise.dev/reprise/batch/record/logrange"
	"reprise.dev/reprise/batch/record/retention"
	"reprise.dev/reprise/batch/store/job"
	"reprise.dev/reprise/schema/bilingual"
)

// keptBecause explains the results of reprocessamento_retido.
var keptBecause = map[string]error{
	"apply": bilingual.New(
		"an apply is the record of what was written and sent", "uma aplicação é o registro do que foi gravado e enviado"),
	"unfinished": bilingual.New("it has not ended; cancel it first", "ainda não terminou; cancele antes"),
	"approved": bilingual.New(
		"it was approved, and shows what the approver saw", "foi aprovada, e mostra o que quem aprovou viu"),
	"finding": bilingual.New(
		"it has an open finding; repair or acknowledge that first", "tem um achado em aberto; repare ou reconheça antes"),
	"lag": bilingual.New(
		"its verdict is not final; a runner compares it again", "o veredito não é final; um executor compara de novo"),
}

const (
	keptSQL = `select coalesce(reprocessamento_retido(r), '') from reprocessamento r where id = $1`
	// releaseSQL deletes a simulation's jobs too, because a new replay with the same id would take them for its own.
	releaseSQL = `
		with gone as (
			delete from reprocessamento simulation
			where id = @simulation and reprocessamento_retido(simulation) is null returning id
		), jobs as (
			delete from ` + jobqueue.Jobs + `
			where state = any(enum_range(null::` + jobqueue.Schema + `.river_job_state)) and state <> 'running'
				and queue in (@queue, '` + job.ReportQueue + `') and args->>'execucao' = (select id from gone)
				and` + jobqueue.IsOwn + `
		), queues as (
			delete from ` + jobqueue.Queues + ` where name = @queue and exists (select from gone))
		insert into reprocessamento_remocao select id from gone on conflict do nothing`
	releasedSQL = `select exists (select from reprocessamento_remocao where execucao_id = $1)`
	// beyondKeepSQL skips a simulation that is in use, so that a slot never waits for it. The next slot removes it.
	beyondKeepSQL = `
		select simulation.id from reprocessamento simulation
		where simulation.id = any(array(
				select id from reprocessamento where agenda = @schedule and modo = 'simular'
				order by criado_em desc offset @keep))
			and reprocessamento_retido(simulation) is null
		order by simulation.criado_em limit 500 for update skip locked`
)

// releaseSimulation removes a simulation and its jobs, unless it has to stay. A runner clears its other rows.
func releaseSimulation(ctx context.Context, tx pgx.Tx, id string) (isReleased bool, err error) {
	sql, err := jobqueue.Locate(ctx, tx, releaseSQL)
	if err != nil {
		return false, err
	}
	tag, err := tx.Exec(ctx, sql, pgx.StrictNamedArgs{"simulation": id, "queue": job.ReplayQueue(id)})
	return tag.RowsAffected() > 0, err
}

// Delete removes a finished simulation with all its rows, in batches, and returns their number. progress, unless nil,
// gets the number so far. Its verdict stays. After an interruption, another call or a runner removes the rest.
func (s Keeper) Delete(ctx context.Context, id string, progress func(rows int64)) (int64, error) {
	err := db.InTx(ctx, s.Pool, func(tx pgx.Tx) error {
		_, err := LockReplay(ctx, tx, id)
		if errors.Is(err, record.ErrNotFound) {
			var begun bool
			if err := tx.QueryRow(ctx, releasedSQL, id).Scan(&begun); err != nil || begun {
				return err
			}
		}
		if err != nil {
			return err
		}
		var why string
		if err := tx.QueryRow(ctx, keptSQL, id).Scan(&why); err != nil {
			return err
		}
		if why != "" {
			return bilingual.Errorf("%s is kept: %w: %w", "%s fica: %w: %w", id, keptBecause[why], record.ErrNotAllowed)
		}
		_, err = releaseSimulation(ctx, tx, id)
		return err
	})
	if err != nil {
		return 0, err
	}
	return retention.Clear(ctx, s.Pool, id, progress)
}

const (
	// voidVerdictsSQL keeps a person's acknowledgement, as the record of a verdict whose simulation is gone.
	voidVerdictsSQL = `
		with void as (
			select id from reprocessamento where modo = 'simular' and faixa && @positions::text::int8multirange
		), verdicts as (
			delete from verificacao where execucao_id in (table void) and removida_em is null and estado <> 'reconhecida'
		), acknowledged as (
			update verificacao set removida_em = clock_timestamp()
			where execucao_id in (table void) and removida_em is null and estado = 'reconhecida')
		table void`
	// Other events may come at these positions, so no digest that reaches them holds any more. The findings stay, and
	// the next pass compares their days again with what is left.
	voidChangesSQL = `
		with digests as (
			update mudanca_dia
			set eventos = case when posicao < lower(@positions::text::int8multirange) then eventos else 0 end,
				lidos = -1
			where mudanca in (select numero from mudanca where manipulador = any(@handlers::text[])))
		update mudanca set posicao = least(posicao, coalesce((
			select max(posicao) from` + logrange.View + ` where not posicao <@ @positions::text::int8multirange), 0))
		where manipulador = any(@handlers) and substituida_em is null`
	// Such a verdict may be about the events that stay, and would go with its simulation.
	sharedFindingSQL = `
		select simulation.id
			from verificacao verdict join reprocessamento simulation on simulation.id = verdict.execucao_id
		where verdict.vigiada and verdict.estado = 'aberta' and simulation.faixa && @positions::text::int8multirange
			and exists (select from` + logrange.View + `
				where event.ocorrido_em >= simulation.janela_de and event.ocorrido_em < simulation.janela_ate
					and not event.posicao <@ @positions::text::int8multirange)
		order by 1 limit 1`
)

// Void removes what was computed from events that leave the archive: the simulations over some positions, an
// int8multirange, with their verdicts, and the digests of the handlers of some types. It returns the
// simulations, whose rows [Keeper.Delete] or a runner clears after the commit.
func (s Keeper) Void(ctx context.Context, tx pgx.Tx, positions string, types []string) ([]string, error) {
	var handlers []string
	for name, h := range s.Handlers {
		if slices.ContainsFunc(h.Types(), func(t string) bool { return slices.Contains(types, t) }) {
			handlers = append(handlers, name)
		}
	}
	shared, err := db.Collect(ctx, tx, pgx.RowTo[string], sharedFindingSQL, pgx.StrictNamedArgs{"positions": positions})
	if err != nil {
		return nil, fmt.Errorf("open verdicts: %w", err)
	}
	if len(shared) > 0 {
		return nil, bilingual.Errorf(
			"the check %s has an open finding, and its day has other events too; repair or acknowledge it first",
			"a verificação %s tem um achado em aberto, e seu dia tem outros eventos; repare-o ou reconheça-o antes",
			shared[0]).Because(record.ErrState)
	}
	if _, err := tx.Exec(ctx, voidChangesSQL,
		pgx.StrictNamedArgs{"handlers": handlers, "positions": positions}); err != nil {
		return nil, fmt.Errorf("forget the digests of the code: %w", err)
	}
	ids, err := db.Collect(ctx, tx, pgx.RowTo[string], voidVerdictsSQL, pgx.StrictNamedArgs{"positions": positions})
	if err != nil {
		return nil, fmt.Errorf("remove verdicts: %w", err)
	}
	for _, id := range ids {
		isReleased, err := releaseSimulation(ctx, tx, id)
		if err != nil {
			return nil, fmt.Errorf("remove %s: %w", id, err)
		}
		if !isReleased {
			return nil, bilingual.Errorf("simulation %s covers the events, and has to stay: see \"reprise replay delete %[1]s\"",
				"a simulação %s abrange os eventos, e tem de ficar: veja \"reprise replay delete %[1]s\"",
				id).Because(record.ErrState)
		}
	}
	return ids, nil
}

// KeepNewest removes the older simulations of a schedule, where that is allowed. A runner clears their rows.
func KeepNewest(ctx context.Context, tx pgx.Tx, schedule string, keep int) error {
	old, err := db.Collect(ctx, tx, pgx.RowTo[string], beyondKeepSQL,
		pgx.StrictNamedArgs{"schedule": schedule, "keep": keep})
	if err != nil {
		return fmt.Errorf("old simulations of %s: %w", schedule, err)
	}
	for _, id := range old {
		if _, err := releaseSimulation(ctx, tx, id); err != nil {
			return fmt.Errorf("remove %s: %w", id, err)
		}
	}
	return nil
}
