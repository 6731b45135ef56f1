package planner

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/file"
)

// Repeat says that some rows of a plan have had an equal step, under a name that the ledger cannot connect with its
// own.
type Repeat struct {
	Step, Earlier string // These are kinds of effect.
	// IsEqual is false if the two steps share only their URL.
	IsEqual bool
	Rows    repair.Keys
}

// repeatsSQL finds the [Repeat] values of a simulation. It names a row by its id, and a group by its value.
const repeatsSQL = `
	select found.tipo, found.anterior, found.igual, count(*), (array_agg(
		coalesce(event.payload -> 'values' ->> (event.payload ->> 'per'), substring(event.pedido_id from '/(.*)'))
		order by found.posicao))[1:20]
	from (
		select array_agg(position) as positions, array_agg(tipo_efeito) as kinds
		from reprocessamento_efeito, unnest(posicoes) position
		where execucao_id = @simulation and destino = 'applied') planned,
		reparo_repetidos(@repair, planned.positions, planned.kinds) found,
		lateral (select * from evento_arquivado where posicao = found.posicao offset 0) event
	group by 1, 2, 3 order by 1, 2`

// FindRepeats compares what a simulation would send with the steps of all repairs, this one among them.
func (r *Repair) FindRepeats(ctx context.Context, simulation string) (repeats []Repeat, err error) {
	err = db.LongTx(ctx, r.Pool, func(tx pgx.Tx) error {
		repeats, err = db.Collect(ctx, tx, func(row pgx.CollectableRow) (repeat Repeat, err error) {
			err = row.Scan(&repeat.Step, &repeat.Earlier, &repeat.IsEqual, &repeat.Rows.Count, &repeat.Rows.First)
			return repeat, err
		}, repeatsSQL, pgx.StrictNamedArgs{"simulation": simulation, "repair": r.File.Name})
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("look for steps that have run under other names: %w", err)
	}
	return repeats, nil
}

const unfinishedTwinsSQL = `
	select nome from reparo other
	where nome <> @name and exists (select from jsonb_each(passos) where value -> 'Signatures' ?| @signatures::text[])
		and exists (select from reprocessamento where manipulador = other.nome and modo = 'aplicar'
			and criado_em > coalesce(other.repousa_desde, '-infinity'))
	order by nome`

// UnfinishedTwins returns the names of the other repairs that have a step equal to one of the file, and are not at
// rest.
func (r *Repair) UnfinishedTwins(ctx context.Context) ([]string, error) {
	var signatures []string
	for _, step := range r.File.Steps {
		signatures = append(signatures, step.Signature())
	}
	return db.Collect(ctx, r.Pool, pgx.RowTo[string], unfinishedTwinsSQL,
		pgx.StrictNamedArgs{"name": r.File.Name, "signatures": signatures})
}

// FormerSteps returns the names of the steps that have run, and that the file no longer has.
func (r *Repair) FormerSteps() (names []string) {
	for _, kind := range r.BegunKinds {
		isOfKind := func(step *file.Step) bool { return step.Kind == kind }
		if !slices.ContainsFunc(r.File.Steps, isOfKind) && !r.Record.Steps[kind].IsUndo {
			names = append(names, strings.TrimPrefix(kind, r.File.Name+"."))
		}
	}
	return slices.Sorted(slices.Values(names))
}

// StepsWithFormer returns the file's steps, and then a stand-in for each of the [Repair.FormerSteps].
func (r *Repair) StepsWithFormer() []*file.Step {
	steps := slices.Clone(r.File.Steps)
	for _, name := range r.FormerSteps() {
		kind := r.File.Name + "." + name
		steps = append(steps, &file.Step{Name: name, Kind: kind, Per: r.Record.Steps[kind].Per})
	}
	return steps
}
