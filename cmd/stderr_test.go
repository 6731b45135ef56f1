package cmd

import (
	"errors"
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"reprise.dev/reprise/ledger"
)

// stream is a standard output or error; spoil breaks it while calls are in flight.
type stream struct {
	file  *os.File
	spoil func()
}

func opened(t *testing.T, f *os.File, err error) *os.File {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	return f
}

// losesReader is a pipe whose reader ends.
func losesReader(t *testing.T) stream {
	r, w, err := os.Pipe()
	opened(t, r, err)
	return stream{opened(t, w, err), func() { _ = r.Close() }}
}

// isStuck is a full pipe without a reader.
func isStuck(t *testing.T) stream {
	r, w, err := os.Pipe()
	opened(t, r, err)
	opened(t, w, err)
	fd := int(w.Fd()) // asked once: it makes writes wait
	if err := syscall.SetNonblock(fd, true); err != nil {
		t.Fatal(err)
	}
	for err == nil {
		_, err = syscall.Write(fd, make([]byte, 4096))
	}
	if !errors.Is(err, syscall.EAGAIN) {
		t.Fatal(err)
	}
	if err := syscall.SetNonblock(fd, false); err != nil {
		t.Fatal(err)
	}
	return stream{w, func() {}}
}

// isFull is a disk without space.
func isFull(t *testing.T) stream {
	f, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	return stream{opened(t, f, err), func() {}}
}

// TestP1_BrokenOutput: if standard error or standard output breaks while calls are in flight, the work finishes. The
// provider's counts match, no effect is in doubt, and the exit code describes the work.
func TestP1_BrokenOutput(t *testing.T) {
	t.Parallel()
	const events = 60
	type open = func(*testing.T) stream
	for _, command := range []string{"run", "run --once", "replay run a", "live --from 0"} {
		for name, streams := range map[string]struct{ out, errout open }{
			"stderr loses its reader": {nil, losesReader}, "stdout loses its reader": {losesReader, nil},
			"both lose their reader": {losesReader, losesReader},
			"stderr on a full disk":  {nil, isFull}, "stderr stuck": {nil, isStuck},
		} {
			t.Run(command+"/"+name, func(t *testing.T) {
				matrixCase(t, command == "run --once" && name == "both lose their reader")
				s := newSite(t, ledger.Keep, "")
				if strings.HasPrefix(command, "live") {
					s.archive(events)
				} else {
					s.queue(events)
				}
				busy := s.slowly(100*time.Millisecond, 12)
				cmd := s.command(append([]string{"-v"}, strings.Fields(command)...)...)
				spoil := func() {}
				if streams.out != nil {
					st := streams.out(t)
					cmd.Stdout, spoil = st.file, st.spoil
				}
				if streams.errout != nil {
					st, before := streams.errout(t), spoil
					cmd.Stderr, spoil = st.file, func() { before(); st.spoil() }
				}
				if err := cmd.Start(); err != nil {
					t.Fatal(err)
				}
				ended := make(chan struct{})
				go func() {
					_ = cmd.Wait() // the exit code is read below
					close(ended)
				}()
				t.Cleanup(sync.OnceFunc(func() { _ = cmd.Process.Kill() }))
				select {
				case <-busy:
				case <-ended:
					t.Fatalf("it ended before its calls: %s", cmd.ProcessState)
				}
				spoil()
				// Something to log: the sessions are ended under the program.
				s.exec(`select pg_terminate_backend(pid) from pg_stat_activity
					where datname = current_database() and application_name = 'reprise'`)
				s.waitUntil("all effects are settled", func() bool {
					return s.int(`select count(*) from efeito_aplicado where estado = 'concluido'`) == events
				})
				if command == "run" || strings.HasPrefix(command, "live") {
					_ = cmd.Process.Signal(syscall.SIGTERM)
				}
				select {
				case <-ended:
				case <-time.After(60 * time.Second):
					_ = cmd.Process.Signal(syscall.SIGQUIT)
					t.Fatal("it did not end")
				}
				if code := cmd.ProcessState.ExitCode(); code != exitDone && code != exitInterrupted {
					t.Errorf("exit %d (%s)", code, cmd.ProcessState)
				}
				s.wantEffects(ledger.Keep, events)
				if n := s.int(`select count(*) from efeito_aplicado where estado <> 'concluido'`); n != 0 {
					t.Errorf("%d effects are in doubt", n)
				}
				if n := s.provider.Totals().Deliveries; n != events {
					t.Errorf("%d deliveries of %d", n, events)
				}
			})
		}
	}
}
