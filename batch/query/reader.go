package query

import (
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/record"
)

// Reader reads replays for people and programs. It changes nothing.
type Reader struct {
	pool     *pgxpool.Pool
	handlers record.Handlers
	meanings map[string]record.Meaning
	tables   tables
	// compareSources is nil if this process knows no sources.
	compareSources record.SourceComparer
	// rules are those of this host's configuration.
	rules map[string]record.Rule
}

// NewReader returns a reader. meanings are this process's configuration by handler; nil: unknown, and not compared.
func NewReader(pool *pgxpool.Pool, handlers record.Handlers, meanings map[string]record.Meaning) *Reader {
	return &Reader{pool: pool, handlers: handlers, meanings: meanings}
}

// Handlers returns the configured handlers of this process.
func (s *Reader) Handlers() record.Handlers { return s.handlers }

// WithSources gives a new reader the means to compare events with their sources, and returns it.
func (s *Reader) WithSources(compare record.SourceComparer) *Reader {
	s.compareSources = compare
	return s
}

// WithRules gives a new reader the rules of this host, and returns it.
func (s *Reader) WithRules(rules map[string]record.Rule) *Reader {
	s.rules = rules
	return s
}

// LacksMode reports whether this host's configuration has a kind, and does not say whether it is sent.
func (s *Reader) LacksMode(kind string) bool { return s.rules[kind].LacksMode }

// SourceComparer returns those means, or nil.
func (s *Reader) SourceComparer() record.SourceComparer { return s.compareSources }
