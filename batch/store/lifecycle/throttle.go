package lifecycle

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/rows/throttle"
)

// Forgetting grava_apos lets a higher rate act at once.
const setThrottleSQL = `
	update reprocessamento
	set linhas_por_segundo = coalesce(@rows_per_second::bigint, linhas_por_segundo),
		atraso_maximo = coalesce(@max_lag::bigint * interval '1 microsecond', atraso_maximo),
		grava_apos = case when @rows_per_second::bigint <> linhas_por_segundo then null else grava_apos end
	where id = @apply`

// Throttle changes the throttle of an apply, also while it runs or is reverted. A nil limit stays, and 0 lifts one.
func (s Keeper) Throttle(ctx context.Context, id string, rowsPerSecond *int64, maxReplicaLag *time.Duration) (
	record.Replay, error,
) {
	negativeRate := rowsPerSecond != nil && *rowsPerSecond < 0
	negativeLag := maxReplicaLag != nil && *maxReplicaLag < 0
	if negativeRate || negativeLag {
		return record.Replay{}, message.Refuse(message.BadThrottle(), record.ErrUsage)
	}
	var lag *int64
	if maxReplicaLag != nil {
		lag = new(lagInMicroseconds(*maxReplicaLag))
	}
	return s.changeThrottle(ctx, id, setThrottleSQL, pgx.StrictNamedArgs{
		"apply": id, "rows_per_second": rowsPerSecond, "max_lag": lag,
	})
}

const setCallRateSQL = `
	update reprocessamento
	set chamadas_por_segundo = @rate, chama_apos = case when @rate = chamadas_por_segundo then chama_apos end
	where id = @apply`

// ThrottleCalls changes how many requests an apply may make in a second, also while it runs. 0 lifts the limit.
func (s Keeper) ThrottleCalls(ctx context.Context, id string, callsPerSecond int64) (record.Replay, error) {
	if callsPerSecond < 0 {
		return record.Replay{}, message.Refuse(message.BadThrottle(), record.ErrUsage)
	}
	return s.changeThrottle(ctx, id, setCallRateSQL, pgx.StrictNamedArgs{"apply": id, "rate": callsPerSecond})
}

func (s Keeper) changeThrottle(ctx context.Context, id, sql string, args pgx.StrictNamedArgs) (record.Replay, error) {
	anyState := []record.State{
		record.Queued, record.Running, record.Paused, record.Done, record.Partial, record.Failed, record.Cancelled,
	}
	return s.ChangeState(ctx, id, message.Text(id), anyState, func(tx pgx.Tx, r record.Replay) error {
		if r.Mode != record.Apply {
			return message.Refuse(message.ThrottleUnused(), record.ErrUsage)
		}
		_, err := tx.Exec(ctx, sql, args)
		return err
	})
}

// lagInMicroseconds never rounds a lag down to 0, because that would lift the limit.
func lagInMicroseconds(lag time.Duration) int64 {
	if lag > 0 {
		return max(lag.Microseconds(), 1)
	}
	return 0
}

// ReplicasHold returns why an apply with a greatest lag would wait now; it is empty if it would not.
func ReplicasHold(ctx context.Context, pool *pgxpool.Pool, maxReplicaLag time.Duration) (message.Message, error) {
	return throttle.New(pool).Lag(ctx, maxReplicaLag)
}
