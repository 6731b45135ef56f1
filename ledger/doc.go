// Package ledger keeps one row for each external effect of each event. The row's key depends only on the event and the
// kind of effect, so every program that processes the event (live consumer, replay, second replay) sees which effects
// were already sent, and sends only the missing ones. A consumer imports this package and nothing else.
//
//	books := ledger.New(pool, ledger.Options{})
//	defer books.Close()
//	if err := books.Check(ctx); err != nil { // does the database serve this version?
//		return err
//	}
//	effect := ledger.Effect{
//		EventID: "ev-17", Kind: "notificar-vendedor", Execution: ledger.Live, Content: body,
//		Policy: ledger.Policy{OnFailure: ledger.Keep, CallTimeout: 10 * time.Second},
//	}
//	outcome, err := books.Do(ctx, effect, func(ctx context.Context, a ledger.Attempt) (json.RawMessage, error) {
//		return gateway.Notify(ctx, a.Content, a.Key) // one request; a.Key is its idempotency key
//	})
//	again := err != nil || outcome.Did == ledger.DidWait // process the event again later
//
// Events and kinds of effect are free. "reprise migrate", or package schema, creates the tables; the pool may be any
// pool of that database. The package's example is a complete consumer.
//
// # What it promises
//
//   - P1: under any single fault a provider that does not deduplicate gets an effect at most once automatically.
//     A second delivery needs a recorded decision of a person.
//   - P2: a provider that deduplicates gets at most one effective delivery; a retry happens only while the provider
//     still deduplicates that key, and only with the same content.
//   - P3: nothing stays reserved longer than the sweep age plus one sweep period: it is done, free for a retry, or
//     uncertain. This needs regular calls of [Ledger.Sweep]. A running "reprise run" makes them for the kinds in its
//     configuration whose events are in its archive; for other kinds, the sending program has to.
//   - P4: once a request may have left, its row is never deleted.
//   - P5: only the attempt that owns a reservation changes it; a late answer changes nothing and is logged.
//   - P6: a person's decision cannot race with a call that could still be in flight.
//   - P12: every decision is attributable, and its record is tamper-evident.
//
// # How it works
//
// [Ledger.Do] reserves, calls, records. A reservation is one conditional statement, never a check followed by a write.
// The call's error classifies the request: [NotSent], [RefusedBy], or anything else, which is ambiguous. After an
// ambiguous attempt the policy that is stored with the reservation applies: [Release] retries, [Keep] leaves the effect
// to a person, [LookUp] asks the provider first. Concurrent effects share statements, and with [Ledger.Relay] a
// success also shares its commit with the next reservation.
//
// All ages come from the database's clock, and nothing relies on a session, so a pooler may be in between. A consumer
// that runs the original statements without tokens may work on the same rows; triggers in the schema protect the
// promises from it.
//
// # What stays compatible
//
// The form of keys, the three states, and the stored values of states, results, policies and reasons do not change,
// because databases and other programs hold them. Providers and later versions may add reasons.
//
// A program that follows the last release's user docs keeps working. It is broken only where users gain, and the
// changelog then has the upgrade step. A name that those docs do not show may change in any release. What a release
// stored opens whole in every later one, after "reprise migrate", and stored event ids and effect keys never change.
//
// # Limits
//
// Between "the provider acted" and "the ledger recorded it" there is a window that no ledger closes. If the provider
// does not deduplicate, the ledger prefers an effect that is possibly missing, and seen by a person, to one that
// possibly happens twice. It relies on three things: a call makes at most one request and ends at its deadline, a
// provider deduplicates for as long as the policy says, and the database keeps what it committed.
//
// The package is larger than others here because reserving, recording, looking and sweeping follow the same rules over
// one row, and are best read together.
package ledger
