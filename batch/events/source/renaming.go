package source

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/events/feed/kafka"
	"reprise.dev/reprise/batch/record/logrange"
)

// The id_prefix that a source has at its first event goes before all its ids. One that is set later goes only before
// ids that collide, since the team's consumer goes on recording its effects under the others.

// renamingSetting is the pinned setting that holds an [archive.Renaming], once id_prefix has changed.
const renamingSetting = "renaming"

// pinnedRenaming returns how a source that has events names the next ones.
func (r sourceRow) pinnedRenaming() (renaming archive.Renaming, err error) {
	renaming.OfOffsets = kafka.SparePrefixes(r.Cursor)
	stored := r.PinnedSettings[renamingSetting]
	if stored == "" {
		renaming.Base = r.PinnedSettings["id_prefix"]
		return renaming, nil
	}
	if err := json.Unmarshal([]byte(stored), &renaming); err != nil {
		return renaming, fmt.Errorf("the pinned prefixes: %w", err)
	}
	return renaming, nil
}

// ReadRenamings returns how each source names its events. Without an error, the list is not nil.
func ReadRenamings(ctx context.Context, q db.Querier) ([]archive.Renaming, error) {
	return db.Collect(ctx, q, func(row pgx.CollectableRow) (archive.Renaming, error) {
		var source sourceRow
		if err := row.Scan(&source.PinnedSettings, &source.Cursor); err != nil {
			return archive.Renaming{}, err
		}
		return source.pinnedRenaming()
	}, `select ajustes, marca from fonte`)
}

// collisionsSQL returns the archive's last position, and whether a reject has the id of another source's event.
const collisionsSQL = `
	select (select coalesce(max(posicao), 0) from` + logrange.View + `), exists (
		select from fonte_mensagem reject, lateral (
			select posicao from evento_arquivado where id = reject.evento_id offset 0) event
		where reject.fonte = @source and reject.codigo = @code and reject.documento is not null
			and exists (select from fonte_trecho where fonte <> @source and event.posicao between de and ate))`

// pinNewPrefix adds a changed id_prefix to the session's settings.
func (s *readSession) pinNewPrefix(ctx context.Context, tx pgx.Tx) error {
	prefix := s.config.IDPrefix
	if prefix == s.PinnedSettings["id_prefix"] {
		return nil
	}
	spare := archive.Spare{Prefix: prefix}
	var sharesIDs bool
	args := pgx.StrictNamedArgs{"source": s.Name, "code": value.CodeOtherContent}
	if err := tx.QueryRow(ctx, collisionsSQL, args).Scan(&spare.UpTo, &sharesIDs); err != nil {
		return err
	}
	renaming := s.appender.Renaming
	// Two sources that count alike would collide for ever, so one of them needs the prefix for all its ids.
	if sharesIDs || prefix == "" {
		renaming.Base = prefix
	} else if prefix != renaming.Base {
		renaming.Spares = append(renaming.Spares, spare)
	}
	stored, err := json.Marshal(renaming)
	s.settings[renamingSetting] = string(stored)
	return err
}
