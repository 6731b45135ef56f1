package schema

import (
	"context"
	"embed"
	"fmt"
	"io/fs"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/schema/internal/locks"
)

const (
	// QueueSchema is the usual schema of the job queue's tables. [FindQueue] returns the one that a database has.
	QueueSchema = "river"

	// versionTable holds the versions of our own migrations.
	versionTable = "reprise_migracao"

	// firstWithSchema is the first migration in which ESQUEMA is replaced here. Earlier ones do that themselves.
	firstWithSchema = 71
)

//go:embed migrations/*.sql
var embedded embed.FS

// migrationFiles holds the migrations at its root.
var migrationFiles = must(fs.Sub(embedded, "migrations"))

func must[T any](value T, err error) T {
	if err != nil {
		panic(err) // the directory is embedded
	}
	return value
}

// Report is the result of a migration.
type Report struct {
	Schema  string   `json:"schema"`  // of the tables
	Adopted bool     `json:"adopted"` // the database had tables of a live consumer
	From    int64    `json:"from"`    // version before
	To      int64    `json:"to"`      // and after
	Applied []string `json:"applied"` // in order: our own migrations, then "river <n> <name>"

	// RestoredRights counts the functions and tables whose public rights were not those of the migrations, as after
	// pg_restore --no-acl.
	RestoredRights int `json:"restored_rights,omitempty"`
	// QueueMovedTo is the schema into which the migration has moved a job queue that another program used too.
	QueueMovedTo string `json:"queue_moved_to,omitempty"`
}

// Migrate brings the database to the version of this program, and refuses a newer one. In a current one it only
// restores public rights that a dump has lost. It adopts a live consumer's tables with their rows. Concurrent calls
// wait for each other. All migrations run in one transaction: after an error the database has the version from before.
//
// It locks the tables before it changes any, so a consumer waits for it, and no deadlock aborts either of them. If the
// tables stay in use for ten seconds, its error names the sessions that use them.
//
// It opens its own connections, with the pool's configuration but without a statement time-out, because creating an
// index over a large archive takes long.
func Migrate(ctx context.Context, pool *pgxpool.Pool) (Report, error) {
	own, err := migrationPool(ctx, pool)
	if err != nil {
		return Report{}, err
	}
	defer own.Close()
	report, err := migrate(ctx, own)
	if err == nil {
		return report, nil
	}
	queue, _ := FindQueue(ctx, own) // Without it, the explanation only lacks that table.
	return report, locks.Explain(ctx, own, append(alteredTables(report.From), versionTable, queue+".river_job"), err)
}

func migrate(ctx context.Context, own *pgxpool.Pool) (Report, error) {
	tx, err := lockMigration(ctx, own)
	if err != nil {
		return Report{}, err
	}
	defer func() { _ = tx.Rollback(context.WithoutCancel(ctx)) }()

	before, err := ReadStatus(ctx, own)
	if err != nil {
		return Report{}, err
	}
	queue, err := planQueue(ctx, own, before.Database)
	if err != nil {
		return Report{}, err
	}
	if queue.former != nil {
		before.QueueDatabase = 0 // The version of the queue that is left behind is the team's business.
	}
	if before.newer() {
		return Report{}, before.Err()
	}
	report := Report{From: before.Database, To: before.Database}
	if report.Schema, err = InUse(ctx, own); err != nil {
		return report, err
	}
	if before.Database == 0 {
		if err := checkOnly(ctx, own, report.Schema); err != nil {
			return report, err
		}
		if !chosen(own.Config().ConnConfig) {
			if err := CheckPlace(ctx, own); err != nil {
				return report, err
			}
		}
	}
	if err := CheckEncoding(ctx, own); err != nil {
		return report, err
	}
	if before.Database == 0 {
		if err := createOwnSchema(ctx, own); err != nil {
			return report, err
		}
		if report.Adopted, err = checkAdoption(ctx, own); err != nil {
			return report, err
		}
	}
	if before.Database < before.Program {
		if err := checkNames(ctx, own, report.Schema, before.Database); err != nil {
			return report, err
		}
	}
	done := report
	if err := applyAll(ctx, own, tx, before, queue, &done); err != nil {
		return report, notMigrated(err, report.From)
	}
	if err := tx.Commit(ctx); err != nil {
		return report, bilingual.Errorf(`the migration was not confirmed: %w: run "reprise migrate" again`,
			`a migração não foi confirmada: %w: execute "reprise migrate" de novo`, err)
	}
	return done, nil
}

// applyAll runs the missing migrations. Those of the job queue cannot share a transaction. They run before ours commit,
// so that a failure of theirs takes ours back.
func applyAll(ctx context.Context, own *pgxpool.Pool, tx pgx.Tx, before Status, queue queuePlan, report *Report) error {
	if before.Database < before.Program {
		tables := alteredTables(before.Database)
		if before.QueueDatabase == before.QueueProgram { // else its own migration would wait for this lock
			tables = append(tables, queue.schema+".river_job")
		}
		if err := locks.Take(ctx, tx, tables); err != nil {
			return err
		}
	}
	if err := migrateOwn(ctx, tx, report); err != nil {
		return err
	}
	if err := migrateQueue(ctx, own, queue.queuePlace, report); err != nil {
		return err
	}
	if queue.isMarked && len(report.Applied) == 0 {
		return nil
	}
	if _, err := tx.Exec(ctx, fmt.Sprintf(fenceJobsSQL, queue.table("river_job"))); err != nil {
		return fmt.Errorf("keep jobs from older runners: %w", err)
	}
	if queue.former == nil {
		return nil
	}
	if err := moveQueue(ctx, tx, queue); err != nil {
		return fmt.Errorf("move the jobs from schema %s to %s: %w", queue.former.schema, queue.schema, err)
	}
	report.QueueMovedTo = queue.schema
	return nil
}

