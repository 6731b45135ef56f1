// Package compare shows the differences between two replays in a dialog.
package compare

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query/compare"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/screen"
)

// Source provides the data of the dialog.
type Source interface {
	// Compare compares two ended replays, and lists at most that many orders.
	Compare(ctx context.Context, a, b string, most int) (compare.Report, error)
}

// Open compares two replays and shows how they differ.
func Open(env *screen.Env, source Source, a, b string) tea.Cmd {
	return env.Await(env.Call(screen.Long, func(ctx context.Context) (tea.Msg, error) {
		const most = 100 // orders
		r, err := source.Compare(ctx, a, b, most)
		if err != nil {
			return nil, err
		}
		title := text.CleanLine(a) + " · " + text.CleanLine(b)
		return screen.Show{Modal: env.Read(title, env.Comparison(r))}, nil
	}))
}
