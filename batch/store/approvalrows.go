package store

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/events/archive"
	"reprise.dev/reprise/batch/internal/judge/lag"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
)

// The statements here count some rows of the diff of the replay $1, without the keys $3. They also return the first $2
// of their keys.

const (
	mostNamedKeys  = 5
	mostEditedKeys = 10_000 // beyond these, the figures of a preview include edited rows
)

// namedRows are the result of such a statement.
type namedRows struct {
	Count int64
	Keys  []string
}

func (s *Store) nameRows(ctx context.Context, sql, id string, most int, without []string, more ...any) (
	rows namedRows, err error,
) {
	err = db.LongTx(ctx, s.pool, func(tx pgx.Tx) error {
		return tx.QueryRow(ctx, sql, append([]any{id, most, without}, more...)...).Scan(&rows.Count, &rows.Keys)
	})
	if err != nil {
		return rows, fmt.Errorf("rows of %s that need a look: %w", id, err)
	}
	return rows, nil
}

// unversionedSQL finds the changed rows with version 0. With a source the apply itself makes sure that the archive is
// current.
const unversionedSQL = `
	select count(*), coalesce((array_agg(pedido_id order by pedido_id))[:$2], '{}') from reprocessamento_diff d
	where execucao_id = $1 and antes_versao = 0 and (antes, antes_estado) is distinct from (depois, depois_estado)
		and (pedido_id = any($3::text[])) is not true and not exists (select from fonte)
		and not exists (select from evento_arquivado where pedido_id = d.pedido_id and versao = 0 offset 0)`

// rowlessSQL finds the keys that have no row.
const rowlessSQL = `
	select count(*), coalesce((array_agg(pedido_id order by pedido_id))[:$2], '{}') from reprocessamento_diff
	where execucao_id = $1 and antes_versao is null and (pedido_id = any($3::text[])) is not true`

// acknowledgedSQL finds the changed rows that a person has acknowledged as they are, and that nobody has overridden.
// It takes whether the handler folds, because an edit then outlasts later events.
const acknowledgedSQL = `
	select count(distinct seen.pedido_id), coalesce((array_agg(distinct seen.pedido_id))[:$2], '{}')
	from reprocessamento simulation
	join verificacao verdict on verdict.estado = 'reconhecida' and verdict.removida_em is null
		and (verdict.restante->>'Wrong')::bigint > 0
	join reprocessamento checked on checked.id = verdict.execucao_id
		and checked.manipulador = simulation.manipulador
	cross join lateral (
		select * from reprocessamento_diff where execucao_id = checked.id and antes_versao is not null
			and (antes, antes_estado) is distinct from (depois, depois_estado) offset 0) seen
	cross join lateral (
		select * from reprocessamento_diff where execucao_id = $1 and pedido_id = seen.pedido_id offset 0) diff
	where simulation.id = $1 and (diff.antes, diff.antes_estado) is distinct from (diff.depois, diff.depois_estado)
		and (diff.antes_versao = seen.antes_versao or %t) and (seen.pedido_id = any($3::text[])) is not true
		and not exists (` + overridesOfRowSQL + ` and kept.versao >= seen.antes_versao)`

// leftEditedSQL finds the changed rows that an earlier apply has left as edited, and that no apply has written and
// nobody has overridden since. It takes the code of that failure, and whether the handler folds.
const leftEditedSQL = `
	select count(distinct failure.pedido_id), coalesce((array_agg(distinct failure.pedido_id))[:$2], '{}')
	from reprocessamento simulation
	join reprocessamento apply on apply.manipulador = simulation.manipulador and apply.simulacao_id <> $1
		and apply.estado <> 'concluido'
	cross join lateral (
		select * from reprocessamento_falha
		where execucao_id = apply.id and motivo_msg->>'codigo' = '%s' offset 0) failure
	cross join lateral (
		select * from reprocessamento_diff where execucao_id = $1 and pedido_id = failure.pedido_id offset 0) diff
	where simulation.id = $1 and (diff.antes, diff.antes_estado) is distinct from (diff.depois, diff.depois_estado)
		and (failure.pedido_id = any($3::text[])) is not true
		and (%t or (diff.antes_versao > (
			select versao from evento_arquivado where posicao = failure.posicao)) is not true)
		and not exists (
			select from reprocessamento later, lateral (
				select from reprocessamento_diff
				where execucao_id = later.id and pedido_id = diff.pedido_id offset 0) written
			where later.manipulador = simulation.manipulador and later.modo = 'aplicar' and later.id <> apply.id
				and later.terminado_em > failure.criado_em and later.revertido_em is null)
		and not exists (` + overridesOfRowSQL + ` and decision.vigente_em > apply.criado_em)`

// overridesOfRowSQL selects the overrides in force for the row "diff" of a "simulation".
const overridesOfRowSQL = `
	select from excecao_valor kept join excecao decision on decision.numero = kept.excecao
	where kept.chave = diff.pedido_id and decision.mudanca is null and decision.manipulador = simulation.manipulador
		and decision.vigente_em is not null and decision.suspensa_em is null and kept.valores <> '{}'`

