package query

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
)

// affectedSQL reads when the events occurred for which a simulation found something, in Unix microseconds: states with
// other values, effects that were sent otherwise, and effects that are missing. A time that the simulation has not kept
// comes from the archive. $2: the kinds that correct others.
const affectedSQL = `
	select array_agg(instant) from (
		select coalesce(instante, (` + selectInstant + `pedido_id = d.pedido_id and versao = d.depois_versao limit 1)) as instant
		from reprocessamento_diff d
		where execucao_id = $1 and (antes, antes_estado) is distinct from (depois, depois_estado)
		union all
		select (` + selectInstant + `id = substring(d.chave from '^(.*):') limit 1)
		from reprocessamento_divergencia d where execucao_id = $1
		offset 0) affected
	where instant is not null
	group by instant % 1021 -- An array has a limit of size.
	union all
	select coalesce(instantes, array(
		select event.* from unnest(posicoes) p, lateral (` + selectInstant + `posicao = p limit 1) event))
	from reprocessamento_efeito where execucao_id = $1 and destino = 'applied' and tipo_efeito <> all($2::text[])`

const selectInstant = `
	select least(extract(epoch from ocorrido_em) * 1000000, 9e18)::bigint from evento_arquivado where isfinite(ocorrido_em) and `

// instantsInMemory is how many times a timeline holds while it looks for its ends. It reads a longer list twice.
const instantsInMemory = 4 << 20

const marksSQL = `
	select vista_em, coalesce(versao, '') from mudanca
	where manipulador = $1 and desde is not null and vista_em between $2 and $3
	order by numero limit 1000`

// Timeline returns the differences of an ended simulation over the time of their events. It is empty for other replays,
// and for the plan of a repair file, whose rows all have the time of that plan.
func (s *Reader) Timeline(ctx context.Context, r record.Replay) (t change.Timeline, err error) {
	if r.Mode != record.Simulate || r.Summary == nil || !r.Abilities().ReadsLog {
		return t, nil
	}
	type mark struct {
		SeenAt        time.Time
		StatedVersion string
	}
	err = db.LongTx(ctx, s.pool, func(tx pgx.Tx) error {
		// The planner expects a group for each row of affectedSQL, and would sort them.
		if _, err := tx.Exec(ctx, `set local enable_sort = off`); err != nil {
			return err
		}
		t, err = countAffected(ctx, tx, r, instantsInMemory)
		if err != nil || t.Counts == nil {
			return err
		}
		marks, err := db.Collect(ctx, tx, pgx.RowToStructByPos[mark], marksSQL, r.Handler, t.From, t.To)
		for _, deploy := range marks {
			t.Mark(deploy.SeenAt, deploy.StatedVersion)
		}
		return err
	})
	if err != nil {
		return t, fmt.Errorf("times of the differences of %s: %w", r.ID, err)
	}
	return t, nil
}

// countAffected returns a timeline without marks. It spans the simulation's window and all affected events.
func countAffected(ctx context.Context, tx pgx.Tx, r record.Replay, inMemory int) (t change.Timeline, err error) {
	var held [][]int64
	total, first, last := 0, int64(math.MaxInt64), int64(math.MinInt64)
	err = eachAffected(ctx, tx, r, func(instants []int64) {
		first, last = min(first, slices.Min(instants)), max(last, slices.Max(instants))
		total += len(instants)
		if total <= inMemory {
			held = append(held, slices.Clone(instants))
		}
	})
	if err != nil || total == 0 {
		return t, err
	}
	t.First, t.Last = time.UnixMicro(first).UTC(), time.UnixMicro(last).UTC()
	t.From, t.To = t.First, t.Last
	if r.Scope.From != nil && r.Scope.From.Before(t.From) {
		t.From = r.Scope.From.UTC()
	}
	if r.Scope.To != nil && r.Scope.To.After(t.To) {
		t.To = r.Scope.To.UTC()
	}
	t.Counts = make([]int64, change.Columns)
	const shortest = 1000 // microseconds
	begin := float64(t.From.UnixMicro())
	length := max(float64(t.To.UnixMicro())-begin, shortest)
	count := func(instants []int64) {
		for _, instant := range instants {
			column := int((float64(instant) - begin) * change.Columns / length)
			t.Counts[min(max(column, 0), change.Columns-1)]++
		}
	}
	if total > inMemory {
		return t, eachAffected(ctx, tx, r, count)
	}
	for _, instants := range held {
		count(instants)
	}
	return t, nil
}

// eachAffected passes the rows of affectedSQL that are not empty.
func eachAffected(ctx context.Context, tx pgx.Tx, r record.Replay, take func(instants []int64)) error {
	corrections := slices.AppendSeq([]string{}, maps.Keys(record.Corrections(r.Rules)))
	rows, err := tx.Query(ctx, affectedSQL, r.ID, corrections)
	if err != nil {
		return err
	}
	var instants []int64
	_, err = pgx.ForEachRow(rows, []any{&instants}, func() error {
		if len(instants) > 0 {
			take(instants)
		}
		return nil
	})
	return err
}
