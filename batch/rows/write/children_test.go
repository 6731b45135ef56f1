package write_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

// withLines gives the accounts a list in table "linha".
func withLines(t *testing.T, key ...string) *site {
	s := newSite(t, `n int`)
	s.exec(`create table linha (numero serial primary key, conta text not null references conta on delete cascade,
		sku text not null, q int not null check (q > 0), separada boolean); create index on linha (conta)`)
	s.table.Children = []replay.Child{
		{Name: "linhas", Table: "linha", Parent: "conta", Key: key, Columns: []replay.Column{{Name: "sku"}, {Name: "q"}}},
	}
	return s
}

// lines is a payload with items such as "a1": a sku and a quantity.
func lines(items ...string) string {
	for i, item := range items {
		items[i] = fmt.Sprintf(`{"sku":%q,"q":%s}`, item[:1], item[1:])
	}
	return `{"set":1,"more":{"linhas":[` + strings.Join(items, ",") + `]}}`
}

func (s *site) wantLines(want string) {
	s.Helper()
	got := s.text(`select string_agg(concat(conta, ':', sku, q, case when separada then '!' end), ' ' order by conta, sku, q,
		separada) from linha`)
	if got != want {
		s.Errorf("the lines are %s, want %s", got, want)
	}
}

func TestP7_Children(t *testing.T) {
	t.Parallel()
	s := withLines(t, "sku")
	s.eachWay(func(write func(int64) map[string]string) {
		s.wantFailed(write(s.event("A", 1, lines("a1", "b2", "c3"))))
		s.exec(`update linha set separada = true`)
		const untouched = `select xmin from linha where sku = 'a'`
		before := s.text(untouched)
		s.wantFailed(write(s.event("A", 3, lines("d4", "b5", "a1"))))
		s.wantLines("A:a1! A:b5! A:d4")
		if s.text(untouched) != before {
			s.Error("a line that stays as it is was written")
		}
		s.wantFailed(write(s.event("A", 2, lines("z9"))))
		s.wantLines("A:a1! A:b5! A:d4")
		s.wantFailed(write(s.event("A", 4, remove)))
		s.wantLines("")
	})
}

func TestP8_Children_RefusedRowFailsItsKey(t *testing.T) {
	t.Parallel()
	s := withLines(t, "sku")
	s.exec(`create function pula() returns trigger language plpgsql as 'begin return null; end';
		create trigger pula before insert on linha for each row when (new.sku = 'x') execute function pula()`)
	s.eachWay(func(write func(int64) map[string]string) {
		s.wantFailed(write(s.event("B", 1, lines("a1"))))
		first := s.event("A", 1, lines("a1"))
		s.event("B", 2, lines("b1", "c0"))
		s.event("C", 1, lines("a1", "x1"))
		s.event("D", 1, lines("a1", "a2"))
		s.event("E", 1, lines("a1", "b1.5"))
		s.event("F", 1, `{"set":1,"more":{"linhas":null}}`)
		s.event("G", 1, lines())
		s.wantFailed(write(first), "B", "linha_q_check", "C", "conta, linha skipped the row", "D", `two rows with sku = "a"`,
			"E", "linhas[1].q = 1.5", "F", "not a list")
		s.wantRows("(A,1,1) (B,1,1) (G,1,1)")
		s.wantLines("A:a1 B:a1")
	})
}

// A constraint between parent and lines sees both changed, and a line frees its unique value for the next.
func TestP7_Children_OneStatement(t *testing.T) {
	t.Parallel()
	s := withLines(t)
	s.exec(`create unique index on linha (conta, sku);
		create function confere() returns trigger language plpgsql as $$ begin
			if not exists (select from linha where conta = new.id) then raise 'no lines'; end if; return null; end $$;
		create constraint trigger confere after insert or update on conta deferrable initially deferred
			for each row execute function confere()`)
	s.eachWay(func(write func(int64) map[string]string) {
		s.wantFailed(write(s.event("A", 1, lines("a1"))))
		s.wantFailed(write(s.event("A", 2, lines("a2"))))
		s.wantLines("A:a2")
	})
}

// What a consumer commits just before an apply locks the parent is in the image from before, and so comes back.
func TestP7_Children_BesideAConsumer(t *testing.T) {
	t.Parallel()
	for _, steps := range []bool{false, true} {
		s := withLines(t, "sku")
		if schema.BehindPooler(s.pool) {
			t.Skip("behind a pooler Reprise refuses every table with policies, and this test needs one for its delay")
		}
		s.wantFailed(s.live(s.event("A", 1, lines("a1"))))
		if steps {
			s.wantFailed(s.live(s.event("Z", 1, remove)))
		}
		// No statement waits for the row, so a policy delays it between its snapshot and its lock.
		_, url := pgtest.Role(t, s.pool, `grant all on all tables in schema public to %s`,
			`grant all on all sequences in schema public to %s`)
		limited, err := pgxpool.New(t.Context(), url) // Reprise's own settings refuse a table with policies
		s.must(err)
		t.Cleanup(limited.Close)
		s.writer = write.New(limited, 1000, slog.New(slog.DiscardHandler))
		s.exec(`create function demora() returns boolean language plpgsql as
				'begin while not pg_try_advisory_xact_lock(7) loop perform pg_sleep(0.01); end loop; return true; end';
			alter table conta enable row level security; create policy tudo on conta using (true);
			create policy demora on conta as restrictive for update using (demora())`)
		tx := s.hold(`select pg_advisory_xact_lock(7);
			update conta set versao = 2; insert into linha (conta, sku, q) values ('A', 'b', 2)`)
		third := s.event("A", 3, lines("c3"))
		s.during(tx, func() { s.wantFailed(s.apply(third)) })
		s.wantLines("A:c3")
		s.wantRevert(1, 0)
		s.wantLines("A:a1 A:b2")
	}
}

