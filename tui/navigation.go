package tui

import (
	"context"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/tui/internal/screen"
	"reprise.dev/reprise/tui/internal/screen/effects"
	"reprise.dev/reprise/tui/internal/screen/explain"
	"reprise.dev/reprise/tui/internal/screen/replays"
)

// Navigation between screens. A previous screen keeps its state.

// visit is a previous screen with its replay.
type visit struct {
	screen screen.Screen
	replay string
}

// ofReplay lists the screens about a single replay.
var ofReplay = []screen.ID{screen.Progress, screen.Diff, screen.Failures}

// about selects the replay for the screens.
func (a *app) about(replay string) {
	if replay == a.replay {
		return
	}
	a.replay = replay
	for _, id := range ofReplay {
		delete(a.screens, id)
	}
}

// show opens a screen, and selects a replay if one is given.
func (a *app) show(id screen.ID, replay string) {
	from := visit{a.screen(), a.replay}
	if replay == "" && a.replay == "" && id != screen.Replays { // none is selected: take the one under the cursor
		if list, ok := a.screens[screen.Replays].(*replays.Model); ok {
			r, _ := list.Selected()
			replay = r.ID
		}
	}
	if replay != "" {
		a.about(replay)
	}
	a.leave(from, id)
}

// chosen is the replay that was selected automatically.
type chosen struct{ replay string }

// newest selects the newest replay, if the screen needs one and none is selected.
func (a *app) newest() tea.Cmd {
	if a.replay != "" || !slices.Contains(ofReplay, a.current) {
		return nil
	}
	data := a.opts.Data
	return a.env.Call(screen.Quick, func(ctx context.Context) (tea.Msg, error) {
		list, err := data.Replays(ctx, query.Replays{Limit: 1})
		if err != nil || len(list) == 0 {
			return nil, err
		}
		return chosen{list[0].ID}, nil
	})
}

// leave opens a screen, and remembers the previous one.
func (a *app) leave(from visit, to screen.ID) {
	if to != a.current || a.screens[to] != from.screen {
		a.history = append(a.history, from)
		a.history = a.history[max(0, len(a.history)-20):]
		a.current = to
	}
}

// follow opens the target of a link.
func (a *app) follow(to screen.Go) tea.Cmd {
	from := visit{a.screen(), a.replay}
	switch to.Screen {
	case screen.Effects:
		a.screens[to.Screen] = effects.New(a.env, a.opts.Data, to.Effects).WithDecider(a.opts.Data, a.opts.Origin)
	case screen.Order:
		a.screens[to.Screen] = explain.New(a.env, a.opts.Data, to.Order)
	default:
		a.show(to.Screen, to.Replay)
		c, ok := a.screen().(screen.Commander)
		if !ok || to.Command == "" {
			return nil
		}
		name, arg, _ := strings.Cut(to.Command, " ")
		cmd, _ := c.Command(name, arg)
		return cmd
	}
	a.leave(from, to.Screen)
	return nil
}

// back closes toasts, then the screen's own levels, then the screen.
func (a *app) back() {
	a.toasts.Clear()
	switch {
	case a.screen().Back():
	case len(a.history) > 0:
		last := a.history[len(a.history)-1]
		a.history = a.history[:len(a.history)-1]
		a.about(last.replay)
		a.current = last.screen.ID()
		a.screens[a.current] = last.screen
	}
}
