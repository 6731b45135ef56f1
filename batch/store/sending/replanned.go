package sending

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/bilingual"
)

// replannedStepSQL compares a refused step of a repair file with its planned rows, under the values that reviewers have
// set. It leaves out the rows of a group for which the step's "when" is not true.
const replannedStepSQL = `
	select exists (
		select from efeito_aplicado entry
			join evento_arquivado event on event.id = entry.evento_id and event.posicao < 0
			join reparo on nome = split_part(entry.tipo_efeito, '.', 1),
			nullif(significado ->> ('handlers.' || entry.tipo_efeito || '.when'), '') condition,
			lateral (
				select coalesce(jsonb_agg(cells), '[]')
				from jsonb_array_elements(coalesce(payload -> 'members', jsonb_build_array(payload))) planned,
					lateral (select (planned -> 'values') || coalesce(payload -> 'set' -> '', '{}')
						|| coalesce(payload -> 'set' -> (planned -> 'values' ->> 'id'), '{}')) mended(cells)
				where condition is null or cells -> condition = 'true') today(rows),
			lateral (select case when payload ? 'per' then conteudo -> 'rows' else jsonb_build_array(conteudo) end) sent(rows)
		where entry.chave = @key and entry.desfecho = 'recusado' and not payload ? 'done'
			and not (sent.rows @> today.rows and jsonb_array_length(sent.rows) = jsonb_array_length(today.rows)))`

// refuseReplannedStep keeps a confirmation from vouching for values that never left. A refused first step has not
// begun, so a later plan may have given its row others, and sums and later steps would go by those.
func refuseReplannedStep(ctx context.Context, tx pgx.Tx, decision ledger.Decision) error {
	event, _, _ := ledger.SplitKey(decision.Key)
	if mayBeOfRepair := strings.Contains(event, "/"); decision.Verdict != ledger.Confirm || !mayBeOfRepair {
		return nil
	}
	var isReplanned bool
	args := pgx.StrictNamedArgs{"key": canonical.Text(decision.Key)}
	if err := tx.QueryRow(ctx, replannedStepSQL, args).Scan(&isReplanned); err != nil {
		return fmt.Errorf("compare %s with its plan: %w", decision.Key, err)
	}
	if !isReplanned {
		return nil
	}
	return bilingual.Errorf(
		"%s was refused with other values than its plan has now: plan it with those values again before you confirm it, or discard it",
		"%s foi recusado com outros valores que os do plano atual: planeje-o de novo com aqueles valores antes de confirmar, ou descarte-o",
		decision.Key).Because(record.ErrNotAllowed)
}
