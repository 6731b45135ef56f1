package runfile

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/schema/bilingual"
)

// shortenLeasesSQL ends the leases of a step's open calls once their time-out has passed. It takes only a reservation
// that was made under the provider's promise to deduplicate. It leaves the quarantine as it is, so a person still
// cannot resend while the call may be alive.
const shortenLeasesSQL = `
	update efeito_aplicado set reservada_ate = tentativa_em + @call_microseconds::bigint * interval '1 microsecond'
	where estado = 'reservado' and not livre and tipo_efeito = @kind and ao_falhar = 'liberar' and dono is not null
		and reservada_ate > tentativa_em + @call_microseconds::bigint * interval '1 microsecond'`

// shortenLeases lets the calls that a crash has left open be repeated once their time-out has passed. That is safe only
// at a provider which tells a repeat that the first request still runs, so any other step keeps its whole lease.
func (r *fileRun) shortenLeases(ctx context.Context, apply record.Replay) error {
	if !r.session.Role.Sends || session.IsInUse(apply) {
		return nil
	}
	for _, step := range r.file.AllSteps() {
		if !step.Provider.Contract().AnswersKeysInUse {
			continue
		}
		call := step.Provider.Timeout + r.session.Config.Ledger.Margin
		_, err := r.session.Pool.Exec(ctx, shortenLeasesSQL,
			pgx.StrictNamedArgs{"kind": step.Kind, "call_microseconds": call.Microseconds()})
		if err != nil {
			return bilingual.Errorf("shorten the leases of %s: %w", "encurtar as reservas de %s: %w", step.Kind, err)
		}
	}
	return nil
}
