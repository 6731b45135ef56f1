package tui

import (
	"strings"
	"testing"

	"reprise.dev/reprise/tui/internal/screen"
)

// TestOwnCommands: a command of the configuration gets the selected id as one argument, which no shell reads.
func TestOwnCommands(t *testing.T) {
	own := map[string][]string{
		"ticket": {"echo", "about", "{id}", "$HOME;ls"},
		"fails":  {"sh", "-c", "echo no such project >&2; exit 3"},
		"absent": {"/no/such/program"},
	}
	o := rigOptions{w: 120, h: 60, Options: Options{Commands: own}}
	r := newRig(t, o)
	r.press(":", `"ti"`, "tab", "enter")
	r.sees("ticket is done. about " + r.app.screen().(screen.Copier).Copy() + " $HOME;ls")
	r.press(":", `"fails"`, "enter")
	r.sees("fails: exit status 3: no such project")
	r.press(":", `"absent"`, "enter")
	r.sees("absent: ", "no such file or directory")
	r.press("?", "G")
	r.sees("ticket", "$ echo about {id}")

	o.ReadOnly = true
	r = newRig(t, o)
	r.press(":", `"ticket"`, "enter")
	r.sees("read-only")
	o.ReadOnly, o.night = false, true
	r = newRig(t, o)
	r.press(":", `"ticket"`, "enter") // what is selected has no id
	r.sees("there is no id")
}

// TestOwnKeys: a key of the configuration does what the action's own did, and help shows it.
func TestOwnKeys(t *testing.T) {
	r := newRig(t, rigOptions{w: 120, h: 40, Options: Options{Keys: map[string][]string{"new": {"f5"}, "help": {"H"}}}})
	r.press("n")
	r.seesNot("New replay")
	r.press("H")
	r.sees("f5 ", "H  ")
}

func TestCheck(t *testing.T) {
	for says, own := range map[string]map[string][]string{
		"":                                      {"ticket": {"ticket", "{id}"}},
		"commands.Ticket: a name has":           {"Ticket": {"ticket"}},
		"commands.pause: the dashboard has":     {"pause": {"ticket"}},
		"commands.ticket: name a program":       {"ticket": {}},
		"commands.selected: name a program":     {"selected": {"{id}"}},
		"keys.pausa: no such action; there are": nil,
	} {
		var keys map[string][]string
		if own == nil {
			keys = map[string][]string{"pausa": {"P"}}
		}
		if err := Check(keys, own); says == "" && err != nil ||
			says != "" && (err == nil || !strings.Contains(err.Error(), says)) {
			t.Errorf("%v: %v, want %q", own, err, says)
		}
	}
}
