// Package schema owns the database: its tables, as embedded migrations, and how to connect to it.
//
//	pool, err := schema.Open(ctx, url, schema.Options{})
//	err = schema.Check(ctx, pool)            // is it migrated, and not newer than this program?
//	report, err := schema.Migrate(ctx, pool) // or make it so
//
// A consumer calls [CheckClient] instead, which also accepts the schemas of later releases.
//
// Five tables are shared with a live consumer that need not know of Reprise: its statements keep working on the
// migrated schema, and Reprise sees their results. Everything else is additive. Where the consumer's statements would
// break a promise, triggers intervene (see current.sql): they keep rows that Reprise attempted from
// being deleted (P4), and ignore late failures of former owners (P5).
//
// current.sql has today's tables, functions and triggers in one generated file. Each function has its source in the
// folder functions; migrations have copies, and older forms.
//
// The job queue's tables are migrated too, into a schema of their own ([FindQueue]).
//
// The package has many small files because each checks one possible fault of a server, a role or a consumer's table.
//
// Subpackage devserver runs a server for development, pgtest gives each test a database, and seedsql is a consumer
// without knowledge of Reprise, for tests.
package schema
