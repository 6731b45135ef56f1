package cmd

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/cmd/internal/upgrade"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

func newMigrate(a *app) *cobra.Command {
	var environment string
	c := &cobra.Command{
		Use:   "migrate",
		Short: "Bring the database's schema up to this program's version",
		Long: "Creates or upgrades the tables, and those of the job engine in a schema of their own. A database that already has the live " +
			"consumer's tables is adopted as it is: nothing is renamed or dropped, and the consumer's statements keep working. Several hosts may migrate at once. " +
			"A migration that fails leaves the tables as they were.\n\n" +
			"Consumers may keep running: they wait until the migration ends. If the tables stay in use for ten seconds, it changes nothing " +
			"and names who uses them. Runners of the older version get no more work, and are named.\n\n" +
			"A consumer in Go that was built from release 0.3.0 or an earlier one cannot start on a later schema. " +
			"Build it with this version's package ledger, deploy the consumer, then migrate. That build starts on schema 70 and every later one.\n\n" +
			"Unlike in those releases, scheduled applies wait while a handler's code is in doubt, as after a deploy that " +
			"changes past results. The migration names the schedules concerned.\n\n" +
			"With --environment it names the database's environment, such as production. From then on only a configuration with the same " +
			"environment sends effects from it. Give a copy a new name before anything works on it.",
		Example: "  reprise migrate --database postgres://reprise@db.internal/orders?sslmode=verify-full",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			pool, err := a.open(cmd.Context(), schema.Options{MaxConns: 4})
			if err != nil {
				return err
			}
			report, err := a.migrate(cmd.Context(), pool)
			if err != nil {
				return err
			}
			was := ""
			if environment != "" {
				if was, err = schema.SetEnvironment(cmd.Context(), pool, environment); err != nil {
					return err
				}
			}
			if a.json {
				return printJSON(cmd.OutOrStdout(), struct {
					schema.Report
					Environment string `json:"environment,omitempty"`
				}{report, environment})
			}
			out := a.sheet()
			out.migrated(report)
			switch {
			case environment == "" || was == environment:
			case was == "":
				out.line(text.Text{"it is %s from now on", "ele é %s daqui em diante"}, environment)
			default:
				out.line(text.Text{
					"it is %s from now on, and was %s: cancel what that left unfinished (reprise replay list), or it is worked here",
					"ele é %s daqui em diante, e era %s: cancele o que aquele deixou inacabado (reprise replay list), ou será executado aqui",
				}, environment, was)
			}
			return nil
		},
	}
	c.Flags().StringVar(&environment, "environment", "", "`name` of the database's environment from now on")
	return c
}

// migrate migrates a database, and completes the upgrade of one that was in use.
func (a *app) migrate(ctx context.Context, pool *pgxpool.Pool) (schema.Report, error) {
	began := time.Now()
	report, err := schema.Migrate(ctx, pool)
	if err != nil || report.From == 0 {
		return report, err
	}
	if report.RestoredRights > 0 {
		a.tell(bilingual.Errorf(
			"functions and tables whose public rights were wrong, as after pg_restore --no-acl, and are restored: %d; "+
				`if you use roles, run "reprise roles --apply"`,
			"funções e tabelas cujos direitos públicos estavam errados, como após pg_restore --no-acl, e foram "+
				`restaurados: %d; se você usa papéis, execute "reprise roles --apply"`, report.RestoredRights))
	}
	if report.QueueMovedTo != "" {
		a.tell(bilingual.Errorf(
			"another program used the job queue too, so Reprise's jobs have moved to schema %s. Start the runners "+
				`again; if you use roles, run "reprise roles --apply"`,
			"outro programa também usava a fila de tarefas, por isso as do Reprise foram para o schema %s. Inicie de "+
				`novo os executores; se você usa papéis, execute "reprise roles --apply"`, report.QueueMovedTo))
	}
	if len(report.Applied) > 0 {
		c, err := a.settings()
		if err != nil {
			return report, err
		}
		if err := upgrade.Finish(ctx, pool, report.From, c, a.tell); err != nil {
			return report, bilingual.Errorf("the database is at version %d now, but a step after that failed: %w",
				"o banco agora está na versão %d, mas um passo seguinte falhou: %w", report.To, err)
		}
	}
	a.storeAcceptedValues(ctx, pool)
	return report, upgrade.NameOlder(ctx, pool, time.Since(began), a.tell)
}

// migrated prints the result of a migration.
func (s sheet) migrated(r schema.Report) {
	said := text.Text{
		"schema %s is at version %s: %s {migration|migrations} applied", "o schema %s está na versão %s: %s {migração aplicada|migrações aplicadas}",
	}
	if len(r.Applied) == 1 {
		said = text.Text{
			"schema %s is at version %s: %s migration applied", "o schema %s está na versão %s: %s migração aplicada",
		}
	}
	if r.Adopted {
		said = text.Text{
			"schema %s is at version %s: %s {migration|migrations} applied, the existing tables were adopted with their rows",
			"o schema %s está na versão %s: %s {migração aplicada|migrações aplicadas}, as tabelas existentes foram adotadas com suas linhas",
		}
	}
	if len(r.Applied) == 0 {
		s.line(text.Text{"schema %s is at version %s: nothing to do", "o schema %s está na versão %s: nada a fazer"}, r.Schema,
			digits(r.To))
		return
	}
	s.line(said, r.Schema, digits(r.To), len(r.Applied))
}
