package tui

import (
	"slices"
	"testing"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
)

func TestP22_Accept_SomeMembers(t *testing.T) {
	r, d := doubtedRig(t, Options{})
	r.press("r", `"wording"`, "down", `"change-9"`, "up", "up", "right", "ctrl+s")
	r.sees("accept at least one field")
	r.press("down", "down", "right", "down", "down", "right", "ctrl+s")
	if !slices.Equal(d.members, []string{"mail.text", "sms"}) || d.Note != "wording" {
		t.Errorf("got members %q with the note %q, want mail.text and sms", d.members, d.Note)
	}
}

func TestP21_Acknowledge_TrustsOnlyIfAsked(t *testing.T) {
	for _, trust := range []bool{false, true} {
		r, d := doubtedRig(t, Options{})
		if !trust {
			r.press("x", `"seen"`)
			r.sees("scheduled applies go on waiting")
		} else {
			r.press("t", `"seen"`)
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
	r.press("r")
	r.sees("Keep what", "keep the rows as they are")
	r.press(`"goodwill"`, "ctrl+s")
	r.sees("second person has to approve override-1")

	r, _ = checkRig(t, Options{})
	r.press("r")
	r.seesNot("Keep what")
}
