package past

import (
	"context"
	"fmt"
	"slices"
	"time"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

const (
	doneSQL      = `select execucao_id, count(*) from efeito_aplicado where estado = 'concluido' group by 1`
	doneSinceSQL = `select execucao_id, count(*) from efeito_concluidos($1::timestamptz) group by 1`
)

// releasedSQL counts, for each execution, the refusals that it met and that a person released afterwards, or a
// restore put in doubt. It also counts the effects that an export has shown as failed since.
const releasedSQL = `
	select o.execucao_id, count(distinct o.chave)
	from (select chave, criado_em from efeito_revisao where decisao = 'reenviar' and (criado_em < $1::timestamptz) is not true
		union all select chave, atualizado_em from efeito_aplicado where estado = 'incerto') r
	join efeito_ocorrencia o using (chave)
	where o.tipo in ('recusado', 'falhou-depois') and o.criado_em < r.criado_em group by 1`

// discardedSQL counts, for each execution, the effects that a person gave up. It may have counted them as registered.
const discardedSQL = `
	select execucao_id, count(*) from efeito_aplicado
	where desfecho = 'descartado' and chave in (
		select chave from efeito_revisao where decisao = 'descartar' and (criado_em < $1::timestamptz) is not true)
	group by 1`

// checkRuns compares the counters of finished applies with their rows in the ledger. A person's later decision moves an
// effect from uncertain to done, or releases a refused one.
// since, unless nil, leaves out the applies that ended before it.
func (v *Verifier) checkRuns(ctx context.Context, since *time.Time) ([]string, error) {
	runs, err := v.Reader.FinishedApplies(ctx)
	runs = slices.DeleteFunc(runs, func(r record.Replay) bool {
		endedBefore := since != nil && r.FinishedAt != nil && r.FinishedAt.Before(*since)
		return endedBefore || r.Summary == nil
	})
	if err != nil || len(runs) == 0 {
		return nil, err
	}
	// No effect is older than its apply, unless the clock was set back. So only the whole ledger proves a fault.
	if since != nil {
		wrong, err := v.compareCounters(ctx, runs, &runs[0].CreatedAt)
		if err != nil || len(wrong) == 0 {
			return nil, err
		}
	}
	return v.compareCounters(ctx, runs, nil)
}

// compareCounters counts the effects and decisions since an instant, or all if that is nil.
func (v *Verifier) compareCounters(ctx context.Context, runs []record.Replay, since *time.Time) ([]string, error) {
	sql, args := doneSQL, []any{}
	if since != nil {
		sql, args = doneSinceSQL, []any{*since}
	}
	done, err := db.Pairs[string, int64](ctx, v.Pool, sql, args...)
	if err != nil {
		return nil, fmt.Errorf("count effects by run: %w", err)
	}
	discarded, err := db.Pairs[string, int64](ctx, v.Pool, discardedSQL, since)
	if err != nil {
		return nil, fmt.Errorf("count discarded effects by run: %w", err)
	}
	released, err := db.Pairs[string, int64](ctx, v.Pool, releasedSQL, since)
	if err != nil {
		return nil, fmt.Errorf("count released effects by run: %w", err)
	}
	var wrong []string
	for _, r := range runs {
		var least, most int64
		for _, c := range r.Summary.Effects {
			least += c.Applied + c.Refused - c.RefusedBefore
			most += c.Applied + c.Refused - c.RefusedBefore + c.Uncertain + c.Pending
		}
		// A canary may have sent effects that the handler no longer returned afterwards, and a person may settle debts.
		most += r.Summary.Unmet.SentBefore + r.Summary.Unmet.Owed
		if n := done[r.ID]; n < least-released[r.ID] || n-discarded[r.ID] > most {
			wrong = append(wrong, fmt.Sprintf("%s counted %d effects (and %d open ones), the ledger holds %d", r.ID,
				least, most-least, n))
		}
		if !r.Summary.Balanced() {
			wrong = append(wrong, fmt.Sprintf("%s: its account of %d events does not add up", r.ID, r.Summary.Read))
		}
	}
	return wrong, nil
}
