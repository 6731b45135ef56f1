package recovery

import "reprise.dev/reprise/batch/store/internal/base"

// Recoverer recovers the ledger after a restore.
type Recoverer struct {
	*base.Env
}

// New returns the service of a store.
func New(env *base.Env) Recoverer { return Recoverer{Env: env} }
