package throttle

import (
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/message"
)

// A call writes no row of the team's, so no replica holds it.
const (
	callLimitsSQL = `
		select chamadas_por_segundo as rate, interval '0' as most_lag, clock_timestamp() as now,
			greatest(chama_apos - clock_timestamp(), '0') as wait
		from reprocessamento where id = $1`
	chargeCallsSQL = `
		update reprocessamento
		set chama_apos = greatest(chama_apos, $2) + $3::bigint * interval '1 second' / chamadas_por_segundo
		where id = $1 and chamadas_por_segundo > 0`
)

// OfCalls returns a gate that counts requests to providers, each as one row.
func OfCalls(pool *pgxpool.Pool) *Gate {
	return &Gate{pool: pool, meter: meter{callLimitsSQL, chargeCallsSQL, message.CallRateUsedUp}}
}
