package check_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/retention"
	"reprise.dev/reprise/schema/pgtest"
)

// rows counts the rows of replays whose id is like a pattern, in every table of replays that the database has.
func (s *shop) rows(like string) (n int64) {
	for _, table := range batchtest.Scan[[]string](s.Bench, `
		select array_agg(table_name::text) from information_schema.columns
		where column_name = 'execucao_id' and table_name like 'reprocessamento%'`) {
		n += batchtest.Scan[int64](s.Bench, `select count(*) from `+table+` where execucao_id like $1`, like)
	}
	return n
}

func TestKeep_TablesStopGrowing(t *testing.T) {
	s := newShop(t)
	s.keep = 2
	var sizes []int64
	for on := range int64(5) {
		s.sell(int(on), on+1, on+1)
		s.consume(paid, on+1)
		s.night(int(on))
		s.must(retention.ClearAll(t.Context(), s.Pool))
		s.Exec(`delete from reprocessamento_ritmo where execucao_id in (select id from reprocessamento)`) // by chance
		sizes = append(sizes, s.rows("%"))
	}
	if one := sizes[0]; one == 0 || !slices.Equal(sizes[1:], []int64{2 * one, 2 * one, 2 * one, 2 * one}) {
		t.Errorf("rows after each night: %v", sizes)
	}
	list, err := s.Store().Verdicts(t.Context(), 30)
	if err != nil || len(list) != 5 || !list[2].Removed || list[3].Removed || list[0].Events != 1 {
		t.Errorf("verdicts: %+v, %v", list, err)
	}
	s.want(s.night(0), clean, found{}) // its id is free again
}

func TestDelete_WhatStays(t *testing.T) {
	s := newShop(t)
	s.keep = 1
	s.checkpoint(2)
	for on := range int64(3) {
		s.sell(int(on+1), on+1, on+1)
		s.night(int(on + 1))
	}
	apply := s.repair("n1")
	s.fire("n4", day(4))
	before := s.rows("%")
	s.fire("n5", day(5))
	other, _ := pgtest.As(t, s.Pool, `grant all on all tables in schema public to %s`)
	for id, why := range map[string]string{
		apply: "an apply", "n1": "approved", "n2": "open finding", "n3": "not final", "n4": "not ended",
	} {
		_, err := s.Store().Delete(t.Context(), id, nil)
		if !errors.Is(err, record.ErrNotAllowed) || !strings.Contains(err.Error(), why) {
			t.Errorf("delete %s: %v", id, err)
		}
		_, err = other.Exec(t.Context(), `delete from reprocessamento where id = $1`, id)
		if err == nil || !strings.Contains(err.Error(), "is kept") {
			t.Errorf("delete %s in SQL: %v", id, err)
		}
		s.Exec(`insert into reprocessamento_remocao values ($1)`, id)
	}
	if _, err := s.Store().Delete(t.Context(), "ao-vivo", nil); !errors.Is(err, record.ErrNotFound) {
		t.Errorf("delete the live consumer: %v", err)
	}
	s.must(retention.ClearAll(t.Context(), s.Pool))
	if after := s.rows("%"); after != before {
		t.Errorf("%d rows are left of %d", after, before)
	}
}

func TestDelete_InBatchesAndInterrupted(t *testing.T) {
	s := newShop(t)
	s.sell(14, 1, 3)
	s.Exec(`update evento_arquivado set payload = '{}' where posicao = 2`)
	s.Exec(`update evento_arquivado set tipo = 'other' where posicao = 3`)
	id := s.Replay(record.Simulate, 3).ID
	s.Exec(`insert into reprocessamento_diff select $1, p, 1, 2 from generate_series(1, 21000) p`, id)
	all := s.rows(id)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	first, err := s.Store().Delete(ctx, id, func(rows int64) {
		if rows >= 10000 {
			cancel()
		}
	})
	if !errors.Is(err, context.Canceled) || first > 10100 {
		t.Fatalf("%d rows, %v", first, err)
	}
	if _, err := batchtest.Approve(t.Context(), s.Store(), id, ""); !errors.Is(err, record.ErrNotFound) {
		t.Errorf("approve half a simulation: %v", err)
	}
	again := record.Request{ID: id, Scope: batchtest.Positions(1, 1)}
	if _, err := s.Store().Queue(t.Context(), again); err == nil || !strings.Contains(err.Error(), "being removed") {
		t.Errorf("queue over its rows: %v", err)
	}
	rest, err := s.Store().Delete(t.Context(), id, nil)
	if err != nil || first+rest != all || s.rows(id) != 0 {
		t.Errorf("removed %d and %d of %d rows, %v", first, rest, all, err)
	}
	s.WantState(s.Run(s.QueueWith(again)), record.Done)
}
