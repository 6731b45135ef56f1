package write

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
)

// A row may hold events that the archive lacks. If it has a later version, the guard of the write keeps it. If its
// version is that of no archived event, such as the 0 of a new column, nothing shows what it holds.

// sourceGaps say why the archive may lack events of a key.
type sourceGaps struct {
	// unread names a source that could not be read, and may have events of any key.
	unread string
	// rejected names, by key, a source that has a rejected message of that key. The empty key stands for an unknown
	// one.
	rejected map[string]string
}

const rejectedKeysSQL = `
	select coalesce(pedido_id, ''), min(fonte) from fonte_mensagem where documento is not null group by 1`

func readSourceGaps(ctx context.Context, q db.Querier, apply string) (gaps sourceGaps, err error) {
	unread, err := archive.UnreadBeforeWrite(ctx, q, apply)
	if err != nil {
		return gaps, err
	}
	if len(unread) > 0 {
		gaps.unread = unread[0].Name
	}
	gaps.rejected, err = db.Pairs[string, string](ctx, q, rejectedKeysSQL)
	return gaps, err
}

// leaveFoldsWithGaps fails all keys of a fold while a source has rejected a message of an unknown key. Their states may
// be computed from a part of their events.
func (t *writerTurn) leaveFoldsWithGaps(batch *keyBatch) {
	if source := t.gaps.rejected[""]; source != "" && t.target.Table.Folds() {
		for _, final := range batch.pendingStates() {
			final.Fate = projection.Poison
			final.Reason = message.SourceRejectedAnyKey(source)
		}
	}
}

// unarchivedSQL returns those keys whose given version is that of no archived event.
const unarchivedSQL = `
	select u.pedido_id, true from unnest($1::text[], $2::bigint[]) u(pedido_id, versao)
	where not exists (select from evento_arquivado where pedido_id = u.pedido_id and versao = u.versao offset 0)`

// leaveUnaccounted fails the keys of a batch whose rows may hold events that are still in a source.
func (t *writerTurn) leaveUnaccounted(ctx context.Context, tx pgx.Tx, batch *keyBatch) error {
	if t.gaps.unread == "" {
		return nil
	}
	var suspects []string
	for _, final := range batch.pendingStates() {
		suspects = append(suspects, final.Order)
	}
	rowVersions, err := readVersions(ctx, tx, t.target.Table, suspects)
	if err != nil || len(rowVersions) == 0 {
		return err
	}
	unarchived, err := db.Pairs[string, bool](ctx, tx, unarchivedSQL, suspects, versionsOf(suspects, rowVersions))
	if err != nil {
		return fmt.Errorf("rows that may hold more than the archive: %w", err)
	}
	for _, event := range batch.pendingStates() {
		if !unarchived[event.Order] {
			continue
		}
		if version, hasRow := rowVersions[event.Order]; !hasRow || version > event.Version {
			continue
		}
		event.Fate = projection.Poison
		event.Reason = message.SourceUnread(t.gaps.unread)
	}
	return nil
}

// unrepairedKeysSQL finds the keys that an apply was to repair, and that no apply has repaired yet.
const unrepairedKeysSQL = `
	with repairs as materialized (
		-- Applies of several days may run side by side, and each folds the whole past of a key. So the write of another
		-- one is as good as this apply's own, if it has the same code and configuration.
		select other.id from reprocessamento apply
		join reprocessamento other on other.manipulador = apply.manipulador and other.modo = 'aplicar'
		where apply.id = @apply and other.significado is not distinct from apply.significado
			and other.revertido_em is null and (other.terminado_em < apply.criado_em) is not true)
	select key, true from unnest(@keys::text[], @versions::bigint[]) folded(key, version)
	-- The simulation has shown a change of the row's values.
	where exists (
			select from reprocessamento_diff
			where execucao_id = (select simulacao_id from reprocessamento where id = @apply) and pedido_id = key
				and (antes, antes_estado) is distinct from (depois, depois_estado) offset 0)
		-- This apply has not written the row in an earlier pass, and no other has folded it further.
		and not exists (
			select from reprocessamento_diff
			where execucao_id = any(array(select id from repairs)) and pedido_id = key
				and (execucao_id = @apply or depois_versao > folded.version) offset 0)`

// failOutrun fails the keys of a fold that were to be repaired, and whose rows have moved on beyond the folded events.
// The consumer has built on the wrong value, so the later version repairs nothing.
func (t *writerTurn) failOutrun(ctx context.Context, tx pgx.Tx, batch *keyBatch) error {
	var newer []string
	var foldedVersions []int64
	for _, event := range batch.states {
		if event != nil && event.Fate == projection.Newer {
			newer = append(newer, event.Order)
			foldedVersions = append(foldedVersions, event.Version)
		}
	}
	if len(newer) == 0 || !t.target.Table.Folds() {
		return nil
	}
	outrun, err := db.Pairs[string, bool](ctx, tx, unrepairedKeysSQL,
		pgx.StrictNamedArgs{"apply": t.target.Execution, "keys": newer, "versions": foldedVersions})
	if err != nil {
		return fmt.Errorf("rows that have moved on: %w", err)
	}
	versions, err := readVersions(ctx, tx, t.target.Table, slices.Collect(maps.Keys(outrun)))
	if err != nil {
		return err
	}
	for _, event := range batch.states {
		// A row that is marked as deleted needs no repair.
		if event != nil && outrun[event.Order] && versions[event.Order] != state.MarkedVersion {
			event.Fate = projection.Poison
			event.Reason = message.RowOutran()
		}
	}
	return nil
}
