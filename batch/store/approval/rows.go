package approval

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/lag"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

// This file warns an approver of rows that need a look. Each statement counts some rows of a replay's diff, apart from
// the keys @without, and returns the first @most of their keys.

const (
	mostNamedKeys = 5
	// If more rows than mostEditedKeys were edited, the figures of a preview include the rest of them.
	mostEditedKeys = 10_000
)

// namedRows is the result of such a statement.
type namedRows struct {
	Count int64
	Keys  []string
}

// nameRows runs such a statement with the time limit of a long transaction, because it reads a whole diff.
func (s Approver) nameRows(ctx context.Context, sql, id string, args ...any) (rows namedRows, err error) {
	err = db.LongTx(ctx, s.Pool, func(tx pgx.Tx) error {
		return tx.QueryRow(ctx, sql, args...).Scan(&rows.Count, &rows.Keys)
	})
	if err != nil {
		return rows, fmt.Errorf("rows of %s that need a look: %w", id, err)
	}
	return rows, nil
}

// unversionedSQL finds the changed rows with version 0. With a source the apply itself makes sure that the archive is
// current.
const unversionedSQL = `
	select count(*), coalesce((array_agg(pedido_id order by pedido_id))[:@most], '{}') from reprocessamento_diff diff
	where execucao_id = @replay and antes_versao = 0 and (antes, antes_estado) is distinct from (depois, depois_estado)
		and (pedido_id = any(@without::text[])) is not true and not exists (select from fonte)
		and not exists (select from evento_arquivado where pedido_id = diff.pedido_id and versao = 0 offset 0)`

// rowlessSQL finds the keys that have no row.
const rowlessSQL = `
	select count(*), coalesce((array_agg(pedido_id order by pedido_id))[:@most], '{}') from reprocessamento_diff
	where execucao_id = @replay and antes_versao is null and (pedido_id = any(@without::text[])) is not true`

// acknowledgedSQL finds the changed rows that a person has acknowledged as they are, and that nobody has overridden.
// It takes whether the handler folds, because an edit then outlasts later events.
const acknowledgedSQL = `
	select count(distinct seen.pedido_id), coalesce((array_agg(distinct seen.pedido_id))[:@most], '{}')
	from reprocessamento simulation
	join verificacao verdict on verdict.estado = 'reconhecida' and verdict.removida_em is null
		and (verdict.restante->>'Wrong')::bigint > 0
	join reprocessamento checked on checked.id = verdict.execucao_id
		and checked.manipulador = simulation.manipulador
	cross join lateral (
		select * from reprocessamento_diff where execucao_id = checked.id and antes_versao is not null
			and (antes, antes_estado) is distinct from (depois, depois_estado) offset 0) seen
	cross join lateral (
		select * from reprocessamento_diff where execucao_id = @replay and pedido_id = seen.pedido_id offset 0) diff
	where simulation.id = @replay and (diff.antes, diff.antes_estado) is distinct from (diff.depois, diff.depois_estado)
		and (diff.antes_versao = seen.antes_versao or %t) and (seen.pedido_id = any(@without::text[])) is not true
		and not exists (` + overridesOfRowSQL + ` and kept.versao >= seen.antes_versao)`

