package engine_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"reprise.dev/reprise/batch/engine"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/events/gapsearch"
	"reprise.dev/reprise/batch/record"
)

// TestP8_IgnoredPositions_OnlyLossesShow, whichever way ranges overlap each other, events and the scope's ends.
func TestP8_IgnoredPositions_OnlyLossesShow(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 4, 12)
	b.Exec(`insert into posicao_ignorada values (2, 7), (3, 5), (10, 11), (13, 14)`)
	for scope, want := range map[[2]int64]string{
		{1, 7}: "[] 0", {6, 6}: "[] 0", {6, 13}: "[{8 9}] 2", {9, 16}: "[{9 9} {15 16}] 3",
		{0, 20}: "[{0 0} {8 9}] 9", {20, 19}: "[] 0",
		{1<<63 - 2, 1<<63 - 1}: "[{9223372036854775806 9223372036854775806}] 1",
	} {
		gaps, n, err := gapsearch.MissingPositions(t.Context(), b.Pool, scope[0], scope[1], 2)
		if got := fmt.Sprint(gaps, n); err != nil || got != want {
			t.Errorf("%v: %s, want %s; %v", scope, got, want, err)
		}
	}
	if s := b.Replay(record.Simulate, 14).Summary; fmt.Sprint(s.Gaps, s.GapCount) != "[{8 9}] 2" {
		t.Errorf("replay: %+v", s)
	}
	v, err := b.Verify(b.Handlers[record.Original], record.Scope{})
	if err != nil || fmt.Sprint(v.Gaps, v.GapCount) != "[{8 9}] 2" {
		t.Errorf("verify: %+v, %v", v, err)
	}
}

// TestP8_IgnoredPositions_NobodyWaits for an open transaction there, and a later event at one is processed.
func TestP8_IgnoredPositions_NobodyWaits(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Engine.GapWait = time.Hour
	b.Archive(1, 4, 6, 9)
	b.Exec(`insert into posicao_ignorada values (2, 5), (3, 3), (7, 7)`)
	open, err := b.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = open.Rollback(context.Background()) }()
	if _, err := open.Exec(t.Context(), `lock evento_arquivado in row exclusive mode`); err != nil {
		t.Fatal(err)
	}
	b.WantState(b.Replay(record.Simulate, 7), record.Done)
	live, reached := follow(b, new(int64)), int64(0)
	_, err = live.Slice(t.Context(), func(p engine.LiveProgress) {
		if open.Rollback(t.Context()) == nil {
			reached = p.Position
		}
	})
	if err != nil || reached != 6 {
		t.Errorf("beside an open transaction it reached position %d, want 6; %v", reached, err)
	}
	b.Archive(2)
	live.catchUp()
	b.WantDelivered(1, 1, 2, 4, 6, 9)
}
