package purge

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record/logrange"
)

// An erasure finds a key's effects through its archived events. A team's own consumer records effects before their
// events are pulled or imported, and nothing tells whose those are. So an erasure is not whole while there are any.
//
// A consumer that keeps working always has some. But once a key was erased, only the effects from before that moment
// can be its own, unless it has had events since. So a second erasure is whole when the archive has caught up that far.

// cutoffSQL returns the time before which the effects of the keys were recorded. The note of an erasure has its keys.
const cutoffSQL = `
	select max(coalesce((
		select min(criado_em) from efeito_revisao
		where chave = 'expurgo' and decisao = 'expurgar' and strpos(nota, asked.in_note) > 0
			and criado_em > (select max(ocorrido_em) from evento_arquivado where pedido_id = asked.key)), @now))
	from unnest(@keys::text[], @in_notes::text[]) asked(key, in_note)`

// reachSQL returns the time up to which the archive goes, and whether sources vouch for that. A repair's planned
// rows have the time of their plan, which says nothing of the team's events.
const reachSQL = `
	select coalesce((select min(coalesce(em_dia_em, '1970-01-01Z')) from fonte),
		(select max(ocorrido_em) from` + logrange.View + `where ocorrido_em <= now()), '1970-01-01Z'),
		exists (select from fonte)`

// unarchivedSQL counts the effects with data whose events are missing, before and after the cutoff. Each branch has an
// index, so it reads only the effects since the archive's reach. A replay had its events from the archive, so if those
// are missing they were deleted, and no pull brings them.
const unarchivedSQL = `
	with recent as (
		select effect.* from efeito_grupos() kind, lateral (
			select evento_id, execucao_id, criado_em, conteudo, resultado from efeito_aplicado
			where starts_with(estado, 'concluido') and tipo_efeito = kind.tipo_efeito and expurgo = kind.expurgo
				and atualizado_em >= @reach offset 0) effect
		union all
		select evento_id, execucao_id, criado_em, conteudo, resultado from efeito_aplicado
		where estado = 'reservado' and atualizado_em >= @reach
		union all
		select evento_id, execucao_id, criado_em, conteudo, resultado from efeito_aplicado
		where estado = 'incerto' and atualizado_em >= @reach)
	select count(*) filter (where criado_em < @cutoff), count(*) filter (where criado_em between @cutoff and @now)
	from recent
	where (conteudo <> expurgo_marca() or resultado <> expurgo_marca())
		and not exists (select from evento_arquivado where id = evento_id offset 0)
		and not exists (select from reprocessamento where id = execucao_id offset 0)`

// countUnarchived returns how many effects may belong to the keys although their events are not archived. It also
// counts those that can be theirs only if a key has had events since an earlier erasure.
func (e Erasure) countUnarchived(ctx context.Context, q db.Querier) (mayBeTheirs, newer int64, err error) {
	if len(e.Keys) == 0 {
		return 0, 0, nil
	}
	inNotes := make([]string, len(e.Keys))
	for i, key := range e.Keys {
		quoted, _ := json.Marshal(key) // A string always has a JSON form.
		inNotes[i] = string(quoted)
	}
	now := e.Began
	if now.IsZero() {
		err = q.QueryRow(ctx, `select now()`).Scan(&now)
	}
	var cutoff, reach time.Time
	var hasSources bool
	if err == nil {
		err = q.QueryRow(ctx, cutoffSQL, pgx.StrictNamedArgs{"keys": e.Keys, "in_notes": inNotes, "now": now}).Scan(&cutoff)
	}
	if err == nil {
		err = q.QueryRow(ctx, reachSQL).Scan(&reach, &hasSources)
	}
	// A source that has not got as far as the first erasure may still have older events of the keys, and a consumer
	// that lags may have recorded their effects since.
	if hasSources && reach.Before(cutoff) {
		cutoff = now
	}
	if err == nil {
		args := pgx.StrictNamedArgs{"reach": reach, "cutoff": cutoff, "now": now}
		err = q.QueryRow(ctx, unarchivedSQL, args).Scan(&mayBeTheirs, &newer)
	}
	if err != nil {
		return 0, 0, fmt.Errorf("count the effects without an archived event: %w", err)
	}
	return mayBeTheirs, newer, nil
}
