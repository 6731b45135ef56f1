package write_test

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/rows/write"
	"reprise.dev/reprise/schema/pgtest"
)

const guard = `
	create or replace function guarda() returns trigger language plpgsql as $$ begin
		if tg_op = 'DELETE' then return case when old.n <> 8 then old end; end if;
		if new.n = 11 then raise exception 'not eleven'; end if;
		if new.n = 12 then return null; end if;
		if new.n = 13 then raise exception 'own code' using errcode = 'ZX001'; end if;
		if new.n = 99 then raise exception 'later' using errcode = 'lock_not_available'; end if;
		return new; end $$;
	create trigger guarda before insert or update or delete on %s for each row execute function guarda()`

func TestP8_Table_Trigger(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n bigint not null`)
	s.exec(fmt.Sprintf(guard, "conta"))
	s.eachWay(func(write func(int64) map[string]string) {
		for n, why := range map[int]string{11: "not eleven", 12: "skipped the row", 13: "own code"} {
			for _, stored := range []string{"", "(B,1,5) "} {
				s.reset()
				s.exec(`insert into conta select 'B', 1, 5 where $1 <> ''`, stored)
				first := s.event("A", 1, set(1))
				s.event("B", 1, set(n))
				s.event("C", 1, set(3))
				s.wantFailed(write(first), "B", why)
				s.wantRows("(A,1,1) " + stored + "(C,1,3)")
			}
		}
	})
	if r, chunk := s.read(s.event("D", 1, set(99))); s.writer.Follow(t.Context(), r, chunk) == nil {
		t.Error("a temporary error is not returned for a retry")
	}
}

func TestP8_Table_TooManyRefused(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int check (n > 0)`)
	s.event("A", 1, set(0))
	s.event("B", 1, set(0))
	r, chunk := s.read(1)
	tx, err := s.pool.Begin(t.Context())
	s.must(err)
	defer tx.Rollback(t.Context())
	w := write.StepWriter{Tx: tx, Table: r.Table, Most: 1}
	w.History = func(map[string]bool, func(projection.Event)) error { return nil }
	err = w.Write(t.Context(), map[string]*projection.Event{"A": &chunk[0], "B": &chunk[1]})
	if !errors.Is(err, write.ErrTooManySteps) {
		t.Error(err)
	}
}

func TestP8_Table_UniqueChangesHands(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int unique check (n < 100)`)
	for _, s.borders = range []write.Borders{nil, {"B"}} {
		s.eachWay(func(write func(int64) map[string]string) {
			s.wantFailed(write(s.event("B", 1, set(1))))
			first := s.event("B", 2, set(2))
			s.event("A", 1, set(1))
			s.wantFailed(write(first))
			s.wantRows("(A,1,1) (B,2,2)")

			first = s.event("A", 2, set(9))
			s.event("B", 3, set(1))
			s.event("A", 3, set(2))
			s.wantFailed(write(first))
			s.wantRows("(A,3,2) (B,3,1)")

			// C needs a step of B, whose last state is refused.
			first = s.event("B", 4, set(5))
			s.event("C", 1, set(1))
			s.event("B", 5, set(100))
			s.wantFailed(write(first), "B", "conta_n_check")
			s.wantRows("(A,3,2) (B,4,5) (C,1,1)")

			// Nobody needs this step.
			first = s.event("C", 2, set(7))
			s.event("C", 3, set(100))
			s.wantFailed(write(first), "C", "conta_n_check")
			s.wantRows("(A,3,2) (B,4,5) (C,1,1)")
		})
	}
}

func TestP8_Table_OtherKey(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int`)
	s.eachWay(func(write func(int64) map[string]string) {
		first := s.event("T1", 1, `{"set":1,"more":{"id":"A"}}`)
		s.event("B", 1, `{"set":2,"more":{"id":"B"}}`)
		s.event("7", 1, `{"set":3,"more":{"id":7}}`)
		s.wantFailed(write(first), "T1", "only the row of its own key")
		s.wantRows("(7,1,3) (B,1,2)")
	})
}

var moreSeeds = flag.Uint64("seeds", 0, "further seeds of random histories")

// TestP7_P8_Table_OneAtATime writes random histories in batches, and one event at a time into a twin of the table. A
// key has its final state unless the twin refused that too; then it has its former row, or the twin's.
func TestP7_P8_Table_OneAtATime(t *testing.T) {
	t.Parallel()
	seeds := []uint64{1, 5, 8, 21, 22} // these meet deferred checks, and steps that an earlier batch refused
	if testing.Short() {
		seeds = seeds[:1]
	} else if pgtest.IsSampled() {
		seeds = seeds[:2]
	}
	for n := range *moreSeeds {
		seeds = append(seeds, 100+n)
	}
	for name, constraint := range map[string]string{
		"unique":    `alter table %s add unique (n), add check (n <> 4)`,
		"deferred":  `alter table %s add unique (n) deferrable initially deferred`,
		"exclusion": `alter table %s add exclude using gist (int4range(n, n + 2) with &&)`,
		"reference": `alter table %s add foreign key (n) references valido`,
		"trigger":   guard + `; alter table %[1]s add unique (n)`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, `n int`)
			s.exec(`create table gemea (like conta including all); create table valido (n int primary key);
				insert into valido select generate_series(0, 9)`)
			s.exec(fmt.Sprintf(constraint, "conta") + ";" + fmt.Sprintf(constraint, "gemea"))
			s.eachWay(func(write func(int64) map[string]string) {
				for _, seed := range seeds {
					s.exec(`truncate conta`)
					s.reset()
					random, versions := rand.New(rand.NewPCG(seed, uint64(len(s.Name())))), map[string]int{}
					for range 3 {
						if s.compareBatch(random, versions, write); s.Failed() {
							s.Fatal("seed", seed)
						}
					}
				}
			})
		})
	}
}

func (s *site) compareBatch(random *rand.Rand, versions map[string]int, writeRows func(int64) map[string]string) {
	rows := func(table string) map[string]string {
		all, err := db.Pairs[string, string](s.Context(), s.pool, `select id, versao || ' ' || n from `+table)
		s.must(err)
		return all
	}
	s.exec(`truncate gemea; insert into gemea table conta`)
	before, first, final := rows("conta"), s.last+1, map[string]string{}
	for range 4 + random.IntN(12) {
		key, n := string(rune('A'+random.IntN(6))), random.IntN(14)
		versions[key]++
		payload, sql := set(n), fmt.Sprintf(`insert into gemea values ($1, %d, %d)
			on conflict (id) do update set versao = excluded.versao, n = excluded.n`, versions[key], n)
		final[key] = fmt.Sprint(versions[key], n)
		if random.IntN(8) == 0 {
			payload, sql, final[key] = remove, `delete from gemea where id = $1`, ""
		}
		s.event(key, versions[key], payload)
		if _, err := s.pool.Exec(s.Context(), sql, key); !write.Refused(err) {
			s.must(err)
		}
	}
	failed := writeRows(first)
	got, twin := rows("conta"), rows("gemea")
	for key, want := range final {
		ok := got[key] == want
		if failed[key] != "" {
			ok = twin[key] != want && (got[key] == before[key] || got[key] == twin[key])
		}
		if !ok {
			s.Errorf("%s: before %q, now %q, twin %q, final %q, failed %q\n%s", key, before, got, twin, final, failed,
				s.text(`select string_agg(concat_ws(' ', posicao >= $1, pedido_id, versao, payload), '; ' order by posicao)
					from evento_arquivado`, first))
		}
	}
}
