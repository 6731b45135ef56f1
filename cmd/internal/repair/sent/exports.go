package sent

import (
	"context"
	"strings"

	"reprise.dev/reprise/batch/provider"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/cmd/internal/repair/edits"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/ledger"
)

// A provider's export has what the provider has got. So this file gives the requests to compare it with, whose amounts
// and texts may differ from those of the contents.

// RequestToSend returns a function that gives the request which a configuration would make of a content, or nil if it
// has no program for that.
func RequestToSend(contractOf func(key string) provider.Config) func(ctx context.Context, key string,
	content []byte) []byte {
	ofAttempt := requestsByContract(contractOf)
	return func(ctx context.Context, key string, content []byte) []byte {
		return ofAttempt(ctx, match.Attempt{Key: key, Content: content})
	}
}

func requestsByContract(contractOf func(key string) provider.Config) func(context.Context, match.Attempt) []byte {
	requests := NewRequests(nil)
	programs := map[string]calculatorKey{}
	return func(ctx context.Context, attempt match.Attempt) []byte {
		_, kind, _ := ledger.SplitKey(attempt.Key)
		if _, isKnown := programs[kind]; !isKnown {
			contract := contractOf(attempt.Key)
			programs[kind] = calculatorKey{kind, contract.URL, contract.Request}
		}
		if programs[kind].program == "" {
			return nil
		}
		return requests.compute(ctx, programs[kind], attempt.Key, attempt.Content, attempt.Context)
	}
}

// RequestSent is [RequestToSend] for an attempt. A step has sent its request under the file of its time.
func RequestSent(pool *pgxpool.Pool, contractOf func(key string) provider.Config) func(context.Context, match.Attempt) (
	[]byte, error,
) {
	byContract := requestsByContract(contractOf)
	requestsOf := map[string]*Requests{}
	return func(ctx context.Context, attempt match.Attempt) ([]byte, error) {
		_, kind, _ := ledger.SplitKey(attempt.Key)
		repair, _, isStep := strings.Cut(kind, ".")
		if !isStep {
			return byContract(ctx, attempt), nil
		}
		if requestsOf[repair] == nil {
			history, err := edits.ReadPast(ctx, pool, repair)
			if err != nil {
				return nil, err
			}
			requestsOf[repair] = NewRequests(history)
		}
		found := rowstore.Entry{Execution: attempt.Execution, Content: attempt.Content, Context: attempt.Context}
		request, _ := requestsOf[repair].Sent(ctx, attempt.Key, found, nil)
		return request, nil
	}
}
