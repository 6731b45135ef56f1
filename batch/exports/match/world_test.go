package match_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/schema/pgtest"
)

// world is a ledger beside what a provider has really done.
type world struct {
	t     testing.TB
	pool  *pgxpool.Pool
	store *store.Store
	began time.Time
	rows  [][]any
}

func newWorld(t testing.TB) *world {
	t.Helper()
	pool := pgtest.New(t)
	opened, err := store.New(pool, store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return &world{t: t, pool: pool, store: opened, began: time.Now().Add(-48 * time.Hour).Truncate(time.Hour).UTC()}
}

// quarantine is how long an attempt of these tests may act.
const quarantine = 5 * time.Minute

// attempt is an effect that was tried some time after the world's beginning. Without a receipt it is uncertain.
type attempt struct {
	event, kind, content, receipt, reason string
	after                                 time.Duration
}

func (a attempt) key() string { return a.event + ":" + cmp.Or(a.kind, "refund") }

func (w *world) tried(attempts ...attempt) {
	for _, a := range attempts {
		at := w.began.Add(a.after)
		state := "incerto"
		outcome := any(nil)
		reason := any(cmp.Or(a.reason, "sem-resposta"))
		answer := any(nil)
		if a.receipt != "" {
			state = "concluido"
			outcome = "aplicado"
			reason = nil
			answer = fmt.Sprintf(`{"id": %q}`, a.receipt)
		}
		if a.receipt == "none" {
			answer = `{}`
		}
		w.rows = append(w.rows, []any{
			a.key(), a.event, cmp.Or(a.kind, "refund"), state, "fix", outcome, reason, answer, a.content,
			at, at, at, at.Add(time.Second), at.Add(quarantine),
		})
	}
}

func (w *world) save(name, list string) (path string) {
	w.t.Helper()
	path = filepath.Join(w.t.TempDir(), name)
	if err := os.WriteFile(path, []byte(list), 0o600); err != nil {
		w.t.Fatal(err)
	}
	return path
}

// match replaces the ledger with the attempts so far, and gives it a list.
func (w *world) match(name, list string, o match.Options) (match.Preview, error) {
	w.t.Helper()
	ctx := w.t.Context()
	err := pgx.BeginFunc(ctx, w.pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `set local session_replication_role = replica; delete from efeito_aplicado`); err != nil {
			return err
		}
		_, err := tx.CopyFrom(ctx, pgx.Identifier{"efeito_aplicado"}, strings.Fields(`chave evento_id tipo_efeito estado
			execucao_id desfecho motivo resultado conteudo criado_em primeira_tentativa_em tentativa_em atualizado_em quarentena_ate`),
			pgx.CopyFromRows(w.rows))
		return err
	})
	if err != nil {
		w.t.Fatal(err)
	}
	o.File = w.save(name, list)
	o.ContractOf = func(string) provider.Config { return provider.Config{} }
	if o.NeedsReceipt == nil {
		o.NeedsReceipt = func(string) bool { return false }
	}
	return match.Run(ctx, w.pool, w.store, o)
}
