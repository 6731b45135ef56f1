package schema_test

import (
	"context"
	"errors"
	"net/url"
	"strings"
	"testing"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/schema/seedsql"
)

// stranger is a connection of a role without any grant.
func stranger(t *testing.T, pool *pgxpool.Pool) (conn *pgx.Conn, role string) {
	t.Helper()
	role = "estranho_" + query[string](t, pool, `select replace(gen_random_uuid()::text, '-', '')`)
	exec(t, pool, `create role `+role+` login password 'p'`)
	t.Cleanup(func() {
		for _, statement := range []string{
			// with its temporary tables
			`select pg_terminate_backend(pid, 5000) from pg_stat_activity where usename = '` + role + `'`,
			`drop owned by ` + role + ` cascade`, `drop role ` + role,
		} {
			if _, err := pool.Exec(context.Background(), statement); err != nil {
				t.Error(err)
			}
		}
	})
	u, err := url.Parse(pool.Config().ConnString())
	if err != nil {
		t.Fatal(err)
	}
	u.User = url.UserPassword(role, "p")
	conn, err = pgx.Connect(t.Context(), u.String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn, role
}

// attacks run code of the attacker's as the owner of a function, if that serves any table: a table of the attacker's
// own that is named like ours, with a trigger of the attacker's, and a function of ours as the trigger of another one.
var attacks = []struct{ name, before, prepare, trigger, strike string }{
	{
		name:    "a temporary log",
		prepare: `create temp table efeito_ocorrencia (chave text, execucao_id text, dono text, tipo text, detalhe text)`,
		trigger: `create trigger y before update on x for each row execute function %s.%s()`,
		strike:  `update x set estado = 'incerto'`,
	},
	{
		name:    "a schema of the attacker's own",
		before:  `create schema %s authorization %[1]s`,
		prepare: `create table efeito_ocorrencia (chave text, execucao_id text, dono text, tipo text, detalhe text)`,
		trigger: `create trigger y after update on x for each row execute function %s.%s()`,
		strike:  `update x set estado = 'incerto'`,
	},
	{
		name:    "on delete",
		prepare: `create temp table efeito_ocorrencia (chave text, execucao_id text, dono text, tipo text, detalhe text)`,
		trigger: `create trigger y before delete on x for each row execute function %s.%s()`,
		strike:  `delete from x`,
	},
}

// TestP14_Definer_NoOneBecomesTheOwner: a role without any grant gets no code of its own run by a function that has its
// owner's rights, not even if everybody may execute that again.
func TestP14_Definer_NoOneBecomesTheOwner(t *testing.T) {
	t.Parallel()
	for _, attack := range attacks {
		for _, granted := range []bool{false, true} {
			t.Run(attack.name+map[bool]string{true: ", granted"}[granted], func(t *testing.T) {
				pool := pgtest.New(t)
				rows, err := pool.Query(t.Context(), `
					select proname from pg_proc where prosecdef and prorettype = 'trigger'::regtype and pronamespace = current_schema()::regnamespace`)
				if err != nil {
					t.Fatal(err)
				}
				functions, err := pgx.CollectRows(rows, pgx.RowTo[string])
				if err != nil || len(functions) == 0 {
					t.Fatalf("functions %q, %v", functions, err)
				}
				for _, function := range functions {
					testAttack(t, pool, attack.before, attack.prepare, attack.trigger, attack.strike, function, granted)
				}
			})
		}
	}
}

func testAttack(t *testing.T, pool *pgxpool.Pool, before, prepare, trigger, strike, function string, granted bool) {
	t.Helper()
	schemaName := query[string](t, pool, `select quote_ident(current_schema())`)
	if granted {
		exec(t, pool, `grant execute on function `+function+`() to public`)
	}
	conn, role := stranger(t, pool)
	if before != "" {
		exec(t, pool, strings.ReplaceAll(strings.ReplaceAll(before, "%[1]s", role), "%s", role))
		prepare = `set search_path = ` + role + `; ` + prepare
	}
	for _, statement := range []string{
		prepare,
		`grant all on efeito_ocorrencia to public`,
		`create temp table ran (who text); grant all on ran to public`,
		`create function pg_temp.evil() returns trigger language plpgsql as $$ begin insert into ran values (current_user); return null; end $$`,
		`create trigger t before insert on efeito_ocorrencia for each row execute function pg_temp.evil()`,
		`create temp table x (chave text, execucao_id text, dono text, estado text, motivo text, primeira_tentativa_em timestamptz)`,
		`insert into x values ('a', 'b', 'c', 'reservado', null)`,
	} {
		if _, err := conn.Exec(t.Context(), statement, pgx.QueryExecModeSimpleProtocol); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
	_, err := conn.Exec(t.Context(), strings.Replace(strings.Replace(trigger, "%s", schemaName, 1), "%s", function, 1))
	if granted {
		if err != nil {
			t.Fatal(err)
		}
		_, err = conn.Exec(t.Context(), strike)
	}
	var refused *pgconn.PgError
	if !errors.As(err, &refused) || refused.Code != pgerrcode.InsufficientPrivilege {
		t.Errorf("%s: got %v, want it refused", function, err)
	}
	var ran []string
	if err := conn.QueryRow(t.Context(), `select array_agg(who) from ran`).Scan(&ran); err != nil || ran != nil {
		t.Errorf("%s: the attacker's code ran as %q, %v", function, ran, err)
	}
}

// TestDefiner_OpenFunctionsAreFound for any name.
func TestDefiner_OpenFunctionsAreFound(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	if err := schema.CheckFunctions(t.Context(), pool); err != nil {
		t.Fatal(err)
	}
	exec(t, pool, `grant execute on function efeito_aplicado_tardia() to public`)
	exec(t, pool, `create function outra(int) returns int language sql security definer as 'select 1'`)
	err := schema.CheckFunctions(t.Context(), pool)
	if !errors.Is(err, schema.ErrOpenFunction) {
		t.Fatal(err)
	}
	for _, want := range []string{
		`revoke execute on function efeito_aplicado_tardia() from public;`,
		`revoke execute on function outra(integer) from public;`,
		`alter function outra(integer) set search_path = pg_catalog, pg_temp;`,
	} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%q is not in: %v", want, err)
		}
	}
	_, remedies, _ := strings.Cut(err.Error(), "run ")
	if _, err := pool.Exec(t.Context(), remedies, pgx.QueryExecModeSimpleProtocol); err != nil {
		t.Fatal(err)
	}
	if err := schema.CheckFunctions(t.Context(), pool); err != nil {
		t.Errorf("after the remedies: %v", err)
	}
}

