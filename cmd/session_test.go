package cmd

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/pgtest"
)

// formats and behaviours are the settings under which a client's statements may write, read or mean something else.
const formatsAndBehaviours = `
	select name from pg_settings
	where context in ('user', 'superuser', 'backend', 'superuser-backend')
		and (category like 'Client Connection Defaults / %' and category not like '%Preloading'
			or category like 'Version and Platform Compatibility / %' or category in ('Error Handling',
				'Customized Options')
			or name = 'synchronous_commit')
	order by name`

// hostile are values of each under which a program that trusts its session breaks. It works under all of them, or says
// at once which it is.
var hostile = map[string][]string{
	"DateStyle":                      {"SQL, DMY", "German", "Postgres, YMD"},
	"IntervalStyle":                  {"iso_8601", "sql_standard"},
	"TimeZone":                       {"America/Sao_Paulo", "-03:30"},
	"array_nulls":                    {"off"},
	"backslash_quote":                {"off"},
	"bytea_output":                   {"escape"},
	"client_encoding":                {"LATIN1"},
	"client_min_messages":            {"debug5"},
	"default_tablespace":             {""},
	"default_transaction_deferrable": {"on"},
	"default_transaction_isolation":  {"serializable", "repeatable read"},
	"escape_string_warning":          {"off"},
	"exit_on_error":                  {"on"},
	"extra_float_digits":             {"-15"},
	"idle_session_timeout":           {"100ms"},
	"lc_messages":                    {"C"},
	"lock_timeout":                   {"1ms"},
	"plpgsql.extra_errors":           {"all"},
	"plpgsql.variable_conflict":      {"use_column", "use_variable"},
	"quote_all_identifiers":          {"on"},
	"row_security":                   {"on"},
	"search_path":                    {"pg_temp, public", "pg_catalog, public"},
	"session_replication_role":       {"replica"},
	"standard_conforming_strings":    {"off"},
	"statement_timeout":              {"1ms"},
	"synchronize_seqscans":           {"off"},
	"synchronous_commit":             {"off"},
	"timezone_abbreviations":         {"India"},
	"transform_null_equals":          {"on"},
	"xmloption":                      {"document"},

	"idle_in_transaction_session_timeout": {"1ms"},
}

// harmless are the others, and why.
var harmless = map[string]string{
	"check_function_bodies":       "functions are made by migrations alone",
	"default_table_access_method": "says where rows are, not which",
	"default_toast_compression":   "says where rows are, not which", "temp_tablespaces": "says where rows are, not which",
	"default_text_search_config": "nothing is searched as text", "gin_fuzzy_search_limit": "no index is a GIN index",
	"gin_pending_list_limit": "no index is a GIN index", "dynamic_library_path": "no library is loaded",
	"lc_monetary": "no type money", "lc_numeric": "no to_char", "lc_time": "no to_char",
	"lo_compat_privileges": "no large objects", "xmlbinary": "no XML",
	"default_transaction_read_only": "stops every write, and is told (see TestP1_P8_RefusingServer)",
	"plpgsql.check_asserts":         "no assert", "plpgsql.extra_warnings": "nobody reads warnings",
	"plpgsql.print_strict_params": "no strict",
	"transaction_deferrable":      "of one transaction", "transaction_isolation": "of one transaction",
	"transaction_read_only": "of one transaction",
	"vacuum_failsafe_age":   "vacuum", "vacuum_freeze_min_age": "vacuum", "vacuum_freeze_table_age": "vacuum",
	"vacuum_multixact_failsafe_age": "vacuum", "vacuum_multixact_freeze_min_age": "vacuum",
	"vacuum_multixact_freeze_table_age": "vacuum",
	"restrict_nonsystem_relation_kind":  "no views",

	// Of PostgreSQL 16 and later.
	"createrole_self_grant":  "roles --apply names both options (see TestP14_Managed_SelfGrant)",
	"transaction_timeout":    "overridden once connected (see TestTransactionTimeout_Overridden)",
	"event_triggers":         "no event trigger",
	"extension_control_path": "no extension",
	"icu_validation_level":   "no collation is made",
}

// toldAtOnce are the settings that only a superuser may change: a connection cannot ask for another value.
var toldAtOnce = []string{"session_replication_role"}

// TestSession_EverySettingIsListed, so that a new one cannot be forgotten.
func TestSession_EverySettingIsListed(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	conn, err := pool.Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Release()
	if _, err := conn.Exec(t.Context(), `do $$ begin end $$`); err != nil { // loads plpgsql, with its settings
		t.Fatal(err)
	}
	rows, err := conn.Query(t.Context(), formatsAndBehaviours)
	if err != nil {
		t.Fatal(err)
	}
	names, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil || len(names) < len(hostile) {
		t.Fatalf("%q, %v", names, err)
	}
	for _, name := range names {
		if _, tried := hostile[name]; !tried && harmless[name] == "" {
			t.Errorf("%s: try a hostile value of it, or say why it is harmless", name)
		}
	}
}

// TestP1_P3_P8_P15_RoleSettings, one setting at a time: the consumer's effects are not sent again, everything is finished
// once, and the data is readable.
func TestP1_P3_P8_P15_RoleSettings(t *testing.T) {
	t.Parallel()
	for name, values := range hostile {
		t.Run(name, func(t *testing.T) {
			matrixCase(t, slices.Contains(toldAtOnce, name))
			for _, value := range values {
				s := newSite(t, ledger.Keep, "")
				role := s.asRole()
				s.prepareDay()
				s.exec(`alter role ` + role + assignment(name, value))
				if slices.Contains(toldAtOnce, name) {
					if r := s.want(exitError, "run", "--once"); !strings.Contains(r.errout, name) ||
						s.provider.Requests("ação-5:"+notify) != 0 {
						t.Errorf("not told, or sent: %s", r.errout)
					}
					continue
				}
				s.playDay()
			}
		})
	}
}

