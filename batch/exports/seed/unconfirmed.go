package seed

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// Unconfirmed counts the steps of a repair file that an earlier export has recorded as sent, and that the present files
// lack although they cover that time. One of the two exports is then wrong, or filtered.
type Unconfirmed struct {
	EarlierFiles string `json:"earlier_files"`
	Effects      int64  `json:"effects"`
	FirstKey     string `json:"first_key"`
}

// unconfirmedSQL looks only at the exports that can still be taken back. A seed dates each effect by its line.
const unconfirmedSQL = `
	select (select string_agg(source ->> 'arquivo', ', ')
			from jsonb_array_elements(seed.motivo_antes::jsonb -> 'arquivos') source) as earlier_files,
		count(*) as effects, min(entry.chave) as first_key
	from efeito_revisao seed, lateral (
		select found.chave from evento_arquivado event, lateral (
			select * from efeito_aplicado where chave = event.id || ':' || @kind::text offset 0) found
		where event.posicao between @first and @last and found.execucao_id = 'semeadura/' || seed.id
			and found.desfecho = 'aplicado' and found.criado_em between @from and @to
			and not exists (select from semeadura where chave = found.chave)
			and not exists (select from semeadura_reaberta where chave = found.chave) offset 0) entry
	where seed.id = any(semeadura_retiraveis(split_part(@kind::text, '.', 1)))
		and starts_with(seed.motivo_antes, '{"arquivos":[')
	group by seed.id, seed.motivo_antes order by seed.id`

func (o *Options) findUnconfirmed(ctx context.Context, s *stage, report *Report) error {
	if o.Scope == nil || o.Scope.Abilities().TakesSeeds {
		return nil
	}
	for kind, log := range report.Logs {
		found, err := db.Collect(ctx, s.tx, pgx.RowToStructByName[Unconfirmed], unconfirmedSQL, pgx.StrictNamedArgs{
			"kind": record.StoredKind(o.Rules, kind), "first": o.Scope.FirstPos, "last": o.Scope.LastPos,
			"from": log.Account.First, "to": log.Account.Last,
		})
		if err != nil {
			return fmt.Errorf("compare with the earlier exports: %w", err)
		}
		report.Unconfirmed = append(report.Unconfirmed, found...)
	}
	return nil
}
