package tui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen/action"
)

// stopCommand is offered unless the dashboard is read-only.
var stopCommand = command{[]string{"stop", "lift", "parar", "suspender"}, "stop lift [KIND]", text.CommandStop}

func (a *app) canStop() bool { return !a.opts.ReadOnly }

// commands returns the built-in commands that this dashboard offers.
func (a *app) commands() []command {
	if a.canStop() {
		return slices.Concat([]command{stopCommand}, commands)
	}
	return commands
}

// switchSending opens the dialog of "stop" or "lift".
func (a *app) switchSending(name, kind string) tea.Cmd {
	switch {
	case a.opts.ReadOnly:
		return a.env.Tell(toast.Warn, bilingual.Text{"%s", "%s"}, a.env.Error(errWatching))
	case name == "stop":
		return action.Stop(a.env, a.opts.Data, kind)
	}
	return action.Lift(a.env, a.opts.Data, a.stops(), kind)
}

// stops returns the emergency stops, that of all kinds first.
func (a *app) stops() []status.Finding {
	return slices.DeleteFunc(slices.Clone(a.night.Value.Needs),
		func(f status.Finding) bool { return f.Kind != status.Stopped })
}

// stoppedKinds returns the kinds that have a stop of their own.
func (a *app) stoppedKinds() (kinds []string) {
	for _, f := range a.stops() {
		if f.Subject != "" {
			kinds = append(kinds, f.Subject)
		}
	}
	return kinds
}

// stopBanner returns the line that says what is stopped; none without a stop.
func (a *app) stopBanner(w int) layout.Block {
	e, stops := a.env, a.stops()
	if len(stops) == 0 {
		return nil
	}
	said, hint := e.S(text.BannerAll), ""
	if stops[0].Subject != "" {
		said = e.S(text.BannerStopped, text.CleanLine(strings.Join(a.stoppedKinds(), ", ")))
	}
	if a.canStop() {
		hint = "  " + e.S(text.BannerLift) + " "
	}
	line := text.Truncate(" "+e.Theme.Warning+" "+said, w-text.Width(hint))
	return layout.Block{e.Theme.Banner.Render(text.Spread(line, hint, w))}
}
