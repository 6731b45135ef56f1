package store

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/internal/effects/doubt"
	"reprise.dev/reprise/batch/replay"
)

// Coverage is what a recovery learns from the database, beside the person's statement.
type Coverage struct {
	Followed []string // handlers whose live consumer keeps a checkpoint
	Blind    []string // the others; see [BlindLag]
	Applies  []string // that were open
	// Unlisted are the types of event whose handlers this host lacks. Their effects become uncertain only when
	// something tries to send them.
	Unlisted []string
	AllTypes bool     // the same holds for every other type, since this host has no configuration
	Untaken  []string // types of the newest events for which no handler is known
}

// Coverage returns what [Store.Recover] would take into account now.
func (s *Store) Coverage(ctx context.Context) (c Coverage, err error) {
	handlers, err := s.handlersInDoubt(ctx)
	if err != nil {
		return c, err
	}
	for _, events := range handlers {
		name := events.Handler.Name()
		if slices.Contains(events.Handler.Types(), doubt.Any) {
			c.AllTypes = true
		} else if isStandIn(events.Handler) {
			c.Unlisted = append(c.Unlisted, events.Handler.Types()...)
		}
		var checkpoint bool
		if err := s.pool.QueryRow(ctx, unreadSQL, replay.LiveCheckpoint(name)).Scan(nil, &checkpoint); err != nil {
			return c, fmt.Errorf("lag of the live consumer: %w", err)
		}
		// The built-in handler of a host without a configuration is nobody's consumer.
		isUnused := name == replay.Original && !replay.Sends(s.rules)
		if checkpoint && name != "" {
			c.Followed = append(c.Followed, name)
		} else if !isStandIn(events.Handler) && !isUnused {
			c.Blind = append(c.Blind, name)
		}
	}
	if c.Untaken, err = s.untakenTypes(ctx, handlers); err != nil {
		return c, err
	}
	if c.Applies, err = db.Collect(ctx, s.pool, pgx.RowTo[string], openAppliesSQL); err != nil {
		return c, fmt.Errorf("open applies: %w", err)
	}
	return c, nil
}
