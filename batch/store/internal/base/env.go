package base

import (
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/store/job"
)

// Env is the database and the configuration of a store. The settings are documented at store.Options.
type Env struct {
	*query.Reader
	Pool *pgxpool.Pool
	Jobs job.Inserter

	Handlers        record.Handlers
	Rules           map[string]record.Rule
	Meanings        map[string]record.Meaning
	DefaultThrottle record.Throttle
	FourEyes        bool
	Origin          string
	CodeVersion     string
	Codes           func() map[string]string
}