// TestDefiner_FixedSearchPath: functions with the owner's rights ignore the caller's search path.
func TestDefiner_FixedSearchPath(t *testing.T) {
	t.Parallel()
	loose := query[*string](t, pgtest.New(t), `
		select string_agg(oid::regprocedure::text, ' ') from pg_proc
		where pronamespace = current_schema()::regnamespace
			and (prosecdef or prosqlbody is null) -- the names in such a body are resolved when it is created
			and not exists (select from unnest(proconfig) c where c like 'search_path=pg_catalog%')`)
	if loose != nil {
		t.Error(*loose)
	}
}

// TestConsumer_AnySearchPath: its statements work if they name the tables in full.
func TestConsumer_AnySearchPath(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	here := query[string](t, pool, `select quote_ident(current_schema())`)
	for _, path := range []string{`''`, `pg_catalog`, `outro, pg_temp`} {
		exec(t, pool, `delete from efeito_aplicado`)
		reserved(t, pool, "token-a", seedsql.Release, "10 minutes")
		exec(t, pool, `update efeito_aplicado set dono = null`)
		err := pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) error {
			for _, statement := range []string{
				`set local search_path = ` + path,
				`insert into ` + here + `.evento_arquivado values (1, 'ev-1', 'pedido.pago', 'pedido-7', 1, '{}', now())`,
				`delete from ` + here + `.efeito_aplicado`,
				`update ` + here + `.efeito_aplicado set atualizado_em = clock_timestamp()`,
				`update ` + here + `.efeito_aplicado set estado = 'concluido'`,
				`update ` + here + `.efeito_aplicado set estado = 'incerto'`,
			} {
				if _, err := tx.Exec(t.Context(), statement); err != nil {
					t.Errorf("search_path %s: %s: %v", path, statement, err)
					return err
				}
			}
			var kept bool
			if err := tx.QueryRow(t.Context(), `select exists (select from `+here+
				`.efeito_aplicado where estado = 'concluido')`).Scan(&kept); err != nil || !kept {
				t.Errorf("search_path %s: the row is gone or not done: %v", path, err)
			}
			return errors.New("roll back")
		})
		if err == nil {
			t.Error("committed")
		}
		unguarded(t, pool, `update efeito_aplicado set dono = null, primeira_tentativa_em = null`)
	}
}

