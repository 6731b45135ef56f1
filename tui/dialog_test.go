package tui

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/tuitest"
)

// watched keeps the decisions that were recorded.
type watchedDecisions struct {
	*tuitest.Store
	made *[]ledger.Decision
}

func (w watchedDecisions) Decide(ctx context.Context, d ledger.Decision) (ledger.DecisionRecord, error) {
	r, err := w.Store.Decide(ctx, d)
	if err == nil {
		*w.made = append(*w.made, d)
	}
	return r, err
}

// TestDialog_KeysOfOneBurst: a decision is asked for, noted and carried out in one burst. The note is the dialog's;
// what carries it out was pressed before the dialog was on the screen, and is dropped with a word.
func TestDialog_KeysOfOneBurst(t *testing.T) {
	t.Parallel()
	for asks, verdict := range map[string]ledger.Verdict{"c": ledger.Confirm, "r": ledger.Resend, "d": ledger.Discard} {
		var made []ledger.Decision
		r := newRig(t, rigOptions{seen: seen, data: func(s *tuitest.Store) Data { return watchedDecisions{s, &made} }})
		r.open(screen.Review, "")
		r.press(asks, `"d r c 1 q told me"`, "enter", "enter")
		if len(made) != 0 || r.app.current != screen.Review || r.quit {
			t.Fatalf("%s: decided %v, on %v", asks, made, r.app.current)
		}
		r.sees("1 key was dropped", "d r c 1 q told me")
		r.advance(time.Second)
		r.press("enter")
		if len(made) != 1 || made[0].Verdict != verdict || made[0].Note != "d r c 1 q told me" ||
			made[0].Key != "ev-1042:notificar-vendedor" {
			t.Fatalf("%s: %+v", asks, made)
		}
	}
}

// TestDialog_BurstOfSeveralReads: a burst that is longer than one read decides nothing, however late its end is read.
func TestDialog_BurstOfSeveralReads(t *testing.T) {
	t.Parallel()
	var made []ledger.Decision
	r := newRig(t, rigOptions{seen: seen, data: func(s *tuitest.Store) Data { return watchedDecisions{s, &made} }})
	r.open(screen.Review, "")
	terminal, keyboard, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()
	defer keyboard.Close()
	input := &watched{File: terminal, send: func(tea.Msg) { r.send(keysArrived(r.now)) }}
	typeAndReadSlowly := func(keys string) {
		if _, err := keyboard.WriteString(keys); err != nil {
			t.Fatal(err)
		}
		buffer := make([]byte, 4)
		for unread := len(keys); unread > 0; r.advance(time.Second) {
			n, err := input.Read(buffer)
			if err != nil {
				t.Fatal(err)
			}
			for _, key := range buffer[:n] {
				r.press(strings.ReplaceAll(string(key), "\r", "enter"))
			}
			unread -= n
		}
	}

	typeAndReadSlowly("cchecked\r\r")
	if len(made) != 0 {
		t.Fatalf("the burst decided %v", made)
	}
	r.sees("1 key was dropped")

	typeAndReadSlowly("\r")
	if len(made) != 1 || made[0].Note != "checked" {
		t.Fatalf("the key after the burst decided %v", made)
	}
}

var reviewKeys = []string{
	"c", "r", "d", "enter", "esc", "tab", "space", "A", "u", "K", "w", "e", "y", "s", "n", "x", "p", "a", "1", "2", "3",
	"4", "5", "6",
	"up", "down", "left", "right", "g", "G", "pgdown", "ctrl+s", "ctrl+r", ":", "/", "?", "backspace",
}

