// Package batch is the folder of what happens to archived events. It has no code of its own.
//
// # The rooms
//
// Each folder is a room with one subject. A room imports only those below it, and the linter enforces that. The
// indented lines name a room's further packages; "go doc" of each says more.
//
//	config    reads and checks the configuration file, and builds what it describes
//	text      words, numbers and tables for people, which commands and dashboard print
//	engine    works replays and live consumers: partitions, checkpoints, and the process that cron starts
//	            runner batchtest
//	status    says what needs a person, and how it can end: the status, metrics, reports and their delivery
//	            remedy report
//	exports   reads a provider's list of what it has sent: to seed the ledger, or to settle uncertain effects
//	            exportfile matcher seed match lookup
//	store     carries out what people decide: queue, approve, pause, revert, review, recover, purge
//	            lifecycle approval finding slots revert recovery sending job purge
//	judge     decides whether rows and ledger agree with the handler: nightly checks, deploys, and verify
//	            check deploy past objection rerun
//	send      decides whether an effect may leave now, and takes it through the ledger
//	            hold doubt binding forestalled
//	query     reads replays, diffs, effects and the history of a key, and changes nothing
//	            account compare explain
//	provider  makes one call, by HTTP, SMTP, SQL or a team's transport, and judges its answer
//	            statement recipient sentkey mailer faultprovider
//	rows      writes results into a team's tables, yields to the team's locks, and decides which rows to leave alone
//	            write teamrows doubtful repaired recheck giveway throttle
//	handler   turns events into results, by jq, SQL or a process, and knows the columns of a handler's table
//	            projection state accepted process commission numbered
//	events    fills the archive from files, tables and Kafka: encodings, formats and mappings
//	            importer input decode formats mapping number source feed archive gapsearch copyin sample
//	teamcode  runs a team's jq, SQL and child processes safely, whatever they are for
//	            jq pages teamsql child
//	record    defines what is stored of a replay: its scope, states, counters and verdict, and the doubts of a plan
//	            change facts slips debt lag trust kinds kept addresses timetable undonedays scopesql logrange
//	            jobqueue passes replayid retention sifted
//	replay    is the contract that a handler in Go implements, and nothing else
//	base      has helpers that know nothing of replays: database, times, money, secrets, escaping of output
//	            db roundtrip clock when schedule money value heading nesting secret export shellword process
//	            notary trace
//	message   has the sentences that are stored in the database, each under a code
//
// What is particular to a repair file is in cmd/internal/repair. CONTRIBUTING.md follows one event through the rooms.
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
