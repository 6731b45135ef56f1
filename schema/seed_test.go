package schema_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"

	"reprise.dev/reprise/schema/pgtest"
)

// seedSQL says of every effect, and of a new one, that it went out.
const seedSQL = `select semeadura_grava($1, array_agg(chave), array_agg(chave), array_agg('k'::text), array_agg('{"x":1}'::text),
		array_agg(now()))::text from (select chave from efeito_aplicado union select 'new') n`

// TestP1_Seed_States: what went out by a source's word is done, unless a call may still be alive, a person wants it sent
// again, or it is done already.
func TestP1_Seed_States(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	exec(t, pool, `insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, desfecho, motivo, livre, conteudo_hash)
		select chave, chave, 'k', estado, 'run', desfecho, motivo, livre, hash from (values
			('uncertain', 'incerto', null, 'sem-resposta', false, null),
			('given-back', 'reservado', null, null, true, null),
			('in-flight', 'reservado', null, null, false, null),
			('done', 'concluido', 'aplicado', null, false, null),
			('done-alike', 'concluido', 'aplicado', null, false, sha256('{"x":1}')),
			('done-otherwise', 'concluido', 'aplicado', null, false, '\x00'::bytea),
			('refused', 'concluido', 'recusado', null, false, null),
			('resend', 'incerto', null, 'sem-resposta', false, null),
			('calling', 'incerto', null, 'sem-resposta', false, null),
			('calling-too', 'incerto', null, null, false, null)) v(chave, estado, desfecho, motivo, livre, hash)`)
	exec(t, pool, `update efeito_aplicado set quarentena_ate = now()`)
	exec(t, pool, `update efeito_aplicado set quarentena_ate = now() + interval '1 minute' where chave = 'calling'`)
	exec(t, pool, `update efeito_aplicado set quarentena_ate = null where chave = 'calling-too'`) // five minutes
	exec(t, pool, `select efeito_decide('resend', 'reenviar', 'n', atualizado_em, true, '', '0') from efeito_aplicado where chave = 'resend'`)
	const want = "(1,2,2,2,4,0,\"{calling,calling-too,done-otherwise,in-flight,refused,resend}\")"
	const rows = `select string_agg(chave || ' ' || estado || ' ' || coalesce(desfecho, '') || ' ' || execucao_id, ', ' order by chave)
		from efeito_aplicado`
	before := query[string](t, pool, rows)
	if got := query[string](t, pool, seedSQL, nil); got != want {
		t.Errorf("counted %s, want %s", got, want)
	}
	if after := query[string](t, pool, rows); after != before {
		t.Errorf("counting changed\n%s\nto\n%s", before, after)
	}
	exec(t, pool, `select semeadura_registra('why', 'a.csv', 'test')`)
	record := query[int64](t, pool, `select id from efeito_revisao where decisao = 'semear'`)
	if got := query[string](t, pool, seedSQL, record); got != want {
		t.Errorf("wrote %s, want %s", got, want)
	}
	after := query[string](t, pool, rows)
	for _, row := range []string{
		"uncertain concluido aplicado run", "given-back concluido aplicado run", "new concluido aplicado semeadura/2",
		"in-flight reservado  run", "calling incerto  run", "calling-too incerto  run", "refused concluido recusado run", "resend reservado  run",
	} {
		if !strings.Contains(after, row) {
			t.Errorf("no row %q in %s", row, after)
		}
	}
	if n := query[int](t, pool, `select count(*)::int from efeito_ocorrencia where tipo = 'semeadura'`); n != 2 {
		t.Errorf("%d settled effects are in the log, want 2", n)
	}
}

// TestP1_Seed_Race: an effect that another process reserves after it was looked at stays that process's.
func TestP1_Seed_Race(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	exec(t, pool, `select semeadura_registra('why', 'a.csv', 'test')`)
	tx, err := pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := tx.Exec(t.Context(), `insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id)
		values ('a:k', 'a', 'k', 'reservado', 'run')`); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() {
		_, err := pool.Exec(t.Context(), `select semeadura_grava(1, '{a:k}', '{a}', '{k}', '{null}', '{null}')`)
		ended <- err
	}()
	for waits := false; !waits; time.Sleep(time.Millisecond) {
		waits = query[bool](t, pool, `select exists (select from pg_locks l join pg_stat_activity a using (pid)
			where not granted and a.datname = current_database())`)
	}
	if err := tx.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	if state := query[string](t, pool, `select estado from efeito_aplicado`); state != "reservado" {
		t.Errorf("it is %s, and its owner is sending it", state)
	}
}

// TestP12_Seed_OnRecord: a seed writes nothing without a record of its author and reason.
func TestP12_Seed_OnRecord(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	exec(t, pool, `select efeito_interrompe()`)
	exec(t, pool, `select efeito_recupera(now(), 'another decision', '')`)
	other, _ := pgtest.As(t, pool, `grant execute on function semeadura_registra(text, text, text) to %s`)
	exec(t, other, `select semeadura_registra('why', 'a.csv', '')`)
	exec(t, pool, `select semeadura_registra('why', 'b.csv', '')`) // 3: its author belongs to another record
	for _, statement := range []string{
		`select semeadura_registra(' ', 'a.csv', '')`,
		`select semeadura_grava(1, '{a:k}', '{a}', '{k}', '{null}', '{null}')`,
		`select semeadura_grava(2, '{a:k}', '{a}', '{k}', '{null}', '{null}')`, // by another role
		`select semeadura_grava(9, '{a:k}', '{a}', '{k}', '{null}', '{null}')`,
		`select semeadura_duvida_abre(1, now(), now(), '{t}', '{k}')`,
	} {
		_, err := pool.Exec(t.Context(), statement)
		var refused *pgconn.PgError
		if !errors.As(err, &refused) ||
			refused.Code != pgerrcode.InsufficientPrivilege && refused.Code != pgerrcode.InvalidParameterValue {
			t.Errorf("%s: got %v, want it refused", statement, err)
		}
	}
}