// migrationPool holds two connections: one for the lock and our own migrations, one for checks and the job queue.
func migrationPool(ctx context.Context, pool *pgxpool.Pool) (*pgxpool.Pool, error) {
	config := pool.Config()
	config.MinConns, config.MinIdleConns, config.MaxConns = 0, 0, 3
	if behindPooler(config.ConnConfig) {
		config.ConnConfig.Tracer = nil // it would limit the time of each statement
	}
	prepare := config.AfterConnect
	config.AfterConnect = func(ctx context.Context, conn *pgx.Conn) error {
		if prepare != nil {
			if err := prepare(ctx, conn); err != nil {
				return err
			}
		}
		if behindPooler(conn.Config()) {
			return nil // a pooler would keep the settings on the server's connection, for other clients
		}
		_, err := conn.Exec(ctx, "set statement_timeout = 0; set lock_timeout = '"+locks.Patience.String()+"'",
			pgx.QueryExecModeSimpleProtocol)
		return err
	}
	own, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return nil, fmt.Errorf("connect for the migration: %w", err)
	}
	return own, nil
}

// lockMigration waits until no other host migrates. The lock belongs to a transaction and not to a session, so that it
// holds behind a pooler, and ends with the connection at the latest. Every role may take it: one that could not migrate
// is not waited for.
func lockMigration(ctx context.Context, pool *pgxpool.Pool) (pgx.Tx, error) {
	tx, err := pool.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.ReadCommitted})
	if err != nil {
		return nil, fmt.Errorf("lock the migration: %w", err)
	}
	_, err = tx.Exec(ctx, withoutTransactionTimeout(tx.Conn().PgConn(), pool.Config().ConnConfig.RuntimeParams, "local")+
		"set local idle_in_transaction_session_timeout = 0; set local statement_timeout = 0; "+
		"set local lock_timeout = '"+locks.Patience.String()+"'")
	for locked := false; err == nil && !locked; {
		var strangers bool
		if err = tx.QueryRow(ctx, migrationLockSQL, versionTable).Scan(&locked, &strangers); locked || strangers {
			break
		}
		select {
		case <-ctx.Done():
			err = ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
	if err != nil {
		_ = tx.Rollback(context.WithoutCancel(ctx)) // it changed nothing
		return nil, fmt.Errorf("lock the migration: %w", err)
	}
	return tx, nil
}

// migrationLockSQL tries to take the lock, and says whether only roles hold it that may not create tables here.
const migrationLockSQL = `
with k as materialized (select hashtextextended($1, 0) as key),
tried as materialized (select pg_try_advisory_xact_lock(key) as locked from k)
select locked, not locked and coalesce((
    select bool_and(not has_schema_privilege(a.usesysid, current_schema(), 'create'))
    from k, pg_locks l join pg_stat_activity a using (pid)
    where l.locktype = 'advisory' and l.granted and l.objsubid = 1 and a.datname = current_database()
      and l.database = a.datid and l.classid::bigint << 32 | l.objid::bigint = key), false)
from tried`

// versionTableSQL creates the table of versions in the form that every release reads.
const versionTableSQL = `
create table if not exists ` + versionTable + ` (
    id integer primary key generated by default as identity, version_id bigint not null, is_applied boolean not null,
    tstamp timestamp not null default now())`

const appliedSQL = `insert into ` + versionTable + ` (version_id, is_applied) values ($1, true)`

// asOwnerSQL lets a member migrate as the group that owns the tables, so that new objects belong to the group too.
const asOwnerSQL = `
select set_config('role', r.rolname, true)
from pg_class v join pg_class e on e.relowner = v.relowner join pg_roles r on r.oid = v.relowner
where v.oid = to_regclass('` + versionTable + `') and e.oid = to_regclass('efeito_aplicado')
  and not r.rolcanlogin and pg_has_role(r.oid, 'usage') and has_schema_privilege(r.oid, v.relnamespace, 'create')
  and current_schema() <> current_user -- as another role, "$user" in the search path would name another schema`

// migrateOwn runs the migrations after report.From.
func migrateOwn(ctx context.Context, tx pgx.Tx, report *Report) error {
	if _, err := tx.Exec(ctx, asOwnerSQL); err != nil {
		return fmt.Errorf("act as the owner of the tables: %w", err)
	}
	if report.From == 0 {
		if _, err := tx.Exec(ctx, versionTableSQL); err != nil {
			return fmt.Errorf("%s: %w", versionTable, err)
		}
	}
	var schema string
	if err := tx.QueryRow(ctx, `select quote_ident($1)`, report.Schema).Scan(&schema); err != nil {
		return fmt.Errorf("name the schema: %w", err)
	}
	for _, file := range must(fs.Glob(migrationFiles, "*.sql")) {
		version, err := migrationVersion(file)
		if err != nil {
			return err
		}
		if version <= report.From {
			continue
		}
		name := strings.TrimSuffix(file, ".sql")
		migration := withoutIdentity(version, string(must(fs.ReadFile(migrationFiles, file))))
		if version >= firstWithSchema {
			migration = strings.ReplaceAll(migration, "ESQUEMA", schema)
		}
		if err = tx.Conn().PgConn().Exec(ctx, migration).Close(); err == nil {
			_, err = tx.Exec(ctx, appliedSQL, version)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		report.Applied, report.To = append(report.Applied, name), version
	}
	var err error
	if report.RestoredRights, err = restoreRights(ctx, tx); err != nil {
		return fmt.Errorf("restore the public rights: %w", err)
	}
	return fitRestoreCheck(ctx, tx, report.From)
}
