package write_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/pgtest"
)

func TestRevert_SparesOthers(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int, nota text, criada timestamptz default clock_timestamp(), numero serial`)
	s.exec(`create table filha (a text references conta on delete cascade, b text references conta,
		c text references conta on delete set null)`)
	for _, way := range []string{"at once", "stepwise", "by an older release"} {
		s.exec(`delete from filha; alter table conta drop column if exists nova`)
		s.reset()
		for _, key := range "ABCDEF" {
			s.event(string(key), 1, set(1))
		}
		if way == "stepwise" {
			s.event("G", 1, remove)
		}
		s.wantFailed(s.apply(1))
		if way == "by an older release" {
			s.exec(`update reprocessamento_diff set resto = null`)
		}
		s.exec(`insert into filha values ('A', 'B', 'C'); update conta set nota = 'x' where id = 'D';
			alter table conta add nova text default 'a'; update conta set nova = 'b' where id = 'E'`)
		s.wantRevert(1, 5)
		if got := s.text(`select string_agg(id, '' order by id) || (select f::text from filha f) from conta`); got != "ABCDE(A,B,C)" {
			t.Errorf("%s: %s", way, got)
		}
	}
}

func TestRevert_UnseenChild(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int`)
	_, url := pgtest.Role(t, s.pool, `grant all on all tables in schema public to %s`)
	s.exec(`create table filha (a text references conta on delete cascade)`)
	s.wantFailed(s.apply(s.event("A", 1, set(1))))
	blind, err := pgxpool.New(t.Context(), url)
	s.must(err)
	defer blind.Close()
	if _, err := s.revert(blind); !errors.Is(err, record.ErrNotAllowed) {
		t.Error("a role that cannot see the children:", err)
	}
	tx, err := s.pool.Begin(t.Context())
	s.must(err)
	defer tx.Rollback(t.Context())
	_, err = tx.Exec(t.Context(), `insert into filha values ('A')`)
	s.must(err)
	s.during(tx, func() { s.wantRevert(0, 1) })
	s.wantRows("(A,1,1)")
}

func TestRevert_WithoutRights_DoesNotBegin(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int`)
	s.wantFailed(s.apply(s.event("A", 1, set(1))))
	reader, _ := pgtest.As(t, s.pool, `grant all on all tables in schema public to %s`, `revoke delete on conta from %s`)
	_, err := s.revert(reader)
	if !strings.Contains(fmt.Sprint(err), "table conta") || s.text(`select revertido_em from reprocessamento`) != "" {
		t.Errorf("it began, or failed for another reason: %v", err)
	}
}

func TestRevert_Constraints(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int unique`)
	s.exec(`create table filha (n int references conta (n) on update set null);
		insert into conta values ('A', 0, 1), ('B', 0, 2), ('C', 0, 5), ('D', 0, 7)`)
	s.event("A", 1, set(3))
	s.event("B", 1, set(1))
	s.event("C", 1, set(6))
	s.event("D", 1, set(8))
	s.wantFailed(s.apply(1))
	s.exec(`insert into conta values ('X', 1, 5); insert into filha values (8)`)
	s.wantRevert(2, 2)
	s.wantRows("(A,0,1) (B,0,2) (C,1,6) (D,1,8) (X,1,5)")
}

func TestRevert_Deleted(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n bigint not null, "a nota" text[], numero int generated always as identity,
		dobro bigint generated always as (2 * n) stored`)
	s.exec(`insert into conta values ('A', 1, 4, '{x}'), ('B', 1, 0, null), ('C', 1, 1, null)`)
	s.wantFailed(s.live(s.event("E", 2, remove)))
	for _, key := range "ABCDE" {
		s.event(string(key), 5, remove)
	}
	s.wantFailed(s.apply(2))
	s.wantRows("")
	s.wantFailed(s.live(s.event("C", 6, remove)))
	s.wantRevert(2, 1)
	s.wantRows("(A,1,4,{x},1,8) (B,1,0,,2,0)")
	if got := s.text(`select string_agg(chave || versao, ' ' order by chave) from estado_apagado`); got != "C6 E2" {
		t.Error("tombstones:", got)
	}
}
