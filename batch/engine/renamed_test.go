package engine_test

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
)

// configure loads a handler that sends a number, its kind of effect, and that of the correction. Each is named as
// "name" or "name<former".
func configure(b *batchtest.Bench, handler, kind, fix string, number int) replay.Handler {
	b.T.Helper()
	table := func(section string, name *string) string {
		now, former, renamed := strings.Cut(*name, "<")
		if *name = now; renamed {
			former = fmt.Sprintf("formerly = [%q]\n", former)
		}
		return fmt.Sprintf("\n[%s.%s]\n%s", section, now, former)
	}
	const sends = "mode = 'aplicar'\nprovider = 'p'\n"
	text := "[providers.p]\nurl = '" + b.Config.URL + "'\ntimeout = '5s'" + table("effects", &fix) + sends
	text += table("effects", &kind) + sends + fmt.Sprintf("correction = %q", fix)
	text += table("handlers", &handler) +
		fmt.Sprintf("events = ['pedido.pago']\nprogram = '{effects: [{kind: %q, content: %d}]}'", kind, number)
	c := must(config.Parse(text))
	if err := c.Validate(); err != nil {
		b.T.Fatal(err)
	}
	b.Handlers, b.Rules, b.Meanings = c.Handlers(), c.Rules(), c.Meanings()
	return must(b.Handlers.Get(handler))
}

func TestP1_Rename_Kind(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2, 3)
	configure(b, "h", "mail", "fix", 1)
	inOne(b, record.Apply)

	b.Archive(4)
	configure(b, "h", "receipt", "fix", 1)
	sim := inOne(b, record.Simulate)
	b.WantState(sim, record.Partial)
	wantEffects(t, sim, "receipt", record.EffectCounters{Applied: 4, Repeats: 3})
	wantDrift(b, sim, message.Orphans("mail", 3))
	wantHeld(b, inOne(b, record.Apply).ID, 1, 2, 3)
	wantTotal(b, 4) // the fourth under the new name

	b.Archive(5)
	configure(b, "h", "receipt<mail", "fix", 1)
	b.WantState(applyOf(b, inOne(b, record.Simulate)), record.Done)
	wantTotal(b, 5)
	if b.Provider.Delivered("ev-5:mail") != 1 {
		t.Error("a new effect does not have the key that a host with the former name gives it")
	}
	h := configure(b, "h", "receipt<mail", "fix", 2)
	inOne(b, record.Apply)
	wantTotal(b, 10)
	got := must(b.Verify(h, record.Scope{})).Effects
	if old, later := got["mail"], got["receipt"]; old.Done != 4 || later.Done != 1 || old.Differs+later.Differs != 0 {
		t.Errorf("verified: %+v", got)
	}
}

func TestP1_Rename_Correction(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2)
	configure(b, "h", "mail", "fix", 1)
	inOne(b, record.Apply)
	configure(b, "h", "mail", "fix", 2)
	b.Replay(record.Apply, 1)
	configure(b, "h", "mail", "amend", 2)
	wantHeld(b, inOne(b, record.Apply).ID, 1)
	wantTotal(b, 4)
	configure(b, "h", "mail", "amend<fix", 3)
	b.WantState(inOne(b, record.Apply), record.Done)
	wantTotal(b, 6)
	for _, key := range []string{"ev-1:fix~2", "ev-2:fix~2"} {
		if got := b.Provider.Count(key).Body; got != `{"told":2,"true":3}` {
			t.Errorf("%s: %s", key, got)
		}
	}
}

func TestP1_Rename_Part(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1, 2, 3)
	tell(b, "1", "a=1", "a=1")
	inOne(b, record.Apply)
	tell(b, "a=2", "b=1", "b=2") // the third is another message to another recipient
	r := inOne(b, record.Apply)
	wantHeld(b, r.ID, 1, 2)
	if n := r.Summary.Orphans[batchtest.Notify]; n != 3 {
		t.Errorf("%d orphans", n)
	}
	wantTotal(b, 4)
	applyOf(b, inOne(b, record.Simulate))
	wantTotal(b, 4)
	approval := record.Approval{Simulation: inOne(b, record.Simulate).ID, Accepted: []string{record.AcceptRepeat}}
	b.WantState(b.Run(must(b.Store().ApproveAs(t.Context(), approval)).ID), record.Done)
	wantTotal(b, 6)
}

func TestP1_Rename_Live(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	b.Archive(1)
	h := configure(b, "h", "mail", "fix", 1)
	must(must(b.Host().Follow(t.Context(), h, new(int64))).Slice(t.Context(), nil))
	wantTotal(b, 1)
	b.Archive(2)
	h = configure(b, "mails", "mail", "fix", 1)
	gone := message.HandlerGone("mails", "h", 1)
	_, err := b.Host().Follow(t.Context(), h, nil)
	if !errors.Is(err, record.ErrNotAllowed) || !message.Of(err).Equal(gone) {
		t.Fatalf("it starts at the end: %v", err)
	}
	wantDrift(b, inOne(b, record.Simulate), gone)
	h = configure(b, "mails<h", "mail", "fix", 1)
	must(must(b.Host().Follow(t.Context(), h, nil)).Slice(t.Context(), nil))
	wantTotal(b, 2)

	b.Archive(3)
	b.Run(b.QueueWith(record.Request{Handler: "mails", Mode: record.Apply, Scope: batchtest.Positions(3, 3)}))
	h = configure(b, "mails<h", "receipt", "fix", 1)
	var log strings.Builder
	host := b.HostLogging(slog.New(slog.NewTextHandler(&log, nil)))
	must(must(host.Follow(t.Context(), h, nil)).Slice(t.Context(), nil))
	if !strings.Contains(log.String(), "effects of kind mail were sent") {
		t.Errorf("its start says: %s", &log)
	}
	wantHeld(b, "ao-vivo/h", 3)
	wantTotal(b, 3)
}

func TestP10_Rename_Schedule(t *testing.T) {
	t.Parallel()
	b := batchtest.New(t)
	pass := func(name string) string {
		c := must(config.Parse("[[schedule]]\nspec = '@yearly'\ndeadline = '9000h'\ntask = 'queue'\n" + name))
		if err := c.Validate(); err != nil {
			t.Fatal(err)
		}
		b.Meanings = c.Meanings()
		var log strings.Builder
		r := b.RunnerLogging(b.Host(), slog.New(slog.NewTextHandler(&log, nil)))
		must(r.Pass(t.Context(), c.OpenSchedules(b.Store()), 0))
		return log.String()
	}
	const warning = "a schedule may have been renamed"
	log := pass("name = 'yearly'") + pass("name = 'closing'\nformerly = ['yearly']")
	if n := batchtest.Scan[int](b, `select count(*) from reprocessamento`); n != 1 || strings.Contains(log, warning) {
		t.Errorf("%d replays for one slot: %s", n, log)
	}
	if log := pass("name = 'closing'"); !strings.Contains(log, warning) {
		t.Errorf("without formerly: %s", log)
	}
}
