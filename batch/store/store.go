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
	jobs     jobInserter
}

// Options configure a [Store].
type Options struct {
	Handlers replay.Handlers
	// Rules has the rule of each kind of effect. Each new replay gets a copy.
	Rules map[string]replay.Rule
	// Meanings has the meaning of each handler, which is copied too. If it is nil, meanings are not compared.
	Meanings map[string]replay.Meaning
	// Throttle is that of each new apply.
	Throttle replay.Throttle
	// FourEyes forbids the requester of a simulation to approve it. The database may enforce this itself.
	FourEyes bool
	// Origin names the host and user that are recorded with decisions.
	Origin      string
	CodeVersion string
	// Codes returns the digests of this process's code, for the handlers that a schedule checks. It may be nil.
	Codes func() map[string]string
}

// Rules returns the rules that new replays get, by kind of effect.
func (s *Store) Rules() map[string]replay.Rule { return s.rules }

// New returns a store on a migrated database.
func New(pool *pgxpool.Pool, options Options) (*Store, error) {
	return &Store{
		Reader: query.NewReader(pool, options.Handlers, options.Meanings),
		pool:   pool, handlers: options.Handlers, rules: options.Rules, meanings: options.Meanings,
		fourEyes: options.FourEyes,
		origin:   options.Origin, version: options.CodeVersion, jobs: newInserter(pool), throttle: options.Throttle,
		codes: options.Codes,
	}, nil
}
