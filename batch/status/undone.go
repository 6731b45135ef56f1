package status

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// undoneWorkSQL finds the open checks that have only found what a consumer leaves undone when it stops: rows and
// effects of events after its last one.
const undoneWorkSQL = `
	select verdict.execucao_id from verificacao verdict
	cross join lateral (select * from reprocessamento where id = verdict.execucao_id limit 1) simulation
	where verdict.vigiada and verdict.estado = 'aberta' and simulation.manipulador = @handler
		and not jsonb_path_exists(verdict.restante,
			'$ ? (@.OtherValue > 0 || @.Unwanted > 0 || @.Failures > 0 || @.Unexplained > 0 || exists(@.Vanished))')
		and (verdict.restante->>'First')::timestamptz >= coalesce(
			(select ocorrido_em from evento_arquivado
				where posicao > (select ultima_posicao from reprocessamento_checkpoint where execucao_id = @consumer)
				order by posicao limit 1),
			(select ocorrido_em + interval '1 microsecond' from ao_vivo_rastro where execucao_id = @consumer and calado))
		-- No row was wrong at its own version, and none has moved further from the right value since.
		and (nullif(verdict.restante->>'Absolute', '')::numeric > nullif(verdict.achado->>'Absolute', '')::numeric) is not true
		and not exists (
			select from reprocessamento_diff
			where execucao_id = verdict.execucao_id and (antes, antes_estado) is distinct from (depois, depois_estado)
				and antes_versao in (depois_versao, (antes_esperado->'Version')::bigint) offset 0)`

// listUnderConsumers lists such checks behind the finding about their consumer, so that one cause counts once. They
// keep their own answers, because a repair can do the consumer's work while it is down. The oldest stands first,
// because a fold has to be repaired in that sequence. The function takes verdicts newest first, and returns the others.
func (r *reader) listUnderConsumers(ctx context.Context, verdicts []record.Verdict) ([]record.Verdict, error) {
	for at := 0; at < len(r.Needs); at++ {
		consumer := r.Needs[at]
		if consumer.Kind != LiveLag {
			continue
		}
		checks, err := db.Collect(ctx, r.from, pgx.RowTo[string], undoneWorkSQL,
			pgx.StrictNamedArgs{"handler": consumer.Subject, "consumer": record.LiveCheckpoint(consumer.Subject)})
		if err != nil {
			return nil, fmt.Errorf("what the live consumer has left undone: %w", err)
		}
		isUndoneWork := func(v record.Verdict) bool {
			return v.Open() && !v.Removed && v.Under == "" && !v.Left.Unfinished && slices.Contains(checks, v.Replay)
		}
		var undone []Finding
		for _, verdict := range slices.Backward(verdicts) {
			if isUndoneWork(verdict) {
				finding := OfVerdict(verdict)
				finding.Follows = true
				undone = append(undone, finding)
			}
		}
		if later := len(undone) - mostChecks; later > 0 {
			undone = append(undone[:mostChecks], Finding{
				Kind: Check, Follows: true, Count: int64(later), Command: "reprise schedule checks",
				What: inBothLanguages("checks of later days: %d", "verificações de dias seguintes: %d", later),
			})
		}
		r.Needs = slices.Insert(r.Needs, at+1, undone...)
		verdicts = slices.DeleteFunc(verdicts, isUndoneWork)
	}
	return verdicts, nil
}
