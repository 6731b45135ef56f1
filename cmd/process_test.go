package cmd

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"reprise.dev/reprise/ledger"
)

// process is a program that the test started and ends.
type process struct {
	t           *testing.T
	cmd         *exec.Cmd
	out, errout *output
	ended       chan struct{}
}

func (s *site) background(args ...string) *process {
	s.t.Helper()
	p := &process{t: s.t, ended: make(chan struct{})}
	p.cmd, p.out, p.errout = s.start(args...)
	go func() {
		_ = p.cmd.Wait() // ProcessState has the exit code
		close(p.ended)
	}()
	s.t.Cleanup(func() {
		_ = p.cmd.Process.Kill()
		<-p.ended
	})
	return p
}

func (p *process) signal(sig syscall.Signal) {
	p.t.Helper()
	if err := p.cmd.Process.Signal(sig); err != nil {
		p.t.Fatalf("%v: %v\n%s%s", sig, err, p.out, p.errout)
	}
}

// wait gives the exit code of a program that ends within the limit.
func (p *process) wait(limit time.Duration) int {
	p.t.Helper()
	select {
	case <-p.ended:
		return p.cmd.ProcessState.ExitCode()
	case <-time.After(limit):
		p.t.Fatalf("%s did not end within %s", strings.Join(p.cmd.Args[1:], " "), limit)
		return 0
	}
}

// await waits for a signal that a process brings about, and that never comes if the process ends early.
func (s *site) await(what string, signal <-chan struct{}) {
	s.t.Helper()
	select {
	case <-signal:
	case <-time.After(3 * time.Minute):
		s.t.Fatalf("it does not come about that %s", what)
	}
}

// slowly delays the provider's answers, and reports when n requests have arrived.
func (s *site) slowly(each time.Duration, n int) <-chan struct{} {
	reached := make(chan struct{})
	var mu sync.Mutex
	requests := 0
	s.provider.OnRequest(func(string) {
		mu.Lock()
		if requests++; requests == n {
			close(reached)
		}
		mu.Unlock()
		time.Sleep(each)
	})
	return reached
}

func (s *site) queue(events int) {
	s.t.Helper()
	s.archive(events)
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", fmt.Sprintf("1:%d", events), "--apply",
		"--partitions", "8")
}

func (s *site) state(id string) string {
	s.t.Helper()
	var state string
	if err := s.pool.QueryRow(context.Background(), `select estado from reprocessamento where id = $1`,
		id).Scan(&state); err != nil {
		s.t.Fatal(err)
	}
	return state
}

// TestP3_P8_Terminated_HandsOver: a terminated process drains quickly, leaves no uncertain effect, and another process
// continues.
func TestP3_P8_Terminated_HandsOver(t *testing.T) {
	t.Parallel()
	const events = 200
	for _, command := range [][]string{{"run"}, {"run", "--once"}, {"replay", "run", "a"}} {
		for _, sig := range []syscall.Signal{syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP} {
			t.Run(strings.Join(command, " ")+"/"+sig.String(), func(t *testing.T) {
				matrixCase(t, sig == syscall.SIGTERM)
				s := newSite(t, ledger.Keep, "")
				s.queue(events)
				busy := s.slowly(20*time.Millisecond, 30)
				p := s.background(command...)
				s.await("the calls begin", busy)
				p.signal(sig)
				code := p.wait(30 * time.Second)
				if code != exitInterrupted && code != exitDone {
					t.Errorf("exit %d\n%s%s", code, p.out, p.errout)
				}
				if n := s.int(`select count(*) from efeito_aplicado where estado <> 'concluido'`); n != 0 {
					t.Errorf("%d effects are in doubt after an orderly end", n)
				}
				if n := s.int(`select count(*) from reprocessamento_particao where ocupada_ate is not null and not concluida`); n != 0 {
					t.Errorf("%d partitions are still held", n)
				}
				s.want(exitDone, "run", "--once")
				s.wantPromises(ledger.Keep, events)
				if got := s.state("a"); got != "concluido" {
					t.Errorf("the replay is %s", got)
				}
			})
		}
	}
}

// TestP1_P5_FrozenProcess: a process is stopped beyond the sweep age, and continued. Its answers are late, and change
// nothing.
func TestP1_P5_FrozenProcess(t *testing.T) {
	t.Parallel()
	const events = 120
	for _, policy := range []ledger.OnFailure{ledger.Keep, ledger.Release} {
		t.Run(string(policy), func(t *testing.T) {
			t.Parallel()
			s := newSite(t, policy, "")
			s.archiveOverKeys(events, events) // Effects of one key would wait for each other.
			s.want(exitDone, "replay", "queue", "--id", "a", "--positions", fmt.Sprint("1:", events), "--apply",
				"--partitions", "8")
			g := s.hold()
			frozen := s.background("replay", "run", "a")
			s.waitUntil("all its calls are at the provider", func() bool { return g.holds() == 8 })
			frozen.signal(syscall.SIGSTOP)
			s.waitUntil("it is stopped", func() bool {
				var status syscall.WaitStatus
				pid, _ := syscall.Wait4(frozen.cmd.Process.Pid, &status, syscall.WUNTRACED|syscall.WNOHANG, nil)
				return pid > 0
			})
			g.open()
			s.waitUntil("the provider answers", func() bool { return g.holds() == 0 })
			s.age()
			if r := s.run("sweep"); r.code != exitDone {
				t.Fatalf("sweep: exit %d\n%s%s", r.code, r.out, r.errout)
			}
			if n := s.int(`select count(*) from efeito_aplicado where estado = 'reservado'`); n != 0 {
				t.Errorf("%d effects are still reserved after the sweep", n)
			}
			settled := s.int(`select count(*) from efeito_aplicado where estado = 'incerto' and $1 or estado = 'concluido' and not $1`, policy == ledger.Keep)
			frozen.signal(syscall.SIGCONT)
			frozen.wait(60 * time.Second)
			if policy == ledger.Keep {
				if n := s.int(`select count(*) from efeito_aplicado where estado = 'incerto'`); n < settled {
					t.Errorf("a late answer settled %d of %d uncertain effects by itself", settled-n, settled)
				}
			}
			s.quiet("a")
			s.wantPromises(policy, events)
		})
	}
}

// TestP8_SurvivorFinishes the work of a killed runner, without a person.
func TestP8_SurvivorFinishes(t *testing.T) {
	fullOnly(t, "waits until the job queue rescues the dead runner's jobs")
	t.Parallel()
	const events = 200
	for _, policy := range []ledger.OnFailure{ledger.Keep, ledger.Release} {
		t.Run(string(policy), func(t *testing.T) {
			t.Parallel()
			s := newSite(t, policy, "[[schedule]]\nname = \"sweep\"\nspec = \"@every 1s\"\ntask = \"sweep\"\n")
			s.queue(events)
			g := s.hold()
			runners := []*process{s.background("run"), s.background("run")}
			s.waitUntil("both runners are at work", func() bool {
				return s.int(`select count(distinct dono) from reprocessamento_particao where ocupada_ate > clock_timestamp()`) == 2
			})
			runners[0].signal(syscall.SIGKILL)
			<-runners[0].ended
			g.open()
			s.waitUntil("the replay ends", func() bool {
				switch s.state("a") {
				case "concluido", "parcial":
					return true
				}
				return false
			})
			runners[1].signal(syscall.SIGTERM)
			if code := runners[1].wait(time.Minute); code != exitDone && code != exitInterrupted {
				t.Errorf("exit %d\n%s", code, runners[1].errout)
			}
			s.quiet("a")
			s.wantPromises(policy, events)
		})
	}
}
