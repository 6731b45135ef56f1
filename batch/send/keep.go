package send

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
)

// group identifies effects of one kind with the same outcome.
type group struct {
	kind    string
	outcome outcome
}

// kept are the effects of a group, in the form of a row.
type kept struct {
	positions []int64
	parts     []string // nil: no effect has a part
	contents  []string
	instants  []int64 // when the events occurred, in Unix microseconds
}

type groups map[group]*kept

func (g groups) add(kind string, o outcome, e *projection.Event, part string, content []byte) {
	k := g[group{kind, o}]
	if k == nil {
		k = &kept{}
		g[group{kind, o}] = k
	}
	if part != "" && k.parts == nil {
		k.parts = make([]string, len(k.positions))
	}
	if k.positions = append(k.positions, e.Position); k.parts != nil {
		k.parts = append(k.parts, part)
	}
	k.contents = append(k.contents, string(content))
	if o == applied && !e.At.IsZero() {
		k.instants = append(k.instants, e.At.UnixMicro())
	}
}

// Keep stores the outcome of each effect, for lists and comparisons of replays; barred effects are among the failures
// instead. Call it in the transaction that moves the partition's checkpoint.
func (s *Settled) Keep(ctx context.Context, tx pgx.Tx, r *Run, partition int) error {
	all := groups{}
	for i := range s.tasks {
		if t := &s.tasks[i]; t.outcome != barred && t.outcome != waiting {
			all.add(t.effect.Kind, t.outcome, &s.chunk[t.event], t.effect.Part, t.effect.Content)
		}
	}
	all.addRuledOut(r, s.chunk[:s.Events])
	if err := keepQuiet(ctx, tx, r, partition, s.chunk[:s.Events]); err != nil {
		return err
	}
	return all.keep(ctx, tx, r, partition)
}

// KeepRuledOut is [Settled.Keep] for a replay that sends nothing: it only has effects that the policy rules out.
func KeepRuledOut(ctx context.Context, tx pgx.Tx, r *Run, partition int, chunk []projection.Event) error {
	all := groups{}
	all.addRuledOut(r, chunk)
	return all.keep(ctx, tx, r, partition)
}

func (g groups) addRuledOut(r *Run, chunk []projection.Event) {
	for i := range chunk {
		p := &chunk[i]
		for _, w := range p.Effects {
			rule, _ := replay.RuleOf(r.Rules, w.Kind)
			if o := ruledOut(&rule, p); o != undecided {
				g.add(w.Kind, o, p, w.Part, w.Content)
			}
		}
	}
}

func (g groups) keep(ctx context.Context, tx pgx.Tx, r *Run, partition int) error {
	if len(g) == 0 {
		return nil
	}
	rows := make([][]any, 0, len(g))
	for of, k := range g {
		// Only a simulation has a timeline, which looks the times up if any is unknown here.
		if r.Mode != replay.Simulate || len(k.instants) != len(k.positions) {
			k.instants = nil
		}
		rows = append(rows, []any{
			r.Execution, partition, of.kind, of.outcome.String(), k.positions, k.parts, k.contents, k.instants,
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
