package sent

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/cmd/internal/repair/edits"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/ledger"
)

// A provider's export has the amounts that the provider has got. So this file gives the numbers of the requests to
// compare them with, which may differ from those of the rows.

// NumbersToSend returns a function that gives the numbers which a step of today's file would send for a content.
func NumbersToSend(today *file.File) func(ctx context.Context, key string, content []byte) facts.Sums {
	requests := NewRequests(nil)
	return func(ctx context.Context, key string, content []byte) facts.Sums {
		_, kind, _ := ledger.SplitKey(key)
		var sums Sums
		for _, step := range today.Steps {
			if step.Kind == kind {
				sums.Add(requests.ToSend(ctx, step, key, content), content)
			}
		}
		return sums.All()
	}
}

// NumbersSent returns a function that gives the numbers which a step has sent, under the file of its time.
func NumbersSent(pool *pgxpool.Pool) func(context.Context, match.Attempt) (facts.Sums, error) {
	requestsOf := map[string]*Requests{}
	return func(ctx context.Context, attempt match.Attempt) (facts.Sums, error) {
		_, kind, _ := ledger.SplitKey(attempt.Key)
		repair, _, _ := strings.Cut(kind, ".")
		if requestsOf[repair] == nil {
			history, err := edits.ReadPast(ctx, pool, repair)
			if err != nil {
				return nil, err
			}
			requestsOf[repair] = NewRequests(history)
		}
		found := rowstore.Entry{Execution: attempt.Execution, Content: attempt.Content, Context: attempt.Context}
		request, _ := requestsOf[repair].Sent(ctx, attempt.Key, found, nil)
		var sums Sums
		sums.Add(request, attempt.Content)
		return sums.All(), nil
	}
}
