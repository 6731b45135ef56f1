package ledger

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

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
	unreserved := make(map[string]*reserving, len(part))
	requests := make([]*reserving, len(part))
	for i, q := range part {
		unreserved[q.r.Key()], requests[i] = q.reserving, q.reserving
	}
	var mine []*transacting
	failpoint.Hit(failpoint.BeforeReserve)
	err := pgx.BeginFunc(ctx, l.pool, func(tx pgx.Tx) error {
		var batch pgx.Batch
		l.place.check(&batch, upsertingSQL+continuousSQL)
		batch.Queue(reserveSQL, l.reserveArgs(policy, requests)...).Query(takeReserved(unreserved))
		if err := tx.SendBatch(ctx, &batch).Close(); err != nil {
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
	if err != nil {
		return err
	}
	if len(mine) > 0 {
		failpoint.Hit(failpoint.AfterRecord)
	}
	return t.explain(part, unreserved)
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
	case !notSent(failure) && definite(failure) == nil:
		return failure
	case len(writing) > 1:
		return errMixed
	}
	return t.recordFailure(ctx, tx, writing[0], failure)
}

func (t *Transactor) conclude(ctx context.Context, tx pgx.Tx, written []*transacting, answers []json.RawMessage) error {
	records := make([]*recording, len(written))
	for i, q := range written {
		q.outcome = q.r.success(answers[i])
		records[i] = &recording{r: q.r, log: logDone, result: Applied, answer: canonical.Answer(answers[i])}
	}
	return t.ledger.recordWithin(ctx, tx, records)
}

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

// recordWithin writes results of one kind back in the transaction that has made their reservations.
func (l *Ledger) recordWithin(ctx context.Context, tx pgx.Tx, part []*recording) error {
	unwritten, err := l.recordBy(part, func(sql string, args []any, read func(pgx.Rows) error) error {
		return tx.SendBatch(ctx, upserting(sql, args, read)).Close()
	})
	if err == nil && len(unwritten) > 0 {
		return fmt.Errorf("the write has changed the ledger's own rows: %w", ErrLostOwnership)
	}
	return err
}
