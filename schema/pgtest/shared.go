package pgtest

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/devserver"
)

const (
	databasePrefix = "teste_"
	templatePrefix = "modelo_"
	setUpLimit     = 2 * time.Minute
)

// sharedServer is this process's view of the server of all test processes.
type sharedServer struct {
	server   *devserver.Server
	admin    *pgxpool.Pool
	template string
	users    *os.File // the lock that keeps the server alive; never closed
}

// shared starts the server or attaches to it, once for each process.
var shared = sync.OnceValues(func() (*sharedServer, error) {
	ctx, cancel := context.WithTimeout(context.Background(), setUpLimit)
	defer cancel()
	dir := SharedDir()
	_, err := devserver.New(serverOptions(dir)) // creates the directory
	if err != nil {
		return nil, err
	}
	s := new(sharedServer)
	if s.users, err = lock(usersFile(dir), syscall.LOCK_SH); err != nil {
		return nil, err
	}
	// Only one process at a time starts the server and creates the template.
	setUp, err := lock(filepath.Join(dir, "setup.lock"), syscall.LOCK_EX)
	if err != nil {
		return nil, err
	}
	defer setUp.Close()
	fresh, err := s.start(ctx, dir)
	if err != nil {
		return nil, err
	}
	if s.admin, err = schema.Open(ctx, s.server.URL("postgres"),
		schema.Options{MaxConns: 2, StatementTimeout: setUpLimit}); err != nil {
		return nil, err
	}
	return s, s.prepare(ctx, fresh)
})

// SharedDir returns the directory of the server that test processes share. Each user has one, and another for each
// value of REPRISE_PG_BIN, so that a run never gets the server of another version of PostgreSQL.
func SharedDir() string {
	name := fmt.Sprintf("reprise-test-%d", os.Geteuid())
	if programs := os.Getenv("REPRISE_PG_BIN"); programs != "" {
		name += fmt.Sprintf("-%.4x", sha256.Sum256([]byte(programs)))
	}
	return filepath.Join(os.TempDir(), name)
}

func usersFile(dir string) string { return filepath.Join(dir, "users.lock") }

func serverOptions(dir string) devserver.Options {
	return devserver.Options{
		Dir:    dir,
		TCP:    true, // tests put proxies in between
		NoSync: true,
		Settings: map[string]string{
			"max_connections": "500",
			"max_wal_size":    "2GB",
			"autovacuum":      "off", // databases live for seconds
			// Nearly every session calls a function, and would otherwise load the language itself.
			"shared_preload_libraries": "plpgsql",
		},
	}
}

// start reports whether it started the server or found it running. It deletes data with which the server cannot start:
// without fsync, a crash of the machine leaves such data.
func (s *sharedServer) start(ctx context.Context, dir string) (fresh bool, err error) {
	if s.server, err = devserver.New(serverOptions(dir)); err != nil {
		return false, err
	}
	if _, running := s.server.Running(ctx); running {
		return false, s.server.Start(ctx)
	}
	err = s.server.Start(ctx)
	if err != nil && !errors.Is(err, devserver.ErrNoBinaries) {
		if err := os.RemoveAll(filepath.Join(dir, "data")); err != nil {
			return false, err
		}
		err = s.server.Start(ctx)
	}
	if err != nil {
		return false, err
	}
	return true, startGuard(dir)
}

// prepare creates the template of the current migrations if it is missing. On a fresh server it first drops the
// leftovers of killed tests and former migrations.
func (s *sharedServer) prepare(ctx context.Context, fresh bool) error {
	digest, err := schema.Digest()
	if err != nil {
		return err
	}
	s.template = templatePrefix + digest[:16]
	names, err := s.databases(ctx)
	if err != nil {
		return err
	}
	found := false
	for _, name := range names {
		switch {
		case name == s.template:
			found = true
		case fresh:
			if err := s.drop(ctx, name); err != nil {
				return err
			}
		}
	}
	if found {
		return nil
	}
	return s.makeTemplate(ctx)
}

// databases lists the databases of tests.
func (s *sharedServer) databases(ctx context.Context) ([]string, error) {
	rows, err := s.admin.Query(ctx,
		"select datname from pg_database where starts_with(datname, $1) or starts_with(datname, $2)",
		databasePrefix, templatePrefix)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

// vacuumCatalogSQL spares each copy the dead rows of the migrations. Our own tables stay without statistics, as in a
// new installation.
const vacuumCatalogSQL = `vacuum (full, freeze) pg_class, pg_attribute, pg_proc, pg_type, pg_depend, pg_constraint,
	pg_index, pg_trigger, pg_rewrite, pg_attrdef, pg_description`

// makeTemplate migrates under another name, so that an incomplete template is never used.
func (s *sharedServer) makeTemplate(ctx context.Context) error {
	half := databasePrefix + s.template
	if err := s.drop(ctx, half); err != nil {
		return err
	}
	if err := s.server.CreateDatabase(ctx, half); err != nil {
		return err
	}
	pool, err := schema.Open(ctx, s.server.URL(half), schema.Options{})
	if err != nil {
		return err
	}
	if _, err = schema.Migrate(ctx, pool); err == nil {
		_, err = pool.Exec(ctx, `update efeito_continuidade set banco = null`) // copies are meant to work
	}
	if err == nil {
		_, err = pool.Exec(ctx, vacuumCatalogSQL)
	}
	pool.Close()
	if err != nil {
		return fmt.Errorf("migrate the template: %w", err)
	}
	// The vacuum has removed the file from which a new session reads the catalogue's own description. This session
	// writes it again, or the first sessions of every copy would have to.
	session, err := pgx.Connect(ctx, s.server.URL(half))
	if err != nil {
		return err
	}
	if err := session.Close(ctx); err != nil {
		return err
	}
	return s.exec(ctx, "alter database "+quote(half)+" rename to "+quote(s.template))
}

// clone copies the template's files. The default strategy passes each page through the buffers and the log, which takes
// half as long again on a server that does not wait for the disk.
func (s *sharedServer) clone(ctx context.Context, name string) error {
	return s.exec(ctx, "create database "+quote(name)+" template "+quote(s.template)+" strategy file_copy")
}

// drop drops a database with its open connections.
func (s *sharedServer) drop(ctx context.Context, name string) error {
	return s.exec(ctx, "drop database if exists "+quote(name)+" with (force)")
}

func (s *sharedServer) exec(ctx context.Context, statement string) error {
	if _, err := s.admin.Exec(ctx, statement); err != nil {
		return fmt.Errorf("%s: %w", statement, err)
	}
	return nil
}

func quote(name string) string { return pgx.Identifier{name}.Sanitize() }