// TestP1_P3_P8_P15_ServerSettings: the same with all of them in the configuration of the server, or of the database.
func TestP1_P3_P8_P15_ServerSettings(t *testing.T) {
	t.Parallel()
	for _, where := range []string{"system", "database"} {
		t.Run(where, func(t *testing.T) {
			wholeMatrixCase(t, where == "database")
			s := newSite(t, ledger.Keep, "")
			s.ownServer()
			s.prepareDay()
			target := map[string]string{"system": "system", "database": "database " + pgtest.Database}[where]
			for name, values := range hostile {
				if !slices.Contains(toldAtOnce, name) {
					s.exec(`alter ` + target + assignment(name, values[0]))
				}
			}
			s.exec(`select pg_reload_conf()`)
			s.waitUntil("a new connection has the settings", func() bool {
				conn, err := pgx.Connect(context.Background(), s.url)
				if err != nil {
					return false
				}
				defer conn.Close(context.Background())
				return conn.PgConn().ParameterStatus("DateStyle") == "SQL, DMY"
			})
			s.playDay()
		})
	}
}

func assignment(name, value string) string {
	if name != "search_path" { // a list
		value = "'" + strings.ReplaceAll(value, "'", "''") + "'"
	}
	return " set " + name + " = " + value
}

// prepareDay archives three events with a consumer's results: the first is done, the second was abandoned.
func (s *site) prepareDay() {
	s.t.Helper()
	s.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select g, 'ação-' || g, 'pedido.pago', 'Ordem º' || g, 1, '{"valorCentavos": 1050, "percentual": 5}',
			'2026-10-14T12:00:00Z'
		from generate_series(1, 5) g`)
	s.exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, resultado)
		values ('ação-1:' || $1, 'ação-1', $1, 'concluido', 'ao-vivo', '{"é": [1.5, null]}')`, notify)
	s.exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, criado_em, atualizado_em)
		values ('ação-2:' || $1, 'ação-2', $1, 'reservado', 'ao-vivo', now() - interval '1 hour', now() - interval '1 hour')`, notify)
	s.provider.Script("ação-3:"+notify, faultprovider.ActThenDrop)
	s.provider.Script("ação-4:"+notify, faultprovider.Drop)
}

// playDay sweeps, replays, reviews, sends released effects and verifies.
func (s *site) playDay() {
	s.t.Helper()
	key := func(i int) string { return fmt.Sprintf("ação-%d:%s", i, notify) }
	s.want(exitDone, "sweep")
	s.want(exitDone, "replay", "queue", "--id", "a", "--from", "2026-10-14", "--to", "2026-10-15", "--apply",
		"--partitions", "2")
	s.want(exitPartial, "replay", "run", "a")
	if out := s.want(exitDone, "review",
		"list").out; !regexp.MustCompile(`(?s)ação-2.*ação-[34].*ação-[34]`).MatchString(out) {
		s.t.Errorf("the review queue:\n%s", out)
	}
	s.want(exitDone, "review", "decide", key(2), "confirm", "--note", "está lá", "--force")
	s.want(exitDone, "review", "decide", key(3), "discard", "--note", "não", "--force")
	s.want(exitDone, "review", "decide", key(4), "resend", "--note", "nunca chegou", "--force")
	s.want(exitDone, "run", "--once")
	s.want(exitDone, "replay", "run", "a")
	s.want(exitDone, "verify")
	for i, want := range map[int]int{1: 0, 2: 0, 3: 1, 4: 1, 5: 1} {
		if n := s.provider.Delivered(key(i)); n != want {
			s.t.Errorf("%s was delivered %d times, want %d", key(i), n, want)
		}
	}
	const text = `select string_agg(format('%s %s %s', pedido_id, valor_centavos, versao_evento), ', ' order by pedido_id) from comissao`
	if got := s.text(text); got != "Ordem º1 53 1, Ordem º2 53 1, Ordem º3 53 1, Ordem º4 53 1, Ordem º5 53 1" {
		s.t.Errorf("state: %s", got)
	}
}

// TestMigrate_OtherEncodingRefused: migrate refuses it, and doctor names it.
func TestMigrate_OtherEncodingRefused(t *testing.T) {
	t.Parallel()
	for _, encoding := range []string{"LATIN1", "SQL_ASCII", "WIN1252"} {
		s := newSite(t, ledger.Keep, "")
		name := strings.ToLower(s.text(`select current_database()`) + "_" + encoding)
		s.exec(fmt.Sprintf(`create database %s encoding '%s' lc_collate 'C' lc_ctype 'C' template template0`, name,
			encoding))
		t.Cleanup(func() { s.exec(`drop database ` + name + ` with (force)`) })
		s.url = strings.Replace(s.url, "/"+s.text(`select current_database()`), "/"+name, 1)
		for _, command := range []string{"migrate", "doctor"} {
			if r := s.want(exitError, command); !strings.Contains(r.out+r.errout, "is "+encoding) {
				t.Errorf("%s: %s%s", command, r.out, r.errout)
			}
		}
		pool, err := schema.Open(context.Background(), s.url, schema.Options{})
		if err != nil {
			t.Fatal(err)
		}
		var tables int
		if err := pool.QueryRow(context.Background(),
			`select count(*) from pg_class where relnamespace = 'public'::regnamespace`).Scan(&tables); err != nil || tables != 0 {
			t.Errorf("%s: %d tables, %v", encoding, tables, err)
		}
		pool.Close()
	}
}
