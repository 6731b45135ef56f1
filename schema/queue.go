package schema

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"
)

const jobTable = QueueSchema + ".river_job"

// fenceJobsSQL is no part of a migration, because a new database gets its job queue after them. Like the queue's own
// migrations it runs as the role that connected. It names our kinds of job, because a team may have its own there.
const fenceJobsSQL = `
set local role to default;
create or replace trigger reprise_tarefa_tomada before update of attempted_by on ` + jobTable + ` for each row
    when (new.attempt > old.attempt
        and new.kind in ('planejar', 'fatiar', 'gravar', 'concluir', 'varrer', 'reenviar', 'consultar', 'relatar'))
    execute function reprise_tarefa_tomada()`

func migrateQueue(ctx context.Context, pool *pgxpool.Pool, report *Report) error {
	if err := createQueueSchema(ctx, pool); err != nil {
		return fmt.Errorf("create schema %s: %w", QueueSchema, err)
	}
	migrator, err := queueMigrator(pool)
	if err != nil {
		return err
	}
	result, err := migrator.Migrate(ctx, rivermigrate.DirectionUp, nil)
	if err != nil {
		return fmt.Errorf("migrate the job queue: %w", err)
	}
	for _, version := range result.Versions {
		report.Applied = append(report.Applied, fmt.Sprintf("%s %d %s", QueueSchema, version.Version, version.Name))
	}
	return nil
}

// createQueueSchema checks for the schema first, because "create schema if not exists" always needs the permission to
// create schemas.
func createQueueSchema(ctx context.Context, pool *pgxpool.Pool) error {
	var missing bool
	err := pool.QueryRow(ctx, "select to_regnamespace($1::text) is null", QueueSchema).Scan(&missing)
	if err == nil && missing {
		_, err = pool.Exec(ctx, "create schema "+QueueSchema)
	}
	return err
}

func queueMigrator(pool *pgxpool.Pool) (*rivermigrate.Migrator[pgx.Tx], error) {
	migrator, err := rivermigrate.New(riverpgxv5.New(pool), &rivermigrate.Config{
		Schema: QueueSchema,
		Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		return nil, fmt.Errorf("read the migrations of the job queue: %w", err)
	}
	return migrator, nil
}
