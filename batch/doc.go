// Package batch is the folder of what happens to archived events. It only forwards names that programs may still use;
// the work is in its packages.
//
// # Packages by purpose
//
//	events come in     importer, source, sample, rowquery, internal/events
//	what they mean     handler, jq, commission, projection, internal/teamcode
//	replays            replay, store, engine, pace, internal/replays
//	rows               state, write, internal/rows, internal/money
//	effects            send, provider, slips, internal/effects
//	what left before   seed, match, internal/seeding
//	the judge          verify, change, remedy, internal/judge, internal/accepted
//	running            runner, schedule, process, clock, trace
//	what people read   query, facts, account, status, explain, compare, report, notify, export, message
//	audit and privacy  notary, purge
//	set-up             config, secret, db, internal/support
//	tests              batchtest, faultprovider, internal/histories
//
// CONTRIBUTING.md says where to begin reading, and cmd/manual has the glossary. Imports point one way:
//
//	replay ← query ← store ← engine ← runner
//	         query ← projection ← write ← send ← engine
//
// # The way of an event
//
//	queue        store.Queue             a replay with frozen rules is a row; its plan is a job
//	plan         engine.Plan             counts the scope and cuts it into partitions
//	project      engine.projectPartition reads chunks, asks the handler, keeps what they lead to
//	write state  write.WritePart         one shard of keys a statement, guarded by version, with the image before
//	work         engine.workPartition    chunk by chunk: look at the ledger, call, record, move the checkpoint
//	  look       ledger.Look             what the ledger knows of each effect
//	  reserve    ledger.Do               takes the key; one attempt, one request
//	  call       provider.Call           classified by evidence from the wire
//	  record     ledger.Do               done, refused, given back or uncertain
//	finish       engine.Finish           counts the archive again, takes late events, lists gaps
//	account      query.Summarize         every event in exactly one counter
//	end          store.End               done, or partial with what is missing
//
// # Terms
//
// The glossary has the words that users meet. The code also uses these, and packages engine, send and judge have more.
//
//   - A meaning is the configuration that determines a replay's result. It is stored when the replay is queued.
//   - A rule is the settings of one kind of effect, such as its mode, provider and correction.
//   - A run is a replay or a live consumer, in whose name effects are sent.
//   - A decision is the record of what a person has decided. Hashes chain each to the one before.
//   - A gap is a range of positions without events. A late event fills one after a checkpoint has passed it.
//   - A cursor is the place in a table or topic up to which a source has been read.
//   - A measure is the column of a state whose changes a diff sums up.
//   - A key or a kind is left out if an approval has excluded it from its apply.
package batch
