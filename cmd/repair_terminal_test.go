package cmd

import (
	"strings"
	"testing"
)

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
