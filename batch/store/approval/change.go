package approval

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// A person who simulates by hand has looked at the code. Checks and changes offer their repair unasked.
const doubtSQL = `
	select` + query.IsCheck + ` or` + isOfPresentChange + ` from reprocessamento r where id = @simulation and` +
	query.Doubted

// isOfPresentChange also holds for a simulation of a deploy's present finding that a newer one has replaced.
const isOfPresentChange = ` exists (
	select from mudanca
	where manipulador = r.manipulador and substituida_em is null and 'change-' || numero = split_part(r.id, '.', 1))`

// readDoubt reports whether the code of a simulation's handler is in doubt, and whether its approver has to accept
// that.
func (s Approver) readDoubt(ctx context.Context, id string) (doubted, binds bool, err error) {
	err = s.Pool.QueryRow(ctx, doubtSQL, pgx.StrictNamedArgs{"simulation": id}).Scan(&binds)
	if db.IsNoRows(err) {
		return false, false, nil
	}
	return err == nil, binds, err
}

const acceptedSinceSQL = `
	select 'change-' || m.numero
	from reprocessamento r join mudanca m on m.manipulador = r.manipulador and m.aceito is not null
	where r.id = $1 and not r.reescreve and lower(r.faixa) <= m.aceito_ate and m.aceita_em > r.iniciado_em`

// refuseBeforeAcceptance refuses a simulation that shows repairs which its apply would no longer make.
func (s Approver) refuseBeforeAcceptance(ctx context.Context, id string) error {
	since, err := db.Collect(ctx, s.Pool, pgx.RowTo[string], acceptedSinceSQL, id)
	if err != nil || len(since) == 0 {
		return err
	}
	return bilingual.Errorf(
		"%s was accepted after this simulation, so an apply would do less than it shows; simulate again",
		"%s foi aceita depois desta simulação, e uma aplicação faria menos do que ela mostra; simule de novo",
		since[0]).Because(record.ErrNotAllowed)
}
