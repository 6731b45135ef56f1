// Package rig provides the environment of a measurement: a private server and the program.
package rig

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"syscall"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/devserver"
	"reprise.dev/reprise/schema/seedsql"
)

// Rig is a migrated database on a private server.
type Rig struct {
	Pool   *pgxpool.Pool
	url    string
	dir    string
	binary string
	server *devserver.Server
	owner  *Rig // of the server, for a database beside its own
}

// Start starts the server. binary is the path of the program.
func Start(ctx context.Context, binary string) (_ *Rig, err error) {
	r := &Rig{}
	defer func() {
		if err != nil {
			r.Close()
		}
	}()
	if r.binary, err = filepath.Abs(binary); err != nil {
		return nil, err
	}
	if r.dir, err = os.MkdirTemp("", "reprise-bench"); err != nil {
		return nil, err
	}
	if err := os.Chmod(r.dir, 0o755); err != nil { // the server runs as another user if this is root
		return nil, err
	}
	server, err := devserver.New(devserver.Options{Dir: filepath.Join(r.dir, "server"), Settings: map[string]string{
		"shared_buffers": "512MB", "max_wal_size": "8GB", "max_connections": "400",
	}})
	if err != nil {
		return nil, err
	}
	r.server = server
	if err := server.Start(ctx); err != nil {
		return nil, err
	}
	if err := r.create(ctx, "bench"); err != nil {
		return nil, err
	}
	_, err = schema.Migrate(ctx, r.Pool)
	return r, err
}

// Beside creates an empty database on the same server, for another program.
func (r *Rig) Beside(ctx context.Context, database, binary string) (*Rig, error) {
	other := &Rig{dir: r.dir, binary: binary, server: r.server, owner: r}
	return other, other.create(ctx, database)
}

func (r *Rig) create(ctx context.Context, database string) (err error) {
	if err := r.server.CreateDatabase(ctx, database); err != nil {
		return err
	}
	r.url = r.server.URL(database)
	r.Pool, err = schema.Open(ctx, r.url, schema.Options{MaxConns: 40, StatementTimeout: -1})
	return err
}

// URL returns that of the database.
func (r *Rig) URL() string { return r.url }

// Program returns the path of the program.
func (r *Rig) Program() string { return r.binary }

// DataDir returns the directory of the server's files.
func (r *Rig) DataDir() string { return filepath.Join(r.dir, "server", "data") }

// Close stops the server and removes its files. After [Rig.Beside] it removes that database only.
func (r *Rig) Close() {
	if r.Pool != nil {
		r.Pool.Close()
	}
	if r.owner != nil {
		database := pgx.Identifier{r.Pool.Config().ConnConfig.Database}
		_ = r.owner.Exec(context.Background(), "drop database "+database.Sanitize()) // or it goes with the server
		return
	}
	if r.server != nil {
		_ = r.server.Stop(context.Background())
	}
	_ = os.RemoveAll(r.dir)
}

// Effects returns a configuration that sends every commission to the provider at a URL.
func Effects(url string, concurrency int, more string) string {
	return fmt.Sprintf("%s\n[effects.%s]\nmode = \"aplicar\"\nprovider = \"p\"\n[providers.p]\nurl = %q\ntimeout = \"5s\"\nconcurrency = %d\n",
		more, seedsql.NotifySeller, url+"/notify", concurrency)
}

// Exec runs a statement with the server's own settings, without those of the program.
func (r *Rig) Exec(ctx context.Context, sql string) error {
	conn, err := pgx.Connect(ctx, r.url)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(ctx) }()
	_, err = conn.Exec(ctx, sql)
	return err
}

func (r *Rig) Configure(text string) error { return os.WriteFile(r.config(), []byte(text), 0o600) }

func (r *Rig) config() string { return filepath.Join(r.dir, "reprise.toml") }

// Command returns the program with this database, not started yet.
func (r *Rig) Command(ctx context.Context, args ...string) *exec.Cmd {
	return exec.CommandContext(ctx, r.binary,
		append([]string{"--config", r.config(), "--database", r.url, "--json"}, args...)...)
}

// Run runs the program to its end.
func (r *Rig) Run(ctx context.Context, args ...string) ([]byte, error) {
	return Output(r.Command(ctx, args...))
}

// Output runs a command to its end. The exit code for open reviews is not an error.
func Output(cmd *exec.Cmd) ([]byte, error) {
	out, err := cmd.Output()
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		if exit.ExitCode() == 3 {
			return out, nil
		}
		err = fmt.Errorf("%v: %w\n%s", cmd.Args, err, exit.Stderr)
	}
	return out, err
}

// Peak returns the most memory that an ended process has used, in bytes.
func Peak(process *os.ProcessState) int64 {
	usage, ok := process.SysUsage().(*syscall.Rusage)
	if !ok {
		return 0
	}
	if runtime.GOOS == "darwin" {
		return usage.Maxrss
	}
	return usage.Maxrss * 1024
}

// Measure is the main function of a measurement; its own flags must be defined before. It starts a server, measures,
// and writes the result with print, or as JSON.
func Measure[T any](name string, measure func(context.Context, *Rig) (T, error), print func(io.Writer, T) error) {
	asJSON := flag.Bool("json", false, "print the result as JSON")
	binary := flag.String("reprise", "bin/reprise", "the program")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	err := func() error {
		r, err := Start(ctx, *binary)
		if err != nil {
			return err
		}
		defer r.Close()
		result, err := measure(ctx, r)
		if err != nil {
			return err
		}
		if *asJSON {
			return json.NewEncoder(os.Stdout).Encode(result)
		}
		return print(os.Stdout, result)
	}()
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", name, err)
		os.Exit(1)
	}
}

// Archive inserts one paid order as an event at each position from first to last.
func (r *Rig) Archive(ctx context.Context, first, last int) error {
	_, err := r.Pool.Exec(ctx, `
		insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select i, 'ev-' || i, 'pedido.pago', 'P-' || i, 1, '{"valorCentavos": 15990, "percentual": 5}',
			'2026-10-14'::timestamptz + i * interval '1 millisecond'
		from generate_series($1::bigint, $2::bigint) i`, first, last)
	return err
}
