// Package histories holds one test. It draws a configuration and a history, plays them with the whole engine on a real
// database, and judges each request that the provider receives. Then it follows the remedies of the status until
// nothing needs a person.
//
//	go test ./batch/engine/internal/histories                                    # the first ones, always the same
//	go test ./batch/engine/internal/histories -v -timeout 2h -histories 5000     # more, with each pair of features
//	go test ./batch/engine/internal/histories -v -histories 1 -histories.from 77 # one again, shrunk if it fails
//
// To add a feature, give it a field in config or a line in actions, list it in features, and call meet where it takes
// part. What it forbids goes into oracle_test.go, what it owes into owed_test.go, and its remedy into remedies_test.go.
//
// # Exemptions
//
// The model lets these cases pass:
//
//   - A payment may be older than max_age if a person has released it, or if it may have left while it was young.
//   - A request may have an outdated amount if it retries one that may have arrived, if a reviewer saw that amount
//     after a restore, or if its fold was computed before a late event arrived.
//   - If something has arrived of which the ledger has no trace, a correction may misstate what was told.
//   - The comparison with the past is not judged after a restore or a purge, nor while some effect is unsettled,
//     discarded or without content.
//   - Nothing is owed that a reviewer has discarded, or that comes after such an effect.
//   - An apply no longer owes an effect that is sent only if its state is written, once the revert of another apply has
//     deleted that row.
package histories
