package state_test

import (
	"encoding/json"
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/pgtest"
)

// TestEncode_RoundsAsTheDatabase: a column that rounds takes just the numbers that PostgreSQL takes, with its result.
func TestEncode_RoundsAsTheDatabase(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	numbers := rapid.OneOf(rapid.StringMatching(`-?(0|[1-9][0-9]{0,5})(\.[0-9]{0,2}[459]{1,20})?(e-?[0-9])?`),
		rapid.SampledFrom([]string{"1e-60", "1e60", "-0.001", "999.995", "32767.5", "-32768.4"}),
		// These lie exactly between two floats, of 32 and of 64 bits.
		rapid.SampledFrom([]string{"70000500", "-70000500", "1e23"}))
	for i, columnType := range []string{"smallint", "numeric(5,2)", "numeric", "real", "double precision"} {
		name := fmt.Sprint("rounded", i)
		exec(t, pool, `create table `+name+` (id text primary key, v bigint not null, n `+columnType+`)`)
		table, err := state.Read(t.Context(), pool, "h", replay.Table{
			Name: name, Key: "id", Version: "v", Columns: []replay.Column{{Name: "n", Rounds: true}},
		})
		if err != nil {
			t.Fatal(err)
		}
		rapid.Check(t, func(rt *rapid.T) {
			number := numbers.Draw(rt, "number")
			_, values, misfit := table.Encode(json.RawMessage(`{"n":` + number + `}`))
			var stored string
			refusal := pool.QueryRow(t.Context(), `select $1::text::numeric::`+columnType+`::text`, number).Scan(&stored)
			if (misfit == nil) != (refusal == nil) {
				rt.Fatalf("%s as %s: Reprise says %v, and the database %v", number, columnType, misfit, refusal)
			}
			const isEqualSQL = `select (($1::jsonb ->> 0)::numeric = $2::text::numeric)::text`
			if misfit == nil && lines(t, pool, isEqualSQL, values, stored)[0] != "true" {
				rt.Fatalf("%s as %s: Reprise has %s, and the database %s", number, columnType, values, stored)
			}
		})
	}
}

// The contract lets a handler in Go return a bare integer for a table with one value, whatever that column's type is.
func TestEncode_BareInteger(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	for i, columnType := range []string{"bigint not null", "bigint", "integer not null", "numeric(12,2)"} {
		name := fmt.Sprint("points", i)
		exec(t, pool, `create table `+name+` (id text primary key, v bigint not null, n `+columnType+`)`)
		table, err := state.Read(t.Context(), pool, "h", replay.Table{
			Name: name, Key: "id", Version: "v", Columns: []replay.Column{{Name: "n"}},
		})
		if err != nil {
			t.Fatal(err)
		}
		integer, values, err := table.EncodeFor("P-1", int64(159))
		wantInteger, wantValues, _ := table.EncodeFor("P-1", map[string]any{"n": 159})
		if err != nil || integer != wantInteger || values != wantValues {
			t.Errorf("%s: got %d %q, %v; want %d %q", columnType, integer, values, err, wantInteger, wantValues)
		}
		if _, _, err := table.Encode(int64(1) << 60); (err == nil) != (i < 2) {
			t.Errorf("%s: a large number gives %v", columnType, err)
		}
	}
}
