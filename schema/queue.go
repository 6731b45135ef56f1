package schema

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivermigrate"

	"reprise.dev/reprise/schema/bilingual"
)

// fenceJobsSQL is no part of a migration, because a new database gets its job queue after them. Like the queue's own
// migrations it runs as the role that connected. It names our jobs, because a team may add its own later. The argument
// of the format is the table of jobs.
const fenceJobsSQL = `
set local role to default;
create or replace trigger reprise_tarefa_tomada before update of attempted_by on %s for each row
    when (new.attempt > old.attempt and new.kind in ` + ownJobKinds + ` and new.queue ~ ` + ownQueueNames + `)
    execute function reprise_tarefa_tomada()`

func migrateQueue(ctx context.Context, pool *pgxpool.Pool, queue queuePlace, report *Report) error {
	if err := createQueueSchema(ctx, pool, queue); err != nil {
		return err
	}
	migrator, err := queueMigrator(pool, queue.schema)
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
func createQueueSchema(ctx context.Context, pool *pgxpool.Pool, queue queuePlace) error {
	name := pgx.Identifier{queue.schema}.Sanitize()
	var missing bool
	err := pool.QueryRow(ctx, "select to_regnamespace($1::text) is null", name).Scan(&missing)
	if err == nil && missing {
		_, err = pool.Exec(ctx, fmt.Sprintf("create schema %[1]s; comment on schema %[1]s is '%[2]s'", name, queueComment))
	}
	if err != nil {
		return bilingual.Errorf("create schema %s: %w", "criar o schema %s: %w", queue.schema, err)
	}
	return nil
}

func queueMigrator(pool *pgxpool.Pool, schema string) (*rivermigrate.Migrator[pgx.Tx], error) {
	migrator, err := rivermigrate.New(riverpgxv5.New(pool), &rivermigrate.Config{
		Schema: schema,
		Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		return nil, fmt.Errorf("read the migrations of the job queue: %w", err)
	}
	return migrator, nil
}
