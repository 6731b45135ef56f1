package service

import (
	"context"
	"slices"
	"strings"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/ledger"
)

// FindExecution returns the stored name of the live consumer or of a seed for the name that lists give them. A replay
// of that name comes first.
func FindExecution(ctx context.Context, a *app.App, name string) (string, error) {
	_, number, _ := strings.Cut(name, " ")
	for _, stored := range []message.Word{ledger.Live, message.Word("semeadura/" + number)} {
		if names := stored.Words(); slices.Contains(names[:], name) {
			var isReplay bool
			err := a.Pool.QueryRow(ctx, `select exists (select from reprocessamento where id = $1)`, name).Scan(&isReplay)
			if err != nil || !isReplay {
				return string(stored), err
			}
		}
	}
	return name, nil
}
