package lifecycle

import "reprise.dev/reprise/batch/store/internal/base"

// Keeper queues replays and changes their states.
type Keeper struct {
	*base.Env
}

// New returns the service of a store.
func New(env *base.Env) Keeper { return Keeper{Env: env} }
