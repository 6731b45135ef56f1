package ledger

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// countLimit bounds the cost of counting the review queue: beyond it only the oldest are counted.
const countLimit = 100_000

// historyLimit is how many of the newest lines of an effect's history are read.
const historyLimit = 1000

// uncertainColumns are read by scanUncertain. A consumer without tokens stores no quarantine: its own call has ended
// when it writes "incerto", but another process may have taken the row over and may still be calling.
// Such a consumer takes over after five minutes: see efeito_decide.
const uncertainColumns = `
    chave, evento_id, tipo_efeito, execucao_id, motivo, ao_falhar, tentativas, atualizado_em,
    greatest(0, extract(epoch from coalesce(quarentena_ate,
        atualizado_em + greatest(@sweep_age::bigint * interval '1 microsecond', interval '5 minutes'))
        - clock_timestamp()))::float8,
    consultar_em, consultas, conteudo::text`

const uncertainByKeySQL = `
select ` + uncertainColumns + ` from efeito_aplicado where estado = 'incerto' and chave = @key`

var refusedByKeySQL = `select ` + uncertainColumns + ` from (` + refusedSet.rows + `) e where chave = @key`

const occurrencesSQL = `
select id, chave, execucao_id, tipo, detalhe, resposta::text, criado_em
from (select * from efeito_ocorrencia where chave = $1 order by id desc limit $2) o order by id`

// last sorts behind all keys.
const last = "\U0010FFFF"

// start returns the sort keys after which a page of the queue begins.
func (q *UncertainQuery) start() (from []any) {
	switch {
	case q.Sort == ByOrder && q.After != nil:
		from = []any{q.After.Order, q.After.Key}
	case q.Sort == ByOrder && q.Backwards:
		from = []any{last, last}
	case q.Sort == ByOrder:
		from = []any{"", ""}
	case q.Sort == ByAmount && q.After != nil:
		from = []any{cmp.Or(q.After.Amount, "0"), q.After.Key}
	case q.Sort == ByAmount && q.Backwards:
		from = []any{"-1", ""}
	case q.Sort == ByAmount:
		from = []any{"Infinity", ""}
	case q.After != nil:
		from = []any{q.After.Version, q.After.Key}
	case q.Backwards:
		from = []any{time.Date(9999, 12, 31, 0, 0, 0, 0, time.UTC), ""}
	default:
		from = []any{time.Time{}, ""}
	}
	return from
}

// Uncertain returns a page of the review queue; with q.Backwards the page before the cursor, nearest first.
func (l *Ledger) Uncertain(ctx context.Context, q UncertainQuery) ([]UncertainEffect, error) {
	limit := q.Limit
	if limit <= 0 {
		limit = 100
	}
	start := q.start()
	page, err := collectPage(ctx, l, q.pageSQL(), scanQueued, q.arguments(pgx.StrictNamedArgs{
		"sweep_age": microseconds(l.SweepAge), "after": start[0], "after_key": start[1], "most": limit, "measure": q.Measure,
	}))
	if err != nil {
		return nil, fmt.Errorf("read the review queue: %w", err)
	}
	return page, nil
}

// UncertainByKey reads one effect of the review queue; found is false if it is not uncertain.
func (l *Ledger) UncertainByKey(ctx context.Context, key string) (e UncertainEffect, found bool, err error) {
	rows, err := collect(ctx, l, uncertainByKeySQL, scanUncertain,
		pgx.StrictNamedArgs{"sweep_age": microseconds(l.SweepAge), "key": key})
	if err != nil || len(rows) == 0 {
		return e, false, wrap(err, "read %s", key)
	}
	return rows[0], true, nil
}

// RefusedByKey is [Ledger.UncertainByKey] for a refused effect that is still wanted.
func (l *Ledger) RefusedByKey(ctx context.Context, key string) (e UncertainEffect, found bool, err error) {
	rows, err := collect(ctx, l, refusedByKeySQL, scanUncertain,
		pgx.StrictNamedArgs{"sweep_age": microseconds(l.SweepAge), "key": key})
	if err != nil || len(rows) == 0 {
		return e, false, wrap(err, "read %s", key)
	}
	rows[0].IsRefused = true
	return rows[0], true, nil
}

func scanUncertain(rows pgx.CollectableRow) (UncertainEffect, error) { return scanAll(rows) }

func scanQueued(rows pgx.CollectableRow) (UncertainEffect, error) {
	var order, amount, answer string
	var isRefused bool
	e, err := scanAll(rows, &order, &amount, &isRefused, &answer)
	e.Order, e.Amount, e.IsRefused, e.Answer = order, amount, isRefused, answer
	return e, err
}

// scanAll reads uncertainColumns and the columns after them.
func scanAll(rows pgx.CollectableRow, more ...any) (UncertainEffect, error) {
	var e UncertainEffect
	var reason, content *string
	var onFailure *OnFailure
	var quarantine float64
	err := rows.Scan(append([]any{
		&e.Key, &e.EventID, &e.Kind, &e.Execution, &reason, &onFailure, &e.Attempts, &e.Version,
		&quarantine, &e.NextLookUp, &e.LookUps, &content,
	}, more...)...)
	e.Reason, e.OnFailure, e.Since = value(reason), value(onFailure), e.Version
	e.QuarantineLeft = time.Duration(quarantine * float64(time.Second))
	if content != nil {
		e.Content = []byte(*content)
	}
	return e, err
}

// UncertainCounts counts the matching effects of the review queue by kind and reason, and ignores q's page. In a queue
// of more than 100,000 it counts the oldest 100,000.
func (l *Ledger) UncertainCounts(ctx context.Context, q UncertainQuery) ([]UncertainCount, error) {
	counts, err := collect(ctx, l, q.countSQL(), func(rows pgx.CollectableRow) (c UncertainCount, err error) {
		return c, rows.Scan(&c.Kind, &c.Reason, &c.IsRefused, &c.Answer, &c.Tenant, &c.Effects, &c.Oldest)
	}, q.arguments(pgx.StrictNamedArgs{"counted": countLimit}))
	return counts, wrap(err, "count the review queue")
}

// Occurrences returns the newest thousand log lines of an effect, oldest first.
func (l *Ledger) Occurrences(ctx context.Context, key string) ([]Occurrence, error) {
	list, err := collect(ctx, l, occurrencesSQL, func(rows pgx.CollectableRow) (o Occurrence, err error) {
		var answer *string
		err = rows.Scan(&o.ID, &o.Key, &o.Execution, &o.Kind, &o.Text, &answer, &o.At)
		if answer != nil {
			o.Answer = []byte(*answer)
		}
		return o, err
	}, key, historyLimit)
	return list, wrap(err, "read the log of %s", key)
}

// wrap adds the action to an error; nil stays nil.
func wrap(err error, format string, args ...any) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf(format+": %w", append(args, err)...)
}
