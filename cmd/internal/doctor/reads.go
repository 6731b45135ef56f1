package doctor

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema/bilingual"
)

// recipients tries the recipient queries, if there are any.
func (d *doctor) recipients(ctx context.Context, c *config.Config, pool *pgxpool.Pool) {
	for _, e := range c.Effects {
		if e.Recipient != "" {
			d.check(bilingual.Text{"recipients", "destinatários"}, c.CheckRecipients(ctx, pool), bilingual.Text{
				"this role can run the queries", "este usuário consegue executar as consultas",
			})
			return
		}
	}
}

// statements plans the statements of providers, if there are any.
func (d *doctor) statements(ctx context.Context, c *config.Config, pool *pgxpool.Pool) {
	for _, p := range c.Providers {
		if p.Statement != "" {
			d.check(bilingual.Text{"statements", "comandos"}, c.CheckStatements(ctx, pool), bilingual.Text{
				"they are valid; this role may run them if it sends effects",
				"são válidos; este usuário pode executá-los se envia efeitos",
			})
			return
		}
	}
}

// sources tries each source, unless this role may pull none.
func (d *doctor) sources(ctx context.Context, a *app.App, pool *pgxpool.Pool) {
	var pulls bool
	if pool.QueryRow(ctx, `select has_any_column_privilege('fonte', 'update')`).Scan(&pulls) != nil || !pulls {
		return // the check of the schema has reported an error
	}
	for _, s := range a.Config.OpenSources(pool, a.Log) {
		limited, cancel := context.WithTimeout(ctx, 15*time.Second)
		d.check(bilingual.Text{"source", "fonte"}, service.OfSource(s.Name, s.Try(limited)),
			bilingual.Text{"%s can be read", "%s pode ser lida"}, s.Name)
		cancel()
	}
}
