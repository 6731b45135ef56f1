package write_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/write"
)

// moreThanABatch is a number of keys that takes several batches.
const moreThanABatch = 4100

// fill archives an event for each of many other keys, whose values are 1000 and more.
func (s *site) fill() {
	s.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select p, 'ev-' || p, 't', 'K' || p, 1, jsonb_build_object('set', 1000 + p, 'more', '{"pai": null}'::jsonb), 'epoch'
		from generate_series($1::bigint + 1, $1::bigint + $2) p`, s.last, moreThanABatch)
	s.last += moreThanABatch
}

const outerRowsSQL = `select string_agg(c::text, ' ' order by id) from conta c where id in ('A', 'Z')`

// Two keys of different batches trade their unique values, and get them back. The others do not share their
// transaction.
func TestP7_Batches_TradeValues(t *testing.T) {
	t.Parallel()
	for _, fold := range []bool{false, true} {
		s := newSite(t, `n int unique deferrable`)
		s.table.Fold = fold
		s.exec(`insert into conta values ('A', 0, 1), ('Z', 0, 2)`)
		s.event("A", 1, `{"set": 2, "more": {}}`)
		s.fill()
		s.event("Z", 1, `{"set": 1, "more": {}}`)
		s.wantFailed(s.apply(1))
		if got := s.text(outerRowsSQL); got != "(A,1,2) (Z,1,1)" {
			t.Errorf("after the apply: %s", got)
		}
		if got := s.text(`select escritos from reprocessamento_parte where parte = 32767`); got != "2" {
			t.Errorf("the last shard wrote %s keys, want 2", got)
		}
		s.wantRevert(moreThanABatch+2, 0)
		s.wantRows("(A,0,1) (Z,0,2)")
	}
}

// Under a low rate each batch of a revert has one key, and those that have swapped their values are offered together.
func TestRevert_Throttled_TradesValues(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int unique deferrable`)
	s.exec(`insert into conta values ('A', 0, 1), ('Z', 0, 2)`)
	s.event("A", 1, set(2))
	s.event("Z", 1, set(1))
	s.wantFailed(s.apply(1))
	_, err := s.commands(s.pool).Throttle(t.Context(), "1", new(int64(10)), nil)
	s.must(err)
	s.wantRevert(2, 0)
	s.wantRows("(A,0,1) (Z,0,2)")
}

// A key whose partner is busy is not refused: both wait.
func TestP24_BusyPartner(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int unique deferrable`)
	s.exec(`insert into conta values ('A', 0, 1), ('Z', 0, 2)`)
	s.event("A", 1, set(2))
	s.event("Z", 1, set(1))
	r, _ := s.project(1)
	app := s.hold(`select from conta where id = 'Z' for no key update`)
	if end, _ := s.turn(r); end != write.Held {
		t.Fatalf("the turn ended with %d", end)
	}
	s.must(app.Commit(t.Context()))

	// As soon as Z has joined A in the last shard, the application takes it again.
	var why string
	joined := false
	end, err := s.writer.WriteShards(t.Context(), r, write.Turn{
		Over: func() bool { return false },
		Tell: func(m message.Message) error {
			if why = m.String(); !joined {
				app, joined = s.hold(`select from conta where id = 'Z' for no key update`), true
			}
			return nil
		},
	})
	if err != nil || end != write.Held || !strings.Contains(why, "the row of Z") {
		t.Fatalf("the turn ended with %d, %q: %v", end, why, err)
	}
	s.must(app.Commit(t.Context()))
	s.turn(r)
	s.wantRows("(A,1,2) (Z,1,1)")
}

// The live consumer does not cut a chunk between two events that trade their values.
func TestP24_BusyPartner_Live(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int unique deferrable`)
	s.exec(`insert into conta values ('A', 0, 1), ('Z', 0, 2)`)
	s.event("A", 1, set(2))
	s.event("Z", 1, set(1))
	r, chunk := s.read(1)
	app := s.hold(`select from conta where id = 'Z' for no key update`)
	if n, busy, err := s.writer.FollowFree(t.Context(), r, chunk); n != 0 || fmt.Sprint(busy) != "[Z]" || err != nil {
		t.Fatalf("it wrote %d events, and waits for %v: %v", n, busy, err)
	}
	s.must(app.Commit(t.Context()))
	s.wantFailed(s.live(1))
	s.wantRows("(A,1,2) (Z,1,1)")
}

