package importer_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

// legacyArchive has message t-0-1 as the release with schema 6 imported it.
func legacyArchive(t *testing.T, format, order, payload string) *pgxpool.Pool {
	t.Helper()
	pool := pgtest.New(t)
	if _, err := pool.Exec(t.Context(), fmt.Sprintf(`begin; set local session_replication_role = replica;
		insert into importacao (arquivo, sha256, formato, lidos, importados, repetidos, rejeitados)
		values ('f', '', '%s (a rule)', 1, 1, 0, 0);
		insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		values (2, 't-0-1', 't', '%s', 1, '%s', to_timestamp(1791981001)); commit`, format, order, payload)); err != nil {
		t.Fatal(err)
	}
	return pool
}

func kcatFile(t *testing.T, offset int, key, payload string) []string {
	t.Helper()
	return []string{write(t, "f", fmt.Sprintf(`{"topic":"t","partition":0,"offset":%d,"tstype":"create",`+
		`"ts":179198100%[1]d000,"key":%q,"payload":%q}`, offset, key, payload))}
}

func wantLastEvent(t *testing.T, pool *pgxpool.Pool, want string) {
	t.Helper()
	if all := archived(t, pool); !strings.Contains(all[len(all)-1], want) {
		t.Errorf("the last event lacks %s: %v", want, all)
	}
}

func wantQuestion(t *testing.T, pool *pgxpool.Pool, files []string, want string) {
	t.Helper()
	r, err := importer.Import(t.Context(), pool, importer.Options{Files: files})
	if !errors.Is(err, record.ErrUsage) || !strings.Contains(err.Error(), want) || r.Imported > 0 {
		t.Errorf("%d imported, error %v, want %s", r.Imported, err, want)
	}
}

// TestLegacy_OrdersKeepTheirNames until an import names them otherwise. From then on a person says what is meant.
func TestLegacy_OrdersKeepTheirNames(t *testing.T) {
	t.Parallel()
	pool := legacyArchive(t, "nats", "P-1", "{}")
	event := func(n int, order string) []string {
		return []string{write(t, "f", fmt.Sprintf(
			`{"subject":"pedido.%s.pago","seq":%d,"data":"e30=","time":"2026-10-15T12:00:00Z"}`, order, n))}
	}
	do(t, pool, importer.Options{Files: event(3, "P-2")})
	wantLastEvent(t, pool, "|P-2|1|")
	do(t, pool, importer.Options{Files: event(4, "P-1")})
	wantLastEvent(t, pool, "|P-1|2|")
	blind, _ := pgtest.As(t, pool, `grant select, insert on all tables in schema public to %s`,
		`revoke select on importacao from %s`)
	wantQuestion(t, blind, event(5, "P-1"), "one order (--key id)")

	do(t, pool, importer.Options{Files: event(5, "P-2"), Key: decode.KeyCategory})
	do(t, pool, importer.Options{Files: event(6, "P-2")})
	wantLastEvent(t, pool, "|pedido-P-2|2|")
	wantQuestion(t, pool, event(7, "P-1"), "one order (--key id)")
	do(t, pool, importer.Options{Files: event(7, "P-1"), Key: decode.KeyID})
	wantLastEvent(t, pool, "|P-1|3|")
}

func TestLegacy_KeyInJSON(t *testing.T) {
	t.Parallel()
	const key = `{"id":"P-1"}`
	pool := legacyArchive(t, "kcat", key, "{}")
	wantQuestion(t, pool, kcatFile(t, 2, key, "{}"), "one order (--key raw)")
	do(t, pool, importer.Options{Files: kcatFile(t, 2, key, "{}"), Key: decode.KeyRaw})
	wantLastEvent(t, pool, "|"+key+"|2|")
}

func TestLegacy_WholeMessage(t *testing.T) {
	t.Parallel()
	const event = `{"specversion":"1.0","id":"c1","source":"/s","type":"T","time":"2026-10-15T12:00:00Z"}`
	pool := legacyArchive(t, "kcat", "P-1", event)
	if r := do(t, pool, importer.Options{Files: kcatFile(t, 1, "P-1", event)}); r.Repeated != 1 || len(r.Notes) != 1 {
		t.Errorf("the same message: %+v", r)
	}
	// A topic that was made anew has another event at that offset.
	do(t, pool, importer.Options{Files: kcatFile(t, 1, "P-1", strings.Replace(event, "c1", "c2", 1))})
	wantLastEvent(t, pool, "|/s#c2|T|P-1|2|")
}
