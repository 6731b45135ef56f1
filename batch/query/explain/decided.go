package explain

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record/change"
)

const acceptedSQL = `
	select decision.mudanca, decision.decidida_por, decision.decidida_em, kept.versao, kept.valores
	from excecao_valor kept join excecao decision on decision.numero = kept.excecao
	where kept.chave = $1 and decision.mudanca is not null and kept.regravado_por is null order by decision.numero`

// decisions reads what people decided about the order's rows.
func (r *reader) decisions(ctx context.Context) (err error) {
	r.decided, err = db.Collect(ctx, r.tx, func(row pgx.CollectableRow) (message.Message, error) {
		var c change.Change
		kept := change.OverriddenRow{Key: r.ID}
		if err := row.Scan(&c.Number, &c.DecidedBy, &c.SeenAt, &kept.Version, &kept.Values); err != nil {
			return message.Message{}, err
		}
		return message.WasAccepted(c.Name(), c.DecidedBy, c.SeenAt, kept.Message()), nil
	}, acceptedSQL, r.ID)
	if err != nil {
		return err
	}
	overrides, err := query.OverridesOf(ctx, r.tx, r.ID)
	for _, o := range overrides {
		r.Overrides = append(r.Overrides, o)
		r.decided = append(r.decided, message.WasOverridden(o.Name(), o.DecidedBy, o.DecidedAt, o.Note,
			o.Rows[0].Message()))
		if o.LiftedAt != nil {
			r.decided = append(r.decided, message.OverrideLifted(o.Name(), o.LiftedBy, *o.LiftedAt))
		} else if o.AwaitsApproval() {
			r.decided = append(r.decided, message.OverrideAwaits(o.Name(), o.DecidedBy))
		}
	}
	return err
}
