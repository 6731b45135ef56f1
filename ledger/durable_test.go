package ledger_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

// TestP1_Reserve_Durable: reservations are durable even if the role turns synchronous commit off, through the ledger's
// own pool or a consumer's; a setting for replicas stays in force.
func TestP1_Reserve_Durable(t *testing.T) {
	t.Parallel()
	for set, want := range map[string]string{
		"off": "on", "local": "local", "remote_write": "remote_write", "on": "on",
		"remote_apply": "remote_apply",
	} {
		for _, foreign := range []bool{false, true} {
			direct := pgtest.New(t)
			execSQL(t, direct, `create table confirmada (como text)`)
			execSQL(t, direct, `create function nota() returns trigger language plpgsql as
				'begin insert into confirmada values (current_setting(''synchronous_commit'')); return null; end'`)
			execSQL(t, direct, `create trigger nota after insert or update on efeito_aplicado for each row execute function nota()`)
			// Before the role's first session, which a pooler would keep.
			role, _ := pgtest.Role(t, direct, `grant `+direct.Config().ConnConfig.User+` to %s`,
				`alter role %s set synchronous_commit = `+set)
			l := with(t, poolOf(t, direct, role, foreign), ledger.Options{})
			do(t, l, effect("ev-1", ledger.Keep), newProvider(always(nil)).call, ledger.DidApply)
			relay(t, l, newProvider(always(nil)).call, effect("ev-2", ledger.Keep))
			rows, err := direct.Query(t.Context(), `select como from confirmada`)
			if err != nil {
				t.Fatal(err)
			}
			if got, err := pgx.CollectRows(rows, pgx.RowTo[string]); err != nil ||
				!slices.Equal(got, []string{want, want, want, want}) {
				t.Errorf("%s, consumer's pool %v: reserved and recorded with %q, %v", set, foreign, got, err)
			}
		}
	}
}

// TestLedger_UnsuitableSettingsNamed, of a pool that a consumer made.
func TestLedger_UnsuitableSettingsNamed(t *testing.T) {
	t.Parallel()
	direct := pgtest.New(t)
	_, role := asRole(t, direct)
	execSQL(t, direct, `alter role `+role+` set bytea_output = escape`)
	l := with(t, poolOf(t, direct, role, true), ledger.Options{})
	err := l.Check(t.Context())
	if want := "bytea_output = escape: alter role " + role +
		" set bytea_output = 'hex'"; !errors.Is(err, schema.ErrSession) || !strings.Contains(err.Error(), want) {
		t.Error(err)
	}
	if err := with(t, poolOf(t, direct, role, false), ledger.Options{}).Check(t.Context()); err != nil {
		t.Errorf("the ledger's own pool: %v", err)
	}
}

// poolOf connects as a role, as a consumer would by itself or as the program does.
func poolOf(t *testing.T, direct *pgxpool.Pool, role string, foreign bool) *pgxpool.Pool {
	t.Helper()
	open := func(url string) (*pgxpool.Pool, error) {
		return schema.Open(t.Context(), url, schema.Options{MaxConns: 4})
	}
	if foreign {
		open = func(url string) (*pgxpool.Pool, error) { return pgxpool.New(t.Context(), url) }
	}
	pool, err := open(roleURL(t, direct, role))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	return pool
}
