package repairsession

import (
	"context"
	"time"

	"reprise.dev/reprise/tui/text"
)

// recentRestoreSQL finds the last recovery that lost something. After a month, a repair of the lost time is hardly run
// again, and the warning would only teach people to overlook warnings.
const recentRestoreSQL = `
	select max(criado_em) from efeito_revisao where decisao = 'recuperar' and criado_em > now() - interval '30 days'`

// WarnOfForgottenRuns is for a plan that has something to send. --nothing-sent may have been true when the command was
// first typed, and false after a restore has lost that run. The database cannot tell, so it only warns.
func (s *Session) WarnOfForgottenRuns(ctx context.Context) error {
	if !s.NothingSent {
		return nil
	}
	var recoveredAt *time.Time
	if err := s.Pool.QueryRow(ctx, recentRestoreSQL).Scan(&recoveredAt); err != nil || recoveredAt == nil {
		return err
	}
	s.Warn(text.Text{
		"the database was recovered from a backup at %s, and has forgotten what ran after that backup. If this repair " +
			"ran then, --nothing-sent is wrong and repeats what it sent: give the provider's export with --sent FILE",
		"o banco foi recuperado de um backup em %s, e esqueceu o que rodou depois desse backup. Se este reparo rodou " +
			"então, --nothing-sent está errado e repete o que ele enviou: informe a exportação do provedor com --sent ARQUIVO",
	}, *recoveredAt)
	return nil
}
