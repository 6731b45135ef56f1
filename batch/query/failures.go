package query

import (
	"context"
	"fmt"
	"math"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

const liveConsumersSQL = `
	select 'ao-vivo'
	union select execucao_id from reprocessamento_checkpoint where split_part(execucao_id, '/', 1) = 'ao-vivo'
	order by 1`

// FailingIDs returns the ids under which the failures of a replay are stored. Each handler has its own live consumer;
// [ledger.Live] stands for all of them.
func FailingIDs(ctx context.Context, q db.Querier, id string) ([]string, error) {
	if id != ledger.Live {
		return []string{id}, nil
	}
	ids, err := db.Collect(ctx, q, pgx.RowTo[string], liveConsumersSQL)
	if err != nil {
		return nil, fmt.Errorf("live consumers: %w", err)
	}
	return ids, nil
}

const (
	// Without statistics the planner takes "is null" for rare, and would sort all failures instead of paging by key.
	isOpen = ` num_nulls(encerrada_em) <> 0`

	failureColumns = `
	select f.execucao_id as execution, f.posicao as position, f.evento_id as event_id, f.pedido_id as order_id,
		f.criado_em as at, f.motivo as text, f.motivo_msg as code
	from unnest($1::text[]) e(id) cross join lateral (`
	// Continue after the failure at position $2 of $3: several handlers may fail on one event.
	failuresSQL = failureColumns + `
		select * from reprocessamento_falha
		where execucao_id = e.id and` + isOpen + ` and posicao >= $2::bigint + (e.id <= $3)::int
		order by posicao limit $4) f
	order by f.posicao, f.execucao_id limit $4`
	newestFailuresSQL = failureColumns + `
		select * from reprocessamento_falha where execucao_id = e.id and` + isOpen + `
		order by posicao desc limit $2) f
	order by f.posicao desc, f.execucao_id limit $2`
	failureCountSQL = `
	select count(*), count(*) from (
		select from unnest($2::text[]) e(id) cross join lateral (
			select from reprocessamento_falha where execucao_id = e.id and` + isOpen + `
			order by posicao limit $1) f
		limit $1) f`
)

type failureRow struct {
	record.Failure
	Text string
	Code []byte
}

// Failures lists the events that a replay could not process, by position, after the given one (nil: from the first).
func (s *Reader) Failures(ctx context.Context, id string, after *record.Failure, limit int) ([]record.Failure, error) {
	if after == nil {
		after = &record.Failure{Position: math.MinInt64}
	}
	return s.failures(ctx, id, failuresSQL, after.Position, after.Execution, limit)
}

// LiveFailures lists the open failures of the live consumers, latest position first.
func (s *Reader) LiveFailures(ctx context.Context, limit int) ([]record.Failure, error) {
	return s.failures(ctx, ledger.Live, newestFailuresSQL, limit)
}

func (s *Reader) failures(ctx context.Context, of, sql string, args ...any) ([]record.Failure, error) {
	ids, err := FailingIDs(ctx, s.pool, of)
	if err != nil {
		return nil, err
	}
	failures, err := db.Collect(ctx, s.pool, func(row pgx.CollectableRow) (record.Failure, error) {
		w, err := pgx.RowToStructByNameLax[failureRow](row)
		w.Reason = message.Read(w.Text, w.Code)
		return w.Failure, err
	}, sql, append([]any{ids}, args...)...)
	if err != nil {
		return nil, fmt.Errorf("failures of %s: %w", of, err)
	}
	return failures, nil
}

// FailureCount counts the events that a replay could not process.
func (s *Reader) FailureCount(ctx context.Context, id string) (Count, error) {
	ids, err := FailingIDs(ctx, s.pool, id)
	if err != nil {
		return Count{}, err
	}
	return s.count(ctx, "failures of "+id, failureCountSQL, ids)
}
