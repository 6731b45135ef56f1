package cmd

import (
	"crypto/rand"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

// newManaged is an empty database as a managed server offers it: the program connects as a role that may create roles,
// and is no superuser. The schema has objects of another owner. In the statements, %s is that role.
func newManaged(t *testing.T, statements ...string) (s *site, prefix string) {
	t.Helper()
	s = newSiteOn(t, pgtest.NewEmptyURL(t), ledger.Keep, "")
	prefix = "p_" + strings.ToLower(rand.Text()[:10]) + "_"
	all := strings.Join(append(statements, `alter role %s createrole; create table theirs (id serial);
		create function theirs() returns int return 1; revoke execute on function theirs from public`), ";")
	database := s.text(`select current_database()`)
	_, s.url = pgtest.Role(t, s.pool, strings.ReplaceAll(all, "HERE", database))
	t.Cleanup(func() {
		s.exec(`alter database ` + database + ` owner to current_user`)
		if made := s.text(`select coalesce(string_agg(rolname, ','), '') from pg_roles where rolname ^@ '` + prefix + `'`); made != "" {
			s.exec(`drop owned by ` + made + ` cascade; drop role ` + made)
		}
	})
	return s, prefix
}

const ownsDatabase = `alter database HERE owner to %s`

func TestP14_Managed_OwnerWithoutSuperuser(t *testing.T) {
	t.Parallel()
	s, prefix := newManaged(t, ownsDatabase)
	pgtest.Role(t, s.pool, `create function efeito_alheio() returns int return 1`, `alter function efeito_alheio owner to %s`)
	s.want(exitDone, "migrate")
	for range 2 {
		if r := s.want(exitDone, "roles", "--apply", "--prefix", prefix); strings.Contains(r.errout, "keep their owner") {
			t.Error(r.errout)
		}
	}
	s.want(exitDone, "migrate") // the former owner has lost nothing
	if others := s.text(`select string_agg(name, ' ' order by name collate "C") from (
			select relname, relnamespace, relowner from pg_class
			union select proname, pronamespace, proowner from pg_proc
			union select typname, typnamespace, typowner from pg_type where typtype = 'e') o(name, home, owner)
		where home in ('public'::regnamespace, 'river'::regnamespace) and owner <> '` + prefix + `owner'::regrole`,
	); others != "efeito_alheio theirs theirs_id_seq" {
		t.Errorf("the role does not own: %s", others)
	}
	as := func(role string) { _, s.url = pgtest.Role(t, s.pool, `grant `+prefix+role+` to %s`) }
	s.archive(3)
	s.provider.Script(effectKey(2), faultprovider.ActThenDrop)
	as("operator")
	s.apply("a", 3)
	as("runner")
	s.want(exitPartial, "replay", "run", "a")
	as("reviewer")
	s.want(exitDone, "review", "decide", effectKey(2), "confirm", "--note", "seen", "--force")
	s.wantEffects(ledger.Keep, 3)
	as("owner")
	// Gives the migration something to write, which it must do as the group and not as its member.
	s.exec(`update efeito_continuidade set sem_wal = true`)
	s.exec(`alter table efeito_continuidade add check (sem_wal or current_user = '` + prefix + `owner')`)
	s.want(exitDone, "migrate")
	s.want(exitDone, "four-eyes", "on", "apply")
	s.want(exitDone, "purge", "--older-than", "1d", "--apply")
}

// TestP14_Managed_SelfGrant: the server gives the creator of a role only a part of the membership in it.
func TestP14_Managed_SelfGrant(t *testing.T) {
	t.Parallel()
	for _, options := range []string{"set", "inherit", "set, inherit"} {
		t.Run(options, func(t *testing.T) {
			t.Parallel()
			s, prefix := newManaged(t, ownsDatabase)
			if s.int(`select count(*) from pg_settings where name = 'createrole_self_grant'`) == 0 {
				t.Skip("createrole_self_grant came with PostgreSQL 16")
			}
			s.exec(`alter database ` + s.text(`select current_database()`) + assignment("createrole_self_grant", options))
			s.want(exitDone, "migrate")
			r := s.want(exitDone, "roles", "--apply", "--prefix", prefix)
			owner := s.text(`select pg_get_userbyid(relowner) from pg_class where relname = 'efeito_aplicado'`)
			if owner != prefix+"owner" {
				t.Errorf("the ledger belongs to %s\n%s", owner, r.errout)
			}
			s.want(exitDone, "migrate") // the former owner has lost nothing
		})
	}
}

// The owner of one database must not become the owner of another by a role of the same name.
func TestP14_Roles_OwnerOfOneDatabase(t *testing.T) {
	t.Parallel()
	first := newSite(t, ledger.Keep, "")
	prefix := dropRolesAfter(t, first.pool)
	first.want(exitDone, "roles", "--apply", "--prefix", prefix)
	second := newSite(t, ledger.Keep, "")
	if r := second.want(exitDone, "roles", "--apply", "--prefix", prefix); !strings.Contains(r.errout, "keep their owner") {
		t.Errorf("not told: %s", r.errout)
	}
}

func TestP14_Managed_GrantWithoutEffect(t *testing.T) {
	t.Parallel()
	s, prefix := newManaged(t, `revoke all on database HERE from public`, `grant all on database HERE to %s`,
		`grant all on schema public to %s`)
	s.want(exitDone, "migrate")
	if r := s.want(exitError, "roles", "runner", "--apply", "--prefix", prefix); !strings.Contains(r.errout, "with grant option") {
		t.Errorf("no remedy: %s", r.errout)
	}
	if n := s.int(`select count(*) from pg_roles where rolname ^@ $1`, prefix); n != 0 {
		t.Errorf("%d roles were made", n)
	}
	// A right that the role has anyway needs no grant.
	s.exec(`grant connect, temporary on database ` + s.text(`select current_database()`) + ` to public`)
	s.want(exitDone, "roles", "runner", "--apply", "--prefix", prefix)
}

func TestP1_Managed_WithheldFunctions(t *testing.T) {
	fullOnly(t, "one of many faults")
	t.Parallel()
	const log = "pg_current_wal_insert_lsn, pg_current_wal_flush_lsn, pg_walfile_name"
	for functions, said := range map[string]string{
		log: "write-ahead log", log + ", pg_control_system, pg_control_checkpoint": "control file",
	} {
		t.Run(said, func(t *testing.T) {
			t.Parallel()
			s, _ := newManaged(t, ownsDatabase, `revoke execute on function `+functions+` from public`)
			s.want(exitDone, "migrate")
			if r := s.run("doctor"); !strings.Contains(r.out, "! continuity") || !strings.Contains(r.out, said) {
				t.Error(r.out)
			}
			s.archive(4)
			s.apply("a", 2)
			s.want(exitDone, "replay", "run", "a")

			s.exec(`update efeito_continuidade set banco = 1`) // as in a copy of the database
			s.want(exitDone, "migrate")
			s.apply("b", 4)
			s.want(exitPartial, "run", "--once")
			if n := s.provider.Totals().Requests; n != 2 {
				t.Errorf("%d requests, want none from the copy", n)
			}
			s.want(exitDone, "recover", "--nothing-lost", "--note", "moved")
			s.want(exitDone, "replay", "run", "b")
			s.wantEffects(ledger.Keep, 4)

			s.exec(`grant execute on function ` + functions + ` to public`)
			s.want(exitDone, "migrate")
			if r := s.run("doctor"); strings.Contains(r.out, "! continuity") {
				t.Error(r.out)
			}
		})
	}
}
