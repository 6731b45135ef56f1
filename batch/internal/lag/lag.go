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
	// A checkpoint shows that the consumer has not reached the event yet. It may be waiting for the morning's sending
	// hours, and "reprise status" reports its backlog meanwhile.
	defaultWithCheckpoint = 12 * time.Hour
	// Without a checkpoint a slow consumer looks like a dead one, and nothing else would report it.
	defaultWithoutCheckpoint = time.Hour
	// DefaultOfArchive is how long a row may have a version whose event the archive lacks. It allows for a daily
	// import.
	DefaultOfArchive = 26 * time.Hour
)

// Excuse selects the events that the live consumer may still process.
type Excuse struct {
	Now time.Time
	// After excludes the events up to this position.
	After int64
	// Since excludes the events that occurred up to this time.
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
	// consumerSQL reads the live checkpoint, and whether it belongs to "reprise live". Only that consumer has a
	// partition.
	consumerSQL = `
		select clock_timestamp(), live.ultima_posicao, live.atualizado_em,
			exists (select from reprocessamento_particao where execucao_id = $1)
		from (select) always left join reprocessamento_checkpoint live on live.execucao_id = $1`

	// overdueSQL returns the last position that a check had already seen longer ago than lag is tolerated. The events
	// up to there are no longer lag, however recent their own times are.
	overdueSQL = `
		select max(upper(simulation.faixa) - 1)
		from (select execucao_id, julgada_em from verificacao where vigiada
			union all
			-- The positions of the check that is being judged are included, even if its verdict is closed.
			select execucao_id, julgada_em from verificacao where execucao_id = @check and removida_em is null) verdict
		cross join lateral (select * from reprocessamento where id = verdict.execucao_id limit 1) simulation
		where simulation.manipulador = @handler and verdict.julgada_em <= @deadline`
)

// Read returns the events that count as the lag of a handler's live consumer now. The limit is how long an event may
// wait, or 0 for the default. The argument check is the id of the check that asks, if one does.
//
// Without a checkpoint, only recent events are lag. With a checkpoint, all events after it are lag while it moves, and
// only recent ones once it has stood still for the limit. In both cases an event stops being lag when the limit has
// passed since a check first saw it.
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
