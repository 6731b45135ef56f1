// Package sending records what people decide about effects: reviews of uncertain ones (decide.go), emergency stops
// (stop.go), and the end of a live consumer or of its failures (live.go).
//
// # Rules
//
//   - The person's own process calls no provider. A resend or a look-up becomes a job for a runner.
//   - A review that is refused is recorded too.
//   - A stop holds for every name that its kind has had.
//
// # An example
//
// A payout is uncertain, and the reviewer learns that the bank never got it. [Reviewer.Decide] records the decision to
// resend, and inserts a job in the same transaction. A runner, which has the bank's secret, then makes the call.
package sending
