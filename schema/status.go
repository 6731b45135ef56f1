package schema

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Status compares the schema versions of the database and the program; 0 is none.
type Status struct {
	Database, Program           int64 // our own
	QueueDatabase, QueueProgram int64 // the job queue's
}

// Err returns nil if the program can work with the database, else an error with the remedy.
func (s Status) Err() error {
	switch {
	case s.newer():
		return fmt.Errorf("%w (%s)", error(ErrNewer), s)
	case s.Database < s.Program || s.QueueDatabase < s.QueueProgram:
		return fmt.Errorf("%w (%s)", error(ErrNotMigrated), s)
	}
	return nil
}

func (s Status) newer() bool {
	return s.Database > s.Program || s.QueueDatabase > s.QueueProgram
}

// String names the versions.
func (s Status) String() string {
	if s.QueueProgram == 0 { // not read
		return fmt.Sprintf("database at version %d; this program has %d", s.Database, s.Program)
	}
	return fmt.Sprintf("database at version %d, job queue %d; this program has %d, %d",
		s.Database, s.QueueDatabase, s.Program, s.QueueProgram)
}

// Check returns nil if the program can work with the database, else an error with the remedy.
func Check(ctx context.Context, pool *pgxpool.Pool) error {
	status, err := ReadStatus(ctx, pool)
	if err == nil {
		err = status.Err()
	}
	if err != nil {
		return err
	}
	return checkLogged(ctx, pool)
}

// CheckTables is [Check] without the job queue, for roles that have no permission for it.
func CheckTables(ctx context.Context, pool *pgxpool.Pool) error {
	var status Status
	var err error
	if status.Program, err = newestMigration(); err != nil {
		return err
	}
	if status.Database, err = versionOf(ctx, pool, ownVersion); err != nil {
		return err
	}
	if err = status.Err(); err != nil {
		return err
	}
	return checkLogged(ctx, pool)
}

const (
	ownVersion   = `select coalesce(max(version_id), 0) from ` + versionTable + ` where is_applied`
	queueVersion = `select coalesce(max(version), 0) from %s where line = 'main'`
)

// ReadStatus reads the database's versions. It changes nothing.
func ReadStatus(ctx context.Context, pool *pgxpool.Pool) (Status, error) {
	var status Status
	var err error
	if status.Program, err = newestMigration(); err != nil {
		return status, err
	}
	migrator, err := queueMigrator(pool, QueueSchema)
	if err != nil {
		return status, err
	}
	versions := migrator.AllVersions()
	status.QueueProgram = int64(versions[len(versions)-1].Version)

	var queue queuePlace
	status.Database, queue, err = versionAndQueue(ctx, pool)
	if err != nil || !queue.isInstalled(status.Database) { // A team's own River does not count.
		return status, err
	}
	status.QueueDatabase, err = versionOf(ctx, pool, fmt.Sprintf(queueVersion, queue.table("river_migration")))
	return status, err
}

// versionAndQueue takes one round trip in a database that has Reprise's tables, because every command begins with it.
func versionAndQueue(ctx context.Context, pool *pgxpool.Pool) (version int64, queue queuePlace, err error) {
	version, err = versionOf(ctx, pool, `select (`+ownVersion+`), (`+markedQueueSQL+`)`, &queue.schema)
	queue.isMarked = queue.schema != ""
	if err == nil && !queue.isMarked {
		queue, err = findQueue(ctx, pool)
	}
	return version, queue, err
}

// versionOf runs one of the queries above; a missing table is version 0.
func versionOf(ctx context.Context, pool *pgxpool.Pool, query string, more ...any) (version int64, err error) {
	err = pool.QueryRow(ctx, query, pgx.QueryExecModeExec).Scan(append([]any{&version}, more...)...)
	if isUnmigrated(err) {
		return 0, nil
	}
	if err != nil {
		return 0, fmt.Errorf("read the version of the database: %w", err)
	}
	return version, nil
}

// Version returns the version of the schema that this program needs.
func Version() int64 { return must(newestMigration()) }

func newestMigration() (int64, error) {
	files, err := fs.Glob(migrationFiles, "*.sql")
	if err != nil {
		return 0, fmt.Errorf("list the migrations: %w", err)
	}
	return migrationVersion(files[len(files)-1]) // sorted by name
}

func migrationVersion(file string) (int64, error) {
	number, _, _ := strings.Cut(file, "_")
	version, err := strconv.ParseInt(number, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("migration %s: %w", file, err)
	}
	return version, nil
}

// Digest returns a hash over all migrations of this program and of the job queue, in hexadecimal.
func Digest() (string, error) {
	hash := sha256.New()
	files, err := fs.Glob(migrationFiles, "*.sql")
	if err != nil {
		return "", fmt.Errorf("list the migrations: %w", err)
	}
	for _, file := range files {
		content, err := fs.ReadFile(migrationFiles, file)
		if err != nil {
			return "", fmt.Errorf("read migration %s: %w", file, err)
		}
		_, _ = fmt.Fprintf(hash, "%s\n%d\n%s\n", file, len(content), content) // a hash never fails
	}
	migrator, err := queueMigrator(nil, QueueSchema) // listing needs no connection
	if err != nil {
		return "", err
	}
	for _, version := range migrator.AllVersions() {
		_, _ = fmt.Fprintf(hash, "%d\n%s\n", version.Version, version.SQLUp)
	}
	return hex.EncodeToString(hash.Sum(nil)), nil
}
