package cmd

// # Sites
//
// A site is a test's installation: a database, a configuration and a provider that counts. Take it from [newStorySite],
// which reuses an emptied database and its open sessions. Rows of a reused table may come back in any order. Only a
// test of connections, settings, costs or races calls [newSite], which makes a new database.
//
// A story may add tables, views, functions, types, schemas and extensions. If it alters Reprise's own objects or their
// rights, or fills a table beyond 512 kB, its database is dropped with all its plans. "go test -v" says so, and
// [newSite] is then cheaper.
//
// # Drawn tests
//
// [TestP26_AsInPsql] draws the settings of role and database, values, and the way of connecting. A team's SQL must give
// the same results through Reprise as in a plain session.
//
//	go test ./cmd -run TestP26_AsInPsql -psql.cases 300 -psql.from 1000
//
// [TestP17_SheetIsWhatTheApplyDoes] draws a site with several currencies, and what consumers, reviewers and repair
// files do between a simulation and its approval. The approval's sheet must agree with the table and the provider's
// books afterwards. So a new guard that holds an effect back must be taught to package forecast too.
//
//	go test ./cmd -run TestP17_SheetIsWhat -sheets.cases 300 -sheets.from 1000
//
// [TestP1_Lines_DrawnExports] draws refunds by hand, lost answers and later failures, and follows the program's advice
// with the provider's exports. Each order must end with one refund that stands.
//
//	go test ./cmd -run TestP1_Lines_Drawn -books.cases 1000 -books.from 1000
//	go test ./cmd -run TestP1_Tenants_Drawn -hooks.cases 100 -hooks.from 1000
//
// [TestP26_RespeltPrograms] writes the jq programs of repair files in other ways, and demands the same plans, doubts,
// requests and accounts. So a guard asks jq.OutlineOf what a program reads, and never searches the program's text.
//
//	go test ./cmd -run TestP26_RespeltPrograms -respelt.cases 300 -respelt.from 1000
//
// # Growth
//
// [TestCost_TenTimesTheHistory] runs the everyday commands on 40 and on 400 days of history, and names each statement
// that then needs more than about twice the executions or buffers. How often a command polls the job queue depends on
// the machine, so there it compares buffers per execution, and executions only of statements that read the archive.
// The statements that may read every stored replay are listed in looksAtEachReplay.
//
// # Fixtures
//
// "scripts/fixtures add COMMIT" builds a release, has it play the scenarios in release_*_test.go, and stores what it
// leaves behind in a folder of testdata/releases, for good. It also records testdata/lastrelease anew, and empties the
// list of intended breaks. Each of these tests migrates one database of each release:
//
//	TestRelease_Data         compares ids, keys and hashes, then decides, reverts, approves, resumes and imports
//	TestRelease_Shop         sends what a source, verdicts, waiting effects and a canary still owed
//	TestRelease_Decided      finds changes, a fold, child rows, a stop and an erasure in force
//	TestRelease_Repairs      sends exactly the rest of a half-sent repair of events
//	TestRelease_Files        compares the lists for finance, sends the rest, and goes on with an undo
//	TestRelease_StrictFiles  finds doubts, reads, a redo and a matched list in force, under the same keys
//	TestRelease_Begun…       retries lost answers with the keys of begun steps and the right tokens
//
// TestP1_Conformance_Releases in scripts/clients plays the promises with each release's clients, where they differ.
//
// Never edit a fixture, or what a scenario already does. When you add a command that prints data, add a call of it to a
// scenario. When you add a format of events, add an event in that format.
