package devserver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/schema/bilingual"
)

const (
	// patience is how long a start is retried while the remains of a crashed server are still there.
	patience = 10 * time.Second
	// answerLimit is how long a running server may not answer, for instance during recovery.
	answerLimit = time.Minute
	// connectLimit limits one attempt to connect.
	connectLimit = 5 * time.Second
	// poll is the interval for checking a starting or stopping server.
	poll = 15 * time.Millisecond
	// maxLog is the log's size in bytes at which a start renames it.
	maxLog = 10 << 20
)

// Start makes the server accept connections: it creates it, starts it, or finds it running. The server outlives the
// caller.
func (s *Server) Start(ctx context.Context) error {
	unlock, err := lockFile(ctx, filepath.Join(s.dir, "lock"))
	if err != nil {
		return err
	}
	defer unlock()
	s.mu.Lock()
	defer s.mu.Unlock()

	for deadline := time.Now().Add(answerLimit); ; {
		running, ok := s.running()
		if !ok {
			break
		}
		if attached, err := s.attach(ctx, running); attached || err != nil {
			return err
		}
		if time.Now().After(deadline) {
			return bilingual.Errorf(
				"the development server (process %d) does not answer: stop it first, or see %s",
				"o servidor de desenvolvimento (processo %d) não responde: pare-o antes, ou veja %s",
				running.pid, s.LogFile(),
			)
		}
		if err := pause(ctx); err != nil {
			return bilingual.Errorf(
				"wait for the development server in %s: %w",
				"esperar pelo servidor de desenvolvimento em %s: %w",
				s.dir, err,
			)
		}
	}
	binaries, err := s.initialise(ctx)
	if err != nil {
		return err
	}
	if err := s.launchPatiently(ctx, binaries); err != nil {
		return err
	}
	return s.setPassword(ctx)
}

// attach finds out where a running server listens. It returns false if the server does not answer, because it is
// starting or stopping.
func (s *Server) attach(ctx context.Context, running postmaster) (bool, error) {
	if !running.ready {
		return false, nil
	}
	if s.options.TCP && !running.tcp {
		return false, bilingual.Errorf(
			"the development server in %s runs without TCP: stop it first",
			"o servidor de desenvolvimento em %s está no ar sem TCP: pare-o antes",
			s.dir,
		)
	}
	s.port = running.port
	ctx, cancel := context.WithTimeout(ctx, connectLimit)
	defer cancel()
	conn, err := pgx.Connect(ctx, s.socketURL("postgres"))
	if err != nil {
		return false, nil
	}
	return true, conn.Close(ctx)
}

// initialise returns the binaries, and creates the data directory if there is none. It creates it under another name
// first, so that an incomplete one is never used.
func (s *Server) initialise(ctx context.Context) (binaries string, err error) {
	version, err := os.ReadFile(filepath.Join(s.data(), "PG_VERSION"))
	if err == nil {
		return findBinaries(strings.TrimSpace(string(version)))
	}
	if !errors.Is(err, os.ErrNotExist) {
		return "", bilingual.Errorf("look at the data directory: %w", "olhar o diretório de dados: %w", err)
	}
	if binaries, err = findBinaries(""); err != nil {
		return "", err
	}
	half := s.data() + ".new"
	if err := os.RemoveAll(half); err != nil {
		return "", bilingual.Errorf(
			"remove half-made data directory: %w",
			"remover o diretório de dados pela metade: %w",
			err,
		)
	}
	if err := s.account.mkdir(half); err != nil {
		return "", bilingual.Errorf("make data directory: %w", "criar o diretório de dados: %w", err)
	}
	arguments := []string{
		"-D", half, "-U", superuser, "-E", "UTF8", "--locale=C", "--data-checksums",
		"--auth-local=trust", "--auth-host=scram-sha-256",
	}
	if s.options.NoSync {
		arguments = append(arguments, "--no-sync")
	}
	if out, err := s.command(ctx, binaries, "initdb", arguments...).CombinedOutput(); err != nil {
		return "", fmt.Errorf("initdb: %w\n%s", err, tail(out))
	}
	if err := os.Rename(half, s.data()); err != nil {
		return "", bilingual.Errorf("put data directory in place: %w", "pôr o diretório de dados no lugar: %w", err)
	}
	return binaries, nil
}

