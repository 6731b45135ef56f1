package schema_test

import (
	"math"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/schema/pgtest"
)

func TestArrays_ArriveWhole(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	if _, err := pool.Exec(t.Context(), `create table lists (texts text[], numbers bigint[])`); err != nil {
		t.Fatal(err)
	}
	for want, row := range map[string][]any{
		`{"","NULL","a,\"ç"} {-9223372036854775808,0,7}`: {[]string{"", "NULL", `a,"ç`}, []int64{math.MinInt64, 0, 7}},

		`{} {}`:                  {[]string{}, []int64{}},
		``:                       {[]string(nil), []int64(nil)},
		`{NULL,a} {1}`:           {[]*string{nil, new("a")}, []int{1}},
		`{{a},{NULL}} {{1},{2}}`: {"{{a},{NULL}}", "{{1},{2}}"},
	} {
		var copied, given string
		_, err := pool.CopyFrom(t.Context(), pgx.Identifier{"lists"}, []string{"texts", "numbers"},
			pgx.CopyFromRows([][]any{row}))
		if err == nil {
			err = pool.QueryRow(t.Context(), `
				delete from lists returning concat_ws(' ', texts, numbers), concat_ws(' ', $1::text[], $2::bigint[])`,
				row...).Scan(&copied, &given)
		}
		if err != nil || copied != want || given != want {
			t.Errorf("copied %s, as a parameter %s, want %s: %v", copied, given, want, err)
		}
	}
}

func TestArrays_BytesKeepNullApartFromEmpty(t *testing.T) {
	t.Parallel()
	const want = `{"\\x00ff",NULL,"\\x"}`
	var given string
	var returned [][]byte
	err := pgtest.New(t).QueryRow(t.Context(), `select $1::bytea[]::text, $1::bytea[]`, [][]byte{{0, 255}, nil, {}}).
		Scan(&given, &returned)
	if err != nil || given != want || len(returned) != 3 || returned[1] != nil {
		t.Errorf("given %s, returned %v, want %s: %v", given, returned, want, err)
	}
}
