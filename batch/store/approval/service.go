package approval

import (
	"reprise.dev/reprise/batch/store/internal/base"
	"reprise.dev/reprise/batch/store/lifecycle"
)

// Approver previews and approves simulations.
type Approver struct {
	*base.Env
	replays lifecycle.Keeper
}

// New returns the service of a store.
func New(env *base.Env) Approver { return Approver{Env: env, replays: lifecycle.New(env)} }
