// Package upgrade completes a migration where that needs the configuration or a person.
package upgrade

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/schema/bilingual"
)

// leaseSQL stores the ends of reservations that a release made without them: it read them from the configuration. They
// would otherwise last five minutes, like those of a consumer without tokens, which have no owner. $1: the sweep age;
// $2: the quarantine by kind of effect; both in seconds.
const leaseSQL = `
	update efeito_aplicado
	set reservada_ate = atualizado_em + make_interval(secs => $1),
		quarentena_ate = greatest(quarentena_ate, coalesce(tentativa_em, atualizado_em)
			+ make_interval(secs => ($2::jsonb ->> tipo_efeito)::float8))
	where estado = 'reservado' and dono is not null and reservada_ate is null and $2::jsonb ? tipo_efeito`

const (
	unconfiguredSQL = `
		select string_agg(id, ', ' order by id) from reprocessamento
		where significado is null and estado in ('enfileirado', 'executando', 'pausado')`
)

func storeLeases(ctx context.Context, pool *pgxpool.Pool, c *config.Config) error {
	quarantines := map[string]float64{}
	for kind, rule := range c.Rules() {
		quarantines[kind] = rule.Quarantine.Seconds()
	}
	_, err := pool.Exec(ctx, leaseSQL, c.Ledger.SweepAge.Seconds(), db.JSON(quarantines))
	return err
}

// Finish follows the migration of a database that was in use. It tells what a person has to do or to know.
func Finish(ctx context.Context, pool *pgxpool.Pool, from int64, c *config.Config, tell func(error)) error {
	announce(from, c, tell)
	if from < runsAsInPsql {
		if err := nameChangedQueries(ctx, pool, c, tell); err != nil {
			return err
		}
	}
	if from < leasesStored {
		if err := storeLeases(ctx, pool, c); err != nil {
			return fmt.Errorf("store the ends of earlier reservations: %w", err)
		}
	}
	var replays *string
	if err := pool.QueryRow(ctx, unconfiguredSQL).Scan(&replays); err != nil {
		return fmt.Errorf("list the unfinished replays: %w", err)
	}
	if replays != nil {
		tell(bilingual.Errorf(
			"unfinished replays without a stored configuration: %s. Any host works them with its own handler and "+
				"providers: keep those unchanged until they end, or cancel them and simulate again",
			"replays inacabados sem configuração guardada: %s. Qualquer máquina os executa com o manipulador e os "+
				"provedores dela: não os mude até que terminem, ou cancele-os e simule de novo", *replays))
	}
	return adviseRoles(ctx, pool, tell)
}