// TestDialog_EveryPairOfKeys: no two keys in a row, pressed at once, decide anything; and no key on its way to a dialog
// does anything on the screen below.
func TestDialog_EveryPairOfKeys(t *testing.T) {
	t.Parallel()
	for _, first := range reviewKeys {
		var made []ledger.Decision
		r := newRig(t, rigOptions{seen: seen, data: func(s *tuitest.Store) Data { return watchedDecisions{s, &made} }})
		for _, second := range reviewKeys {
			r.app.modals, r.app.prompt, r.app.screens = nil, nil, map[screen.ID]screen.Screen{}
			r.app.current, r.app.history = screen.Overview, nil
			r.open(screen.Review, "")
			r.press(first)
			dialog, on := len(r.app.modals) > 0, r.app.current
			r.press(second)
			if len(made) > 0 || len(r.store.Commanded()) > 0 {
				t.Fatalf("%s %s: decided %v, commanded %v", first, second, made, r.store.Commanded())
			}
			if dialog && r.app.current != on {
				t.Fatalf("%s %s: went to %v below a dialog", first, second, r.app.current)
			}
		}
	}
}

// TestDialog_LongBursts: long bursts of keys decide nothing either.
func TestDialog_LongBursts(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(testSeed(t), 2))
	var made []ledger.Decision
	r := newRig(t, rigOptions{seen: seen, data: func(s *tuitest.Store) Data { return watchedDecisions{s, &made} }})
	for range 60 {
		r.app.modals, r.app.prompt = nil, nil
		r.open(screen.Review, "")
		var pressed []string
		for range 40 {
			k := reviewKeys[rng.IntN(len(reviewKeys))]
			pressed = append(pressed, k)
			r.press(k)
		}
		if len(made) > 0 || len(r.store.Commanded()) > 0 {
			t.Fatalf("%s: decided %v, commanded %v", strings.Join(pressed, " "), made, r.store.Commanded())
		}
		r.frame()
	}
}

// TestDialog_ThatIsRead: while the dialog of an approval loads, keys are ignored; the dashboard shows the number of
// dropped keys, and esc cancels.
func TestDialog_ThatIsRead(t *testing.T) {
	t.Parallel()
	r := newRig(t, rigOptions{})
	r.open(screen.Diff, "simular-2026-10-14")
	_, later := r.app.Update(keyOf("a"))
	r.press("1", "c", "enter")
	r.sees("3 Diff", "3 keys were dropped")
	if r.app.current != screen.Diff {
		t.Fatalf("a key went to %v", r.app.current)
	}
	r.run(later)
	r.sees("Approve simulation", "3 keys were dropped")
	r.press("esc")
	_, later = r.app.Update(keyOf("a"))
	r.press("esc", "1")
	r.run(later)
	if len(r.app.modals) != 0 || r.app.current != screen.Replays {
		t.Fatal("a dialog that was given up stands on another screen")
	}
}

// TestDialog_BurstsOnATerminal: the same through a real terminal, with slow data. The process reports its decisions at
// the end.
func TestDialog_BurstsOnATerminal(t *testing.T) {
	t.Parallel()
	const esc = "\x1b[27u" // A bare ESC would merge with a key that follows within 50 ms, and leave the dialog open.
	c := start(t, "decisions")
	c.waitFor("aplicar-2026-10-14-v2")
	c.types("4")
	c.waitFor("P-1042")
	c.types("cprovider log\r\r")
	c.waitFor("dropped")
	time.Sleep(10 * seen)
	c.types("\r")
	c.waitFor("confirmed.")
	c.forget()
	c.typesAlone("d1 2 3 in one paste\r\rdrc\r\r")
	c.waitFor("dropped")
	c.typesAlone(esc)
	rng := rand.New(rand.NewPCG(18, 4))
	for range rounds(20) {
		burst := ""
		for range 30 {
			burst += []string{"c", "r", "d", "A", " ", "j", "k", "y", "n", "\r", "\t", "1", "4", "w", "K"}[rng.IntN(15)]
		}
		c.typesAlone(burst)
		time.Sleep(10 * seen) // A decision that the burst had started would now get through the slow data.
		c.typesAlone(esc)
		c.typesAlone(esc)
		c.typesAlone("4")
	}
	c.types("\x03")
	c.ends()
	c.waitFor(fmt.Sprintf("decided 1: %s", ledger.Confirm))
}
