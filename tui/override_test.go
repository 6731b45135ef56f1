package tui

import (
	"slices"
	"testing"
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/tui/internal/screen"
)

func TestP22_Accept_SomeMembers(t *testing.T) {
	r, d := doubtedRig(t, Options{})
	r.press("x", `"wording"`, "up", "up", "right", "down", "down", "down", `"change-9"`, "up", "up", "right", "ctrl+s")
	r.sees("accept at least one member")
	r.press("down", "down", "right", "down", "down", "right", "ctrl+s")
	if !slices.Equal(d.members, []string{"mail.text", "sms"}) || d.Note != "wording" {
		t.Errorf("got members %q with the note %q, want mail.text and sms", d.members, d.Note)
	}
}

func TestP21_Acknowledge_TrustsOnlyIfAsked(t *testing.T) {
	for _, trust := range []bool{false, true} {
		r, d := doubtedRig(t, Options{})
		// The choice of some members is hidden again by the choice to acknowledge, and must not count.
		r.press("x", `"seen"`, "up", "up", "right", "down", "right", "up", "right")
		r.sees("scheduled applies go on waiting")
		if trust {
			r.press("down", "right")
			r.sees("The doubt ends", "In doubt: no earlier version")
			r.press("ctrl+s")
			r.sees("Does not match change-9")
			r.press(`"change-9"`)
		}
		r.press("ctrl+s")
		if d.State != change.Acknowledged || d.Doubted == trust {
			t.Errorf("trust %t: got state %s, doubted %t", trust, d.State, d.Doubted)
		}
	}
}

func TestP22_Acknowledge_KeepsRowsOnlyIfAsked(t *testing.T) {
	r, c := wrongRowsRig(t, Options{})
	r.press("x", `"goodwill"`, "ctrl+s")
	if c.last.State != record.VerdictAcknowledged || len(c.Commanded()) > 0 {
		t.Errorf("got state %s and commands %q, want only an acknowledgement", c.last.State, c.Commanded())
	}
	r, c = wrongRowsRig(t, Options{})
	c.RequireSecondPerson()
	r.press("x", `"goodwill"`, "up", "right", "ctrl+s")
	r.sees("is acknowledged", "second person has to approve override-1")

	r, _ = checkRig(t, Options{})
	r.press("x")
	r.seesNot("keep them")
}

func TestP22_Diff_OverridesRow(t *testing.T) {
	r := newRig(t, rigOptions{})
	r.open(screen.Diff, "simular-2026-10-14")
	r.press("down")
	copier, _ := r.app.screen().(screen.Copier)
	want := []string{"override comissao " + copier.Copy() + " []: goodwill"}
	r.sees("r row is right")
	r.press("r", "ctrl+s", `"goodwill"`, "ctrl+s") // The first attempt lacks the note.
	if !slices.Equal(r.store.Commanded(), want) {
		t.Fatalf("got %q, want %q", r.store.Commanded(), want)
	}
	r.sees("override-1 is in force")
	r.store.RequireSecondPerson()
	r.advance(time.Second)
	r.press("down", "r", `"goodwill"`, "ctrl+s")
	r.sees("a second person has to approve override-2", "reprise override approve")
}

func TestP22_Diff_OffersNoOverride(t *testing.T) {
	for name, c := range map[string]struct {
		options Options
		replay  string
	}{
		"read-only":        {Options{ReadOnly: true}, "simular-2026-10-14"},
		"an apply":         {Options{}, "aplicar-2026-10-14-v1"},
		"the key is taken": {Options{Keys: map[string][]string{"show": {"r"}}}, "simular-2026-10-14"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, rigOptions{Options: c.options})
			r.open(screen.Diff, c.replay)
			r.press("r")
			r.seesNot("row is right")
		})
	}
}