// warnOfRows names the sources that fail, and the rows that may hold what the simulation does not know of. It returns
// the keys of those that were edited since.
func (s *Store) warnOfRows(ctx context.Context, p *replay.ApprovalPreview) (editedKeys []string, err error) {
	unread, err := archive.UnreadSince(ctx, s.pool, p.Simulation.CreatedAt)
	if err != nil {
		return nil, err
	}
	for _, source := range unread {
		if source.HasFailed {
			p.Warnings = append(p.Warnings, message.SourceFails(source.Name))
		}
	}
	table, err := s.tableOf(ctx, p.Simulation)
	if err != nil || table == nil {
		return nil, err
	}
	id, leftOut := p.Simulation.ID, p.LeftOut.Orders
	warn := func(rows namedRows, warning func(int64, []string) message.Message) {
		if rows.Count > 0 {
			p.Warnings = append(p.Warnings, warning(rows.Count, rows.Keys[:min(len(rows.Keys), mostNamedKeys)]))
		}
	}
	edited, err := s.nameRows(ctx, table.Edited, id, mostEditedKeys, leftOut)
	if err != nil {
		return nil, err
	}
	warn(edited, message.KeepsEdited)
	spared := slices.Concat(leftOut, edited.Keys)
	type concern struct {
		sql     string
		warning func(int64, []string) message.Message
	}
	concerns := []concern{
		{fmt.Sprintf(leftEditedSQL, message.RowEdited().Code(), table.Folds()), message.UndoesEdited},
		{fmt.Sprintf(acknowledgedSQL, table.Folds()), message.UndoesAcknowledged},
		{unversionedSQL, message.RowsUnversioned},
	}
	if len(table.Required()) > 0 {
		concerns = append(concerns, concern{rowlessSQL, message.RowsNeeded})
	}
	for _, concern := range concerns {
		rows, err := s.nameRows(ctx, concern.sql, id, mostNamedKeys, spared)
		if err != nil {
			return nil, err
		}
		warn(rows, concern.warning)
	}
	return edited.Keys, nil
}

// advancedSQL finds the rows that move from one version to a later one, and the new rows whose event is lag: it lies
// after the position $4 and the time $5.
const advancedSQL = `
	select count(*), coalesce((array_agg(pedido_id order by pedido_id))[:$2], '{}') from reprocessamento_diff d
	where execucao_id = $1 and (pedido_id = any($3::text[])) is not true
		and (antes_versao > 0 and depois_versao > antes_versao or antes_versao is null and exists (
			select from evento_arquivado
			where pedido_id = d.pedido_id and versao = d.depois_versao and posicao > $4 and ocorrido_em > $5 offset 0))`

// advancedRows returns the rows that a replay of a fold moves past events, which a team's own consumer then skips.
func (s *Store) advancedRows(ctx context.Context, r replay.Replay, without []string) (namedRows, error) {
	h, err := s.handlers.Get(r.Handler)
	if err != nil || h.State() == nil || !h.State().Fold {
		return namedRows{}, nil //nolint:nilerr // A host without the handler cannot tell, and may still cancel.
	}
	return s.rowsPastConsumer(ctx, r, h, without)
}

// rowsPastConsumer is [Store.advancedRows] for any state.
func (s *Store) rowsPastConsumer(ctx context.Context, r replay.Replay, h replay.Handler, without []string) (
	namedRows, error,
) {
	excuse, err := lag.Read(ctx, s.pool, h.Name(), 0, "")
	if isOwnConsumer := excuse.SkipsHistory; err != nil || isOwnConsumer { // It sends their effects all the same.
		return namedRows{}, err
	}
	return s.nameRows(ctx, advancedSQL, r.ID, mostNamedKeys, without, excuse.After, excuse.Since)
}

// PassedConsumer warns of an apply that has ended before it sent all effects, after it moved rows of a fold past their
// events. The message is empty for any other replay.
func (s *Store) PassedConsumer(ctx context.Context, r replay.Replay) (message.Message, error) {
	isUnfinished := slices.ContainsFunc(r.Lacks(), message.Unfinished().Equal)
	if r.Mode != replay.Apply || !isUnfinished || !replay.Sends(r.Rules) {
		return message.Message{}, nil
	}
	advanced, err := s.advancedRows(ctx, r, nil)
	if err != nil || advanced.Count == 0 {
		return message.Message{}, err
	}
	return message.HasPassedConsumer(advanced.Count, advanced.Keys), nil
}

// RevertWarning names the rows that an apply has moved past events. A team's consumer skips those events, and
// does not come back to them after a revert. The message is empty if there are none.
func (s *Store) RevertWarning(ctx context.Context, id string) (message.Message, error) {
	r, err := s.Replay(ctx, id)
	if err != nil || r.Mode != replay.Apply {
		return message.Message{}, err
	}
	h, err := s.handlers.Get(r.Handler)
	if err != nil {
		return message.Message{}, nil //nolint:nilerr // A host without the handler may still preview a revert.
	}
	advanced, err := s.rowsPastConsumer(ctx, r, h, nil)
	if err != nil || advanced.Count == 0 {
		return message.Message{}, err
	}
	return message.FallsBehindConsumer(advanced.Count, advanced.Keys), nil
}
