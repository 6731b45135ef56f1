package recovery

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/send/doubt"
)

// Coverage is what a recovery learns from the database, beside the person's statement.
type Coverage struct {
	// Followed names the handlers whose live consumer keeps a checkpoint.
	Followed []string
	// Blind names the other handlers. Their events are in doubt from the consumer's last effect on.
	Blind []string
	// Applies names the applies that were open.
	Applies []string
	// Unlisted are the types of event whose handlers this host lacks. Their effects become uncertain only when
	// something tries to send them.
	Unlisted []string
	// AllTypes says that the same holds for every other type, since this host has no configuration.
	AllTypes bool
	// Untaken has the types of the newest events for which no handler is known. They are held like Unlisted.
	Untaken []string
}

// Coverage returns what [Recoverer.Recover] would take into account now.
func (s Recoverer) Coverage(ctx context.Context) (coverage Coverage, err error) {
	handlers, err := s.handlersInDoubt(ctx)
	if err != nil {
		return coverage, err
	}
	for _, events := range handlers {
		name := events.Handler.Name()
		if slices.Contains(events.Handler.Types(), doubt.Any) {
			coverage.AllTypes = true
		} else if isStandIn(events.Handler) {
			coverage.Unlisted = append(coverage.Unlisted, events.Handler.Types()...)
		}
		var checkpoint bool
		args := pgx.StrictNamedArgs{"consumer": record.LiveCheckpoint(name)}
		if err := s.Pool.QueryRow(ctx, unreadSQL, args).Scan(nil, &checkpoint); err != nil {
			return coverage, fmt.Errorf("lag of the live consumer: %w", err)
		}
		// The built-in handler of a host without a configuration is nobody's consumer.
		isUnused := name == record.Original && !record.Sends(s.Rules)
		if checkpoint && name != "" {
			coverage.Followed = append(coverage.Followed, name)
		} else if !isStandIn(events.Handler) && !isUnused {
			coverage.Blind = append(coverage.Blind, name)
		}
	}
	coverage.Untaken, err = s.untakenTypes(ctx, handlers)
	if err != nil {
		return coverage, err
	}
	coverage.Applies, err = db.Collect(ctx, s.Pool, pgx.RowTo[string], openAppliesSQL)
	if err != nil {
		return coverage, fmt.Errorf("open applies: %w", err)
	}
	return coverage, nil
}
