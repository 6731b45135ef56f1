package lifecycle

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/debt"
	"reprise.dev/reprise/batch/record/sifted"
)

const reopenPartitionSQL = `
	update reprocessamento_particao
	set posicao_de = @first::bigint, posicao_ate = @last, concluida = false, passagens = passagens + 1,
		epoca = epoca + 1,
		ocupada_ate = null, dono = null,
		ultima_posicao = case when @restart then @first::bigint - 1 else ultima_posicao end,
		contadores = case when @restart then '{}' else contadores end
	where execucao_id = @replay and particao = @partition`

// ForgetEffectsSQL deletes the stored effects of a partition.
const ForgetEffectsSQL = `delete from reprocessamento_efeito where execucao_id = $1 and particao = $2`

const (
	forgetWaitingSQL   = `delete from efeito_espera where execucao_id = $1 and particao = $2`
	forgetUnwrittenSQL = `delete from reprocessamento_evento where execucao_id = $1 and particao = $2`
	// An apply that writes state counts its events anew when it starts over; any other run, when it reopens partitions.
	forgetAllUnwrittenSQL = `
		delete from reprocessamento_evento where execucao_id = $1
			and exists (select from reprocessamento_parte where execucao_id = $1)
			and exists (select from reprocessamento where id = $1 and modo = 'aplicar')`
)

// ReopenPartition makes a finished partition workable again, up to p.Last: from its checkpoint, or with restart from
// p.First. A slice that still works it is fenced off.
func ReopenPartition(ctx context.Context, tx pgx.Tx, id string, partition record.Partition, restart bool) error {
	// What a check has found right is outdated too, so its simulation begins again with all keys.
	wasSifted, err := sifted.Forget(ctx, tx, id)
	if err != nil {
		return fmt.Errorf("reopen partition %d of %s: %w", partition.Index, id, err)
	}
	restart = restart || wasSifted
	if _, err := tx.Exec(ctx, reopenPartitionSQL, pgx.StrictNamedArgs{
		"replay": id, "partition": partition.Index, "first": partition.First, "last": partition.Last,
		"restart": restart,
	}); err != nil {
		return fmt.Errorf("reopen partition %d of %s: %w", partition.Index, id, err)
	}
	if restart {
		for _, sql := range []string{ForgetEffectsSQL, forgetUnwrittenSQL, forgetWaitingSQL} {
			if _, err := tx.Exec(ctx, sql, id, partition.Index); err != nil {
				return fmt.Errorf("reopen partition %d of %s: %w", partition.Index, id, err)
			}
		}
	}
	return nil
}

// ReopenIncomplete reopens the incomplete partitions of a partial replay: a newer program may be able to read its
// poison events, uncertain effects may have been decided, and the handler may return vanished effects again.
func (s Keeper) ReopenIncomplete(ctx context.Context, tx pgx.Tx, run record.Replay) error {
	parts, err := query.Partitions(ctx, tx, run.ID)
	if err != nil {
		return err
	}
	hasVanishedEffects, err := debt.PartitionsWithVanished(ctx, tx, run.ID)
	if err != nil {
		return err
	}
	for _, partition := range parts {
		left := partition.Counters.Poison
		for _, c := range partition.Counters.Effects {
			left += c.Uncertain + c.Pending + c.TooOld + c.Overtaken
		}
		if left == 0 && !hasVanishedEffects[partition.Index] {
			continue
		}
		if err := ReopenPartition(ctx, tx, run.ID, partition, true); err != nil {
			return err
		}
	}
	_, err = tx.Exec(ctx, `delete from reprocessamento_falha where execucao_id = $1`, run.ID)
	if err != nil || !run.Staged {
		return err
	}
	return StartOver(ctx, tx, run.ID)
}

const (
	// A handler with effects only has nothing to project first: its replays have no shards.
	startOverSQL = `
		update reprocessamento_particao
		set projetada_ate = case when not exists (select from reprocessamento_parte
			where execucao_id = @replay) then posicao_ate end,
			projecao = '{}', passagens = passagens + 1, epoca = epoca + 1, ocupada_ate = null, dono = null
		where execucao_id = @replay`
	reopenPartsSQL = `
		update reprocessamento_parte
		set concluida = false, escritos = null, iguais = null, mais_novos = null, falhas = null,
			escritor = null, lotes = 0, chaves_passadas = 0, chaves_ocupadas = '{}', chaves_recusadas = 0
		where execucao_id = @replay`
)

// StartOver makes an apply project its events again and write the missing states. Effects continue from the partitions'
// checkpoints. The caller holds the replay's row lock.
func StartOver(ctx context.Context, tx pgx.Tx, id string) error {
	// The checkpoints are reset first. A running slice then finds its epoch outdated, and stores nothing more.
	for _, sql := range []string{startOverSQL, reopenPartsSQL} {
		if _, err := tx.Exec(ctx, sql, pgx.StrictNamedArgs{"replay": id}); err != nil {
			return fmt.Errorf("start %s over: %w", id, err)
		}
	}
	for _, sql := range []string{forgetAllUnwrittenSQL, ForgetProjectionSQL} {
		if _, err := tx.Exec(ctx, sql, id); err != nil {
			return fmt.Errorf("start %s over: %w", id, err)
		}
	}
	return nil
}

// ForgetProjectionSQL deletes the stored projections of events.
const ForgetProjectionSQL = `
	with dobrado as (delete from reprocessamento_dobrado where execucao_id = $1)
	delete from reprocessamento_projetado where execucao_id = $1`