func TestRevert_Children(t *testing.T) {
	t.Parallel()
	s := withLines(t, "sku")
	s.exec(`alter table linha drop constraint linha_conta_fkey;
		create table envio (linha int references linha on delete cascade);
		insert into conta values ('doubled', 1, 1), ('deleted', 1, 1);
		insert into linha (conta, sku, q, separada)
		values ('doubled', 'a', 1, null), ('doubled', 'a', 1, true), ('deleted', 'a', 1, true), ('orphan', 'z', 9, true)`)
	const all = `select string_agg(l::text, ' ' order by numero) from linha l where conta in ('doubled', 'deleted', 'orphan')`
	before := s.text(all)
	first := s.event("deleted", 2, remove)
	for _, key := range []string{"doubled", "orphan", "changed", "picked", "shipped"} {
		s.event(key, 1, lines("a1", "b2"))
	}
	s.wantFailed(s.apply(first))
	s.exec(`update linha set q = 7 where conta = 'changed' and sku = 'a';
		update linha set separada = true where conta = 'picked' and sku = 'a';
		insert into envio select numero from linha where conta = 'shipped' and sku = 'a'`)
	s.wantRevert(3, 3)
	if after := s.text(all); after != before {
		t.Errorf("the lines are %s, and were %s", after, before)
	}
	s.wantRows("(changed,1,1) (deleted,1,1) (doubled,1,1) (picked,1,1) (shipped,1,1)")
	s.exec(`delete from linha where conta in ('doubled', 'deleted', 'orphan')`)
	s.wantLines("changed:a7 changed:b2 picked:a1! picked:b2 shipped:a1 shipped:b2")
}

func TestRevert_Children_SkippedRowKeepsItsKey(t *testing.T) {
	t.Parallel()
	s := withLines(t, "sku")
	first := s.event("A", 1, lines("x1"))
	s.event("B", 1, lines("b1"))
	s.wantFailed(s.live(first))
	first = s.event("A", 2, lines("a1"))
	s.event("B", 2, lines("a1"))
	s.wantFailed(s.apply(first))
	s.exec(`create function pula() returns trigger language plpgsql as 'begin return null; end';
		create trigger pula before insert on linha for each row when (new.sku = 'x') execute function pula()`)
	s.wantRevert(1, 1)
	s.wantLines("A:a1 B:b1")
}

func TestP7_KeyPrefix(t *testing.T) {
	t.Parallel()
	const id = "0b1f6c1e-0000-4000-8000-00000000000"
	for kind, c := range map[string]struct{ good, row, one, other string }{
		"bigint": {"008", "8", "7", "007"},
		"uuid":   {strings.ToUpper(id) + "8", id + "8", id + "7", strings.ToUpper(id) + "7"},
	} {
		s := newSite(t, `n int`)
		s.exec(`alter table conta alter id type ` + kind + ` using null`)
		s.table.KeyPrefix = "order-"
		good, one, other := "order-"+c.good, "order-"+c.one, "order-"+c.other
		s.eachWay(func(write func(int64) map[string]string) {
			s.event(other, 1, set(1))
			first := s.event(one, 1, set(2))
			s.event(good, 1, set(3))
			s.event("cart-9", 1, set(4))
			s.event("order-x", 1, set(5))
			s.wantFailed(write(first), one, one+" and "+other+" both lead to row "+c.one, "cart-9", "key_prefix order-",
				"order-x", "does not fit column id")
			s.wantRows("(" + c.row + ",1,3)")
			s.wantFailed(write(s.event(other, 2, set(1))), other, other+" and "+one)
			s.wantFailed(write(s.event(good, 3, remove)))
			s.wantFailed(write(s.event(good, 2, set(6))))
			s.wantRows("")
		})
	}
}

// A running consumer takes a label that a deploy adds.
func TestEnum_NewLabel(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int`)
	s.exec(`create type fase as enum ('nova'); alter table conta add fase fase`)
	s.table.Columns = append(s.table.Columns, replay.Column{Name: "fase"})
	first := s.event("A", 1, `{"set":1,"more":{"fase":"paga"}}`)
	s.wantFailed(s.live(first), "A", "which is fase (nova)")
	r, _ := s.read(first)
	s.exec(`alter type fase add value 'paga'`)
	chunk, err := r.Events.ReadAt(t.Context(), s.pool, []int64{first})
	s.must(err)
	s.must(s.writer.Follow(t.Context(), r, chunk))
	s.wantRows("(A,1,1,paga)")
}
