package cmd

import (
	"bufio"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"
)

const controlC = "\x03"

var yesOrNo = regexp.MustCompile(`\(y/n\)( \[n\])?:$`)

// repairsAtTerminal answers the questions of a repair, and returns all that the terminal showed.
func (s *site) repairsAtTerminal(code int, answers string, args ...string) string {
	s.t.Helper()
	process := s.command(args...)
	process.Env = append(process.Environ(), "TERM=dumb")
	terminal, err := pty.Start(process)
	s.must(err)
	defer terminal.Close()
	defer endBy(process, 3*time.Minute).Stop()
	var shown strings.Builder
	screen := bufio.NewReader(terminal)
	for _, answer := range answers {
		for from := shown.Len(); !yesOrNo.MatchString(shown.String()[from:]); {
			part, err := screen.ReadString(':')
			if shown.WriteString(part); err != nil {
				s.t.Fatalf("no question for %q: %v\n%s", answer, err, &shown)
			}
		}
		if s.beforeAnswer != nil {
			s.beforeAnswer()
		}
		typed := string(answer)
		if typed != controlC {
			typed += "\n"
		}
		_, err = terminal.WriteString(typed)
		s.must(err)
	}
	_, _ = io.Copy(&shown, screen) // A terminal ends with an error.
	_ = process.Wait()             // ProcessState has the exit code.
	if exit := process.ProcessState.ExitCode(); exit != code {
		s.t.Fatalf("answers %q: exit %d, want %d\n%s", answers, exit, code, &shown)
	}
	return shown.String()
}

func TestP14_Repair_Asks(t *testing.T) {
	s := newOwing(t, "")
	for _, step := range []struct {
		answers    string
		exit, sent int
	}{
		{"n", exitRefused, 0},
		{controlC, exitInterrupted, 0},
		{"yn", exitPartial, 3},
		{controlC, exitInterrupted, 3},
		{"y", exitDone, owedEffects},
		{"", exitDone, owedEffects},
	} {
		s.repairsAtTerminal(step.exit, step.answers, repairArgs("--nothing-sent")...)
		s.wantDeliveries(step.sent)
	}
	s.wantEachOnce()
}

func TestRepair_OffersToMigrate(t *testing.T) {
	s, log := newBilling(t)
	s.repairsAtTerminal(exitRefused, "n", repairArgs("--sent", log)...)
	if n := s.int(`select count(*) from pg_tables where tablename = 'efeito_aplicado'`); n != 0 {
		t.Error("it migrated after a no")
	}
	s.repairsAtTerminal(exitDone, "yyyy", repairArgs("--sent", log)...)
	s.wantBillsRepaired()
}

func TestRepair_FailedEventsAtATerminal(t *testing.T) {
	s := newOwing(t, "")
	s.exec(`insert into evento_arquivado values (13, 'bad', 'pedido.pago', 'P-13', 1, '{}', '2026-10-14T13:00:00Z')`)
	if shown := s.repairsAtTerminal(exitPartial, "yy", repairArgs("--nothing-sent")...); !strings.Contains(shown,
		"1 event or effect has failed") {
		t.Error(shown)
	}
	s.wantEachOnce()
}
