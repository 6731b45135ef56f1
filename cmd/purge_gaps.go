package cmd

import (
	"context"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/schema/bilingual"
)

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
