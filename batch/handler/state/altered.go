package state

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/message"
)

// A migration of the application may alter a table while a process runs. A [Table] never changes, so whoever finds it
// outdated reads a new one.

// ErrAltered reports that a table no longer is as it was read. The work can be repeated with a new [Table].
var ErrAltered = errors.New("the table was altered")

// definitionSQL returns a digest of what the statements depend on: columns, indexes and constraints of some tables,
// and the foreign keys that point to them.
const definitionSQL = `
	select md5(concat(
		array(select (attrelid, attname, atttypid, atttypmod, attnotnull, atthasdef, attidentity, attgenerated)::text
			from pg_attribute where attrelid = any(watched.oids) and attnum > 0 order by attrelid, attnum),
		exists (select from pg_inherits where inhparent = any(watched.oids)),
		array(select indexrelid from pg_index where indrelid = any(watched.oids) and indisvalid order by 1),
		array(select oid from pg_constraint where conrelid = any(watched.oids) or confrelid = any(watched.oids)
			order by 1)))
	from (select array(select to_regclass(name)::oid from unnest(@tables::text[]) name) as oids) watched`

// trustedFor is how long a definition that was just compared counts as current. It spares a short command all further
// comparisons.
const trustedFor = time.Second

// tableDefinition is what a table was when it was read. Copies of a [Table] share it.
type tableDefinition struct {
	tables []string
	digest string
	// comparedAt is nil once the digest has differed.
	comparedAt atomic.Pointer[time.Time]
}

// readDefinition must come before the catalogue is read. A migration in between then makes the table outdated at once.
func (t *Table) readDefinition(ctx context.Context, q db.Querier) error {
	now := time.Now()
	definition := &tableDefinition{tables: []string{t.described.Name}}
	definition.comparedAt.Store(&now)
	for _, c := range t.described.Children {
		definition.tables = append(definition.tables, c.Table)
	}
	if snapshot := t.described.Snapshot; snapshot != nil {
		definition.tables = append(definition.tables, snapshot.Table)
	}
	t.definition = definition
	err := q.QueryRow(ctx, definitionSQL, pgx.StrictNamedArgs{"tables": definition.tables}).Scan(&definition.digest)
	// A bad name is no error here, because [findTable] explains it better.
	if err != nil && !isBadName(err) {
		return fmt.Errorf("definition of %s: %w", t.described.Name, err)
	}
	return nil
}

// CheckUnaltered returns [ErrAltered] if the table was altered since it was read.
func (t *Table) CheckUnaltered(ctx context.Context, q db.Querier) error {
	now := time.Now()
	var digest string
	if err := q.QueryRow(ctx, definitionSQL,
		pgx.StrictNamedArgs{"tables": t.definition.tables}).Scan(&digest); err != nil {
		return fmt.Errorf("definition of %s: %w", t.Name, err)
	}
	if digest != t.definition.digest {
		t.definition.comparedAt.Store(nil)
		return message.Refuse(message.TableAltered(t.Name), ErrAltered)
	}
	t.definition.comparedAt.Store(&now)
	return nil
}

// WasJustCompared reports whether the table was found unaltered a moment ago.
func (t *Table) WasJustCompared() bool {
	at := t.definition.comparedAt.Load()
	return at != nil && time.Since(*at) < trustedFor
}
