// Package lag has the one rule for results that are not there yet: until when they are the live consumer's lag, and
// from when they are missing. Checks, "reprise verify" and the comparison after a deploy all ask here. The package
// stores nothing.
//
// For example, a check at 02:00 finds no mail for an event that lies after the consumer's checkpoint, and that
// checkpoint has moved recently. The mail is lag, and the verdict is clean. If the mail is still not there at 14:00, it
// is missing, and the verdict opens.
package lag

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
)

// These say how long a missing result counts as lag, unless a schedule sets its own limit.
const (
	// defaultWithCheckpoint applies if the live consumer has a checkpoint, which shows that it has not reached the
	// event yet. The limit is long, because the consumer may be waiting overnight for a provider's sending hours.
	// Meanwhile "reprise status" reports the backlog.
	defaultWithCheckpoint = 12 * time.Hour
	// defaultWithoutCheckpoint applies if the live consumer has no checkpoint. The limit is short, because a slow
	// consumer then cannot be told from a dead one, and only the missing results would reveal an outage.
	defaultWithoutCheckpoint = time.Hour
	// DefaultOfArchive is how long to wait for an event to reach the archive when a row already has that event's
	// version. It is long enough for an archive that is filled by a daily import.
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

	// overdueSQL finds the checks that were first judged at or before the given deadline, and returns the highest
	// position that their simulations covered. The events up to that position were already in the archive at the
	// deadline. So they have waited too long to count as lag, even if their own timestamps are recent.
	overdueSQL = `
		select max(upper(simulation.faixa) - 1)
		from (select execucao_id, julgada_em from verificacao where vigiada
			union all
			-- The positions of the check that is being judged are included, even if its verdict is closed.
			select execucao_id, julgada_em from verificacao where execucao_id = @check and removida_em is null) verdict
		cross join lateral (select * from reprocessamento where id = verdict.execucao_id limit 1) simulation
		where simulation.manipulador = @handler and verdict.julgada_em <= @deadline`
)

// Read determines which events now count as the lag of a handler's live consumer. The limit is how long an event may
// wait, or 0 for the default. The argument check is the id of the check that is being judged, or "" if there is none.
//
// If the consumer has no checkpoint, only events younger than the limit are lag. If its checkpoint has moved within the
// limit, all events after the checkpoint are lag. If the checkpoint has stood still for longer, an event must be both
// after it and younger than the limit. In every case, an event stops being lag once the limit has passed since a check
// first saw it.
func Read(ctx context.Context, q db.Querier, handler string, limit time.Duration, check string) (x Excuse, err error) {
	var checkpoint, overdue *int64
	var moved *time.Time
	err = q.QueryRow(ctx, consumerSQL, replay.LiveCheckpoint(handler)).Scan(&x.Now, &checkpoint, &moved,
		&x.SkipsHistory)
	if err != nil {
		return x, fmt.Errorf("lag of the live consumer: %w", err)
	}
	x.After = math.MinInt64
	deadline := x.Now.Add(-cmp.Or(limit, defaultWithoutCheckpoint))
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
