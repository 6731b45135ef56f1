// Package pgtest gives each test its own, freshly migrated PostgreSQL database.
//
//	pool := pgtest.New(t)
//
// All test processes of a user share one server. Each holds a lock while it lives; the server ends after the last of
// them, even if that was killed (see guard.go). Each database is a copy of a template that is created once for a set of
// migrations, which takes some tens of milliseconds.
//
// REPRISE_PG_BIN names the programs of another PostgreSQL, whose tests share a server of their own.
//
// REPRISE_PGTEST_MODE runs all tests in another mode of pgx, such as simple_protocol, or with "pooler" through
// PgBouncer in transaction mode.
//
// A test that must stop, crash or restart its server starts its own with [Server]. Any other child process
// comes from [Command], which gives it a deadline.
//
// # Sampled runs
//
// A plain "go test" runs everything. In "go test -short" and in "scripts/test --full", [IsSampled] is true: a slow test
// then uses fewer rows, seeds or cases, or calls [SkipIfSampled] if another test covers the same rule.
//
// A fault matrix repeats one scenario with a failure at another step each time, and each case starts with a call of
// matrixCase. With -short only the representative cases run, which pass true. CI adds a quarter of the others, or all
// that start with wholeMatrixCase.
//
// TestP18_PgUpgrade runs pg_upgrade from the programs in REPRISE_PGTEST_UPGRADE_FROM to those in REPRISE_PG_BIN.
// Without the first variable it uses the same version on both sides.
package pgtest
