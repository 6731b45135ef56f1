package histories_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
	"reprise.dev/reprise/schema/roles"
)

// people maps those who connect to their roles, so that each step has the rights that it has in production.
var people = map[string]string{
	"runner": "runner", "consumer": "consumer", "requester": "operator", "approver": "operator",
	"reviewer": "reviewer", "witness": "reviewer",
}

const teamSQL = `
	create table account (id text primary key default '', version bigint not null, n bigint not null,
		tenant text, number int, unique (tenant, number), marked_as text);
	create function fill_key() returns trigger language plpgsql as $$ begin
		new.id := coalesce(new.tenant || '/' || new.number, new.id);
		new.tenant := split_part(new.id, '/', 1);
		new.number := split_part(new.id, '/', 2);
		return new;
	end $$;
	create table digit (id serial primary key, account text not null references account, place int not null,
		value bigint not null, unique (account, place));
	create table address (id text primary key);
	insert into address values ('A/1')`

// toolsSQL writes functions over all tables of the catalogue, so that new tables and columns need no change here.
// Schema blank has the rows of a new database, schema backup those of a history's backup.
const toolsSQL = `
	create schema blank; create schema backup;
	do $do$ declare t record; save text := ''; back text := ''; shift text := ''; begin
		for t in select c.oid::regclass as name, c.relname as copy,
				string_agg(quote_ident(attname), ', ') as columns,
				string_agg(format('%1$I = %1$I - $1', attname), ', ') filter (where atttypid = 'timestamptz'::regtype) as moved,
				string_agg(format('isfinite(%I)', attname), ' or ') filter (where atttypid = 'timestamptz'::regtype) as dated
			from pg_class c join pg_attribute on attrelid = c.oid and attnum > 0 and not attisdropped and attgenerated = ''
			where relkind = 'r' and (relnamespace = current_schema()::regnamespace or relname = 'river_job')
				and relname <> 'reprise_migracao'
			group by 1, 2
		loop
			execute format('create table blank.%I as select %s from %s', t.copy, t.columns, t.name);
			execute format('create table backup.%1$I (like blank.%1$I)', t.copy);
			save := save || format('delete from backup.%1$I; insert into backup.%1$I select %s from %s;', t.copy, t.columns, t.name);
			back := back || format('if exists (table %1$s) then delete from %1$s; end if; if exists (table SOURCE.%3$I) then
				insert into %1$s (%2$s) overriding system value table SOURCE.%3$I; end if;',
				t.name, t.columns, t.copy);
			if t.moved is not null then
				shift := shift || format('if exists (table %1$s) then update %1$s set %s where %s; end if;', t.name, t.moved, t.dated);
			end if;
		end loop;
		for t in select * from (values ('backup.save()', save), ('backup.put_back()', replace(back, 'SOURCE', 'backup')),
			('blank.put_back()', replace(back, 'SOURCE', 'blank')), ('blank.date_back(interval)', shift)) f(name, body)
		loop
			execute format('create function %s returns void language plpgsql set session_replication_role = replica as %L',
				t.name, 'begin ' || t.body || ' end');
		end loop;
	end $do$`

// prepare makes a database, and returns the URL of its owner and of each of the people.
func prepare(t *testing.T) map[string]string {
	owner := pgtest.New(t)
	for _, sql := range []string{teamSQL, toolsSQL, booksSQL} {
		if _, err := owner.Exec(t.Context(), sql, pgx.QueryExecModeSimpleProtocol); err != nil {
			t.Fatal(err)
		}
	}
	place, err := roles.Here(t.Context(), owner)
	if err != nil {
		t.Fatal(err)
	}
	place.State = []roles.Table{
		{Schema: place.Schema, Name: "account"},
		{Schema: place.Schema, Name: "digit"},
		{Schema: place.Schema, Name: "address", ReadOnly: true},
	}
	urls := map[string]string{"owner": owner.Config().ConnString()}
	for person, name := range people {
		role, _ := roles.Find(name)
		role.Name = "%s"
		_, urls[person] = pgtest.Role(t, owner, strings.ReplaceAll(roles.SQL(place, "", []roles.Role{role}), `"%s"`, `%s`))
	}
	if schema.BehindPooler(owner) {
		keepReadCommitted(t, owner, urls)
	}
	return urls
}

// keepReadCommitted follows the manual for a pooler: the roles keep the level of isolation that Reprise's own SQL
// needs, whatever a history gives the database.
func keepReadCommitted(t *testing.T, owner *pgxpool.Pool, urls map[string]string) {
	for _, url := range urls {
		login := must(pgx.ParseConfig(url))
		sql := "alter role " + login.User + " in database " + login.Database +
			" set default_transaction_isolation = 'read committed'"
		if _, err := owner.Exec(t.Context(), sql); err != nil {
			t.Fatal(err)
		}
	}
}

