package cmd

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/schema/devserver"
)

func newUp(a *app.App) *cobra.Command {
	var name string
	var fresh bool
	c := &cobra.Command{
		Use:   "up",
		Short: "Start the development server, a private PostgreSQL of your own, and migrate it",
		Long: "Finds PostgreSQL's programs on this machine, makes a private cluster that only you can reach, starts it and migrates " +
			"it. The server runs until \"reprise down\". If it runs already, nothing changes.",
		Example: "  reprise up",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			server, err := devserver.New(devserver.Options{})
			if err != nil {
				return err
			}
			ctx := cmd.Context()
			if err := server.Start(ctx); err != nil {
				return err
			}
			if fresh {
				if err := dropDatabase(ctx, server, name); err != nil {
					return err
				}
			}
			if err := server.CreateDatabase(ctx, name); err != nil {
				return err
			}
			pool, err := schema.Open(ctx, server.URL(name), schema.Options{MaxConns: 4})
			if err != nil {
				return err
			}
			defer pool.Close()
			report, err := service.Migrate(ctx, a, pool)
			if err != nil {
				return err
			}
			pid, _ := server.Running(ctx)
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(),
					map[string]any{"url": server.URL(name), "dir": server.Dir(), "pid": pid, "migrations": report})
			}
			out := a.Sheet()
			out.Line(bilingual.Text{
				"development server is up (process %s, files in %s)",
				"servidor de desenvolvimento no ar (processo %s, arquivos em %s)",
			}, sheet.Digits(pid), server.Dir())
			out.Migrated(report)
			out.Line(bilingual.Text{"REPRISE_DATABASE_URL=%s", "REPRISE_DATABASE_URL=%s"}, server.URL(name))
			return nil
		},
	}
	c.Flags().StringVar(&name, "name", app.DevDatabase, "`name` of the database in the development server; other commands use "+
		app.DevDatabase+" by default")
	c.Flags().BoolVar(&fresh, "fresh", false, "drop that database first, with its data")
	return c
}

// dropDatabase drops a database of the development server, and of no other server.
func dropDatabase(ctx context.Context, server *devserver.Server, name string) error {
	pool, err := schema.Open(ctx, server.URL("postgres"), schema.Options{MaxConns: 1})
	if err != nil {
		return err
	}
	defer pool.Close()
	if _, err := pool.Exec(ctx, "drop database if exists "+pgx.Identifier{name}.Sanitize()+
		" with (force)"); err != nil {
		return bilingual.Errorf("drop database %s: %w", "remover o banco %s: %w", name, err)
	}
	return nil
}

func newDown(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use:     "down",
		Short:   "Stop the development server; its data stays",
		Example: "  reprise down",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			server, err := devserver.New(devserver.Options{})
			if err != nil {
				return err
			}
			err = server.Stop(cmd.Context())
			if errors.Is(err, devserver.ErrNotRunning) {
				a.Sheet().Line(bilingual.Text{"development server is not running", "o servidor de desenvolvimento não está no ar"})
				return nil
			}
			if err != nil {
				return err
			}
			a.Sheet().Line(bilingual.Text{
				"development server stopped; its data stays in %s", "servidor de desenvolvimento parado; os dados dele ficam em %s",
			}, server.Dir())
			return nil
		},
	}
}
