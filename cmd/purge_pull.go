package cmd

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/source"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/bilingual"
)

// An erasure waits this long for a runner that follows a source, and looks this often.
const (
	followerPatience = 5 * time.Second
	followerPoll     = 100 * time.Millisecond
)

const unreadSourcesSQL = `select nome from fonte where (em_dia_em >= $1) is not true`

// catchUpToErase has the sources read up to now, so that an erasure finds the effects of the newest events. It returns
// that instant. A source that cannot be read stops nothing, because the erasure then says what it has not reached. One
// that was never pulled is left alone, because its first pull pins its settings.
func catchUpToErase(a *app.App, cmd *cobra.Command) (began time.Time, err error) {
	ctx := cmd.Context()
	if err := a.Pool.QueryRow(ctx, `select now()`).Scan(&began); err != nil {
		return began, err
	}
	unread, err := db.Collect(ctx, a.Pool, pgx.RowTo[string], unreadSourcesSQL, began)
	if err != nil || len(unread) == 0 {
		return began, err
	}
	isRead := func(s *source.Source) bool { return !slices.Contains(unread, s.Name) }
	pulled := slices.DeleteFunc(a.Config.OpenSources(a.Pool, a.Log), isRead)
	var followed []string
	_, failures := service.PullAll(cmd.Context(), a, pulled, (*source.Source).Pull)
	for i, failure := range failures {
		if errors.Is(failure, replay.ErrHeld) {
			followed = append(followed, pulled[i].Name)
		} else if failure != nil {
			a.Tell(failure)
		}
	}
	for deadline := time.Now().Add(followerPatience); len(followed) > 0 && time.Now().Before(deadline); {
		sleep.For(ctx, followerPoll)
		unread, err = db.Collect(ctx, a.Pool, pgx.RowTo[string], unreadSourcesSQL, began)
		if err != nil {
			return began, err
		}
		followed = slices.DeleteFunc(followed, func(name string) bool { return !slices.Contains(unread, name) })
	}
	return began, ctx.Err()
}

// effectsInGapsSQL reads the whole ledger, and so it does that only if no source shows how far the archive is complete.
const effectsInGapsSQL = `
	select count(*) from efeito_aplicado
	where not exists (select from fonte) and (conteudo <> expurgo_marca() or resultado <> expurgo_marca())
		and not exists (select from evento_arquivado where id = evento_id)`

// warnOfGapsInArchive tells of effects that no erasure can reach, beyond those that it has counted itself. It only
// warns, because a team may never archive some of its events.
func warnOfGapsInArchive(ctx context.Context, a *app.App, counted int64) {
	var found int64
	err := db.LongTx(ctx, a.Pool, func(tx pgx.Tx) error { return tx.QueryRow(ctx, effectsInGapsSQL).Scan(&found) })
	if err != nil {
		a.Tell(err)
	} else if found > counted {
		a.Tell(bilingual.Errorf(
			"older effects without an archived event: %d. An erasure cannot tell whose they are. If any may be of "+
				"these keys, import its event, and erase again",
			"efeitos mais antigos sem evento arquivado: %d. Não há como saber de quem são. Se algum pode ser destas "+
				"chaves, importe o evento dele, e apague de novo", found-counted))
	}
}