// site is a database that one worker uses for one history after the other.
type site struct {
	ctx      context.Context
	pools    map[string]*pgxpool.Pool
	played   int
	isStrict bool

	queries map[string]*handler.Query // by their texts

	statements atomic.Int64 // since the engine was last called
	halt       atomic.Pointer[func()]
}

// mostStatements ends an engine's call that loops without a pause, which the test's clock would never end.
const mostStatements = 3000

func open(t *testing.T, urls map[string]string) *site {
	s := &site{ctx: t.Context(), pools: map[string]*pgxpool.Pool{}, queries: map[string]*handler.Query{}}
	for person, url := range urls {
		model := must(schema.Open(s.ctx, url, schema.Options{ApplicationName: person, MaxConns: 4, Lazy: true}))
		c := model.Config()
		model.Close()
		c.ConnConfig.Tracer = s
		// On tables of ten rows, planning each statement anew would take most of the time.
		setUp := c.AfterConnect
		c.AfterConnect = func(ctx context.Context, conn *pgx.Conn) error {
			if err := setUp(ctx, conn); err != nil {
				return err
			}
			_, err := conn.Exec(ctx, `set plan_cache_mode = force_generic_plan`)
			return err
		}
		s.pools[person] = must(pgxpool.NewWithConfig(s.ctx, c))
		t.Cleanup(s.pools[person].Close)
	}
	return s
}

func (s *site) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	if halt := s.halt.Load(); s.statements.Add(1) > mostStatements && halt != nil {
		(*halt)()
	}
	return ctx
}

func (*site) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

// reset empties the tables. A key of two columns needs a trigger for the test's own column id. Other histories go
// without it, because it rules out the fastest way to write.
func (s *site) reset(hasTwoKeyColumns bool) {
	s.exec(`drop trigger if exists fill_key on account`)
	if hasTwoKeyColumns {
		s.exec(`create trigger fill_key before insert on account for each row execute function fill_key()`)
	}
	s.exec(`select blank.put_back()`)
	s.exec(`delete from outside.entry`)
	s.played++
	if s.played%50 == 0 { // the tests' server has no autovacuum
		s.exec(`vacuum (truncate false, index_cleanup on)`)
	}
}

// setDefaults gives the database the settings under which statements and triggers run.
func (s *site) setDefaults(strict bool) {
	if strict == s.isStrict {
		return
	}
	s.isStrict = strict
	alter := "alter database " + column[string](s, `select current_database()::text`)[0]
	s.exec(alter + " reset all")
	if strict {
		s.exec(alter + " set default_transaction_isolation = 'serializable'")
		s.exec(alter + " set timezone = 'America/Sao_Paulo'")
	}
	time.Sleep(2 * time.Minute) // On the test's clock, until each pool has to read them again.
}

func (s *site) exec(sql string, args ...any) { must(s.pools["owner"].Exec(s.ctx, sql, args...)) }

// rows reads as the owner, into the fields of T by position.
func rows[T any](s *site, sql string, args ...any) []T {
	return must(pgx.CollectRows(must(s.pools["owner"].Query(s.ctx, sql, args...)), pgx.RowToStructByPos[T]))
}

func column[T any](s *site, sql string, args ...any) []T {
	return must(pgx.CollectRows(must(s.pools["owner"].Query(s.ctx, sql, args...)), pgx.RowTo[T]))
}

// abort ends a history that cannot go on.
type abort struct{ error }

func check(err error) {
	if err != nil {
		panic(abort{err})
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

// dump prints the tables that explain a fault.
func (s *site) dump(to *strings.Builder) {
	for _, table := range [][2]string{
		{"ledger", `select concat_ws(' ', chave, estado, desfecho, motivo, 'by', execucao_id, conteudo,
			case when estado = 'reservado' then concat('livre=', livre, ' pode_ter_saido=', pode_ter_saido, ' reenvio=', reenvio) end)
			from efeito_aplicado order by chave`},
		{"queue", `select concat_ws(' ', execucao_id, chave, motivo, 'behind ' || atras_chave, '@' || atras_posicao)
			from efeito_espera order by execucao_id, posicao, chave`},
		{"replays", `select concat_ws(' ', id, estado, case when revertido_em is not null then 'reverted' end, espera, erro,
			resumo ->> 'Missing') from reprocessamento order by criado_em`},
		{"failures", `select concat_ws(' ', execucao_id, evento_id, motivo) from reprocessamento_falha
			where encerrada_em is null order by execucao_id, posicao`},
	} {
		fmt.Fprintf(to, "%s:\n", table[0])
		for _, line := range column[string](s, table[1]) {
			fmt.Fprintf(to, "    %s\n", line)
		}
	}
}
