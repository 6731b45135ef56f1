package query

import (
	"cmp"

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

// RulesSince completes the stored rules of a replay by what this host's configuration says: which kinds lack a mode, and
// which have got a correction or a retraction since.
func (s *Reader) RulesSince(stored map[string]record.Rule) map[string]record.Rule {
	rules := make(map[string]record.Rule, len(stored))
	for kind, rule := range stored {
		now := s.rules[kind]
		rule.LacksMode = now.LacksMode
		rule.Correction = cmp.Or(rule.Correction, now.Correction)
		rule.Retraction = cmp.Or(rule.Retraction, now.Retraction)
		rules[kind] = rule
		for _, later := range []string{rule.Correction, rule.Retraction} {
			if _, isStored := stored[later]; later != "" && !isStored {
				rules[later] = s.rules[later]
			}
		}
	}
	return rules
}

// LacksMode reports whether this host's configuration has a kind, and does not say whether it is sent.
func (s *Reader) LacksMode(kind string) bool { return s.rules[kind].LacksMode }

// SourceComparer returns those means, or nil.
func (s *Reader) SourceComparer() record.SourceComparer { return s.compareSources }
