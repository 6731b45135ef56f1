// Package sandbox is where the demo plays: a temporary PostgreSQL, a provider that counts, and processes of this
// program that know of nothing else.
package sandbox

import (
	"context"
	"errors"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/schema/devserver"
)

// Sandbox must be closed, also if it failed to open.
type Sandbox struct {
	Dir      string
	Program  string
	Pool     *pgxpool.Pool
	Provider *faultprovider.Server

	server *devserver.Server
}

// The database roles. Decisions show them, and they tell the runner's sessions from the others.
const (
	Operator = "operator"
	Reviewer = "reviewer"
	Runner   = "runner"
)

const (
	database = "demo"
	rolesSQL = `create user operator superuser; create user reviewer superuser; create user runner superuser`
)

const packages = `
Debian, Ubuntu:  sudo apt install postgresql
Fedora, RHEL:    sudo dnf install postgresql-server
macOS:           brew install postgresql@17`

var errNoServer = bilingual.New(
	"the demo needs PostgreSQL's server programs; install them, or set REPRISE_PG_BIN:"+packages,
	"a demonstração precisa dos programas do servidor PostgreSQL; instale-os, ou defina REPRISE_PG_BIN:"+packages)

// Open starts server and provider. It removes the variables that could lead elsewhere from this process.
func (s *Sandbox) Open(ctx context.Context) (err error) {
	if err := isolate(); err != nil {
		return err
	}
	if s.Program, err = os.Executable(); err != nil {
		return err
	}
	if err = s.place(os.TempDir()); errors.Is(err, devserver.ErrDirectory) {
		err = errors.Join(os.Remove(s.Dir), s.place("/tmp")) // root's TMPDIR may be closed to the server's user
	}
	if err != nil {
		return err
	}
	if err := s.server.Start(ctx); errors.Is(err, devserver.ErrNoBinaries) {
		return errNoServer
	} else if err != nil {
		return err
	}
	if err := s.server.CreateDatabase(ctx, database); err != nil {
		return err
	}
	if s.Pool, err = schema.Open(ctx, s.server.URL(database), schema.Options{MaxConns: 4}); err != nil {
		return err
	}
	if _, err := schema.Migrate(ctx, s.Pool); err != nil {
		return err
	}
	if _, err := s.Pool.Exec(ctx, rolesSQL); err != nil {
		return err
	}
	s.Provider, err = faultprovider.Start(faultprovider.Options{})
	return err
}

func isolate() (err error) {
	for _, entry := range os.Environ() {
		name, _, _ := strings.Cut(entry, "=")
		for _, prefix := range []string{"REPRISE_", "PG", "OTEL_", "NOTIFY_SOCKET", "WATCHDOG_"} {
			if strings.HasPrefix(name, prefix) && name != "REPRISE_PG_BIN" && name != "REPRISE_THEME" {
				err = errors.Join(err, os.Unsetenv(name))
			}
		}
	}
	return err
}

func (s *Sandbox) place(parent string) (err error) {
	if s.Dir, err = os.MkdirTemp(parent, "reprise-demo-"); err == nil {
		s.server, err = devserver.New(devserver.Options{Dir: s.Dir, NoSync: true})
	}
	return err
}

// Close stops the server, and removes all files.
func (s *Sandbox) Close(ctx context.Context) error {
	if s.Provider != nil {
		s.Provider.Close()
	}
	if s.Pool != nil {
		s.Pool.Close()
	}
	if s.server != nil {
		if err := s.server.Stop(context.WithoutCancel(ctx)); err != nil {
			return err
		}
	}
	return os.RemoveAll(s.Dir)
}

// Await returns when a query is true.
func (s *Sandbox) Await(ctx context.Context, sql string, args ...any) error {
	for {
		var yes bool
		if err := s.Pool.QueryRow(ctx, sql, args...).Scan(&yes); err != nil || yes {
			return err
		}
		sleep.For(ctx, 50*time.Millisecond)
	}
}

const (
	runnerGoneSQL = `select not exists (select from pg_stat_activity where usename = 'runner')`
	ageSQL        = `
		update efeito_aplicado set atualizado_em = atualizado_em - ago, tentativa_em = tentativa_em - ago,
			reservada_ate = reservada_ate - ago, quarentena_ate = quarentena_ate - ago
		from (select interval '10 minutes' as ago) a
		where estado <> 'concluido' and quarentena_ate > clock_timestamp()`
)

// SkipQuarantine makes the open calls of a runner that has ended so old that they can be swept and decided.
func (s *Sandbox) SkipQuarantine(ctx context.Context) error {
	if err := s.Await(ctx, runnerGoneSQL); err != nil {
		return err
	}
	_, err := s.Pool.Exec(ctx, ageSQL)
	return err
}
