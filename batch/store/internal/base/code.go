package base

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
)

// codeStandingSQL takes a null @code if this process does not know the digest of its code.
const codeStandingSQL = `
	select coalesce(bool_or(duvidosa) filter (where substituida_em is null), false) as doubted,
		coalesce(bool_or(codigo <> @code) filter (where substituida_em is null), false) as differs,
		coalesce(bool_or(codigo = @code) filter (where substituida_em is not null), false) as was_replaced
	from mudanca where manipulador = @handler`

// CodeStanding says how this process's code of a handler relates to the versions that runners have seen.
type CodeStanding struct {
	// Doubted says that the runners' current version is in doubt.
	Doubted bool
	// Differs says that this process's code is not that version.
	Differs bool
	// WasReplaced says that this process's code was an earlier version.
	WasReplaced bool
}

// ReadCodeStanding compares this process's code of a handler with the versions that runners have seen.
func (e *Env) ReadCodeStanding(ctx context.Context, q db.Querier, handler string) (CodeStanding, error) {
	var code *string
	if e.Codes != nil {
		if digest, isChecked := e.Codes()[handler]; isChecked {
			code = &digest
		}
	}
	return db.One[CodeStanding](ctx, q, codeStandingSQL, pgx.StrictNamedArgs{"handler": handler, "code": code})
}
