package tui

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"os/exec"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/keys"
	"reprise.dev/reprise/tui/internal/screen"
)

// Commands of one's own run a program about what is selected, e.g. to open a ticket. No shell reads the id, which comes
// from data: it is one argument, and never an option.

// selectedID stands in a command for the id of what is selected.
const selectedID = "{id}"

var ownName = lazy.Regexp(`^[a-z][a-z0-9_-]*$`)

// Check says what is wrong with the keys and commands of a configuration.
func Check(bound, own map[string][]string) error {
	problems := []error{keys.New(text.NewPrinter(message.English, nil)).Rebind(bound)}
	say := func(english, portuguese string, args ...any) {
		problems = append(problems, bilingual.Errorf(english, portuguese, args...))
	}
	for _, name := range slices.Sorted(maps.Keys(own)) {
		switch {
		case !ownName().MatchString(name):
			say("commands.%s: a name has small letters, digits, _ and -", "commands.%s: um nome tem letras minúsculas, dígitos, _ e -",
				name)
		case slices.ContainsFunc(commands, func(c command) bool { return slices.Contains(c.names, name) }):
			say("commands.%s: the dashboard has a command of this name", "commands.%s: o painel já tem um comando com esse nome",
				name)
		case len(own[name]) == 0 || own[name][0] == "" || own[name][0] == selectedID:
			say("commands.%s: name a program", "commands.%s: diga um programa", name)
		}
	}
	return errors.Join(problems...)
}

// runOwn runs a command of one's own. What it prints opens in the pager, or is a message if it is one line.
func (a *app) runOwn(name string) tea.Cmd {
	id := ""
	if c, ok := a.screen().(screen.Copier); ok && a.current != screen.Overview { // there it is a command line
		id = c.Copy()
	}
	words := slices.Clone(a.opts.Commands[name])
	for i, word := range words {
		if word != selectedID {
			continue
		}
		if words[i] = id; id == "" || strings.HasPrefix(id, "-") {
			return a.env.Tell(toast.Warn, text.OwnNeedsID, name)
		}
	}
	if a.opts.ReadOnly {
		return screen.Send(screen.Toast{Kind: toast.Bad, Text: a.env.Error(errWatching)})
	}
	e := a.env
	return e.Call(screen.Long, func(ctx context.Context) (tea.Msg, error) {
		said, err := exec.CommandContext(ctx, words[0], words[1:]...).CombinedOutput()
		said = bytes.TrimSpace(said)
		if err != nil {
			lines := strings.Split(string(said), "\n")
			return screen.Toast{Kind: toast.Bad, Text: e.S(text.OwnFailed, name, text.CleanLine(err.Error()),
				text.CleanLine(lines[len(lines)-1]))}, nil
		}
		if bytes.ContainsRune(said, '\n') {
			return e.Pager(said)(), nil
		}
		return screen.Toast{Kind: toast.Good, Text: e.S(text.OwnDone, name, text.CleanLine(string(said)))}, nil
	})
}
