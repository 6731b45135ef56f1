// Package past compares the expected results of a handler with what ledger and state record. It serves checks and
// their rotation, "reprise verify", the comparison after a deploy, and overrides. It only reads.
//
// Start reading at [Comparer.Run], and then at range.go. expected.go finds the state that a row should have, and
// outcome.go judges the row. A check begins with [Comparer.Sift], and judges its stored results in a [Session].
//
// # The answers for a result
//
// Each expected row or effect gets one of these answers:
//
//   - It agrees with the record. No details of it are stored.
//   - It differs in some members, is missing, or is unwanted. Each of these is a [record.Fault].
//   - It is lag, because the live consumer has not reached its event. Package lag decides that.
//   - It cannot be compared, and [change.Omitted] says why.
//
// # Who caused a difference
//
// Each version of the code stores a [Digest] of its results, by day and member. Comparing the digests of two versions
// gives the [Evidence] of which members a deploy has changed, and [Counts.Causes] uses that evidence to separate the
// differences that the deploy caused from the rest.
//
// In this package, a trusted version is one that has no open finding and is not in doubt. Package change calls it
// settled.
//
// # An example
//
// Monday has 100 orders. Support edits the total of one, and Tuesday's deploy rewords the mail. The comparison of
// Monday finds 100 effects that differ in "mail.text", and one row that differs in "total". The new code's digest of
// "mail.text" differs from the stored one, and its digest of "total" does not. So the 100 texts count against the
// deploy, and the total is an earlier fault.
//
// # Verify
//
// [Verifier] is the comparison of "reprise verify". It also compares the archive with counters and decisions, and
// changes nothing.
package past
