package query

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/schema/bilingual"
)

// Doubted is the SQL condition that the code of the handler of a replay r is in doubt; see [change.Change.Doubted].
const Doubted = ` exists (
	select from mudanca m where m.manipulador = r.manipulador and m.substituida_em is null and m.duvidosa)`

// IsCheck is the SQL condition that a simulation r belongs to a schedule, or to the finding of a change.
const IsCheck = ` (r.agenda is not null or exists (
	select from mudanca m where m.execucao_id = r.id and m.substituida_em is null))`

const (
	changesSQL = `
		select numero as number, manipulador as handler, codigo as code, estado as state, desde as since,
			vista_em as seen_at, substituida_em as replaced_at, dias as days,
			(select count(*) from mudanca_dia where mudanca = numero and dia < janela_ate) as days_done,
			janela_de as from, janela_ate as to, eventos as events, restante as differences, omitido as omitted,
			versoes as versions, achado as found, duvidosa as doubted, coalesce(execucao_id, '') as simulation,
			coalesce(erro, '') as error, aberta_em as opened_at, aceito_ate as accepted_up_to,
			coalesce(decidida_por, '') as decided_by, decidida_em as decided_at, coalesce(nota, '') as note,
			coalesce(versao, '') as stated_version, dados as data_changed, confiada as trusted,
			case when not duvidosa or erro is not null then '' when concluida_em is null then 'comparing'
				else coalesce(duvida, '') end as doubt_reason,
			(select array_agg(path order by path) from (
				select distinct concat_ws('.', nullif(kind.key, ''), case when name <> all('{"",*,+}') or kind.key = '' then name end)
				from jsonb_each(aceito) kind, jsonb_array_elements_text(kind.value) name) member(path)
		) as accepted_members
		from mudanca`
	currentChangesSQL = changesSQL + ` where substituida_em is null order by manipulador`
	newestChangesSQL  = changesSQL + ` order by numero desc limit $1`
	changeSQL         = changesSQL + `
		where 'change-' || numero = $1 or substituida_em is null and $1 in (manipulador, execucao_id)
		order by manipulador = $1 desc limit 1`
)

func readChanges(ctx context.Context, q db.Querier, sql string, args ...any) ([]change.Change, error) {
	list, err := db.Collect(ctx, q, pgx.RowToStructByName[change.Change], sql, args...)
	for i := 0; i < len(list) && err == nil; i++ {
		err = completeChange(ctx, q, &list[i])
	}
	if err != nil {
		return nil, fmt.Errorf("changes of code: %w", err)
	}
	return list, nil
}

// CurrentChanges reads the newest version of each handler's code that a runner has seen.
func CurrentChanges(ctx context.Context, q db.Querier) ([]change.Change, error) {
	return readChanges(ctx, q, currentChangesSQL)
}

// Changes lists the versions of all handlers, newest first.
func (s *Reader) Changes(ctx context.Context, limit int) ([]change.Change, error) {
	return readChanges(ctx, s.pool, newestChangesSQL, limit)
}

// ReadChange reads a change by its name, or the current one of a handler.
func ReadChange(ctx context.Context, q db.Querier, name string) (change.Change, error) {
	list, err := readChanges(ctx, q, changeSQL, name)
	if err != nil {
		return change.Change{}, err
	}
	if len(list) == 0 {
		return change.Change{}, bilingual.Errorf(
			"%s is neither a change nor a handler with a scheduled check that a runner has seen: %w",
			"%s não é uma mudança, nem um manipulador com verificação agendada que um executor tenha visto: %w",
			name, record.ErrNotFound)
	}
	return list[0], nil
}

// Change is [ReadChange]; a handler may have any of its names.
func (s *Reader) Change(ctx context.Context, name string) (change.Change, error) {
	if h, err := s.handlers.Get(name); err == nil {
		name = h.Name()
	}
	return ReadChange(ctx, s.pool, name)
}

const acceptedSQL = `
	select r.reescreve, max(m.aceita_em)
	from reprocessamento r join mudanca m on m.manipulador = r.manipulador and m.aceito is not null
	where r.id = $1 and lower(r.faixa) <= m.aceito_ate and (m.aceita_em < r.iniciado_em) is not false group by 1`

// Accepted says what a replay does to the results from before an accepted change. The
// message is empty if it has none of those events.
func (s *Reader) Accepted(ctx context.Context, id string) (message.Message, error) {
	var rewrites bool
	var at time.Time
	switch err := s.pool.QueryRow(ctx, acceptedSQL, id).Scan(&rewrites, &at); {
	case db.IsNoRows(err):
		return message.Message{}, nil
	case err != nil:
		return message.Message{}, fmt.Errorf("accepted changes under %s: %w", id, err)
	case rewrites:
		return message.RewritesAccepted(at), nil
	}
	return message.KeepsAccepted(at), nil
}