// A turn whose time is up once it has read its shard still writes a batch.
func TestP8_Batches_ShortTurn(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int`)
	r, _ := s.project(s.event("A", 1, set(1)))
	asked := 0
	_, err := s.writer.WriteShards(t.Context(), r, write.Turn{
		Over: func() bool { asked++; return asked > 1 },
		Tell: func(message.Message) error { return nil },
	})
	s.must(err)
	s.wantRows("(A,1,1)")
}

// Each row takes the value of the next one. That must not take a round of statements for each row, with all rows
// locked.
func TestP24_Renumbering(t *testing.T) {
	t.Parallel()
	const rows = 40
	s := newSite(t, `n int unique`)
	s.exec(`insert into conta select 'K' || n, 0, n from generate_series(1, $1::int) n`, rows)
	s.exec(`create sequence comandos;
		create function conta_comando() returns trigger language plpgsql as 'begin perform nextval(''comandos''); return null; end';
		create trigger conta_comando before insert on conta execute function conta_comando()`)
	for n := 1; n <= rows; n++ {
		s.event(fmt.Sprint("K", n), 1, set(n+1))
	}
	s.wantFailed(s.apply(1))
	if got := s.text(`select (min(n), (select last_value < $1 from comandos)) from conta`, rows); got != "(2,t)" {
		t.Errorf("the least value, and whether it took fewer statements than rows: %s", got)
	}
	s.exec(`alter sequence comandos restart`)
	s.wantRevert(rows, 0)
	if s.text(`select last_value < $1 from comandos`, 10*rows) != "true" { // three passes, each of which bisects
		t.Errorf("the revert took %s statements", s.text(`select last_value from comandos`))
	}
}

// A deletion does not cascade to a row that a later batch moves away.
func TestP7_Batches_DeletionWaits(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int, pai text references conta on delete cascade, nota text`)
	s.table.Columns = append(s.table.Columns, replay.Column{Name: "pai"})
	s.exec(`insert into conta values ('A', 0, 1, null, null), ('Z', 0, 2, 'A', 'kept')`)
	s.event("Z", 1, `{"set":2,"more":{"pai":null}}`)
	s.event("A", 1, remove)
	s.fill()
	s.event("Z", 2, `{"set":3,"more":{"pai":null}}`)
	s.wantFailed(s.apply(1))
	if got := s.text(outerRowsSQL); got != "(Z,2,3,,kept)" {
		t.Errorf("the rows are %s", got)
	}
}

// The refusals of a shard add up over its batches.
func TestP7_Batches_TooManyRefused(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int check (n > 1003)`)
	s.fill()
	r, _ := s.project(1)
	s.exec(`update reprocessamento_parte set chaves_recusadas = 998`)
	if _, err := writeForASecond(t.Context(), s.writer, r); !errors.Is(err, write.ErrTooManySteps) {
		t.Errorf("three more refusals gave %v", err)
	}
	s.exec(`update reprocessamento_parte set chaves_recusadas = 997`)
	s.turn(r)
	if got := s.text(`select chaves_recusadas from reprocessamento_parte`); got != "1000" {
		t.Errorf("%s keys are refused, want 1000", got)
	}
}

// TestP8_Batches_CountOnce: a job that runs twice, as after a rescue, counts no batch twice. Other jobs leave its shard
// alone, unless it is void.
func TestP8_Batches_CountOnce(t *testing.T) {
	t.Parallel()
	s := newSite(t, `n int`)
	s.fill()
	r, _ := s.project(1)
	run := func(job write.Turn, afterBatch func() (over bool)) write.TurnEnd {
		over := false
		job.Over = func() bool { return over }
		job.Tell = func(message.Message) error { over = afterBatch(); return nil }
		end, err := s.writer.WriteShards(t.Context(), r, job)
		s.must(err)
		return end
	}
	oneBatch := func() bool { return true }
	run(write.Turn{}, func() bool {
		run(write.Turn{}, oneBatch)
		return false
	})
	const counts = `select (escritos - (select count(*) from conta), iguais, concluida) from reprocessamento_parte`
	if got := s.text(counts); got != "(0,0,f)" {
		t.Errorf("after the first run lost its shard: %s", got)
	}
	before := s.text(`select count(*) from conta`)
	if end := run(write.Turn{Writer: 1}, oneBatch); end != write.NoShardLeft || s.text(`select count(*) from conta`) != before {
		t.Errorf("another job took the shard, and ended with %d", end)
	}
	run(write.Turn{Writer: 1, Pass: 1}, func() bool { return false })
	if got := s.text(counts) + s.text(`select count(*) from conta`); got != fmt.Sprint("(0,0,t)", moreThanABatch) {
		t.Errorf("after a later job took over: %s", got)
	}
}
