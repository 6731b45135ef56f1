package ledger

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/ledger/group"
)

// Write carries out effects in the ledger's own database, inside the transaction that records them. It returns one
// answer for each attempt, or an error, after which all that it wrote is rolled back.
//
// After a [NotSent] or a [RefusedBy] for several attempts, they are tried again in smaller groups. For a single attempt
// that is its outcome. Any other error counts as one of the database, and is retried for a while.
//
// A serialization failure or a deadlock is tried again at once, in a new transaction, before it counts as that.
//
// It must leave the transaction open, and the search_path as it found it.
type Write func(ctx context.Context, tx pgx.Tx, attempts []Attempt) (answers []json.RawMessage, err error)

// Transactor carries out effects that are writes to the ledger's database. Reservation, write and record share one
// transaction, so an effect happens exactly once, and no crash leaves it uncertain. Concurrent effects share a commit.
// It is safe for concurrent use, and ends with its ledger.
type Transactor struct {
	ledger *Ledger
	write  Write
	how    TransactorOptions
	groups *group.Collector[*transacting]
	most   atomic.Int64 // effects in one transaction
}

// A transaction holds the application's rows until it commits. So groups shrink while it takes longer than briefly.
// Beyond the usual size a group gains little, so it has to be quicker still. Twice the last two limits gain about an
// eighth in speed, but raise the 99th percentile of an application that writes the same table.
const (
	briefly      = 100 * time.Millisecond
	usualGroup   = 64
	veryBriefly  = 12 * time.Millisecond
	largestGroup = 128
)

// TransactorOptions say what a [Write] needs of its transactions. The zero value is fine.
type TransactorOptions struct {
	// Isolation is their level. "" means the default of the connection.
	Isolation pgx.TxIsoLevel
	// OneAtATime gives each effect a transaction of its own. A write needs that if it notifies, or keeps
	// anything else until its transaction ends.
	OneAtATime bool
	// LargeGroups lets more effects share a transaction while that stays very brief. The write may then get an effect
	// that another process is writing too. One of the two transactions is rolled back.
	LargeGroups bool
}

func (o TransactorOptions) mostEffects() int64 {
	switch {
	case o.OneAtATime:
		return 1
	case o.LargeGroups:
		return largestGroup
	}
	return usualGroup
}

// Transactor returns a transactor for one way of writing.
func (l *Ledger) Transactor(write Write) *Transactor {
	return l.TransactorWith(write, TransactorOptions{})
}

// TransactorWith is [Ledger.Transactor] with options.
func (l *Ledger) TransactorWith(write Write, options TransactorOptions) *Transactor {
	t := &Transactor{ledger: l, write: write, how: options}
	t.most.Store(1)
	t.groups = group.New(l.FlushSize, 1, t.transactGroup)
	return t
}

// transacting is one effect's request within a group.
type transacting struct {
	*reserving
	of      *Transactor
	key     string
	body    json.RawMessage
	outcome Outcome
	mixed   bool // see errMixed
	// lacksRow says that the present transaction has not reserved it, and records it by [insertDoneSQL].
	lacksRow bool
	// conflicts counts the transactions of this effect alone that have lost against another.
	conflicts int
	// unconfirmed is the outcome of an attempt whose commit got no reply.
	unconfirmed *Outcome
}

// Do is [Ledger.Do] for an effect that the transactor writes. The write gets body in place of the effect's content,
// unless that is nil. After an error the effect has either happened and is recorded, or neither.
func (t *Transactor) Do(ctx context.Context, e Effect, body json.RawMessage) (Outcome, error) {
	l := t.ledger
	if err := l.begin(); err != nil {
		return Outcome{}, fmt.Errorf("reserve %s: %w", e.Key(), err)
	}
	defer l.inFlight.Done()
	reserving, err := l.newReserving(ctx, e)
	if err != nil {
		return Outcome{}, err
	}
	q := &transacting{reserving: reserving, of: t, key: e.Key(), body: body}
	t.groups.Add(q) // never closed: the ledger waits for each call of Do
	t.groups.Arrived()
	if err = t.groups.Await(ctx, q, q.done); err == nil {
		err = q.err
	}
	if err != nil {
		return Outcome{}, fmt.Errorf("write %s: %w", e.Key(), l.explained(err))
	}
	return q.outcome, nil
}

// transactGroup commits a group, in transactions of one policy each.
func (t *Transactor) transactGroup(requests []*transacting) {
	for len(requests) > 0 {
		n := 1
		for n < min(len(requests), int(t.most.Load())) && requests[n].r.Policy == requests[0].r.Policy {
			n++
		}
		began := time.Now()
		t.persist(requests[:n])
		t.most.Store(min(nextGroupSize(t.most.Load(), int64(n), time.Since(began)), t.how.mostEffects()))
		requests = requests[n:]
	}
}

// nextGroupSize returns the most effects of a transaction, after one with so many has taken some time.
func nextGroupSize(most, effects int64, took time.Duration) int64 {
	inTime := max(usualGroup, effects*int64(veryBriefly)/int64(max(took, 1)))
	switch {
	case took > briefly:
		return max(min(effects/2, inTime), 1)
	case took >= briefly/2:
		return min(most, inTime)
	case took > veryBriefly:
		return min(max(most, 2*effects), inTime)
	}
	return max(most, min(2*effects, inTime))
}

// errMixed ends the transaction of a group in which the write has failed for some effect, or which has met a conflict.
var errMixed = errors.New("the write failed for an effect of the group")

// Finish leaves a request open that is to be tried again in a smaller group. A finished one frees a place of its
// caller, so the next group waits a moment for its successor. Otherwise two halves of the places would take turns.
func (q *transacting) Finish(err error) {
	if q.mixed = errors.Is(err, errMixed); !q.mixed {
		q.of.groups.Expect(q.of.ledger.linger)
		q.reserving.Finish(err)
	}
}

// persist finishes each request. It halves a group whose write fails, until the effects that cause it stand alone.
func (t *Transactor) persist(part []*transacting) {
	part = slices.DeleteFunc(slices.Clone(part), (*transacting).endsUntried)
	final := func(err error) bool { return interrupted(err) || errors.Is(err, errMixed) }
	group.Persist(t.ledger.Logger, final, part, t.transactOnce)
	if left := slices.DeleteFunc(slices.Clone(part), func(q *transacting) bool { return !q.mixed }); len(left) > 0 {
		t.persist(left[:len(left)/2])
		t.persist(left[len(left)/2:])
	}
}

// endsUntried finishes a request whose caller has stopped waiting, unless a commit may have written it.
func (q *transacting) endsUntried() bool {
	hasGivenUp := q.ctx.Err() != nil && q.unconfirmed == nil
	if hasGivenUp {
		q.Finish(q.ctx.Err())
	}
	return hasGivenUp
}
