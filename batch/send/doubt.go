package send

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/ledger"
)

// inDoubtSQL finds the effects, by event and kind, that a restore or a seed left in doubt for a range of events.
const inDoubtSQL = `
	select distinct u.n::int - 1
	from unnest($1::text[], $2::text[], $3::boolean[]) with ordinality u(evento_id, efeito, corrige, n),
		lateral (select * from evento_arquivado where id = u.evento_id offset 0) e,
		efeito_duvida d, unnest(d.tipos, d.efeitos) t(tipo, efeito)
	where efeito_duvida_cobre(d, e.ocorrido_em, e.posicao, e.pedido_id)
		and t.tipo in (e.tipo, '') and t.efeito in (u.efeito, '')
		and (d.motivo = 'restaurado' or not u.corrige)` // there were no corrections before there was a ledger

// findDoubts marks the effects that an apply would find uncertain, for a simulation. An effect in a range in doubt may
// have no ledger row until it is reserved.
func (s *Sender) findDoubts(ctx context.Context, w *work) error {
	var ranges bool
	if err := s.Pool.QueryRow(ctx, `select exists (select from efeito_duvida)`).Scan(&ranges); err != nil || !ranges {
		return err
	}
	tasks := w.tasks
	var unknown []int
	var events, kinds []string
	var corrections []bool
	for i := range tasks {
		t := &tasks[i]
		if t.outcome == undecided && t.status.Execution == "" {
			kind := t.effect.Kind
			if t.corrects != nil { // in doubt if the effect that it corrects is
				_, kind, _ = ledger.SplitKey(t.corrects.Of)
			}
			unknown, events = append(unknown, i), append(events, t.effect.EventID)
			kinds, corrections = append(kinds, kind), append(corrections, t.corrects != nil)
		}
	}
	if len(unknown) == 0 {
		return nil
	}
	rows, err := s.Pool.Query(ctx, inDoubtSQL, events, kinds, corrections)
	if err != nil {
		return fmt.Errorf("effects in doubt: %w", err)
	}
	found, err := pgx.CollectRows(rows, pgx.RowTo[int])
	if err != nil {
		return fmt.Errorf("effects in doubt: %w", err)
	}
	for _, n := range found {
		tasks[unknown[n]].outcome = uncertain
		if corrections[n] {
			tasks[unknown[n]].status.Reason = restored
		}
	}
	return nil
}
