package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/devserver"
)

// Ages are short, so that one run sweeps many orphans.
const (
	sweepAge    = 4 * time.Second
	sweepPeriod = 2 * time.Second
	callTimeout = time.Second
	notify      = "notificar-vendedor"
	database    = "chaos"
)

// site is the environment of one run: a server, a provider, the connections to them, and the processes.
type site struct {
	plan
	dir       string
	log       io.Writer
	server    *devserver.Server
	url       string // without a proxy
	pool      *pgxpool.Pool
	provider  *faultprovider.Server
	gateway   *proxy // from all processes to the provider
	commands  *proxy // to the database, for everything except the processes below
	proxies   []*proxy
	processes []*process
	archive   archive
	tally     tally
	fixed     atomic.Bool // the live consumer's bug is fixed
	calmed    atomic.Bool // the faults have ended
	slowest   atomic.Int64
	noted     notes
	order     sequence
}

func newSite(ctx context.Context, p plan, log io.Writer) (s *site, err error) {
	s = &site{plan: p, log: log, tally: tally{n: map[string]int64{}}, noted: notes{delivered: map[string]int{}}}
	if s.dir, err = os.MkdirTemp("", "reprise-chaos-"); err != nil {
		return s, err
	}
	if err := os.Chmod(s.dir, 0o755); err != nil { // the server runs as another user if this is root
		return s, err
	}
	s.server, err = devserver.New(devserver.Options{
		Dir: filepath.Join(s.dir, "server"), TCP: true, NoSync: true,
		Settings: map[string]string{
			"max_connections": "300", "max_wal_size": "2GB",
		},
	})
	if err != nil {
		return s, err
	}
	if err := s.server.Start(ctx); err != nil {
		return s, err
	}
	if err := s.server.CreateDatabase(ctx, database); err != nil {
		return s, err
	}
	s.url = s.server.URL(database)
	if s.pool, err = schema.Open(ctx, s.url, schema.Options{MaxConns: 12, StatementTimeout: -1}); err != nil {
		return s, err
	}
	if _, err := schema.Migrate(ctx, s.pool); err != nil {
		return s, err
	}
	if _, err := s.pool.Exec(ctx, watchSQL+booksSQL); err != nil {
		return s, fmt.Errorf("watch the tables: %w", err)
	}
	s.provider, err = faultprovider.Start(faultprovider.Options{
		Dedup: s.Policy == ledger.Release, Seed: p.Seed,
		Delay: 10 * time.Millisecond,
	})
	if err != nil {
		return s, err
	}
	return s, s.connect()
}

// connect creates the proxies and the processes that use them; it starts no process.
func (s *site) connect() (err error) {
	hub := newProxies()
	way := func(name, to string) *proxy {
		p, failed := newProxy(hub, name, to)
		err = errors.Join(err, failed)
		s.proxies = append(s.proxies, p)
		return p
	}
	s.gateway = way("provider", s.provider.URL)
	s.commands = way("commands", s.url)
	self, failed := os.Executable()
	err = errors.Join(err, failed)
	names := []string{"live", "run-1", "run-2"}
	for i, name := range names {
		p := &process{
			name: name, log: filepath.Join(s.dir, name+".log"), clock: filepath.Join(s.dir, name+".clock"),
			tally: &s.tally,
		}
		to, args := way(name, s.url), []string{"run"}
		if name == "live" {
			args = []string{"live", "--from", "0"}
		}
		random := rand.New(rand.NewPCG(s.Seed, uint64(1000+i)))
		p.command = func() (*exec.Cmd, error) {
			if s.Control {
				return naiveCommand(self, to.url, s.gateway.url, i, len(names)), nil
			}
			config, err := s.config(name, random)
			cmd := s.program(to, config, args...)
			cmd.Env = append(cmd.Env, clockVariable+"="+p.clock)
			return cmd, err
		}
		s.processes = append(s.processes, p)
	}
	if err != nil {
		return err
	}
	return s.writeConfig(s.commandConfig(), usual(rightDivisor))
}

// commandConfig is the configuration of commands in the foreground.
func (s *site) commandConfig() string { return filepath.Join(s.dir, "command.toml") }

// program returns a command of the program, with a minimal environment, closed standard input and no terminal.
func (s *site) program(way *proxy, config string, args ...string) *exec.Cmd {
	cmd := exec.Command(s.Binary, append([]string{"--config", config, "--database", way.url}, args...)...)
	cmd.Env = []string{}
	return cmd
}

// reprise runs one command to its end, with a time limit.
func (s *site) reprise(ctx context.Context, args ...string) (code int, out string) {
	cmd := s.program(s.commands, s.commandConfig(), args...)
	var text bytes.Buffer
	cmd.Stdout, cmd.Stderr = &text, &text
	if err := cmd.Start(); err != nil {
		return -1, err.Error()
	}
	ctx, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = cmd.Process.Kill() })()
	_ = cmd.Wait() // the exit code is checked below
	return cmd.ProcessState.ExitCode(), text.String()
}

func (s *site) say(format string, args ...any) {
	fmt.Fprintf(s.log, "%s %-9s %s\n", time.Now().Format(time.TimeOnly), s.name(), fmt.Sprintf(format, args...))
}

// close ends everything; keep preserves the directory with the logs.
func (s *site) close(keep bool) {
	for _, p := range s.proxies {
		if p != nil {
			p.Stop()
		}
	}
	if s.provider != nil {
		s.provider.Close()
	}
	if s.pool != nil {
		s.pool.Close()
	}
	if s.server != nil {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if err := s.server.Stop(ctx); err != nil {
			s.say("%v", err)
		}
	}
	if keep {
		s.say("logs and data are left in %s", s.dir)
		return
	}
	_ = os.RemoveAll(s.dir)
}
