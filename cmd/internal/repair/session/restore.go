package session

import (
	"context"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// recentRecoverySQL finds the last recovery that lost something. After a month, a repair of the lost time is hardly run
// again, and the warning would only teach people to overlook warnings.
const recentRecoverySQL = `
	select max(criado_em) from efeito_revisao where decisao = 'recuperar' and criado_em > now() - interval '30 days'`

// ForgottenRuns is the warning that a restore may have lost an earlier run. Its arguments are the time of
// [Session.RecoveryAgainstNothingSent], and the kinds or steps that may be repeated.
var ForgottenRuns = bilingual.Text{
	`"reprise recover" ran at %s, so the database has forgotten what ran after its backup. If this repair ran then, ` +
		"--nothing-sent is wrong and repeats %s. In that case give the provider's export with --sent FILE, as " +
		`the manual tells ("Restore" in cmd/manual/operation.md)`,
	`"reprise recover" rodou em %s, por isso o banco esqueceu o que rodou depois do backup. Se este reparo rodou ` +
		"então, --nothing-sent está errado e repete %s. Nesse caso informe a exportação do provedor com --sent " +
		`ARQUIVO, como o manual explica ("Restore" em cmd/manual/operation.md)`,
}

// RecoveryAgainstNothingSent returns the time of a recovery that may have made --nothing-sent wrong, or nil. The flag
// may have been true when the command was first typed, and false after a restore has lost that run.
func (s *Session) RecoveryAgainstNothingSent(ctx context.Context) (recoveredAt *time.Time, err error) {
	if !s.NothingSent {
		return nil, nil
	}
	err = s.Pool.QueryRow(ctx, recentRecoverySQL).Scan(&recoveredAt)
	return recoveredAt, err
}