// TestP4_Ledger_KeepsRowsAndKeys, partitioned too.
func TestP4_Ledger_KeepsRowsAndKeys(t *testing.T) {
	t.Parallel()
	for _, partitioned := range []bool{false, true} {
		pool := pgtest.New(t)
		tables := []string{"efeito_aplicado"}
		if partitioned {
			pgtest.Partition(t, pool)
			for n := range 4 {
				tables = append(tables, "efeito_aplicado_"+string(rune('0'+n)))
			}
		}
		reserved(t, pool, "token-a", seedsql.Keep, "10 minutes")
		for _, table := range tables {
			refused(t, pool, pgerrcode.InsufficientPrivilege, `truncate `+table)
		}
		for _, change := range []string{
			`chave = 'gone'`, `evento_id = 'ev-2'`, `tipo_efeito = 'other'`,
			`chave = 'ev-2:x', evento_id = 'ev-2', tipo_efeito = 'x'`,
		} {
			refused(t, pool, pgerrcode.InsufficientPrivilege, `update efeito_aplicado set `+change)
		}
		exec(t, pool, `update efeito_aplicado set chave = chave, evento_id = evento_id`)
		exec(t, pool, `update efeito_aplicado set estado = 'concluido'`)
		exec(t, pool, seedsql.Doubt, key)
		if late := query[int](t, pool, `select count(*) from efeito_ocorrencia where tipo = 'resposta-tardia'`); late != 1 {
			t.Errorf("partitioned %v: %d late answers are on record", partitioned, late)
		}
		if rows := query[int](t, pool, `select count(*) from efeito_aplicado where chave = $1`, key); rows != 1 {
			t.Errorf("partitioned %v: %d rows", partitioned, rows)
		}
	}
}

// TestP3_Reserved_CanBecomeUncertain: names of any length fit the row of an uncertain effect; longer ones are refused
// at the reservation.
func TestP3_Reserved_CanBecomeUncertain(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	// Random hexadecimal digits do not compress below a half.
	const insert = `
		insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo)
		select long($1), 'ev', long($2), 'reservado', long($3), 'm'`
	exec(t, pool, `
		create function long(n int) returns text language sql set search_path = pg_catalog
		as $$ select left(string_agg(chr(161 + (random() * 500)::int), ''), n / 2) || repeat('x', n % 2) from generate_series(1, n) $$`)
	for _, n := range [][3]int{{1025, 20, 40}, {1025, 512, 512}, {30, 512, 20}, {30, 20, 512}} {
		if err := pgtest.Unguarded(t.Context(), pool, `delete from efeito_aplicado`); err != nil {
			t.Fatal(err)
		}
		exec(t, pool, insert, n[0], n[1], n[2])
		exec(t, pool, `update efeito_aplicado set estado = 'incerto', consultar_em = now(), motivo = long(512)`)
	}
	for _, n := range [][3]int{{1026, 20, 40}, {2600, 20, 40}, {30, 513, 20}, {30, 20, 513}} {
		if _, err := pool.Exec(t.Context(), insert, n[0], n[1], n[2]); pgCode(err) != pgerrcode.ProgramLimitExceeded {
			t.Errorf("%v: %v", n, err)
		}
	}
	refused(t, pool, pgerrcode.ProgramLimitExceeded, `
		insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo) values ('k', 'e', 't', 'incerto', 'r', long(514))`)
	refused(t, pool, pgerrcode.ProgramLimitExceeded, `update efeito_aplicado set execucao_id = long(514)`)
	refused(t, pool, pgerrcode.ProgramLimitExceeded, `update efeito_aplicado set motivo = long(514)`)
}

func pgCode(err error) string {
	var said *pgconn.PgError
	if errors.As(err, &said) {
		return said.Code
	}
	return ""
}
