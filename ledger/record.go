package ledger

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/ledger/group"
)

// Kinds of occurrence. The log has a line for everything but plain success.
const (
	LogNotSent         = "nao-enviado"      // no request left; the reservation was given back
	LogAmbiguous       = "falha-ambigua"    // an attempt that may have left
	LogRefused         = "recusado"         // a definite refusal
	LogLate            = "resposta-tardia"  // an answer from a former owner of the reservation; it changed nothing
	LogSwept           = "varredura"        // a sweep moved it to incerto
	LogLookUp          = "consulta"         // an answer to a look-up
	LogLookUpRequested = "consulta-pedida"  // a person requested a look-up before the next one was due
	LogRefusedDecision = "decisao-recusada" // a person's decision that was refused
	logDone            = "conclusao"        // plain success; logged only when late
)

// recordGrace is how long an answer may still be recorded after its caller was cancelled.
const recordGrace = 15 * time.Second

// recording is one effect's write-back within a group.
type recording struct {
	ctx       context.Context
	l         *Ledger
	r         Reservation
	log       string  // kind of occurrence
	result    Result  // of a conclusion
	answer    *string // the provider's, as stored
	reason    string
	detail    string
	backoff   time.Duration // before a retry
	cancelled time.Time     // when ctx was first seen to be done

	state State // of the row afterwards
	lost  bool
	err   error
	done  chan struct{}
}

func (q *recording) EffectKey() string { return q.r.Key() }
func (q *recording) Finish(err error)  { q.err = err; close(q.done) }

// Patient keeps a known answer's write-back retrying until another process may take over the row.
func (q *recording) Patient(now time.Time) bool {
	if q.ctx.Err() != nil && q.cancelled.IsZero() {
		q.cancelled = now
	}
	if !q.cancelled.IsZero() && now.Sub(q.cancelled) > recordGrace {
		return false
	}
	return now.Sub(q.r.since) < q.l.SweepAge
}

// Complete records that the provider acted. It retries the write-back, never the call. It returns [ErrLostOwnership] if
// the answer came too late.
func (l *Ledger) Complete(ctx context.Context, r Reservation, answer json.RawMessage) error {
	return l.record(ctx, &recording{r: r, log: logDone, result: Applied, answer: canonical.Answer(answer)})
}

// Refuse records a definite refusal. After an attempt that may have acted it proves nothing: the effect becomes
// uncertain, with [ReasonRefusedRetry].
func (l *Ledger) Refuse(ctx context.Context, r Reservation, refused *RefusedError) error {
	if r.followsDoubt() {
		_, _, err := l.Doubt(ctx, r, refused.inconclusive())
		return err
	}
	stored := map[string]any{"motivo": canonical.Text(refused.Reason)}
	if answer := canonical.Answer(refused.Answer); answer != nil {
		stored["resposta"] = json.RawMessage(*answer)
	}
	if refused.IsReplayed {
		stored["repetida"] = true
	}
	result, err := json.Marshal(stored)
	if err != nil {
		return fmt.Errorf("record refusal of %s: %w", r.Key(), err)
	}
	return l.record(ctx, &recording{
		r: r, log: LogRefused, result: Refused, answer: canonical.Answer(result),
		detail: canonical.Text(refused.Reason),
	})
}

// GiveBack records that no request left: the effect may be reserved again. why goes to the log.
func (l *Ledger) GiveBack(ctx context.Context, r Reservation, why error) error {
	return l.record(ctx, &recording{r: r, log: LogNotSent, detail: canonical.Text(why.Error())})
}

// Doubt records that the attempt may have left. The policy of the reservation decides what follows: an automatic
// retry by any process (it returns Reserved), or Uncertain with a reason.
func (l *Ledger) Doubt(ctx context.Context, r Reservation, failure error) (State, string, error) {
	q := &recording{r: r, log: LogAmbiguous, reason: ReasonUnknown}
	cause := failure.Error()
	var ambiguous *AmbiguousError
	if errors.As(failure, &ambiguous) {
		q.reason = canonical.Shorten(canonical.Text(ambiguous.Reason), MaxName)
		q.answer = canonical.Answer(ambiguous.Answer)
		q.backoff = ambiguous.RetryAfter
		if q.reason == ReasonOverlap {
			q.backoff = l.quarantine(r.Policy) + l.Margin
		}
		cause = strings.TrimPrefix(cause, "ambiguous: "+ambiguous.Reason)
		cause = strings.TrimPrefix(cause, ": ")
	}
	q.detail = q.reason
	if cause != "" {
		q.detail += ": " + canonical.Text(cause)
	}
	err := l.record(ctx, q)
	return q.state, q.reason, err
}

