package slots

import (
	"reprise.dev/reprise/batch/store/internal/base"
	"reprise.dev/reprise/batch/store/lifecycle"
)

// Scheduler runs the tasks of schedules.
type Scheduler struct {
	*base.Env
	replays lifecycle.Keeper
}

// New returns the service of a store.
func New(env *base.Env) Scheduler { return Scheduler{Env: env, replays: lifecycle.New(env)} }
