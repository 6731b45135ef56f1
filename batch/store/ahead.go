package store

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// SummarizeStopped sums up a replay that ends before its partitions do. The caller holds the replay's row lock.
func SummarizeStopped(ctx context.Context, tx pgx.Tx, r replay.Replay) (replay.Summary, error) {
	if err := db.RaiseLimits(ctx, tx); err != nil {
		return replay.Summary{}, err
	}
	if err := countAhead(ctx, tx, r); err != nil {
		return replay.Summary{}, err
	}
	// Each slice that ends later sums up again, and need not search the whole scope for gaps.
	sum, err := query.Summarize(ctx, tx, r, r.Summary != nil)
	if r.Summary != nil {
		sum.Gaps, sum.GapCount, sum.GapsFrom = r.Summary.Gaps, r.Summary.GapCount, r.Summary.GapsFrom
		sum.Unmet = r.Summary.Unmet
	}
	return sum, err
}

const (
	// The locks keep the checkpoints in place until the summary is written.
	begunSQL = `
		select particao as partition, ultima_posicao as after, coalesce(tentada_ate, ultima_posicao) as last
		from reprocessamento_particao
		where execucao_id = $1 and (tentada_ate > ultima_posicao or not concluida and contadores ? 'Waiting')
		order by particao for update`
	forgetAheadSQL = `delete from reprocessamento_efeito where execucao_id = $1 and adiante`
	pageEndSQL     = `
		select coalesce((select posicao from evento_arquivado where posicao > $1 and posicao <= $2
			order by posicao offset 5000 limit 1), $2)`
	aheadColumns = `
		select f.tipo_efeito as kind,
			case when f.estado = 'incerto' then 'uncertain' when f.estado = 'reservado' then 'reserved'
				when f.desfecho = 'recusado' then 'refused' when f.desfecho = 'descartado' then 'registered'
				else 'applied' end as outcome,
			array_agg(e.posicao order by e.posicao, f.chave) as positions,
			array_agg(f.chave order by e.posicao, f.chave) as keys,
			array_agg(coalesce(f.conteudo::text, '') order by e.posicao, f.chave) as contents`
	// Effects that have left the queue of partition $2, and are still counted as waiting.
	waitedSQL = aheadColumns + `
		from efeito_espera e, lateral (select * from efeito_aplicado where chave = e.chave offset 0) f
		where e.execucao_id = $1 and e.particao = $2 and f.execucao_id = $1 and f.estado <> 'reservado'
		group by 1, 2`
	// The ledger has no index of replays: effects are found by their events, those with parts in their own index.
	// "offset 0" keeps that plan without statistics.
	aheadSQL = aheadColumns + `
		from evento_arquivado e, unnest($4::text[]) k(tipo), lateral (
			(select * from efeito_aplicado where chave = e.id || ':' || k.tipo offset 0)
			union all
			(select * from efeito_aplicado a where a.evento_id = e.id and a.tipo_efeito = k.tipo
				and a.chave <> a.evento_id || ':' || a.tipo_efeito offset 0)) f
		where e.posicao > $2 and e.posicao <= $3 and f.execucao_id = $1
		group by 1, 2`
	keepAheadSQL = `
		insert into reprocessamento_efeito
			(execucao_id, particao, tipo_efeito, destino, posicoes, partes, conteudos, adiante)
		values ($1, $2, $3, $4, $5, $6, $7, true)`
	inHandSQL = `
		update reprocessamento_particao set contadores = jsonb_set(contadores, '{InHand}', $3::jsonb)
		where execucao_id = $1 and particao = $2`
)

// begun are the positions beyond a partition's checkpoint whose effects may have been sent.
type begun struct {
	Partition   int
	After, Last int64
}

// countAhead counts and lists the effects that an apply has begun beyond its checkpoints. A checkpoint stays before the
// first unsettled effect while later ones go out, and a process may die before it moves: only the ledger knows them.
func countAhead(ctx context.Context, tx pgx.Tx, r replay.Replay) error {
	list, err := db.Collect(ctx, tx, pgx.RowToStructByName[begun], begunSQL, r.ID)
	if err == nil {
		_, err = tx.Exec(ctx, forgetAheadSQL, r.ID)
	}
	for i := 0; i < len(list) && err == nil; i++ {
		err = list[i].count(ctx, tx, r)
	}
	if err != nil {
		return fmt.Errorf("effects of %s beyond its checkpoints: %w", r.ID, err)
	}
	return nil
}

func (b begun) count(ctx context.Context, tx pgx.Tx, r replay.Replay) error {
	kinds, counted := slices.Collect(maps.Keys(r.Rules)), map[string]replay.EffectCounters{}
	for after, end := b.After, b.Last; after < b.Last; after = end {
		if err := tx.QueryRow(ctx, pageEndSQL, after, b.Last).Scan(&end); err != nil {
			return err
		}
		groups, err := db.Collect(ctx, tx, pgx.RowToStructByName[ahead], aheadSQL, r.ID, after, end, kinds)
		if err != nil {
			return err
		}
		for _, g := range groups {
			if err := g.keep(ctx, tx, r.ID, b.Partition); err != nil {
				return err
			}
			counted[g.Kind] = counted[g.Kind].Plus(g.counters())
		}
	}
	waited, err := db.Collect(ctx, tx, pgx.RowToStructByName[ahead], waitedSQL, r.ID, b.Partition)
	if err != nil {
		return err
	}
	for _, g := range waited {
		if err := g.keep(ctx, tx, r.ID, b.Partition); err != nil {
			return err
		}
		n := int64(len(g.Keys))
		counted[g.Kind] = counted[g.Kind].Plus(g.counters()).Plus(replay.EffectCounters{Pending: -n, Waiting: -n})
	}
	_, err = tx.Exec(ctx, inHandSQL, r.ID, b.Partition, db.JSON(counted))
	return err
}

// ahead are effects of one kind with the same outcome.
type ahead struct {
	Kind, Outcome  string
	Positions      []int64
	Keys, Contents []string
}

func (g ahead) counters() replay.EffectCounters {
	n := int64(len(g.Keys))
	return map[string]replay.EffectCounters{
		"applied": {Applied: n}, "refused": {Refused: n}, "uncertain": {Uncertain: n}, "reserved": {Pending: n},
		"registered": {Registered: n},
	}[g.Outcome]
}

func (g ahead) keep(ctx context.Context, tx pgx.Tx, id string, partition int) error {
	parts := make([]string, len(g.Keys))
	for i, key := range g.Keys {
		parts[i] = ledger.PartOf(key)
		if content, err := canonical.JSON([]byte(g.Contents[i])); err == nil { // else the ledger has no content
			g.Contents[i] = string(content)
		}
	}
	_, err := tx.Exec(ctx, keepAheadSQL, id, partition, g.Kind, g.Outcome, g.Positions, parts, g.Contents)
	return err
}