// launchPatiently starts the server, and retries for a while if the obstacle is temporary: the processes of a crashed
// server, a zombie, a port that was taken meanwhile. It never removes the server's files.
func (s *Server) launchPatiently(ctx context.Context, binaries string) error {
	fixedPort := s.port != 0
	for deadline := time.Now().Add(patience); ; {
		if !fixedPort {
			port, err := FreePort(ctx)
			if err != nil {
				return err
			}
			s.port = port
		}
		err := s.launch(ctx, binaries)
		var failure *startError
		if err == nil || !errors.As(err, &failure) || !failure.passing() {
			return err
		}
		if time.Now().After(deadline) {
			return bilingual.Errorf(
				"%w\nif no PostgreSQL uses %s any more, remove %s",
				"%w\nse nenhum PostgreSQL usa mais %s, remova %s",
				err, s.data(),
				filepath.Join(s.data(), "postmaster.pid"),
			)
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", ctx.Err(), err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// startError is the error of a server that ended before it was ready.
type startError struct {
	err error
	log string // the server's log
}

func (e *startError) Error() string {
	return fmt.Sprintf("the development server did not start: %v\n%s", e.err, strings.TrimSpace(e.log))
}

func (e *startError) Unwrap() error { return e.err }

// passing reports whether the cause is temporary.
func (e *startError) passing() bool {
	return slices.ContainsFunc([]string{
		`lock file "postmaster.pid" already exists`,
		"pre-existing shared memory block",
		"Address already in use",
		"could not create any TCP/IP sockets",
		".lock\" already exists", // of the socket
	}, func(sign string) bool { return strings.Contains(e.log, sign) })
}

// launch starts the server once, and waits until it is ready or has ended.
func (s *Server) launch(ctx context.Context, binaries string) error {
	socket := socketDir(s.dir, s.port)
	if err := s.account.mkdir(socket); err != nil {
		return bilingual.Errorf("make socket directory: %w", "criar o diretório do socket: %w", err)
	}
	log, err := s.openLog()
	if err != nil {
		return err
	}
	defer log.Close()
	before, err := log.Seek(0, io.SeekEnd)
	if err != nil {
		return bilingual.Errorf("open log: %w", "abrir o log: %w", err)
	}

	// Not bound to ctx, because the server outlives this call.
	cmd := s.command(context.WithoutCancel(ctx), binaries, "postgres", s.arguments(socket)...)
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		return bilingual.Errorf("start postgres: %w", "iniciar o postgres: %w", err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }() // reaps the process if it ends before this one
	for {
		// The file may still belong to another server, so compare the pid.
		if p, ok := readPostmaster(s.data()); ok && p.pid == cmd.Process.Pid && p.ready {
			return nil
		}
		select {
		case err := <-ended:
			return &startError{err: err, log: readFrom(s.LogFile(), before)}
		case <-ctx.Done():
			_ = cmd.Process.Signal(syscall.SIGINT)
			<-ended //nolint:errcheck // that it ended is what counts
			return bilingual.Errorf("start postgres: %w", "iniciar o postgres: %w", ctx.Err())
		case <-time.After(poll):
		}
	}
}

func (s *Server) arguments(socket string) []string {
	settings := map[string]string{
		"listen_addresses":        "",
		"unix_socket_directories": socket,
		"unix_socket_permissions": "0700",
		"log_timezone":            "UTC",
		"timezone":                "UTC",
		"log_line_prefix":         "%m [%p] %q%a ",
	}
	if s.options.TCP {
		settings["listen_addresses"] = "127.0.0.1"
	}
	if s.options.NoSync {
		settings["fsync"] = "off"
		settings["full_page_writes"] = "off"
	}
	maps.Copy(settings, s.options.Settings)
	arguments := []string{"-D", s.data(), "-p", strconv.Itoa(s.port)}
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		arguments = append(arguments, "-c", name+"="+settings[name])
	}
	return arguments
}

// keepMemory stops glibc from returning a session's memory to the kernel after each statement, only to request it
// again: on a virtual machine that took a third of a session's processor time. Huge pages, where the kernel gives
// them on request, spare a new session most of its page faults.
var keepMemory = []string{
	"MALLOC_TOP_PAD_=4194304", "MALLOC_TRIM_THRESHOLD_=67108864", "GLIBC_TUNABLES=glibc.malloc.hugetlb=1",
}

// command prepares a PostgreSQL program, run as the server's user with an empty environment. Its own session protects
// it from Ctrl-C and from the end of the terminal.
func (s *Server) command(ctx context.Context, binaries, name string, arguments ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, filepath.Join(binaries, name), arguments...)
	cmd.Dir = "/"
	cmd.Env = append([]string{"PATH=" + os.Getenv("PATH"), "LC_ALL=C", "TZ=UTC"}, keepMemory...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: s.account.credential(), Setsid: true}
	return cmd
}

func (s *Server) openLog() (*os.File, error) {
	if info, err := os.Stat(s.LogFile()); err == nil && info.Size() > maxLog {
		if err := os.Rename(s.LogFile(), s.LogFile()+".1"); err != nil {
			return nil, fmt.Errorf("put log aside: %w", err)
		}
	}
	file, err := os.OpenFile(s.LogFile(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, bilingual.Errorf("open log: %w", "abrir o log: %w", err)
	}
	return file, nil
}

// setPassword sets the password for TCP to the one in the file.
func (s *Server) setPassword(ctx context.Context) error {
	if !s.options.TCP {
		return nil
	}
	conn, err := pgx.Connect(ctx, s.socketURL("postgres"))
	if err != nil {
		return bilingual.Errorf("connect to the new server: %w", "conectar ao servidor novo: %w", err)
	}
	defer conn.Close(ctx)
	var standby bool // a standby has the password of its primary
	if err := conn.QueryRow(ctx, `select pg_is_in_recovery()`).Scan(&standby); err != nil || standby {
		return err
	}
	// A utility statement takes no parameters; the password consists of letters and digits.
	_, err = conn.Exec(ctx, fmt.Sprintf("alter role %s password '%s'", superuser, s.password))
	if err != nil {
		return fmt.Errorf("set the password of the TCP port: %w", err)
	}
	return nil
}

func pause(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(poll):
		return nil
	}
}

func readFrom(path string, offset int64) string {
	content, err := os.ReadFile(path)
	if err != nil || int64(len(content)) < offset {
		return ""
	}
	return tail(content[offset:])
}

// tail returns the end of an output, for an error message.
func tail(output []byte) string {
	const most = 2000
	return string(output[max(0, len(output)-most):])
}
