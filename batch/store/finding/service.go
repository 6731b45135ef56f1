package finding

import "reprise.dev/reprise/batch/store/internal/base"

// Decider records decisions about findings.
type Decider struct {
	*base.Env
}

// New returns the service of a store.
func New(env *base.Env) Decider { return Decider{Env: env} }
