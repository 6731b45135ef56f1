package query

import (
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/replay"
)

// Reader reads replays for people and programs. It changes nothing.
type Reader struct {
	pool     *pgxpool.Pool
	handlers replay.Handlers
	meanings map[string]replay.Meaning
	tables   tables
	// compareSources is nil if this process knows no sources.
	compareSources replay.SourceComparer
}

// NewReader returns a reader. meanings are this process's configuration by handler; nil: unknown, and not compared.
func NewReader(pool *pgxpool.Pool, handlers replay.Handlers, meanings map[string]replay.Meaning) *Reader {
	return &Reader{pool: pool, handlers: handlers, meanings: meanings}
}

// Handlers returns the configured handlers of this process.
func (s *Reader) Handlers() replay.Handlers { return s.handlers }

// WithSources gives a new reader the means to compare events with their sources, and returns it.
func (s *Reader) WithSources(compare replay.SourceComparer) *Reader {
	s.compareSources = compare
	return s
}

// SourceComparer returns those means, or nil.
func (s *Reader) SourceComparer() replay.SourceComparer { return s.compareSources }