func (l *Ledger) record(ctx context.Context, q *recording) error {
	if q.r.within != nil {
		return l.recordWithin(ctx, q)
	}
	q.ctx, q.l, q.done = ctx, l, make(chan struct{})
	if q.log == logDone {
		l.place.noteSuccess(q.r)
	}
	if q.log == logDone && q.r.handOver != nil {
		l.queueSuccess(q)
	} else if !l.records.Add(q) {
		q.Finish(ErrClosed)
	}
	<-q.done
	switch {
	case q.err != nil:
		// The provider's answer exists only here: the row will look abandoned.
		l.Logger.Error("answer could not be recorded", "effect", q.r.Key(), "what", q.log, "detail", q.detail,
			"answer", value(q.answer), "error", q.err)
		return fmt.Errorf("record %s of %s: %w", q.log, q.r.Key(), l.explained(q.err))
	case q.lost:
		l.Logger.Warn("answer came too late", "effect", q.r.Key(), "what", q.log, "detail", q.detail, "state",
			q.state)
		return fmt.Errorf("record %s of %s: %w", q.log, q.r.Key(), ErrLostOwnership)
	}
	return nil
}

// recordGroup writes back a group, with one statement for each kind of result.
func (l *Ledger) recordGroup(requests []*recording) {
	type way struct {
		log     string
		policy  Policy // used by ambiguous only
		backoff time.Duration
	}
	byWay := make(map[way][]*recording, 1)
	for _, q := range requests {
		w := way{log: q.log, backoff: q.backoff}
		if q.log == LogAmbiguous {
			w.policy = q.r.Policy
		}
		byWay[w] = append(byWay[w], q)
	}
	for _, part := range byWay {
		group.Persist(l.Logger, interrupted, part, l.recordOnce)
	}
}

// writeBack returns the statement for results of one kind, with its arguments.
func (l *Ledger) writeBack(part []*recording) (sql string, args []any) {
	n := len(part)
	var (
		keys, events, kinds, executions = make([]string, n), make([]string, n), make([]string, n), make([]string, n)
		tokens, policies, logs, results = make([]string, n), make([]string, n), make([]string, n), make([]string, n)
		reasons, details, answers       = make([]string, n), make([]string, n), make([]*string, n)
	)
	for i, q := range part {
		keys[i], events[i], kinds[i], executions[i] = q.r.Key(), q.r.EventID, q.r.Kind, q.r.Execution
		tokens[i], policies[i], logs[i], results[i] = q.r.token, string(q.r.OnFailure), q.log, string(q.result)
		reasons[i], details[i], answers[i] = q.reason, q.detail, q.answer
	}
	args = []any{keys, events, kinds, executions, tokens, policies, logs, results, reasons, details, answers}
	switch first := part[0]; first.log {
	case logDone:
		return concludeSQL, args
	case LogRefused:
		return refuseSQL, args
	case LogNotSent:
		return giveBackSQL, args
	default:
		policy := first.r.Policy
		return ambiguousSQL, append(args, policy.maxAttempts(), microseconds(policy.CallTimeout+l.Margin),
			microseconds(l.quarantine(policy)), microseconds(first.backoff))
	}
}

// recordOnce is safe to repeat: the owner's token identifies a row that it wrote before.
func (l *Ledger) recordOnce(part []*recording) error {
	unwritten, err := l.recordBy(part, l.upsert)
	if err != nil {
		return err
	}
	return l.late(unwritten)
}

// recordBy writes results of one kind back, and returns those that changed no row.
func (l *Ledger) recordBy(part []*recording, upsert func(string, []any, func(pgx.Rows) error) error) (
	unwritten map[string]*recording, err error,
) {
	sql, args := l.writeBack(part)
	var written []written
	err = upsert(sql, args, func(rows pgx.Rows) (err error) {
		written, err = pgx.CollectRows(rows, scanWritten)
		return err
	})
	if err != nil {
		return nil, err
	}
	unwritten = make(map[string]*recording, len(part))
	for _, q := range part {
		unwritten[q.r.Key()] = q
	}
	for _, w := range written {
		q := unwritten[w.key]
		q.state = w.state
		if w.reason != "" {
			q.reason = w.reason
		}
		delete(unwritten, w.key)
	}
	return unwritten, nil
}

// late logs answers from former owners. It leaves out write-backs that succeeded although their reply was lost.
func (l *Ledger) late(refused map[string]*recording) error {
	if len(refused) == 0 {
		return nil
	}
	var keys, executions, tokens, logs, details []string
	var answers []*string
	for key, q := range refused {
		keys, executions, tokens = append(keys, key), append(executions, q.r.Execution), append(tokens, q.r.token)
		logs, details, answers = append(logs, q.log), append(details, q.detail), append(answers, q.answer)
	}
	found, err := collect(context.Background(), l, lateSQL, scanWritten, keys, executions, tokens, logs, details,
		answers)
	if err != nil {
		return err
	}
	for _, w := range found {
		q := refused[w.key]
		q.state, q.lost = w.state, w.lost
		if w.reason != "" {
			q.reason = w.reason
		}
	}
	return nil
}
