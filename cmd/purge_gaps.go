package cmd

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/store/purge"
	"reprise.dev/reprise/schema/bilingual"
)

// effectsInGapsSQL reads the whole ledger, and so it does that only if no source shows how far the archive is complete.
const effectsInGapsSQL = `
	select count(*) from efeito_aplicado
	where not exists (select from fonte) and (conteudo <> expurgo_marca() or resultado <> expurgo_marca())
		and not exists (select from evento_arquivado where id = evento_id)`

// The names of gaps, for --accept.
const (
	deletedEvents    = "deleted-events"
	unarchivedEvents = "unarchived-events"
)

// archiveGap is a reason why an erasure may have missed effects, which it finds through a key's archived events.
type archiveGap struct {
	name   string
	reason error
}

// withFlag adds the way out for a team that never archives some of its events.
func (g archiveGap) withFlag() error {
	return bilingual.Errorf("%w. If none can be of these keys: --accept %s",
		"%w. Se nenhum pode ser destas chaves: --accept %s", g.reason, g.name)
}

// findArchiveGaps returns the gaps that nobody has accepted, beyond those that the erasure has counted itself.
func findArchiveGaps(ctx context.Context, pool *pgxpool.Pool, erased purge.Erased, accepted []string,
) (gaps []archiveGap, err error) {
	deletion, err := past.FindDeletion(ctx, pool, new(query.Reader)) // Without handlers it looks at no state.
	if err != nil {
		return nil, err
	}
	if deletion.Position != nil || deletion.AtLeast > 0 {
		gaps = append(gaps, archiveGap{deletedEvents, bilingual.New(
			"events were deleted or detached, and an erasure does not reach their effects; put them back, and repeat it",
			"eventos foram apagados ou desanexados, e os efeitos deles não são alcançados; devolva-os, e repita o comando")})
	}
	var found int64
	if erased.Unarchived == 0 {
		err = db.LongTx(ctx, pool, func(tx pgx.Tx) error { return tx.QueryRow(ctx, effectsInGapsSQL).Scan(&found) })
	}
	if older := found - erased.UnarchivedSince; older > 0 {
		gaps = append(gaps, archiveGap{unarchivedEvents, bilingual.Errorf(
			"older effects without an archived event: %d. An erasure cannot tell whose they are; import their events, "+
				"and erase again",
			"efeitos mais antigos sem evento arquivado: %d. Não há como saber de quem são; importe os eventos deles, "+
				"e apague de novo", older)})
	}
	return slices.DeleteFunc(gaps, func(g archiveGap) bool { return slices.Contains(accepted, g.name) }), err
}
