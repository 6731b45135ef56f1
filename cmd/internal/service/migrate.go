package service

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/upgrade"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
)

// Migrate migrates a database, and completes the upgrade of one that was in use.
func Migrate(ctx context.Context, a *app.App, pool *pgxpool.Pool) (schema.Report, error) {
	began := time.Now()
	danger, err := dangerToSubscribers(ctx, pool)
	if err != nil {
		return schema.Report{}, err
	}
	if danger != nil {
		a.Tell(danger)
	}
	report, err := schema.Migrate(ctx, pool)
	if err != nil || report.From == 0 {
		return report, err
	}
	if report.RestoredRights > 0 {
		a.Tell(bilingual.Errorf(
			"functions and tables whose public rights were wrong, as after pg_restore --no-acl, and are restored: %d; "+
				`if you use roles, run "reprise roles --apply"`,
			"funções e tabelas cujos direitos públicos estavam errados, como após pg_restore --no-acl, e foram "+
				`restaurados: %d; se você usa papéis, execute "reprise roles --apply"`, report.RestoredRights))
	}
	if report.QueueMovedTo != "" {
		a.Tell(bilingual.Errorf(
			"another program used the job queue too, so Reprise's jobs have moved to schema %s. Start the runners "+
				`again; if you use roles, run "reprise roles --apply"`,
			"outro programa também usava a fila de tarefas, por isso as do Reprise foram para o schema %s. Inicie de "+
				`novo os executores; se você usa papéis, execute "reprise roles --apply"`, report.QueueMovedTo))
	}
	if len(report.Applied) > 0 {
		c, err := a.Settings()
		if err != nil {
			return report, err
		}
		if err := upgrade.Finish(ctx, pool, report.From, c, a.Tell); err != nil {
			return report, bilingual.Errorf("the database is at version %d now, but a step after that failed: %w",
				"o banco agora está na versão %d, mas um passo seguinte falhou: %w", report.To, err)
		}
	}
	storeAcceptedValues(ctx, a, pool)
	return report, upgrade.NameOlder(ctx, pool, time.Since(began), a.Tell)
}
