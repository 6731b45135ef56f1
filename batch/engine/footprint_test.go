package engine_test

import (
	"testing"

	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/record"
)

// A crash leaves in doubt what the last commit left reserved.
func TestP1_InDoubt_AtMostTheConcurrency(t *testing.T) {
	t.Parallel()
	const events, concurrency = 120, 3
	b := batchtest.New(t)
	b.Archive(batchtest.UpTo(events)...)
	b.Exec(`
		create table in_doubt (n int);
		create function note() returns trigger language plpgsql as $$ begin
			insert into in_doubt select count(*) from efeito_aplicado where estado = 'reservado'; return null; end $$;
		create constraint trigger note after insert on efeito_aplicado initially deferred
			for each row execute function note()`)
	b.Config.Concurrency = concurrency
	b.WantState(b.Replay(record.Apply, events), record.Done)
	b.WantDelivered(1, batchtest.UpTo(events)...)
	if n := batchtest.Scan[int](b, `select max(n) from in_doubt`); n > concurrency {
		t.Errorf("%d effects in doubt with %d calls in flight", n, concurrency)
	}
}

func TestSimulation_ListIsCompressed(t *testing.T) {
	t.Parallel()
	const events = 500
	b := batchtest.New(t)
	const hasLZ4 = `select 'lz4' = any(enumvals) from pg_settings where name = 'default_toast_compression'`
	if !batchtest.Scan[bool](b, hasLZ4) {
		t.Skip("left out: the server was built without lz4")
	}
	b.Archive(batchtest.UpTo(events)...)
	request := record.Request{Mode: record.Simulate, Scope: batchtest.Positions(1, events), Partitions: 1}
	b.WantState(b.Run(b.QueueWith(request)), record.Done)
	if n := batchtest.Scan[int](b, `select sum(pg_column_size(conteudos)) from reprocessamento_efeito`); n > 20*events {
		t.Errorf("%d bytes for the contents of %d effects", n, events)
	}
}
