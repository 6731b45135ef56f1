package objection

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/rows/repaired"
)

const (
	mostNamedKeys = 5
	// mostComparedKeys limits the rows whose events are looked for in the sources.
	mostComparedKeys = 10_000
)

// writtenRowsSQL selects the rows of a simulation's diff that the apply would write.
const writtenRowsSQL = `
	from reprocessamento_diff
	where execucao_id = @simulation and (pedido_id = any(@without::text[])) is not true
		and (antes, antes_estado) is distinct from (depois, depois_estado)`

// placeholdersSQL finds the mark that Debezium gives a large column which an update has not changed. The mark of a
// bytea column has the same letters, in base64 or in hexadecimal.
const placeholdersSQL = `
	select pedido_id` + writtenRowsSQL + `
		and exists (
			select from jsonb_each(case when jsonb_typeof(depois_estado) = 'object' then depois_estado end) member
			where member.value is distinct from antes_estado -> member.key and member.value::text like any(array[
				'%\_\_debezium\_unavailable\_value%', '%X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ%',
				'%5f5f646562657a69756d5f756e617661696c61626c655f76616c7565%']))
	order by 1`

func (s Search) objectToWriting(ctx context.Context, tx pgx.Tx, found *Result) error {
	args := pgx.StrictNamedArgs{"simulation": s.Simulation.ID, "without": s.Without, "most": mostComparedKeys}
	keys, err := db.Collect(ctx, tx, pgx.RowTo[string], `select pedido_id`+writtenRowsSQL+` order by 1 limit @most`, args)
	if err != nil || len(keys) == 0 {
		return err
	}
	delete(args, "most")
	found.SourceKeys, err = db.Collect(ctx, tx, pgx.RowTo[string], placeholdersSQL, args)
	if err != nil {
		return err
	}
	for _, key := range found.SourceKeys {
		found.Placeholders.Add(key)
	}
	untold, err := repaired.UntoldInSimulation(ctx, tx, s.Simulation, s.Table, s.Without)
	if err != nil {
		return err
	}
	found.RepairKeys = untold.Keys
	untold.Keys = untold.Keys[:min(len(untold.Keys), mostNamedKeys)]
	found.MaybeRepaired = untold.OrNil()
	if s.CompareSources != nil {
		found.Source, found.UnfinishedSources = s.CompareSources(ctx, keys, s.SourceLimit)
	}
	if found.Source != nil {
		found.SourceKeys = append(found.SourceKeys, found.Source.AllKeys...)
	}
	return nil
}
