package state_test

import (
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

// TestP7_WriteSome_RowMoves: a row that changes between the statement's look and its lock is not counted as settled.
func TestP7_WriteSome_RowMoves(t *testing.T) {
	for name, meanwhile := range map[string]string{
		"another value":   `update comissao set valor_centavos = 2`,
		"another column":  `update comissao set atualizado_em = now()`,
		"a newer version": `update comissao set versao_evento = 3`,
		"deleted":         `delete from comissao`,
	} {
		t.Run(name, func(t *testing.T) {
			pool := pgtest.New(t)
			table := commissions(t, pool)
			exec(t, pool, `insert into comissao values ('a', 1, 1)`)
			other, err := pool.Begin(t.Context())
			if err == nil {
				_, err = other.Exec(t.Context(), meanwhile)
			}
			if err != nil {
				t.Fatal(err)
			}
			ended := make(chan struct{})
			go func() {
				defer close(ended)
				var sure bool
				err := pool.QueryRow(t.Context(), table.WriteSome, []string{"a"}, []int64{5}, []int64{2}, "run", false).
					Scan(nil, nil, nil, nil, nil, &sure, nil)
				if err != nil || sure {
					t.Errorf("sure: %t, error: %v; want a write that is not sure", sure, err)
				}
			}()
			const waitingSQL = `
				select count(*) from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'`
			for lines(t, pool, waitingSQL)[0] == "0" && !t.Failed() {
			}
			if err := other.Commit(t.Context()); err != nil {
				t.Error(err)
			}
			<-ended
		})
	}
}

// TestWriteSome_LikeAnUpsert: where an update by address would fail or end otherwise, the statement makes none.
func TestWriteSome_LikeAnUpsert(t *testing.T) {
	for name, c := range map[string]struct{ setUp, first string }{
		"a plain table": {``, "a 5 2"},
		"a trigger on inserts": {`
			create function cap() returns trigger language plpgsql as $$ begin
				new.valor_centavos = least(new.valor_centavos, 3); return new; end $$;
			create trigger cap before insert on comissao for each row execute function cap()`, "a 3 2"},
		"partitions, whose rows share addresses": {`
			alter table comissao rename to plain;
			create table comissao (like plain including all) partition by list (pedido_id);
			create table of_a partition of comissao for values in ('a');
			create table of_others partition of comissao default`, "a 5 2"},
	} {
		t.Run(name, func(t *testing.T) {
			pool := pgtest.New(t)
			exec(t, pool, c.setUp)
			exec(t, pool, `insert into comissao values ('a', 1, 1), ('b', 1, 1)`)
			statement := commissions(t, pool).WriteSome
			want(t, lines(t, pool, statement, []string{"a"}, []int64{5}, []int64{2}, "run", false), "1 1 0 [1] <nil> true <nil>")
			want(t, lines(t, pool, stored), c.first, "b 1 1")
		})
	}
}
