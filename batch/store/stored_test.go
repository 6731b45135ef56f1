package store_test

import (
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/timetable"
)

// TestP13_Approve_PolicyOfAnotherVersion: the stored rule lacks a field of today's, and has one that today's lacks.
func TestP13_Approve_PolicyOfAnotherVersion(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1)
	id := b.Run(b.Queue(record.Simulate, 1)).ID
	b.Exec(`begin; set local session_replication_role = replica;
		update reprocessamento set politica = jsonb_set(politica #- '{notificar-vendedor,Deduplicator}',
			'{notificar-vendedor,Other}', '0'); commit`)
	rule := b.Rules[batchtest.Notify]
	rule.Deduplicator, rule.Quarantine = "derived", time.Hour
	b.Rules[batchtest.Notify] = rule
	if p, err := b.Store().ApprovalPreview(t.Context(), id, ""); err != nil || len(p.Drift) > 0 {
		t.Errorf("drift %v, error %v", p.Drift, err)
	}
	if _, err := batchtest.Approve(t.Context(), b.Store(), id, "fix"); err != nil {
		t.Fatal(err)
	}
	b.Run("fix")
	b.WantDelivered(1, 1)
}

// TestP13_ScheduledReplayKeepsItsMeaning, like one that a person queues.
func TestP13_ScheduledReplayKeepsItsMeaning(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Meanings = map[string]record.Meaning{record.Original: {"commission.divisor": "100"}}
	s := b.Store()
	task := batchtest.CheckTask(s, timetable.Checks{Schedule: "night"}, func(time.Time) record.Request {
		return record.Request{ID: "x", Scope: batchtest.Positions(1, 1)}
	})
	night := timetable.Schedule{Name: "night", Spec: "0 3 * * *", Zone: time.UTC, Task: task}
	if _, err := s.RunNow(t.Context(), night, "test"); err != nil {
		t.Fatal(err)
	}
	if r, err := s.Replay(t.Context(), "x"); err != nil || r.Meaning["commission.divisor"] != "100" {
		t.Errorf("meaning %v, error %v", r.Meaning, err)
	}
}
