package service

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/schema/bilingual"
)

// stepsOfNameSQL finds nothing if the ledger has a kind of that very name, such as that of a team's consumer.
const stepsOfNameSQL = `
	select nome || '.' || @name::text from reparo
	where passos ? (nome || '.' || @name::text) and not exists (select from efeito_grupos() where tipo_efeito = @name::text)
		and not exists (select from efeito_aplicado where estado = 'incerto' and tipo_efeito = @name::text)
		and not exists (select from efeito_aplicado where estado = 'reservado' and tipo_efeito = @name::text)
	order by 1`

// FindKind returns the kind of the only step of any repair file that has a name, such as coupon.mail for mail. Any
// other name stays as it is.
func FindKind(ctx context.Context, a *app.App, name string) (string, error) {
	if _, isConfigured := a.Config.Rules()[name]; isConfigured || name == "" {
		return name, nil
	}
	kinds, err := db.Collect(ctx, a.Pool, pgx.RowTo[string], stepsOfNameSQL, pgx.StrictNamedArgs{"name": name})
	switch {
	case len(kinds) == 1:
		return kinds[0], err
	case len(kinds) > 1:
		a.Tell(bilingual.Errorf("several repairs have a step %s; give --kind one of: %s",
			"vários reparos têm um passo %s; informe em --kind um destes: %s", name, strings.Join(kinds, ", ")))
	}
	return name, err
}
