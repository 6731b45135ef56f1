package store

import (
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store/approval"
	"reprise.dev/reprise/batch/store/finding"
	"reprise.dev/reprise/batch/store/internal/base"
	"reprise.dev/reprise/batch/store/job"
	"reprise.dev/reprise/batch/store/lifecycle"
	"reprise.dev/reprise/batch/store/recovery"
	"reprise.dev/reprise/batch/store/revert"
	"reprise.dev/reprise/batch/store/sending"
	"reprise.dev/reprise/batch/store/slots"
)

// RiverSchema is the usual schema of River's tables. [schema.FindQueue] returns the one that a database has.
const RiverSchema = "river"

// Store executes commands on replays, and reads them through its [query.Reader]. It needs no provider and no secret, so
// command line and dashboard use it directly. Package engine executes the replays.
type Store struct {
	*query.Reader
	env base.Env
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
	// CompareSources lets findings and approvals warn of events that have changed in their source. It may be nil.
	CompareSources replay.SourceComparer
}

// Rules returns the rules that new replays get, by kind of effect.
func (s *Store) Rules() map[string]replay.Rule { return s.env.Rules }

// New returns a store on a migrated database.
func New(pool *pgxpool.Pool, options Options) (*Store, error) {
	return &Store{
		Reader: query.NewReader(pool, options.Handlers, options.Meanings).WithSources(options.CompareSources).
			WithRules(options.Rules),
		env: base.Env{
			Pool: pool, Jobs: job.NewInserter(pool), Handlers: options.Handlers, Rules: options.Rules,
			Meanings: options.Meanings, DefaultThrottle: options.Throttle, FourEyes: options.FourEyes,
			Origin: options.Origin, CodeVersion: options.CodeVersion, Codes: options.Codes,
		},
	}, nil
}

// sharedEnv returns what the services work with. It takes the reader anew each time, because a program may replace that
// exported field.
func (s *Store) sharedEnv() *base.Env {
	env := s.env
	env.Reader = s.Reader
	return &env
}

func (s *Store) lifecycleService() lifecycle.Service { return lifecycle.New(s.sharedEnv()) }
func (s *Store) approvalService() approval.Service   { return approval.New(s.sharedEnv()) }
func (s *Store) findingService() finding.Service     { return finding.New(s.sharedEnv()) }
func (s *Store) slotService() slots.Service          { return slots.New(s.sharedEnv()) }
func (s *Store) revertService() revert.Service       { return revert.New(s.sharedEnv()) }
func (s *Store) recoveryService() recovery.Service   { return recovery.New(s.sharedEnv()) }
func (s *Store) sendingService() sending.Service     { return sending.New(s.sharedEnv()) }
