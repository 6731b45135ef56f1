package slots

import (
	"reprise.dev/reprise/batch/store/internal/base"
	"reprise.dev/reprise/batch/store/lifecycle"
)

// Service runs the tasks of schedules.
type Service struct {
	*base.Env
	replays lifecycle.Service
}

// New returns the service of a store. It has no state of its own, so each call may use a new one.
func New(env *base.Env) Service { return Service{Env: env, replays: lifecycle.New(env)} }
