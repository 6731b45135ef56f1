package ledger

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/failpoint"
)

// transactOnce reserves, writes and records effects of one policy in one transaction. It is safe to repeat: after a
// commit whose reply was lost the rows are done, and nothing is reserved.
func (t *Transactor) transactOnce(part []*transacting) error {
	l, policy := t.ledger, part[0].r.Policy
	ctx, cancel := context.WithTimeout(context.Background(),
		l.StatementTimeout+time.Duration(len(part))*policy.CallTimeout)
	defer cancel()
	var unreserved map[string]*reserving
	var mine []*transacting
	failpoint.Hit(failpoint.BeforeReserve)
	err := pgx.BeginTxFunc(ctx, l.pool, pgx.TxOptions{IsoLevel: t.how.Isolation}, func(tx pgx.Tx) (err error) {
		if unreserved, err = t.admit(ctx, tx, part); err != nil {
			return err
		}
		for _, q := range part {
			if unreserved[q.r.Key()] == nil {
				q.r.within, mine = tx, append(mine, q)
			}
		}
		if err := t.carryOut(ctx, tx, mine); err != nil {
			return err
		}
		for _, q := range mine {
			q.unconfirmed = new(q.outcome)
		}
		return nil
	})
	if interrupted(err) {
		l.interrupt()
	}
	if isConflict(err) {
		for _, q := range mine {
			q.unconfirmed = nil // The server has answered that nothing was committed.
		}
	}
	if mayRepeat(part, err) {
		noteConflict(part)
		return errMixed
	}
	if err != nil {
		return err
	}
	if len(mine) > 0 {
		failpoint.Hit(failpoint.AfterRecord)
	}
	return t.explain(part, unreserved)
}

// reserve takes the new keys, and then those that reserveSQL allows. It returns the requests that it has left, by key.
func (t *Transactor) reserve(ctx context.Context, tx pgx.Tx, part []*transacting) (map[string]*reserving, error) {
	l, policy := t.ledger, part[0].r.Policy
	byToken := make(map[string]*reserving, len(part))
	for _, q := range part {
		byToken[q.r.token] = q.reserving
	}
	var batch pgx.Batch
	batch.Queue(upsertingSQL)
	l.place.check(&batch)
	batch.Queue(reserveNewSQL, l.reservationArgs(policy, slices.Collect(maps.Values(byToken)))...).
		Query(eachToken(func(token string, context []byte) {
			byToken[token].mineAsNew(context)
			delete(byToken, token)
		}))
	if err := tx.SendBatch(ctx, &batch).Close(); err != nil || len(byToken) == 0 {
		return nil, err
	}
	known := slices.Collect(maps.Values(byToken))
	unreserved := make(map[string]*reserving, len(known))
	for _, q := range known {
		unreserved[q.r.Key()] = q
	}
	retaking := upserting(reserveSQL, l.reserveArgs(policy, known), takeReserved(unreserved))
	return unreserved, tx.SendBatch(ctx, retaking).Close()
}

// explain gives an outcome to the requests that got no reservation.
func (t *Transactor) explain(part []*transacting, unreserved map[string]*reserving) error {
	if err := t.ledger.explain(unreserved); err != nil {
		return err
	}
	for _, q := range part {
		switch earlier := q.unconfirmed; {
		case unreserved[q.r.Key()] == nil:
		case earlier != nil && earlier.Standing == q.status.Standing && earlier.Execution == q.status.Execution:
			q.outcome = *earlier
		default:
			q.outcome = withoutAttempt(q.status)
		}
	}
	return nil
}

// reasonOtherWay refuses the automatic retry of a request that went to another provider. Only that one could tell a
// repetition, so the effect becomes uncertain.
const reasonOtherWay = "outro-provedor"

// carryOut writes and records the effects that the transaction has reserved.
func (t *Transactor) carryOut(ctx context.Context, tx pgx.Tx, mine []*transacting) (err error) {
	var writing []*transacting
	var attempts []Attempt
	for _, q := range mine {
		if mayHaveActed := q.r.Attempt > 1 && !q.r.Resend; mayHaveActed {
			if q.outcome, err = t.ledger.failed(ctx, q.r, RefusedBy(reasonOtherWay, nil)); err != nil {
				return err
			}
			continue
		}
		attempt := q.r.attempt()
		if q.body != nil {
			attempt.Content = q.body
		}
		writing, attempts = append(writing, q), append(attempts, attempt)
	}
	if len(writing) == 0 {
		return nil
	}
	if len(writing) == 1 {
		if _, err := tx.Exec(ctx, `savepoint reprise_effect`); err != nil {
			return err
		}
	}
	failpoint.Hit(failpoint.AfterReserve)
	answers, failure := t.write(ctx, tx, attempts)
	failpoint.Hit(failpoint.AfterCall)
	switch {
	case failure == nil:
		return t.conclude(ctx, tx, writing, answers)
	case mayRepeat(writing, failure), !notSent(failure) && definite(failure) == nil:
		return failure
	case len(writing) > 1:
		return errMixed
	}
	return t.recordFailure(ctx, tx, writing[0], failure)
}

func (t *Transactor) conclude(ctx context.Context, tx pgx.Tx, written []*transacting, answers []json.RawMessage) error {
	var keys, tokens []string
	var stored []*string
	var withoutRows []*transacting
	for i, q := range written {
		q.outcome = q.r.success(answers[i])
		if q.lacksRow {
			withoutRows = append(withoutRows, q)
			continue
		}
		keys = append(keys, q.key)
		tokens = append(tokens, q.r.token)
		stored = append(stored, canonical.Answer(answers[i]))
	}
	var batch pgx.Batch
	batch.Queue(relayingSQL)
	batch.Queue(succeedSQL, keys, tokens, stored).Exec(func(tag pgconn.CommandTag) error {
		if tag.RowsAffected() != int64(len(keys)) {
			return errRowsChanged
		}
		return nil
	})
	queueDoneRows(&batch, withoutRows)
	err := tx.SendBatch(ctx, &batch).Close()
	if len(withoutRows) > 0 && isKeyTaken(err) {
		return errMixed
	}
	return err
}

var errRowsChanged = fmt.Errorf("the write has changed the ledger's own rows: %w", ErrLostOwnership)

// recordFailure takes back what a failed write has done, and keeps the reservation to record why.
func (t *Transactor) recordFailure(ctx context.Context, tx pgx.Tx, q *transacting, failure error) (err error) {
	if _, err := tx.Exec(ctx, `rollback to savepoint reprise_effect`); err != nil {
		return err
	}
	if notSent(failure) {
		q.outcome, err = t.ledger.gaveBack(ctx, q.r, failure)
	} else {
		q.outcome, err = t.ledger.failed(ctx, q.r, failure)
	}
	return err
}

// recordWithin writes a failure back in the transaction that has made its reservation, and so still owns it.
func (l *Ledger) recordWithin(ctx context.Context, q *recording) error {
	_, err := l.recordBy([]*recording{q}, func(sql string, args []any, read func(pgx.Rows) error) error {
		return q.r.within.SendBatch(ctx, upserting(sql, args, read)).Close()
	})
	return err
}
