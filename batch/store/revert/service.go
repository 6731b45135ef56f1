package revert

import (
	"reprise.dev/reprise/batch/store/internal/base"
	"reprise.dev/reprise/batch/store/lifecycle"
)

// Reverter reverts applies.
type Reverter struct {
	*base.Env
	replays lifecycle.Keeper
}

// New returns the service of a store.
func New(env *base.Env) Reverter { return Reverter{Env: env, replays: lifecycle.New(env)} }
