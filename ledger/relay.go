package ledger

import (
	"errors"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/ledger/group"
	"reprise.dev/reprise/schema/failpoint"
)

// successorWait is how long a success waits for the reservation that it could share a commit with.
const successorWait = time.Millisecond

const (
	// relayingSQL gives up soon at a lock. A relay locks in more than one pass, so it could deadlock, and no answer
	// should wait behind a reservation. Its plans are kept, so one made for a small ledger must not scan the table; the
	// penalty for scanning would then have the server compile the continuity check.
	relayingSQL = upsertingSQL + `, set_config('lock_timeout', '100ms', true),
		set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true)`

	// reserveNewSQL is reserveSQL without the retaking, which takes longer to set up than a small group to insert.
	reserveNewSQL = insertReservations + `
		on conflict (chave) do nothing returning e.dono, e.contexto::text`

	// succeedSQL is concludeSQL for successes whose rows are there. $1: keys; $2: owner tokens; $3: answers, or "".
	succeedSQL = `
		update efeito_aplicado
		set desfecho = 'aplicado',
			resultado = nullif(($3::text[])[array_position($2::text[], dono)], '')::jsonb,` + concluded + `
		where chave = any($1::text[]) and dono = any($2::text[])
			and estado || '' = 'reservado' -- an expression, so that only the primary key can be used
		returning dono, null::text`
)

// leg is a request of a relay: a reservation or a success.
type leg struct {
	reserving *reserving
	recording *recording
	written   bool
	err       error
	done      chan struct{} // of a reservation; a recording has its own
}

// EffectKey returns the owner's token, which is unique, so that no leg is put off and overtaken.
func (g *leg) EffectKey() string {
	if g.reserving != nil {
		return g.reserving.r.token
	}
	return g.recording.r.token
}

// reserveNew reports whether the key was new and is reserved. If not, reserveSQL decides.
func (l *Ledger) reserveNew(q *reserving) (bool, error) {
	g := &leg{reserving: q, done: make(chan struct{})}
	l.relays.Add(g) // open as long as any Relay runs
	l.relays.Arrived()
	if err := l.relays.Await(q.ctx, g, g.done); err != nil {
		return false, err
	}
	return g.written, g.err
}

// queueSuccess frees the place only when the success is ahead of its successor in the queue.
func (l *Ledger) queueSuccess(q *recording) {
	l.relays.Expect(l.linger)
	l.relays.Add(&leg{recording: q})
	if !q.r.handOver() {
		l.relays.Arrived()
	}
	q.r.wave.EndCall()
}

// relayGroup tries a group once. What that leaves open takes the way of [Ledger.Do], which retries, and recognises by
// its token what was written although the reply was lost. One group runs at a time.
func (l *Ledger) relayGroup(legs []*leg) {
	began := time.Now()
	err := l.relayOnce(legs)
	_, answered := errors.AsType[*pgconn.PgError](err)
	outage, now := err != nil && !answered, time.Now()
	if err != nil {
		l.place.noteFailure(err)
		l.Logger.Debug("answers and reservations are written apart", "effects", len(legs), "error", err)
	}
	var open []*recording
	for _, g := range legs {
		switch q := g.recording; {
		case q == nil:
		case err == nil && g.written:
			q.Finish(nil)
		case outage && !q.Patient(now):
			q.Finish(err)
		default:
			l.records.Add(q)
			open = append(open, q)
		}
	}
	for _, q := range open {
		<-q.done // their places are taken already
	}
	reservations := slices.DeleteFunc(legs, func(g *leg) bool { return g.reserving == nil })
	var wave *group.Wave
	allAreGranted := err == nil && !slices.ContainsFunc(reservations, func(g *leg) bool { return !g.written })
	if allAreGranted && len(reservations) > 0 {
		wave = l.relayPacer.StartWave(len(reservations), now.Sub(began))
	}
	for _, g := range reservations {
		g.reserving.r.wave = wave
		g.written = g.written && err == nil
		if outage && !g.reserving.Patient(now) {
			g.err = err
		}
		close(g.done)
	}
	if wave != nil {
		l.relayPacer.AwaitWave()
	}
}

// relayOnce writes a group in one round trip and one transaction.
func (l *Ledger) relayOnce(legs []*leg) error {
	byToken, byPolicy := make(map[string]*leg, len(legs)), map[Policy][]*reserving{}
	var keys, tokens, answers []string
	for _, g := range legs {
		byToken[g.EffectKey()] = g
		if q := g.reserving; q != nil {
			failpoint.Hit(failpoint.BeforeReserve)
			byPolicy[q.r.Policy] = append(byPolicy[q.r.Policy], q)
		} else {
			q := g.recording
			keys, tokens, answers = append(keys, q.r.Key()), append(tokens, q.r.token), append(answers, value(q.answer))
		}
	}
	read := eachToken(func(token string, context []byte) {
		g := byToken[token]
		if g.written = true; g.reserving != nil {
			g.reserving.mineAsNew(context)
		}
	})
	batch := &pgx.Batch{}
	batch.Queue(relayingSQL)
	if len(byPolicy) > 0 {
		l.place.checkIfChanged(batch)
	}
	for policy, part := range byPolicy {
		batch.Queue(reserveNewSQL, l.reservationArgs(policy, part)...).Query(read)
	}
	if len(keys) > 0 {
		batch.Queue(succeedSQL, keys, tokens, answers).Query(read)
	}
	return l.send(batch)
}

// eachToken reads the rows of reserveNewSQL and succeedSQL.
func eachToken(take func(token string, context []byte)) func(pgx.Rows) error {
	return func(rows pgx.Rows) error {
		var token string
		var context []byte
		_, err := pgx.ForEachRow(rows, []any{&token, &context}, func() error {
			take(token, context)
			return nil
		})
		return err
	}
}

// mineAsNew gives the caller the reservation of a key that had no row.
func (q *reserving) mineAsNew(context []byte) {
	q.mine(&row{attempts: 1, onFailure: q.r.Policy.OnFailure, context: context})
}
