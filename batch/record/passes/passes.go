// Package passes records the passes that a system cron starts, and learns from them when the next one is due.
package passes

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
)

// Pass is the newest pass of a database.
type Pass struct {
	Starts []time.Time   // its own, and those of a few passes before it; newest first
	Every  time.Duration // the time between passes; 0: not known yet
	Fires  bool          // it had schedules, and no daemon was up
	Ended  *time.Time    // nil: it is running, or it died
	Error  message.Message
}

// Serves reports whether further passes are expected. One that a person ran to work the queue promises none.
func (p *Pass) Serves() bool { return p != nil && (p.Fires || p.Every > 0) }

// Interval returns the time between passes; a day until it is known.
func (p *Pass) Interval() time.Duration { return cmp.Or(p.Every, 24*time.Hour) }

// Grace returns how late a pass may be. Its maximum covers the night that repeats an hour.
func (p *Pass) Grace() time.Duration { return min(max(p.Interval(), 15*time.Minute), 90*time.Minute) }

// Seen returns when the pass is last known to have worked.
func (p *Pass) Seen() time.Time { return *cmp.Or(p.Ended, &p.Starts[0]) }

// Next returns when the next pass is due. Those that cron started while this one worked were refused.
func (p *Pass) Next() time.Time {
	return p.Starts[0].Add(p.Seen().Sub(p.Starts[0]).Truncate(p.Interval()) + p.Interval())
}

// remembered is the number of starts that rhythm needs.
const remembered = 4

// rhythm returns the time between the newest starts if they are as regular as a machine's, else 0: neither an outage
// nor a pass by hand must change what is expected. Short gaps are more often equal by chance, so it takes one more.
func rhythm(starts []time.Time) time.Duration {
	if len(starts) < remembered-1 {
		return 0
	}
	every, gaps := starts[0].Sub(starts[1]).Round(time.Minute), remembered-1
	if every >= time.Hour {
		gaps--
	}
	if every <= 0 || len(starts) <= gaps {
		return 0
	}
	for i := range gaps {
		if (starts[i].Sub(starts[i+1]) - every).Abs() > max(5*time.Second, every/50) {
			return 0
		}
	}
	return every
}

const (
	lastSQL = `
		select inicios, coalesce(intervalo, interval '0'), dispara, terminada_em, coalesce(erro, ''), erro_msg
		from passada where unica`
	beginSQL = `
		insert into passada (executor, inicios, intervalo, dispara)
		values ($1, $2::timestamptz[], nullif($3::bigint, 0) * interval '1 microsecond', $4::boolean and not exists (
			select from executor where papel = 'run' and visto_em > clock_timestamp() - interval '30 seconds'
				and reprise_atual(esquema)))
		on conflict (unica) do update set executor = excluded.executor, inicios = excluded.inicios,
			intervalo = excluded.intervalo, dispara = excluded.dispara or passada.dispara,
			terminada_em = null, erro = null, erro_msg = null`
	endSQL = `
		update passada set terminada_em = clock_timestamp(), erro = $2::text, erro_msg = $3::jsonb where executor = $1`
	forgetSQL = `with agendas as (delete from passada_agenda) delete from passada`
)

// Last returns the newest pass; nil if there was none.
func Last(ctx context.Context, q db.Querier) (*Pass, error) {
	var p Pass
	var text string
	var coded []byte
	err := q.QueryRow(ctx, lastSQL).Scan(&p.Starts, &p.Every, &p.Fires, &p.Ended, &text, &coded)
	if db.IsNoRows(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("the last pass: %w", err)
	}
	p.Error = message.Read(text, coded)
	return &p, nil
}

// After returns the pass that starts now. last may be nil; every is the configured time between passes, or 0.
func After(last *Pass, now time.Time, every time.Duration) *Pass {
	last = cmp.Or(last, &Pass{})
	starts := append([]time.Time{now}, last.Starts[:min(len(last.Starts), remembered-1)]...)
	return &Pass{Starts: starts, Every: cmp.Or(every, rhythm(starts), last.Every)}
}

// Begin records the start of a host's pass.
func Begin(ctx context.Context, pool *pgxpool.Pool, host string, p *Pass) error {
	_, err := pool.Exec(ctx, beginSQL, pgx.QueryExecModeExec, host, p.Starts, p.Every.Microseconds(), p.Fires)
	if err != nil {
		return fmt.Errorf("record the pass: %w", err)
	}
	return nil
}

// End records the end of a host's pass, unless a newer one has begun. failure may be nil.
func End(ctx context.Context, q db.Querier, host string, failure error) error {
	text, coded := message.Of(failure).Columns()
	if err := db.Exec(ctx, q, endSQL, host, text, coded); err != nil {
		return fmt.Errorf("record the end of the pass: %w", err)
	}
	return nil
}

// FailToStart records why the pass after the newest could not begin. It leaves the times alone, so that the missing
// passes still become overdue.
func FailToStart(ctx context.Context, pool *pgxpool.Pool, failure error) error {
	const failSQL = `update passada set erro = $1::text, erro_msg = $2::jsonb where unica`
	text, coded := message.Of(failure).Columns()
	_, err := pool.Exec(ctx, failSQL, pgx.QueryExecModeExec, text, coded)
	return err
}

// Forget ends the expectation of passes, until the next one: a daemon takes their place.
func Forget(ctx context.Context, pool *pgxpool.Pool) error {
	_, err := pool.Exec(ctx, forgetSQL)
	return err
}
