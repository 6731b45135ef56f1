package main

import (
	"context"
	"fmt"
	"time"

	"reprise.dev/reprise/batch/events/sample"
	"reprise.dev/reprise/schema/seedsql"
	"reprise.dev/reprise/scripts/bench/rig"
)

// prepare gives each side a database with the contest's events and fixture. Sides with one schema share it.
func (b *bench) prepare(ctx context.Context, c contest) error {
	if b.archived != c.events {
		b.dropDatabases()
		b.archived = c.events
	}
	ready := map[string]bool{}
	for _, s := range c.sides {
		if ready[s.build] {
			continue
		}
		ready[s.build] = true
		db, err := b.database(ctx, s.build)
		if err != nil {
			return err
		}
		statements := append([]string{emptySQL(everything)}, c.fixture...)
		if c.fixture != nil {
			statements = append(statements, `vacuum analyze comissao, efeito_aplicado`)
		}
		for _, sql := range statements {
			if err := db.Exec(ctx, sql); err != nil {
				return err
			}
		}
	}
	return nil
}

func (b *bench) database(ctx context.Context, build string) (*rig.Rig, error) {
	if db := b.databases[build]; db != nil {
		return db, nil
	}
	fmt.Fprintf(b.log, "making %d events\n", b.archived)
	db, err := b.server.Beside(ctx, b.newName(), build)
	if err != nil {
		return nil, err
	}
	b.databases[build] = db
	if err := createTables(ctx, db, build); err != nil {
		return nil, err
	}
	yesterday := time.Now().UTC().AddDate(0, 0, -1).Format(time.DateOnly) // new code is compared with recent days
	made, err := sample.Insert(ctx, db.Pool,
		sample.Options{Events: b.archived, Orders: b.archived / 2, Seed: 1, Day: yesterday})
	if err != nil {
		return nil, err
	}
	b.paid = made.Paid
	return db, db.Exec(ctx, `vacuum evento_arquivado`)
}

// createTables leaves out Reprise's triggers and indexes for a side that would not have them.
func createTables(ctx context.Context, db *rig.Rig, build string) error {
	if build == "" {
		return db.Exec(ctx, seedsql.Schema)
	}
	if err := db.Configure(""); err != nil {
		return err
	}
	_, err := db.Run(ctx, "migrate")
	return err
}

func (b *bench) newName() string {
	b.sequence++
	return fmt.Sprintf("bench_%d", b.sequence)
}

func (b *bench) dropDatabases() {
	for _, db := range b.databases {
		db.Close()
	}
	clear(b.databases)
}

// Tables are found by pattern, because each build has others.
const (
	ofReplays  = `^reprocessamento|^mudanca|^excecao|^verificacao|^rodizio|^ao_vivo_rastro`
	everything = ofReplays + `|^team_|^reparo|^(comissao|efeito_(aplicado|ocorrencia|espera))$`
)

func emptySQL(tables string) string {
	return `
		set session_replication_role = replica; -- the ledger's triggers refuse to empty it
		drop schema if exists peer cascade;
		do $$ begin execute (
			select 'truncate ' || string_agg(tablename, ', ') || ' cascade' from pg_tables
			where schemaname = 'public' and tablename ~ '` + tables + `'); end $$`
}

// reset removes what a run has written.
func (c contest) reset(ctx context.Context, t *trial) error {
	if c.fixture != nil {
		return t.Exec(ctx, emptySQL(ofReplays))
	}
	return t.Exec(ctx, emptySQL(everything))
}

// weigh measures the tables of replays with their indexes, before any vacuum: deleted working rows count too.
func weigh(ctx context.Context, t *trial) error {
	return t.Pool.QueryRow(ctx, `
		select sum(pg_total_relation_size(oid))::bigint from pg_class where relkind = 'r' and relname ~ $1`,
		ofReplays).Scan(&t.stored)
}
