package stepwise

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/state"
)

const (
	changedSQL = `
		select count(*), count(*) > count(antes_versao) from reprocessamento_diff
		where execucao_id = $1
			and (antes, antes_versao, antes_estado) is distinct from (depois, depois_versao, depois_estado)`

	// The keys $2 could not be restored, and keep their tombstones.
	unburySQL = `
		with anteriores as (
			update estado_apagado set versao = antes_versao, antes_versao = null, execucao_id = null
			where execucao_id = $1 and antes_versao is not null and chave not in (select unnest($2::text[]))
		)
		delete from estado_apagado
		where execucao_id = $1 and antes_versao is null and chave not in (select unnest($2::text[]))`
)

// Revert restores the rows from before an apply. It leaves those that others have changed, added to or referred to
// since, and those that the database refuses. t must be freshly read: its foreign keys decide.
func Revert(ctx context.Context, tx pgx.Tx, t *state.Table, execution string) (reverted, left int64, err error) {
	if err := begin(ctx, tx, t); err != nil {
		return 0, 0, err
	}
	var all int64
	var created bool
	if err := tx.QueryRow(ctx, changedSQL, execution).Scan(&all, &created); err != nil {
		return 0, 0, err
	}
	if table := t.HiddenReferrer(created); table != "" {
		return 0, 0, message.Refuse(message.HiddenReferrer(table), replay.ErrNotAllowed)
	}
	// Only a statement that starts after the rows are locked sees every reference to them.
	lock := cmp.Or(t.LockChildren(t.Revertible), `select count(*) from (`+t.Revertible+`) r`)
	if _, err := tx.Exec(ctx, lock, execution); err != nil {
		return 0, 0, fmt.Errorf("lock the rows of %s: %w", t.Name, err)
	}
	err = attempt(ctx, tx, func() error {
		tag, err := tx.Exec(ctx, t.Revert, execution)
		if err == nil {
			reverted = tag.RowsAffected()
		}
		return err
	})
	if err != nil && !Refused(err) {
		return 0, 0, err
	}
	var stay []string
	if reverted < all {
		var more int64
		if more, stay, err = revertRest(ctx, tx, t, execution); err != nil {
			return 0, 0, err
		}
		reverted += more
	}
	_, err = tx.Exec(ctx, unburySQL, execution, stay)
	return reverted, all - reverted, err
}

// revertRest repeats while that helps: one restored row may free a value or a parent for another.
func revertRest(ctx context.Context, tx pgx.Tx, t *state.Table, execution string) (reverted int64, stay []string,
	err error,
) {
	stay, err = db.Collect(ctx, tx, pgx.RowTo[string], t.Revertible, execution)
	for err == nil && len(stay) > 0 {
		done := map[string]bool{}
		err = bisect(ctx, tx, stay, func(some []string) error {
			keys, err := db.Collect(ctx, tx, pgx.RowTo[string], t.RevertSome, execution, some)
			for _, key := range keys {
				done[key] = true
			}
			return err
		}, func(string, error) error { return nil })
		if len(done) == 0 {
			break
		}
		reverted += int64(len(done))
		stay = slices.DeleteFunc(stay, func(key string) bool { return done[key] })
		slices.Reverse(stay) // a chain may run either way
	}
	return reverted, stay, err
}
