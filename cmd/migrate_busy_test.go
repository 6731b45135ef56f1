package cmd

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/seedsql"
)

// The statements of a consumer's transactions, for a number that no other has.
const (
	busyArchive = `insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		values (%[1]d, 'busy-%[1]d', 'T', 'busy-%[1]d', 1, '{}', now())`
	busyCheckpoint = `insert into reprocessamento_checkpoint (execucao_id, ultima_posicao) values ('busy-%[1]d', %[1]d)`
	busyLedger     = `insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id)
		values ('busy-%[1]d:mail', 'busy-%[1]d', 'mail', 'reservado', 'ao-vivo')`
)

// besideConsumers does something while consumers use the tables in opposite orders. None may lose a transaction.
func (s *site) besideConsumers(do func()) {
	s.t.Helper()
	var committed, number atomic.Int64
	var stop atomic.Bool
	group, ctx := errgroup.WithContext(context.Background())
	for _, statements := range [][]string{
		{busyArchive, busyCheckpoint},
		{busyArchive, busyLedger, busyCheckpoint},
		{busyCheckpoint, busyArchive},
		{busyLedger},
	} {
		transaction := strings.Join(statements, "; select pg_sleep(0.01); ")
		group.Go(func() error {
			for !stop.Load() {
				if _, err := s.pool.Exec(ctx, fmt.Sprintf(transaction, 1e6+number.Add(1))); err != nil {
					return err
				}
				committed.Add(1)
				// Without any gap between the two orders, no session can get both locks.
				if statements[0] == busyCheckpoint {
					time.Sleep(rand.N(200 * time.Millisecond))
				}
			}
			return nil
		})
	}
	defer func() {
		stop.Store(true)
		if err := group.Wait(); err != nil {
			s.t.Errorf("a consumer's transaction was aborted: %v", err)
		}
		s.t.Logf("consumers committed %d transactions", committed.Load())
	}()
	work := func() {
		goal := committed.Load() + 20
		s.waitUntil("the consumers work", func() bool { return committed.Load() > goal || ctx.Err() != nil })
	}
	work()
	do()
	work()
}

func TestMigrate_BesideConsumers(t *testing.T) {
	t.Parallel()
	origins := []string{"a9b1d1b", "141b2c0", "a consumer's own tables", firstRelease}
	for i := range 20 {
		from := origins[i%len(origins)]
		t.Run(from, func(t *testing.T) {
			matrixCase(t, i < 3)
			s := newStory(t)
			if strings.Contains(from, " ") {
				s.exec(seedsql.Schema)
			} else {
				s.inherit("testdata/releases/" + from)
			}
			s.besideConsumers(func() { s.expect(exitDone, "migrate") })
		})
	}
}

// TestRoles_BesideConsumers: a change of owner locks the tables as a migration does.
func TestRoles_BesideConsumers(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	prefix := dropRolesAfter(t, s.pool)
	s.besideConsumers(func() { s.want(exitDone, "roles", "--apply", "--prefix", prefix) })
	if owner := s.text(`select tableowner::text from pg_tables where tablename = 'efeito_aplicado'`); !strings.HasPrefix(owner, prefix) {
		t.Errorf("the ledger belongs to %s", owner)
	}
}

func TestMigrate_NamesWhoHoldsTheTables(t *testing.T) {
	t.Parallel()
	s := releaseStory(t, "testdata/releases/a9b1d1b")
	report, err := pgx.Connect(t.Context(), s.url+"&application_name=monthly-report")
	s.must(err)
	defer report.Close(t.Context())
	_, err = report.Exec(t.Context(), `begin; select from reprocessamento_diff`)
	s.must(err)
	s.besideConsumers(func() {
		s.expect(exitError, "migrate", "stays at version 37", "reprocessamento_diff: locked by pid ",
			`"monthly-report"`, "idle in transaction")
	})
	if n := s.int(`select max(version_id) + (select count(*) from pg_proc where proname ~ '^reprise_') from reprise_migracao`); n != 37 {
		t.Error("the migration that failed changed the database")
	}
	s.must(report.Close(t.Context()))
	s.expect(exitDone, "migrate")
}
