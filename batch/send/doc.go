// Package send sends effects through the ledger, within the limits of each provider. It works for replays and live
// consumers, one chunk of events at a time, and for sweeps, which finish abandoned reservations. Partitions and
// checkpoints belong to package engine.
//
// Start reading at guards.go. It lists the guards that every call must pass, in the sequence in which they apply.
//
// # The stages of an effect
//
//  1. Wanted: the handler has returned the effect, and the rule of its kind allows it. It is now an [effectTask].
//  2. Read: the ledger has said whether the effect was sent before. If it was sent with another value, its correction
//     becomes a further task. An unsent effect is admitted only if the approval covers it.
//  3. Planned: the effect is ready, or it has a blocker, which is an earlier effect that must be sent first.
//  4. Called: an [effectCall] reserves the effect in the ledger, calls the provider, and stores the answer. A
//     simulation predicts the result instead.
//  5. Recorded: the engine stores the chunk's [Settled] result in the transaction that moves its checkpoint.
//
// A task's [effectStage] says how far it has come, and its [effectOutcome] says what has become of it. Once a task
// needs no further call, for example because its effect was sent before, it goes straight to the last stage.
//
// # Why an effect waits
//
// An effect that cannot be sent yet goes into the [Queue] of its partition, so that the checkpoint can pass its event.
// [effectTask.waitReason] chooses one of these reasons:
//
//	AwaitsEarlier   An earlier effect of its chain, or of its key, is not sent yet.
//	AwaitsPerson    That earlier effect is stuck: for example, it is uncertain or refused.
//	AwaitsProvider  Its provider is closed or busy, or its kind is under an emergency stop.
//	AwaitsTenant    Its tenant keeps failing, while the provider takes the calls of others.
//	AwaitsData      The live consumer has not found the recipient's row or a receipt yet.
//	AwaitsDelivery  The provider has put it off, so it is tried again after a pause.
//	AwaitsRetry     Its reservation was given back, or the ledger's backoff has not passed.
//	AwaitsAnswer    A call for it is in flight, in this process or another.
//
// If the whole run cannot go on, its untried effects normally stay out of the queue, and the checkpoint stays before
// their events. That happens under a stop of all kinds, when all providers are closed, at a canary's limit, and when
// the run's deadline has passed. [chunkWork.belongsInQueue] has the exceptions.
//
// [Sender.Resume] takes due effects from the queue. It asks the handler again and passes them through the same gate, so
// an effect that is no longer wanted is withdrawn instead of sent. A sweep does the same for abandoned reservations.
//
// # An example
//
// An event wants a transfer, and a mail that comes after the transfer. The ledger knows neither. The plan makes the
// transfer ready and names it as the mail's blocker. The call for the transfer times out, so the transfer becomes
// uncertain. The next plan finds the mail's blocker stuck. The mail goes into the queue with AwaitsPerson, and the
// checkpoint passes the event.
//
// The next morning a reviewer confirms the transfer. Resume finds that the blocker is settled, computes the event
// again, and sends the mail. If the reviewer had discarded the transfer, the mail would have been withdrawn.
//
// # Terms
//
//   - A reservation is an attempt's right to send an effect. It counts as abandoned after the sweep age. One that was
//     given back has no owner, so another attempt may take it.
//   - An effect is settled once it is sent, confirmed or discarded.
//   - An effect is put off if its provider certainly has not acted, as after a 429.
//   - An effect is barred if it is wanted but listed among the failures, because it is held or no request can be made.
//   - A provider is closed while it takes no calls, because of its sending hours or because it keeps failing.
//   - In a chain, a follower is sent only once its prerequisite was, even if that has been retracted since.
//   - An orphan is an effect in the ledger that no handler returns any more.
//
// # Rare cases
//
// Content that may have left never changes: a retry repeats it, and a correction follows. If a reviewer says that it
// did not arrive, an outdated effect is missing, and a plan sends it with the present content. Only while its provider
// may remember the key does a resend repeat the former content.
//
// A restore can lose that content. Suppose that a bug made Reprise retract a mail, and a restore left the retraction in
// doubt. The bug is fixed, so the mail is wanted again. If a reviewer now resends the retraction, it has nothing true
// to say, and is withdrawn. The same happens to the correction of a mail that is not wanted any more.
//
// No handler can tell whether an event outside the archive still wants an effect. If a team's consumer dies during the
// call for such an event, its effect counts as wanted as long as the "mode" of its kind is apply. A resend needs no
// approval, and one that a reviewer decides after a cancellation or revert is sent as the reviewer's own.
//
// A refused effect that was resent and is then withdrawn stays refused, and needs nobody until a replay wants it again.
// But if its apply is cancelled or reverted before the call, it needs a person again.
//
// After a purge only the hash of a content can be compared. The comparison still allows for 19.9 against 19.90, in up
// to four numbers of a content and with up to four decimal places.
package send
