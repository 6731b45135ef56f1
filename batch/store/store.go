package store

import (
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
)

// RiverSchema is the usual schema of River's tables. [schema.FindQueue] returns the one that a database has.
const RiverSchema = "river"

// Store executes commands on replays, and reads them through its [query.Reader]. It needs no provider and no secret, so
// command line and dashboard use it directly. Package engine executes the replays.
type Store struct {
	*query.Reader
	pool     *pgxpool.Pool
	codes    func() map[string]string
	handlers replay.Handlers
	rules    map[string]replay.Rule
	meanings map[string]replay.Meaning
	throttle replay.Throttle
	fourEyes bool
	origin   string
	version  string
	jobs     inserter
}

// Options configure a [Store].
type Options struct {
	Handlers replay.Handlers
	Rules    map[string]replay.Rule    // by kind of effect; copied into each new replay
	Meanings map[string]replay.Meaning // by handler; copied too. nil: unknown, and not compared
	Throttle replay.Throttle           // of each new apply
	// forbid approval by the requester of the simulation; the database may enforce this itself
	FourEyes    bool
	Origin      string // host and user of approvals, for the record
	CodeVersion string
	// Codes returns the digests of this process's code, for the handlers that a schedule checks. It may be nil.
	Codes func() map[string]string
}

// Rules returns the rules that new replays get, by kind of effect.
func (s *Store) Rules() map[string]replay.Rule { return s.rules }

// New returns a store on a migrated database.
func New(pool *pgxpool.Pool, o Options) (*Store, error) {
	return &Store{
		Reader: query.NewReader(pool, o.Handlers, o.Meanings),
		pool:   pool, handlers: o.Handlers, rules: o.Rules, meanings: o.Meanings, fourEyes: o.FourEyes,
		origin: o.Origin, version: o.CodeVersion, jobs: newInserter(pool), throttle: o.Throttle, codes: o.Codes,
	}, nil
}
