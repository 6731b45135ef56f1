package tui

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"maps"
	"os"
	"strings"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/history"
	"reprise.dev/reprise/tui/internal/screen"
)

// Terminal sequences beside the frames: the clipboard, the title, the bell.

// clipboard returns the sequence OSC 52, also through tmux and screen.
func clipboard(s string) string {
	sequence := "\x1b]52;c;" + base64.StdEncoding.EncodeToString([]byte(s)) + "\x07"
	switch {
	case os.Getenv("TMUX") != "":
		return "\x1bPtmux;" + strings.ReplaceAll(sequence, "\x1b", "\x1b\x1b") + "\x1b\\"
	case strings.HasPrefix(os.Getenv("TERM"), "screen"):
		return "\x1bP" + sequence + "\x1b\\"
	}
	return sequence
}

// tell writes a sequence between two frames; not to a terminal without attributes.
func (a *app) tell(sequence string) tea.Cmd {
	out := a.opts.Out
	if out == nil || a.env.Theme.ASCII {
		return nil
	}
	return func() tea.Msg {
		_, _ = io.WriteString(out, sequence)
		return nil
	}
}

// copySelection copies the selected id to the terminal's clipboard.
func (a *app) copySelection() tea.Cmd {
	c, ok := a.screen().(screen.Copier)
	if !ok || c.Copy() == "" {
		return a.env.Tell(toast.Info, text.NothingToCopy)
	}
	return tea.Batch(a.tell(clipboard(c.Copy())), a.env.Tell(toast.Info, text.Copied, text.Clean(c.Copy())))
}

// title returns the terminal's title: the number of urgent items, and what runs.
func (a *app) title() string {
	parts := []string{}
	if n := a.toReview(); n > 0 {
		parts = append(parts, "▲"+a.env.Int(n))
	}
	for _, one := range a.night.Value.Active {
		if one.Replay.State == record.Running {
			parts = append(parts, history.Name(a.env.Printer, one.Replay)+" "+a.env.Completion(one.Completion))
			break
		}
	}
	return strings.Join(append(parts, "Reprise"), " ")
}

// stopped reports that a running replay has stopped.
type stopped struct{ replay record.Replay }

// announce updates the terminal's title, and detects replays that have stopped since the last read.
func (a *app) announce() tea.Cmd {
	var cmds []tea.Cmd
	if title := a.title(); title != a.titled {
		a.titled = title
		cmds = append(cmds, a.tell("\x1b]2;"+title+"\x07"))
	}
	if !a.night.Loaded || a.night.Health().Err != nil {
		return tea.Batch(cmds...)
	}
	running := map[string]bool{}
	for _, one := range a.night.Value.Active {
		running[one.Replay.ID] = one.Replay.State == record.Running
	}
	for id := range a.atWork {
		if !running[id] {
			cmds = append(cmds, a.howItEnded(id))
		}
	}
	maps.DeleteFunc(running, func(_ string, runs bool) bool { return !runs })
	a.atWork = running
	return tea.Batch(cmds...)
}

func (a *app) howItEnded(id string) tea.Cmd {
	data := a.opts.Data
	return a.env.Call(screen.Quick, func(ctx context.Context) (tea.Msg, error) {
		p, err := data.Progress(ctx, id)
		return stopped{p.Replay}, err
	})
}

// ring reports the end or pause of a replay once, with the bell.
func (a *app) ring(r record.Replay) tea.Cmd {
	if r.State == record.Running || r.State == record.Queued { // it was resumed meanwhile
		return nil
	}
	_, word, _ := a.env.ActivityOf(r, record.Activity(r.State))
	if !r.Abilities().StandsAlone && r.State == record.Done { // The end of an inner replay is not that of the repair.
		word = a.env.S(text.HistoryRepairPart)
		if r.Mode == record.Simulate {
			word = a.env.RepairState(status.RepairPlanned)
		}
	}
	said := fmt.Sprintf("%s: %s", history.Name(a.env.Printer, r), word)
	kind := toast.Good
	if r.State != record.Done || r.Verdict.Open() {
		kind = toast.Warn
	}
	a.toasts.Add(toast.Message{Kind: kind, Text: said}, a.env.Local())
	return a.tell("\x07\x1b]9;" + strings.Map(printable, said) + "\x07")
}

func printable(r rune) rune {
	if r < ' ' || r == 0x7f || r >= 0x80 && r < 0xa0 {
		return -1
	}
	return r
}
