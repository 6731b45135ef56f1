package past

import (
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// NewLedger returns a ledger for a comparison, which only looks. A ledger checks each policy against its own margin
// and sweep age, so these are chosen to admit whatever the configuration has admitted.
func NewLedger(pool *pgxpool.Pool, rules map[string]replay.Rule, log *slog.Logger) *ledger.Ledger {
	options := ledger.Options{Logger: log, Margin: time.Nanosecond, SweepAge: ledger.DefaultSweepAge}
	for _, rule := range rules {
		options.SweepAge = max(options.SweepAge, 2*rule.CallTimeout)
	}
	return ledger.New(pool, options)
}
