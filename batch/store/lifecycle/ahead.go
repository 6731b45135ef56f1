package lifecycle

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// SummarizeStopped sums up a replay that ends before its partitions do. The caller holds the replay's row lock.
func SummarizeStopped(ctx context.Context, tx pgx.Tx, run record.Replay) (record.Summary, error) {
	if err := db.RaiseLimits(ctx, tx); err != nil {
		return record.Summary{}, err
	}
	if err := countAhead(ctx, tx, run); err != nil {
		return record.Summary{}, err
	}
	// Each slice that ends later sums up again, and need not search the whole scope for gaps.
	sum, err := query.Summarize(ctx, tx, run, run.Summary != nil)
	if run.Summary != nil {
		sum.Gaps = run.Summary.Gaps
		sum.GapCount = run.Summary.GapCount
		sum.GapsFrom = run.Summary.GapsFrom
		sum.Unmet = run.Summary.Unmet
	}
	return sum, err
}

const (
	// The locks keep the checkpoints in place until the summary is written.
	begunRangesSQL = `
		select particao as partition, ultima_posicao as after, coalesce(tentada_ate, ultima_posicao) as last
		from reprocessamento_particao
		where execucao_id = @replay and (tentada_ate > ultima_posicao or not concluida and contadores ? 'Waiting')
		order by particao for update`
	forgetAheadSQL = `delete from reprocessamento_efeito where execucao_id = $1 and adiante`
	pageEndSQL     = `
		select coalesce((select posicao from evento_arquivado where posicao > $1 and posicao <= $2
			order by posicao offset 5000 limit 1), $2)`
	aheadColumns = `
		select entry.tipo_efeito as kind,
			case when entry.estado = 'incerto' then 'uncertain' when entry.estado = 'reservado' then 'reserved'
				when entry.desfecho = 'recusado' then 'refused' when entry.desfecho = 'descartado' then 'registered'
				else 'applied' end as outcome,
			array_agg(event.posicao order by event.posicao, entry.chave) as positions,
			array_agg(entry.chave order by event.posicao, entry.chave) as keys,
			array_agg(coalesce(entry.conteudo::text, '') order by event.posicao, entry.chave) as contents`
	// waitedSQL finds the effects that have left a partition's queue, and are still counted as waiting.
	waitedSQL = aheadColumns + `
		from efeito_espera event, lateral (select * from efeito_aplicado where chave = event.chave offset 0) entry
		where event.execucao_id = @replay and event.particao = @partition and entry.execucao_id = @replay
			and entry.estado <> 'reservado'
		group by 1, 2`
	// The ledger has no index of replays: effects are found by their events, those with parts in their own index.
	// "offset 0" keeps that plan without statistics.
	aheadSQL = aheadColumns + `
		from evento_arquivado event, unnest(@kinds::text[]) wanted(tipo), lateral (
			(select * from efeito_aplicado where chave = event.id || ':' || wanted.tipo offset 0)
			union all
			(select * from efeito_aplicado with_part
				where with_part.evento_id = event.id and with_part.tipo_efeito = wanted.tipo
				and with_part.chave <> with_part.evento_id || ':' || with_part.tipo_efeito offset 0)) entry
		where event.posicao > @after and event.posicao <= @last and entry.execucao_id = @replay
		group by 1, 2`
	keepAheadSQL = `
		insert into reprocessamento_efeito
			(execucao_id, particao, tipo_efeito, destino, posicoes, partes, conteudos, adiante)
		values ($1, $2, $3, $4, $5, $6, $7, true)`
	inHandSQL = `
		update reprocessamento_particao set contadores = jsonb_set(contadores, '{InHand}', $3::jsonb)
		where execucao_id = $1 and particao = $2`
)

// begunRange has the positions beyond a partition's checkpoint whose effects may have been sent.
type begunRange struct {
	Partition   int
	After, Last int64
}

// countAhead counts and lists the effects that an apply has begun beyond its checkpoints. A checkpoint stays before the
// first unsettled effect while later ones go out, and a process may die before it moves: only the ledger knows them.
func countAhead(ctx context.Context, tx pgx.Tx, run record.Replay) error {
	list, err := db.Collect(ctx, tx, pgx.RowToStructByName[begunRange], begunRangesSQL,
		pgx.StrictNamedArgs{"replay": run.ID})
	if err == nil {
		_, err = tx.Exec(ctx, forgetAheadSQL, run.ID)
	}
	for i := 0; i < len(list) && err == nil; i++ {
		err = list[i].countEffects(ctx, tx, run)
	}
	if err != nil {
		return fmt.Errorf("effects of %s beyond its checkpoints: %w", run.ID, err)
	}
	return nil
}

// countEffects lists the effects that the ledger has for the range, and stores their counts with the partition.
func (b begunRange) countEffects(ctx context.Context, tx pgx.Tx, run record.Replay) error {
	kinds := slices.Collect(maps.Keys(run.Rules))
	counted := map[string]record.EffectCounters{}
	end := b.Last
	for after := b.After; after < b.Last; after = end {
		if err := tx.QueryRow(ctx, pageEndSQL, after, b.Last).Scan(&end); err != nil {
			return err
		}
		groups, err := db.Collect(ctx, tx, pgx.RowToStructByName[effectGroup], aheadSQL,
			pgx.StrictNamedArgs{"replay": run.ID, "after": after, "last": end, "kinds": kinds})
		if err != nil {
			return err
		}
		for _, group := range groups {
			if err := group.storeEffects(ctx, tx, run.ID, b.Partition); err != nil {
				return err
			}
			counted[group.Kind] = counted[group.Kind].Plus(group.toCounters())
		}
	}
	waited, err := db.Collect(ctx, tx, pgx.RowToStructByName[effectGroup], waitedSQL,
		pgx.StrictNamedArgs{"replay": run.ID, "partition": b.Partition})
	if err != nil {
		return err
	}
	for _, group := range waited {
		if err := group.storeEffects(ctx, tx, run.ID, b.Partition); err != nil {
			return err
		}
		n := int64(len(group.Keys))
		counted[group.Kind] = counted[group.Kind].Plus(group.toCounters()).Plus(record.EffectCounters{
			Pending: -n,
			Waiting: -n,
		})
	}
	_, err = tx.Exec(ctx, inHandSQL, run.ID, b.Partition, db.JSON(counted))
	return err
}

// effectGroup holds effects of one kind that have the same outcome.
type effectGroup struct {
	Kind, Outcome  string
	Positions      []int64
	Keys, Contents []string
}

// toCounters returns what the group adds to the counters of its kind.
func (g effectGroup) toCounters() record.EffectCounters {
	n := int64(len(g.Keys))
	return map[string]record.EffectCounters{
		"applied": {Applied: n}, "refused": {Refused: n}, "uncertain": {Uncertain: n}, "reserved": {Pending: n},
		"registered": {Registered: n},
	}[g.Outcome]
}

// storeEffects adds the group to the replay's list of effects, marked as lying beyond the checkpoint.
func (g effectGroup) storeEffects(ctx context.Context, tx pgx.Tx, id string, partition int) error {
	parts := make([]string, len(g.Keys))
	for i, key := range g.Keys {
		parts[i] = ledger.PartOf(key)
		// An error means that the ledger has no content for the effect.
		if content, err := canonical.JSON([]byte(g.Contents[i])); err == nil {
			g.Contents[i] = string(content)
		}
	}
	_, err := tx.Exec(ctx, keepAheadSQL, id, partition, g.Kind, g.Outcome, g.Positions, parts, g.Contents)
	return err
}
