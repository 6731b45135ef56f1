// Package lag decides whether an absent result counts as the live consumer's lag or as missing. Checks, "reprise
// verify" and the comparison after a deploy all use this package, so they decide alike. The package stores nothing.
//
// For example, a check at 02:00 finds no mail for an event. The event lies after the consumer's checkpoint, and the
// checkpoint has moved recently. So the mail counts as lag, and the verdict is clean. If the mail is still absent at
// 14:00, it counts as missing, and the verdict opens.
package lag

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// These say how long a missing result counts as lag, unless a schedule sets its own limit.
const (
	// defaultWithCheckpoint applies if the live consumer has a checkpoint, which shows that it has not reached the
	// event yet. The limit is long, because the consumer may be waiting overnight for a provider's sending hours.
	// Meanwhile "reprise status" reports the backlog.
	defaultWithCheckpoint = 12 * time.Hour
	// DefaultWithoutCheckpoint applies if the live consumer has no checkpoint. The limit is short, because a slow
	// consumer then cannot be told from a dead one, and only the missing results would reveal an outage.
	DefaultWithoutCheckpoint = time.Hour
	// DefaultOfArchive applies when a row is ahead of the archive. It is how long to wait for the row's event to be
	// archived. The wait is long enough for a daily import.
	DefaultOfArchive = 26 * time.Hour
)

// Excuse describes which events count as lag. The live consumer may still process them, so their missing results are
// not faults yet.
type Excuse struct {
	Now time.Time
	// After is a position. Only events after it can count as lag.
	After int64
	// Since is a cut-off time. Only events that occurred after it can count as lag.
	Since time.Time
	// SkipsHistory says that the consumer never processes events that were imported as history.
	SkipsHistory bool
}

// Covers reports whether the missing results of an event are lag.
func (x Excuse) Covers(position int64, at time.Time, history bool) bool {
	return position > x.After && at.After(x.Since) && !(history && x.SkipsHistory)
}

// CoversSQL is [Excuse.Covers] for a row with the columns posicao, ocorrido_em and historico. It takes [Excuse.Args].
const CoversSQL = `
	posicao > @lag_after and ocorrido_em > @lag_since and not (historico is true and @lag_skips_history)`

// Args returns the arguments of [CoversSQL].
func (x Excuse) Args() pgx.NamedArgs {
	return pgx.NamedArgs{"lag_after": x.After, "lag_since": x.Since, "lag_skips_history": x.SkipsHistory}
}

const (
	// consumerSQL reads the live consumer's checkpoint, and whether that consumer is "reprise live". It recognizes
	// "reprise live" by its row in the table of partitions, which other live consumers do not have.
	consumerSQL = `
		select clock_timestamp(), live.ultima_posicao, live.atualizado_em,
			exists (select from reprocessamento_particao where execucao_id = $1)
		from (select) always left join reprocessamento_checkpoint live on live.execucao_id = $1`

	// overdueSQL returns the position up to which events have waited too long to count as lag.
	//
	// An event may have waited long even if its timestamp is recent, so the query relies on checks. If a check was
	// first judged by the deadline, its events were already archived by then. The result is the highest position that
	// such a check has covered.
	overdueSQL = `
		select max(upper(simulation.faixa) - 1)
		from (select execucao_id, julgada_em from verificacao where vigiada
			union all
			-- Also include the check that is being judged, even if its verdict is closed.
			select execucao_id, julgada_em from verificacao where execucao_id = @check and removida_em is null) verdict
		cross join lateral (select * from reprocessamento where id = verdict.execucao_id limit 1) simulation
		where simulation.manipulador = @handler and verdict.julgada_em <= @deadline`
)

// Read determines which events now count as lag for a handler's live consumer. The limit is how long an event may wait,
// or 0 for the default. When judging a check, pass its id as check. Otherwise pass "".
//
// Normally all events after the consumer's checkpoint are lag. If the checkpoint has stood still for longer than the
// limit, those events must also be younger than the limit. If the consumer has no checkpoint, the event's age alone
// decides.
//
// Lag also expires. Once a check has seen an event, the event can stay lag for no longer than the limit.
func Read(ctx context.Context, q db.Querier, handler string, limit time.Duration, check string) (x Excuse, err error) {
	var checkpoint, overdue *int64
	var moved *time.Time
	err = q.QueryRow(ctx, consumerSQL, record.LiveCheckpoint(handler)).Scan(&x.Now, &checkpoint, &moved,
		&x.SkipsHistory)
	if err != nil {
		return x, fmt.Errorf("lag of the live consumer: %w", err)
	}
	x.After = math.MinInt64
	deadline := x.Now.Add(-cmp.Or(limit, DefaultWithoutCheckpoint))
	if checkpoint != nil {
		x.After = *checkpoint
		deadline = x.Now.Add(-cmp.Or(limit, defaultWithCheckpoint))
	}
	if moved == nil || !moved.After(deadline) {
		x.Since = deadline
	}
	args := pgx.StrictNamedArgs{"handler": handler, "deadline": deadline, "check": check}
	if err := q.QueryRow(ctx, overdueSQL, args).Scan(&overdue); err != nil {
		return x, fmt.Errorf("lag of the live consumer: %w", err)
	}
	if overdue != nil {
		x.After = max(x.After, *overdue)
	}
	return x, nil
}
