// Package lag has the one rule for results that are not there yet: until when they are the live consumer's lag, and
// from when they are missing. Checks, "reprise verify" and the comparison after a deploy all ask here.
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

// How long something is lag, unless a schedule says otherwise.
const (
	// A checkpoint shows that the consumer has yet to come. It may wait for the morning's sending hours, and the status
	// watches its backlog meanwhile.
	defaultWithCheckpoint = 12 * time.Hour
	// Without a checkpoint a slow consumer looks like a dead one, and nothing else would report it.
	defaultWithoutCheckpoint = time.Hour
	// DefaultOfArchive is how long the archive may lack the event of a row: a little longer than a daily import takes.
	DefaultOfArchive = 26 * time.Hour
)

// Excuse selects the events that the live consumer may still process.
type Excuse struct {
	Now          time.Time
	After        int64     // the position after which they are
	Since        time.Time // the time after which they occurred
	SkipsHistory bool      // the consumer never processes events that were imported as history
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
	// Only Reprise's own consumer has a partition.
	consumerSQL = `
		select clock_timestamp(), live.ultima_posicao, live.atualizado_em,
			exists (select from reprocessamento_particao where execucao_id = $1)
		from (select) always left join reprocessamento_checkpoint live on live.execucao_id = $1`

	// The events that a check saw before $2 were in the archive then, however recent their own time is. $3 is a check
	// that may have ended already.
	overdueSQL = `
		select max(upper(simulation.faixa) - 1)
		from (select execucao_id, julgada_em from verificacao where vigiada
			union all
			select execucao_id, julgada_em from verificacao where execucao_id = $3 and removida_em is null) verdict
		cross join lateral (select * from reprocessamento where id = verdict.execucao_id limit 1) simulation
		where simulation.manipulador = $1 and verdict.julgada_em <= $2`
)

// Read returns what a handler's live consumer is excused for now. limit is how long an event may wait, or 0 for the
// default. check is the id of the check that asks, if one does.
//
// Without a checkpoint, only recent events are lag. With one, all events after it are lag while it moves, and only
// recent ones once it has stood for the limit. In both cases the excuse ends that long after a check first saw an
// event.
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
	if err := q.QueryRow(ctx, overdueSQL, handler, deadline, check).Scan(&overdue); err != nil {
		return x, fmt.Errorf("lag of the live consumer: %w", err)
	}
	if overdue != nil {
		x.After = max(x.After, *overdue)
	}
	return x, nil
}
