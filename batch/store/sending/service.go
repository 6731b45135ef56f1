package sending

import "reprise.dev/reprise/batch/store/internal/base"

// Reviewer records decisions about effects and live consumers.
type Reviewer struct {
	*base.Env
}

// New returns the service of a store.
func New(env *base.Env) Reviewer { return Reviewer{Env: env} }
