package tui

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	tea "charm.land/bubbletea/v2"
	"github.com/google/renameio/v2"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/screen"
)

// Saved filters are in a file of the user, never in the database.

// savedFilters are the saved filters of a screen.
type savedFilters struct {
	Screen  string            `json:"screen"` // name of the screen's command
	Filters map[string]string `json:"filters"`
}

// savedFile returns the path of the file: $XDG_STATE_HOME/reprise/filters.json, else below ~/.local/state.
func savedFile(dir string) (string, error) {
	if dir == "" {
		state := os.Getenv("XDG_STATE_HOME")
		if !filepath.IsAbs(state) {
			home, err := os.UserHomeDir()
			if err != nil {
				return "", err
			}
			state = filepath.Join(home, ".local", "state")
		}
		dir = filepath.Join(state, "reprise")
	}
	return filepath.Join(dir, "filters.json"), nil
}

func readSaved(dir string) (map[string]savedFilters, error) {
	all := map[string]savedFilters{}
	file, err := savedFile(dir)
	if err != nil {
		return all, err
	}
	raw, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return all, nil
	}
	if err == nil {
		err = json.Unmarshal(raw, &all)
	}
	if err != nil {
		return map[string]savedFilters{}, fmt.Errorf("%s: %w", file, err)
	}
	return all, nil
}

// changeSaved reads the file again before it replaces it: another dashboard may have changed it.
func changeSaved(dir string, change func(map[string]savedFilters)) error {
	all, err := readSaved(dir)
	if err != nil {
		return err
	}
	change(all)
	raw, err := json.MarshalIndent(all, "", "  ")
	if err != nil {
		return err
	}
	file, err := savedFile(dir)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return err
	}
	return renameio.WriteFile(file, append(raw, '\n'), 0o600)
}

// savedCommand saves the screen's filters under a name, restores them, or deletes them.
func (a *app) savedCommand(do, name string) tea.Cmd {
	if name == "" {
		return a.env.Tell(toast.Info, text.SavedNeedsName)
	}
	all, err := readSaved(a.opts.StateDir)
	old, known := all[name]
	switch {
	case err != nil:
	case do == "save":
		s, ok := a.screen().(screen.Narrower)
		if !ok || len(s.Filters()) == 0 {
			return a.env.Tell(toast.Info, text.SavedNothing)
		}
		now := savedFilters{Filters: s.Filters()}
		for word, id := range screenNames {
			if id == a.current {
				now.Screen = word
			}
		}
		err = changeSaved(a.opts.StateDir, func(all map[string]savedFilters) { all[name] = now })
	case !known:
		return a.env.Tell(toast.Warn, text.SavedUnknown, text.Clean(name))
	case do == "forget":
		err = changeSaved(a.opts.StateDir, func(all map[string]savedFilters) { delete(all, name) })
	default:
		a.show(screenNames[old.Screen], "")
		if s, ok := a.screen().(screen.Narrower); ok {
			return s.Narrow(old.Filters)
		}
		return nil
	}
	if err != nil {
		return screen.Send(screen.Toast{Kind: toast.Bad, Text: text.CleanLine(err.Error())})
	}
	said := text.SavedKept
	if do == "forget" {
		said = text.SavedForgotten
	}
	return a.env.Tell(toast.Good, said, text.Clean(name))
}

// savedNames lists the names of saved filters.
func (a *app) savedNames() []string {
	all, err := readSaved(a.opts.StateDir)
	if err != nil {
		return nil // the error is shown when one is used
	}
	return slices.Sorted(maps.Keys(all))
}