// leftEditedSQL finds the changed rows that an earlier apply has left as edited, and that no apply has written and
// nobody has overridden since. It takes the code of that failure, and whether the handler folds.
const leftEditedSQL = `
	select count(distinct failure.pedido_id), coalesce((array_agg(distinct failure.pedido_id))[:@most], '{}')
	from reprocessamento simulation
	join reprocessamento apply on apply.manipulador = simulation.manipulador and apply.simulacao_id <> @replay
		and apply.estado <> 'concluido'
	cross join lateral (
		select * from reprocessamento_falha
		where execucao_id = apply.id and motivo_msg->>'codigo' = '%s' offset 0) failure
	cross join lateral (
		select * from reprocessamento_diff where execucao_id = @replay and pedido_id = failure.pedido_id offset 0) diff
	where simulation.id = @replay and (diff.antes, diff.antes_estado) is distinct from (diff.depois, diff.depois_estado)
		and (failure.pedido_id = any(@without::text[])) is not true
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
func (s Approver) warnOfRows(ctx context.Context, preview *record.ApprovalPreview) (editedKeys []string, err error) {
	unread, err := archive.UnreadSince(ctx, s.Pool, preview.Simulation.CreatedAt)
	if err != nil {
		return nil, err
	}
	for _, source := range unread {
		if source.HasFailed {
			preview.Warnings = append(preview.Warnings, message.SourceFails(source.Name))
		}
	}
	table, err := s.tableOf(ctx, preview.Simulation)
	if err != nil || table == nil {
		return nil, err
	}
	if err := s.warnOfRejects(ctx, preview, table); err != nil {
		return nil, err
	}
	id := preview.Simulation.ID
	leftOut := preview.LeftOut.Orders
	warn := func(rows namedRows, warning func(int64, []string) message.Message) {
		if rows.Count > 0 {
			preview.Warnings = append(preview.Warnings,
				warning(rows.Count, rows.Keys[:min(len(rows.Keys), mostNamedKeys)]))
		}
	}
	editedArgs := []any{id, mostEditedKeys, leftOut}
	edited, err := s.nameRows(ctx, table.Edited, id, editedArgs...)
	if err != nil {
		return nil, err
	}
	warn(edited, message.KeepsEdited)
	preview.Sheet.Hold(record.HeldBack{Reason: record.HoldEdited, Count: edited.Count})
	preview.Sheet.IsUpperBound = preview.Sheet.IsUpperBound || edited.Count > int64(len(edited.Keys))
	if len(table.Required()) == 0 {
		return edited.Keys, nil
	}
	rowless, err := s.nameRows(ctx, rowlessSQL, id,
		pgx.StrictNamedArgs{"replay": id, "most": mostNamedKeys, "without": slices.Concat(leftOut, edited.Keys)})
	warn(rowless, message.RowsNeeded)
	return edited.Keys, err
}

// askAboutRows asks about the rows that may be right as they are, although no event says so.
func (s Approver) askAboutRows(ctx context.Context, q *questioner) error {
	table, err := s.tableOf(ctx, q.Simulation)
	if err != nil || table == nil {
		return err
	}
	id := q.Simulation.ID
	for _, concern := range []struct {
		name, sql string
		reason    func(int64, []string) message.Message
	}{
		{
			record.AcceptEdit, fmt.Sprintf(leftEditedSQL, message.RowEdited().Code(), table.Folds()),
			message.UndoesEdited,
		},
		{record.AcceptEdit, fmt.Sprintf(acknowledgedSQL, table.Folds()), message.UndoesAcknowledged},
		{record.AcceptUnversioned, unversionedSQL, message.RowsUnversioned},
	} {
		rows, err := s.nameRows(ctx, concern.sql, id,
			pgx.StrictNamedArgs{"replay": id, "most": math.MaxInt32, "without": q.LeftOut.Orders})
		if err != nil {
			return err
		}
		named := rows.Keys[:min(len(rows.Keys), mostNamedKeys)]
		q.askAboutKeys(concern.name, rows.Keys, concern.reason(rows.Count, named))
	}
	return nil
}

// warnOfRejects says beforehand why the apply of a fold will write no row.
func (s Approver) warnOfRejects(ctx context.Context, preview *record.ApprovalPreview, table *state.Table) error {
	if !table.Folds() {
		return nil
	}
	var source string
	err := s.Pool.QueryRow(ctx, "select "+archive.RejectingSourceSQL).Scan(&source)
	if source != "" {
		preview.Warnings = append(preview.Warnings, message.About(
			message.Of(bilingual.New("no row will be written", "nenhuma linha será gravada")),
			message.SourceRejectedAnyKey(source)))
	}
	return err
}

// advancedSQL finds the rows that move from one version to a later one, and the new rows whose event is lag.
const advancedSQL = `
	select count(*), coalesce((array_agg(pedido_id order by pedido_id))[:@most], '{}') from reprocessamento_diff diff
	where execucao_id = @replay and (pedido_id = any(@without::text[])) is not true
		and (antes_versao > 0 and depois_versao > antes_versao or antes_versao is null and exists (
			select from evento_arquivado
			where pedido_id = diff.pedido_id and versao = diff.depois_versao and posicao > @lag_after
				and ocorrido_em > @lag_since offset 0))`

// advancedRows returns the rows that a replay of a fold moves past events, which a team's own consumer then skips.
func (s Approver) advancedRows(ctx context.Context, run record.Replay, without []string) (namedRows, error) {
	handler, err := s.Handlers.Get(run.Handler)
	if err != nil || handler.State() == nil || !handler.State().Fold {
		return namedRows{}, nil //nolint:nilerr // A host without the handler cannot tell, and may still cancel.
	}
	return s.rowsPastConsumer(ctx, run, handler, without)
}

// rowsPastConsumer is [Approver.advancedRows] for any state.
func (s Approver) rowsPastConsumer(ctx context.Context, run record.Replay, handler replay.Handler, without []string) (
	namedRows, error,
) {
	excuse, err := lag.Read(ctx, s.Pool, handler.Name(), 0, "")
	// Reprise's own consumer sends the effects of such events all the same.
	if isOwnConsumer := excuse.SkipsHistory; err != nil || isOwnConsumer {
		return namedRows{}, err
	}
	return s.nameRows(ctx, advancedSQL, run.ID, pgx.StrictNamedArgs{
		"replay": run.ID, "most": mostNamedKeys, "without": without, "lag_after": excuse.After,
		"lag_since": excuse.Since,
	})
}

// PassedConsumer warns of an apply that has ended before it sent all effects, after it moved rows of a fold past their
// events. The message is empty for any other replay.
func (s Approver) PassedConsumer(ctx context.Context, run record.Replay) (message.Message, error) {
	isUnfinished := slices.ContainsFunc(run.Lacks(), message.Unfinished().Equal)
	if run.Mode != record.Apply || !isUnfinished || !record.Sends(run.Rules) {
		return message.Message{}, nil
	}
	advanced, err := s.advancedRows(ctx, run, nil)
	if err != nil || advanced.Count == 0 {
		return message.Message{}, err
	}
	return message.HasPassedConsumer(advanced.Count, advanced.Keys), nil
}

// RevertWarning names the rows that an apply has moved past events. A team's consumer skips those events, and
// does not come back to them after a revert. The message is empty if there are none.
func (s Approver) RevertWarning(ctx context.Context, id string) (message.Message, error) {
	run, err := s.Replay(ctx, id)
	if err != nil || run.Mode != record.Apply {
		return message.Message{}, err
	}
	handler, err := s.Handlers.Get(run.Handler)
	if err != nil {
		return message.Message{}, nil //nolint:nilerr // A host without the handler may still preview a revert.
	}
	advanced, err := s.rowsPastConsumer(ctx, run, handler, nil)
	if err != nil || advanced.Count == 0 {
		return message.Message{}, err
	}
	return message.FallsBehindConsumer(advanced.Count, advanced.Keys), nil
}
