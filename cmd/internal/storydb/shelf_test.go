package storydb

import (
	"context"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
)

func connect(t *testing.T, url string) *pgx.Conn {
	connection, err := pgx.Connect(t.Context(), url)
	must(t, err)
	t.Cleanup(func() { _ = connection.Close(context.Background()) })
	return connection
}

func textOf(t *testing.T, connection *pgx.Conn, query string) (text string) {
	t.Helper()
	must(t, connection.QueryRow(t.Context(), query).Scan(&text))
	return text
}

func execute(t *testing.T, connection *pgx.Conn, statements string) {
	t.Helper()
	_, err := connection.Exec(t.Context(), statements)
	must(t, err)
}

func newShelf(t *testing.T) *Shelf {
	shelf := new(Shelf)
	t.Cleanup(func() { must(t, shelf.Close()) })
	return shelf
}

func TestShelf_NextStoryHasTheSessionAndNoRows(t *testing.T) {
	shelf := newShelf(t)
	sessions := map[string]bool{}
	for _, feeType := range []string{"text", "varchar(9)"} {
		t.Run(feeType, func(t *testing.T) {
			_, warmURL := shelf.Borrow(t)
			connection := connect(t, warmURL)
			sessions[textOf(t, connection, `select pg_backend_pid()::text`)] = true
			start := textOf(t, connection, `select concat_ws(' ', (select count(*) from evento_arquivado),
				(select count(*) from efeito_continuidade), nextval(pg_get_serial_sequence('efeito_ocorrencia', 'id')))`)
			if start != "0 1 1" {
				t.Errorf("events, rows of the migrations and the next id: %s", start)
			}
			execute(t, connection, `create table fees as select 'ten'::`+feeType+` as fee; create temporary table notes ();
				insert into evento_arquivado values (1, 'ev-1', 'paid', 'P-1', 1, '{}', now())`)
			if fee := textOf(t, connection, `select fee from FEES`); fee != "ten" {
				t.Errorf("the fee is %s", fee)
			}
		})
	}
	if len(sessions) != 1 {
		t.Errorf("two stories had %d sessions", len(sessions))
	}
}

// TestShelf_DropsWhatAStoryHasAdded has two stories define the same names with other types, in the same session.
func TestShelf_DropsWhatAStoryHasAdded(t *testing.T) {
	const objectsSQL = `
		create extension citext;
		create schema shop;
		create type mood as enum ('glad');
		create domain money_text as TYPE;
		create table shop.fees (id serial primary key, fee money_text, mood mood) partition by hash (id);
		create table all_rows partition of shop.fees for values with (modulus 1, remainder 0);
		create view ten as select '10'::TYPE as fee;
		create function twenty() returns TYPE return '20'::TYPE;
		create function pass() returns trigger language plpgsql as 'begin return new; end';
		create trigger pass before insert on efeito_aplicado for each row execute function pass()`
	shelf := newShelf(t)
	sessions := map[string]bool{}
	for _, feeType := range []string{"text", "varchar(9)"} {
		t.Run(feeType, func(t *testing.T) {
			_, warmURL := shelf.Borrow(t)
			connection := connect(t, warmURL)
			sessions[textOf(t, connection, `select pg_backend_pid()::text`)] = true
			execute(t, connection, strings.ReplaceAll(objectsSQL, "TYPE", feeType))
			if fees := textOf(t, connection, `table ten`) + textOf(t, connection, `select twenty()`); fees != "1020" {
				t.Errorf("the fees are %s", fees)
			}
		})
	}
	if len(sessions) != 1 {
		t.Errorf("two stories had %d sessions", len(sessions))
	}
}

func TestShelf_KeptSessionDoesNotHideANewSetting(t *testing.T) {
	shelf := newShelf(t)
	t.Run("a story leaves a session", func(t *testing.T) {
		_, warmURL := shelf.Borrow(t)
		connect(t, warmURL)
	})
	directURL, warmURL := shelf.Borrow(t)
	execute(t, connect(t, directURL),
		`do $$ begin execute format('alter database %I set timezone = %L', current_database(), 'Asia/Tokyo'); end $$`)
	if zone := textOf(t, connect(t, warmURL), `show timezone`); zone != "Asia/Tokyo" {
		t.Errorf("the session is in the zone %s", zone)
	}
}

func TestShelf_DropsWhatItCannotReset(t *testing.T) {
	for name, statements := range map[string]string{
		"a disabled trigger": `alter table efeito_aplicado disable trigger user`,
		"a right":            `grant select on efeito_aplicado to public`,
		"a changed function": `alter function reprise_cliente_minimo() cost 7`,
		"a quoted name":      `create table "All fees" ()`,
		"statistics":         `analyze efeito_aplicado`,
		"a setting":          `do $$ begin execute format('alter database %I set jit = off', current_database()); end $$`,
		"many rows":          `insert into evento_arquivado select n, n, 'paid', n, 1, '{}', now() from generate_series(1, 9000) n`,
	} {
		shelf := newShelf(t)
		t.Run(name, func(t *testing.T) {
			directURL, _ := shelf.Borrow(t)
			execute(t, connect(t, directURL), statements)
		})
		if len(shelf.idle) > 0 {
			t.Errorf("the next story would get %s", name)
		}
	}
}

func TestShelf_DropsADatabaseInUse(t *testing.T) {
	shelf := newShelf(t)
	t.Run("a session outlives its story", func(story *testing.T) {
		_, warmURL := shelf.Borrow(story)
		connect(t, warmURL)
	})
	if len(shelf.idle) > 0 {
		t.Error("the next story would share its database")
	}
}
