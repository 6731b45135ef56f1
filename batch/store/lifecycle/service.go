package lifecycle

import "reprise.dev/reprise/batch/store/internal/base"

// Service queues replays and changes their states.
type Service struct {
	*base.Env
}

// New returns the service of a store. It has no state of its own, so each call may use a new one.
func New(env *base.Env) Service { return Service{Env: env} }
