package runevents

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/schema/bilingual"
)

// failuresOfTenantsSQL has a branch for each index.
const failuresOfTenantsSQL = `
	with untried as (
		select tipo_efeito as kind, inquilino as digest, count(*) as effects from efeito_espera waiting
		where execucao_id = @apply and inquilino is not null
			and (select true from efeito_aplicado where chave = waiting.chave) is null
		group by 1, 2
	), tried as (
		select tipo_efeito as kind, contexto ->> 'tenant' as tenant, reason, count(*) as effects from (
			select *, motivo as reason from efeito_aplicado where estado = 'incerto'
			union all select *, resultado ->> 'motivo' from efeito_aplicado
				where desfecho = 'recusado' and motivo is null
			union all select *, 'nao-enviado' from efeito_aplicado where estado = 'reservado' and livre) failed
		where execucao_id = @apply and contexto ? 'tenant' and reason is not null
		group by 1, 2, 3)
	select tried.*, coalesce(untried.effects, 0) as untried
	from tried left join untried on untried.kind = tried.kind and digest = sha256(convert_to(tenant, 'UTF8'))
	order by tried.effects + coalesce(untried.effects, 0) desc, 1, 2, 3 limit @most`

// showTenants prints the failures of an apply by their tenants, the worst first.
func (r *repairing) showTenants(ctx context.Context, apply record.Replay) error {
	type failure struct {
		Kind, Tenant     string
		Reason           message.Word
		Effects, Untried int64
	}
	failures, err := db.Collect(ctx, r.Pool, pgx.RowToStructByName[failure], failuresOfTenantsSQL,
		pgx.StrictNamedArgs{"apply": apply.ID, "most": counts.ShownTenants})
	if err != nil || len(failures) == 0 {
		return err
	}
	var rows [][]any
	for _, one := range failures {
		rows = append(rows, []any{one.Kind, text.CleanLine(one.Tenant), one.Effects, one.Reason, one.Untried})
	}
	return r.Out.Table([]bilingual.Text{
		{"kind", "tipo"},
		{"tenant", "inquilino"},
		{"effects", "efeitos"},
		{"answer", "resposta"},
		{"untried of the tenant", "não tentados do inquilino"},
	}, rows)
}
