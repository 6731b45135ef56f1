package service

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/schema/bilingual"
)

const LacksValuesSQL = `select exists (select from excecao where guardada_em is null)`

// storeAcceptedValues completes the acceptances of release 0.4.0 before a consumer changes their rows. Reprise's own
// writers do so too, so a failure is only told.
func storeAcceptedValues(ctx context.Context, a *app.App, pool *pgxpool.Pool) {
	var lacksValues bool
	if err := pool.QueryRow(ctx, LacksValuesSQL).Scan(&lacksValues); err != nil || !lacksValues {
		return // Any role may run a migration that has nothing to do, also one that cannot look.
	}
	_, err := a.Settings()
	var st *store.Store
	if err == nil {
		st, err = a.NewStore(pool)
	}
	if err == nil {
		err = st.StoreAcceptedValues(ctx)
	}
	if err == nil {
		err = pool.QueryRow(ctx, LacksValuesSQL).Scan(&lacksValues)
	}
	if err != nil {
		a.Tell(err)
	}
	if lacksValues {
		a.Tell(bilingual.New(
			"an accepted change has not stored its values yet. It takes them from your rows, so run this command "+
				"with the runners' configuration before your own consumer changes those",
			"uma mudança aceita ainda não guardou seus valores. Ela os toma das suas linhas, por isso execute este "+
				"comando com a configuração dos executores antes que o seu consumidor as altere"))
	}
}
