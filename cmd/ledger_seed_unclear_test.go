package cmd

import (
	"os"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/cmd/internal/sheet"
)

// dispatchLog has the first effect as sent, and the last one as not sent.
func dispatchLog(t *testing.T) string {
	return seedFile(t, "log.csv", "key,left the house", effectKey(1)+",true", effectKey(owedEffects)+",false")
}

func (s *site) wantRecorded(want int) {
	s.t.Helper()
	if n := s.int(`select count(*) from efeito_aplicado`); n != want {
		s.t.Fatalf("the ledger has %d effects, want %d", n, want)
	}
}

func TestP1_Seed_UnclearColumn(t *testing.T) {
	s := newOwing(t, "")
	seed := []string{"ledger", "seed", dispatchLog(t), "--apply", "--note", "n"}
	warning := s.want(exitDone, seed[:3]...).errout
	for _, said := range []string{`"left the house=false" (1)`, "--not-sent 'left the house=false'", "--sent 'left the house=*'"} {
		if !strings.Contains(warning, said) {
			t.Errorf("the warning lacks %s: %s", said, warning)
		}
	}
	s.want(exitUsage, append(seed, "--not-sent", "left=false")...)
	s.repairsAtTerminal(exitInterrupted, controlC, seed...)
	s.wantRecorded(0)

	shown := s.repairsAtTerminal(exitDone, "?nny", seed...) // a slip; not all; false is not sent; true is
	if flags := "--sent 'left the house=true' --not-sent 'left the house=false'"; !strings.Contains(shown, flags) {
		t.Errorf("the terminal lacks %s:\n%s", flags, shown)
	}
	s.wantRecorded(1)
	s.repairsAtTerminal(exitDone, "y", seed...)
	s.wantRecorded(2)
}

// TestP1_Seed_SecondThoughts: a flag that comes after its lines were recorded is not passed over in silence.
func TestP1_Seed_SecondThoughts(t *testing.T) {
	s := newOwing(t, "")
	log, unsent := dispatchLog(t), []string{"--not-sent", "left the house=false"}
	s.want(exitDone, append([]string{"ledger", "seed", log}, unsent...)...)
	s.want(exitRefused, "ledger", "seed", log, "--apply", "--note", "n")
	s.wantRecorded(0)
	s.want(exitDone, "ledger", "seed", log, "--apply", "--note", "n", "--sent", "left the house=*")
	wantPhrases(t, s.want(exitPartial, append([]string{"ledger", "seed", log}, unsent...)...).out, "1 more line as sent")
	s.repairs(exitPartial, "recorded-as-sent", append([]string{"--sent", log, "--yes"}, unsent...)...)
}

func TestP27_Repair_AFileWithKeysHasASpan(t *testing.T) {
	s := newOwing(t, "")
	early := seedFile(t, "log.csv", "key", effectKey(1), effectKey(2))
	s.repairs(exitPartial, "export-doubt", "--sent", early, "--yes")
	s.wantRecorded(0)
	s.repairs(exitDone, "", "--sent", early, "--yes", isComplete)
	s.wantRecorded(owedEffects)
}

func TestSeed_AdviceForErrorOrReceipt(t *testing.T) {
	column := exportfile.UnclearColumn{
		Column: "ref", Values: []exportfile.UnclearValue{{Value: "*", Lines: 6}, {Lines: 2}}, Suspects: []string{"*"},
	}
	wantPhrases(t, sheet.UnclearAdvice(column, "").Error(), "'ref=*' if a value is an error", "ref=", "if it is a receipt")
}

func TestP1_Repair_UnclearColumn(t *testing.T) {
	s := newOwing(t, "")
	log := dispatchLog(t)
	s.repairs(exitPartial, "unclear-column", "--sent", log, "--yes")
	shown := s.repairsAtTerminal(exitPartial, "", repairArgs("--sent", log, "--yes")...)
	if !strings.Contains(shown, "--sent-if 'left the house=*'") {
		t.Errorf("the terminal lacks the flag:\n%s", shown)
	}
	s.want(exitUsage, repairArgs("--sent", log, "--yes", "--not-sent", "left=false")...)
	s.want(exitUsage, repairArgs("--sent", log, "--yes", "--sent-if", "left the house")...)
	s.want(exitUsage, repairArgs("--nothing-sent", "--yes", "--not-sent", "left the house=false")...)
	s.wantRecorded(0)

	s.repairsAtTerminal(exitRefused, "nnyn", repairArgs("--sent", log)...) // the last answer declines the plan
	s.wantRecorded(1)
	s.repairs(exitDone, "", "--sent", log, "--yes", "--not-sent", "left the house=false")
	first, second := s.provider.Delivered(effectKey(1)), s.provider.Delivered(effectKey(owedEffects))
	if first != 0 || second != 1 {
		t.Errorf("the sent effect was delivered %d times and the unsent one %d, want 0 and 1", first, second)
	}
}

func TestP1_Repair_UnclearColumnOfALog(t *testing.T) {
	s, log := newBilling(t)
	lines, err := os.ReadFile(log)
	s.must(err)
	marked := strings.NewReplacer("Status", "Status,Promo", "delivered", "delivered,no").Replace(string(lines))
	log = seedFile(t, "log.csv", strings.Replace(marked, ",no", ",yes", 1))
	s.repairs(exitPartial, "unclear-column", isComplete, "--sent", log, "--yes")
	s.wantRecorded(0)
	s.repairs(exitDone, "", isComplete, "--sent", log, "--yes", "--sent-if", "promo=*")
	s.wantBillsRepaired()
}

func TestP36_Seed_StopsAtAGap(t *testing.T) {
	s, log := newBilling(t)
	s.want(exitDone, "migrate")
	s.want(exitDone, "source", "pull")
	seeding := []string{"ledger", "seed", log, "--apply", "--note", "n"}
	wantPhrases(t, s.want(exitRefused, seeding...).errout, "may have left before", "--accept export")
	s.wantRecorded(0)
	s.want(exitUsage, append(seeding, "--accept", "exprot")...)
	s.want(exitDone, append(seeding, "--accept", "export")...)
	s.wantRecorded(4)
}
