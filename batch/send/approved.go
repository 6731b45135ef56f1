package send

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger/canonical"
)

// screen holds the effects that are about to be sent and need an approval that they lack. It sees each task once.
func (s *Sender) screen(ctx context.Context, r *Run, chunk []projection.Event, tasks []task) error {
	var fresh []*task
	for i := range tasks {
		if t := &tasks[i]; t.outcome == undecided && !t.screened {
			t.screened, fresh = true, append(fresh, t)
		}
	}
	if len(fresh) == 0 {
		return nil
	}
	if err := s.findOrphans(ctx, r, chunk, fresh); err != nil {
		return fmt.Errorf("look for effects under former keys: %w", err)
	}
	if r.Simulation == "" {
		return nil
	}
	if err := s.holdUnapproved(ctx, r, chunk, fresh); err != nil {
		return fmt.Errorf("compare with simulation %s: %w", r.Simulation, err)
	}
	return nil
}

// shownSQL reads the effects of a simulation between two positions. The index has both ends of each array.
const shownSQL = `
	select u.posicao, e.tipo_efeito, coalesce(u.parte, ''), u.conteudo, e.destino not in ('suppressed', 'superseded')
	from reprocessamento_efeito e, unnest(e.posicoes, e.partes, e.conteudos) u(posicao, parte, conteudo)
	where e.execucao_id = $1 and e.posicoes[1] <= $3 and e.posicoes[cardinality(e.posicoes)] >= $2
		and u.posicao between $2 and $3`

// holdUnapproved holds the effects of simulated events that the simulation did not show, or with another content.
func (s *Sender) holdUnapproved(ctx context.Context, r *Run, chunk []projection.Event, fresh []*task) error {
	type place struct {
		position   int64
		kind, part string
	}
	first, last := chunk[fresh[0].event].Position, chunk[fresh[len(fresh)-1].event].Position
	rows, err := s.Pool.Query(ctx, shownSQL, r.Simulation, first, last)
	if err != nil {
		return err
	}
	shown, covered := map[place]string{}, map[int64]bool{}
	for _, t := range fresh {
		covered[chunk[t.event].Position] = false
	}
	var at place
	var content string
	var sendable bool
	_, err = pgx.ForEachRow(rows, []any{&at.position, &at.kind, &at.part, &content, &sendable}, func() error {
		if _, asked := covered[at.position]; !asked {
			return nil // effects that have waited may lie far apart
		}
		if covered[at.position] = true; sendable {
			at.kind = replay.StoredKind(r.Rules, at.kind)
			shown[at] = content
		}
		return nil
	})
	if err != nil {
		return err
	}
	reasons := map[*task]message.Message{}
	for _, t := range fresh {
		kind := replay.StoredKind(r.Rules, t.effect.Kind)
		content, found := shown[place{chunk[t.event].Position, kind, t.effect.Part}]
		if !found {
			reasons[t] = message.HeldNew(t.effect.Key(), r.Simulation)
		} else if !canonical.Equal([]byte(content), t.effect.Content) {
			reasons[t] = message.HeldChanged(t.effect.Key(), r.Simulation)
		}
	}
	if len(reasons) == 0 {
		return nil
	}
	if err := s.addCovered(ctx, r, first, last, covered); err != nil || r.binding == query.NeverListed {
		return err
	}
	for t, why := range reasons {
		if r.binding == query.ListGone { // nothing tells its events from those that came later
			why = message.HeldUnlisted(t.effect.Key(), r.Simulation)
		} else if !covered[chunk[t.event].Position] {
			t.holdRepeat() // the event came after the simulation
			continue
		}
		t.bar(message.NewError(why))
		s.checkOne(ctx, t) // then another approval would not help
	}
	return ctx.Err()
}

// coveredSQL finds the events between $8 and $9 that simulation $7 read, beyond those with effects. Earlier versions
// did not list all: they read every event of a partition that has gained none. $1 to $6 as in [query.InScope].
const coveredSQL = `
	with inteira as materialized (
		select posicao_de, posicao_ate from reprocessamento_particao p
		where execucao_id = $7 and case when posicao_de <= $9 and posicao_ate >= $8 and not exists (
				select from reprocessamento_evento where execucao_id = $7 and destino = 'no-effects')
			then (contadores ->> 'Read')::bigint >= (select count(*) from evento_arquivado e
				where e.posicao between p.posicao_de and p.posicao_ate and` + query.InScope + `) end)
	select posicao from reprocessamento_falha where execucao_id = $7 and posicao between $8 and $9
	union all
	select p
	from unnest(array['no-effects', 'unchanged', 'other-type']) d, reprocessamento_evento e, unnest(e.posicoes) p
	where e.execucao_id = $7 and e.destino = d and p between $8 and $9 and e.primeira between coalesce((
		select max(primeira) from reprocessamento_evento
		where execucao_id = $7 and destino = d and primeira <= $8), $8) and $9
	union all
	select posicao from inteira, evento_arquivado
	where posicao between greatest(posicao_de, $8) and least(posicao_ate, $9)`

// addCovered adds the positions for which the simulation had no effect.
func (s *Sender) addCovered(ctx context.Context, r *Run, first, last int64, covered map[int64]bool) error {
	return db.LongTx(ctx, s.Pool, func(tx pgx.Tx) error {
		if r.binding == 0 {
			simulation, err := query.ReadReplay(ctx, tx, r.Simulation)
			if err != nil {
				return err
			}
			if r.binding, err = query.BindingOf(ctx, tx, simulation); err != nil {
				return err
			}
		}
		if r.binding != query.Listed {
			return nil
		}
		from, to := query.Bounds(r.Scope)
		positions, err := db.Collect(ctx, tx, pgx.RowTo[int64], coveredSQL,
			append(query.ScopeArgs(r.Scope, from, to), r.Simulation, first, last)...)
		for _, position := range positions {
			covered[position] = true
		}
		return err
	})
}

const keepQuietSQL = `
	insert into reprocessamento_evento (execucao_id, destino, primeira, particao, posicoes)
	values ($1, 'no-effects', $2, $3, $4)`

// keepQuiet stores the events of a simulation that have a state and no effect. Nothing else tells them from events that
// arrive later, whose effects the apply may send.
func keepQuiet(ctx context.Context, tx pgx.Tx, r *Run, partition int, chunk []projection.Event) error {
	if r.Mode != replay.Simulate || !replay.Sends(r.Rules) {
		return nil
	}
	var quiet []int64
	for i := range chunk {
		if p := &chunk[i]; len(p.Effects) == 0 && p.Leads() {
			quiet = append(quiet, p.Position)
		}
	}
	if len(quiet) == 0 {
		return nil
	}
	if _, err := tx.Exec(ctx, keepQuietSQL, r.Execution, quiet[0], partition, quiet); err != nil {
		return fmt.Errorf("keep which events have no effect: %w", err)
	}
	return nil
}
