package store

import (
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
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

// Store executes commands on replays, and reads them through its [query.Reader]. It needs no provider and no secret, so
// command line and dashboard use it directly. Package engine executes the replays.
type Store struct {
	*query.Reader
	lifecycle.Keeper
	approval.Approver
	finding.Decider
	slots.Scheduler
	revert.Reverter
	recovery.Recoverer
	sending.Reviewer
	env *base.Env
}

// Options configure a [Store].
type Options struct {
	Handlers record.Handlers
	// Rules has the rule of each kind of effect. Each new replay gets a copy.
	Rules map[string]record.Rule
	// Meanings has the meaning of each handler, which is copied too. If it is nil, meanings are not compared.
	Meanings map[string]record.Meaning
	// Throttle is that of each new apply.
	Throttle record.Throttle
	// FourEyes forbids the requester of a simulation to approve it. The database may enforce this itself.
	FourEyes bool
	// Origin names the host and user that are recorded with decisions.
	Origin      string
	CodeVersion string
	// Codes returns the digests of this process's code, for the handlers that a schedule checks. It may be nil.
	Codes func() map[string]string
	// CompareSources lets findings and approvals warn of events that have changed in their source. It may be nil.
	CompareSources record.SourceComparer
}

// Rules returns the rules that new replays get, by kind of effect.
func (s *Store) Rules() map[string]record.Rule { return s.env.Rules }

// New returns a store on a migrated database.
func New(pool *pgxpool.Pool, options Options) (*Store, error) {
	reader := query.NewReader(pool, options.Handlers, options.Meanings).WithSources(options.CompareSources).
		WithRules(options.Rules)
	env := &base.Env{
		Reader: reader, Pool: pool, Jobs: job.NewInserter(pool), Handlers: options.Handlers, Rules: options.Rules,
		Meanings: options.Meanings, DefaultThrottle: options.Throttle, FourEyes: options.FourEyes,
		Origin: options.Origin, CodeVersion: options.CodeVersion, Codes: options.Codes,
	}
	return &Store{
		Reader: reader, Keeper: lifecycle.New(env), Approver: approval.New(env), Decider: finding.New(env),
		Scheduler: slots.New(env), Reverter: revert.New(env), Recoverer: recovery.New(env), Reviewer: sending.New(env),
		env: env,
	}, nil
}

// Kinds returns the configured kinds of effect, sorted.
func (s *Store) Kinds() []string { return s.env.Kinds() }
