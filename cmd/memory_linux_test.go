package cmd

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// mostResident is the memory limit of the program, for any work.
const mostResident = 200 << 20

// residentAtMost runs the program to its end and asserts how much it kept in memory at most.
func (s *site) residentAtMost(most int64, args ...string) {
	s.t.Helper()
	s.isMeasured = true
	cmd, out, errout := s.start(args...)
	defer endBy(cmd, 5*time.Minute).Stop()
	ended := make(chan struct{})
	go func() {
		_ = cmd.Wait() // ProcessState has the exit code
		close(ended)
	}()
	var peak int64
	for running := true; running; {
		select {
		case <-ended:
			running = false
		case <-time.After(10 * time.Millisecond):
			peak = max(peak, highWater(cmd))
		}
	}
	if code := cmd.ProcessState.ExitCode(); code != exitDone {
		s.t.Errorf("exit %d\n%s%s", code, out, errout)
	}
	s.t.Logf("%v: %d MB at most", args, peak>>20)
	if peak == 0 || peak > most {
		s.t.Errorf("%v: %d MB resident, want at most %d", args, peak>>20, most>>20)
	}
}

// highWater is the most that a process ever had resident, in bytes; 0 if it has ended.
func highWater(cmd *exec.Cmd) int64 {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid))
	if err != nil {
		return 0
	}
	for line := range strings.Lines(string(status)) {
		var kilobytes int64
		if _, err := fmt.Sscanf(line, "VmHWM: %d kB", &kilobytes); err == nil {
			return kilobytes << 10
		}
	}
	return 0
}

// TestMemory_Payloads: memory does not grow with payloads of 20 MB each, in more partitions than there are workers.
// Each worker holds one payload at times: with two workers the live heap stays below the size at which it is collected,
// so their timing does not matter.
func TestMemory_Payloads(t *testing.T) {
	fullOnly(t, "volume")
	t.Parallel()
	const events = 12
	s := newSite(t, ledger.Keep, "")
	s.configure("[run]\n", "[run]\nworkers = 2\n")
	for g := range events { // a statement has its time-out
		s.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
			select g, 'ev-' || g, 'pedido.pago', 'P-' || g, 1,
				jsonb_build_object('valorCentavos', 1000, 'percentual', 5, 'nota', repeat('ã', 10485760)), '2026-10-14'
			from (select $1::int) g(g)`, g+1)
	}
	for _, mode := range []string{"--simulate", "--apply"} {
		s.want(exitDone, "replay", "queue", "--id", "r"+mode, "--positions", fmt.Sprintf("1:%d", events),
			"--partitions", "8", mode)
		s.residentAtMost(mostResident, "replay", "run", "r"+mode)
	}
	for i := 1; i <= events; i++ {
		if n := s.provider.Delivered(effectKey(i)); n != 1 {
			t.Errorf("%s was delivered %d times", effectKey(i), n)
		}
	}
}

// TestMemory_Arrays: an array is never in memory as a whole, be it the file or a member of an object.
func TestMemory_Arrays(t *testing.T) {
	pgtest.SkipIfSampled(t, "TestMemory_Payloads")
	t.Parallel()
	const events, size, most = 12_000, 10_000, 100 << 20
	s := newSite(t, ledger.Keep, "")
	for _, around := range [][2]string{{"[", "]"}, {`{"data":[`, "]}"}} {
		path := filepath.Join(t.TempDir(), "day.json")
		file, err := os.Create(path)
		s.must(err)
		w := bufio.NewWriter(file)
		before, note := around[0], strings.Repeat("nota ", size/5)
		for n := range events {
			fmt.Fprintf(w, `%s{"posicao":%d,"id":"e%d","tipo":"t","pedido_id":"P%d","versao":1,"payload":{"nota":%q},"ocorrido_em":"2026-10-14T12:00:00Z"}`,
				before, n+1, n, n, note)
			before = ", "
		}
		_, _ = w.WriteString(around[1])
		s.must(w.Flush())
		s.must(file.Close())
		s.exec(`truncate evento_arquivado`)
		s.residentAtMost(most, "import", path)
		if n := s.int(`select count(*) from evento_arquivado`); n != events {
			t.Errorf("%d events in the end", n)
		}
	}
}

// TestMemory_AMillionEventsInOneSecond: one window, one instant, a million orders. Partitions are even, all events are
// simulated, and memory stays within its limit.
func TestMemory_AMillionEventsInOneSecond(t *testing.T) {
	t.Parallel()
	pgtest.SkipIfSampled(t, "TestMemory_Payloads")
	const events = 1_000_000
	s := newSite(t, ledger.Keep, "")
	s.configure(`mode = "aplicar"`, `mode = "suprimir"`)
	const part = events / 10 // a statement has its time-out
	for first := 1; first < events; first += part {
		s.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
			select g, 'ev-' || g, 'pedido.pago', 'P-' || g, 1, '{"valorCentavos":10000,"percentual":5}',
				'2026-10-14T12:00:00Z'
			from generate_series($1::int, $2::int) g`, first, first+part-1)
	}
	s.want(exitDone, "replay", "queue", "--id", "r", "--from", "2026-10-14T12:00:00Z", "--to", "2026-10-14T12:00:01Z")
	s.residentAtMost(mostResident, "replay", "run", "r")
	if n := s.int(`select max(eventos) - min(eventos) from reprocessamento_particao`); n > 1 {
		t.Errorf("partitions differ by %d events", n)
	}
	if n := s.int(`select sum(eventos)::int from reprocessamento_particao`); n != events {
		t.Errorf("%d events planned, want %d", n, events)
	}
	if n := s.int(`select count(*) from reprocessamento_diff where execucao_id = 'r'`); n != events {
		t.Errorf("%d orders in the diff, want %d", n, events)
	}
}
