package teamsql_test

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"reprise.dev/reprise/batch/teamcode/teamsql"
	"reprise.dev/reprise/schema/pgtest"
)

// numberAll numbers the parameters of SQL, and returns their names too.
func numberAll(sql string) (numbered string, names []string) {
	numbered = teamsql.Number(teamsql.Trim(sql), func(use teamsql.Use) int {
		names = append(names, use.Name)
		return len(names)
	})
	return numbered, names
}

func TestNumber(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ sql, want, names string }{
		{`a=@b-@c/@d.0.e`, `a=$1-$2/$3`, "b c d.0.e"},
		{`'your $5 fee @x' || "a""@b" || @preço`, `'your $5 fee @x' || "a""@b" || $1`, "preço"},
		{`e'\'@a' || '\' || @b`, `e'\'@a' || '\' || $1`, "b"},
		{"e'a'\n'\\'@a' || @b", "e'a'\n'\\'@a' || $1", "b"},
		{`$x$ @a $$ $x$ || a$1 || @b`, `$x$ @a $$ $x$ || a$1 || $1`, "b"},
		{`/* a /* b */ @c */ @d; -- note @e`, `/* a /* b */ @c */ $1`, "d"},
		{`select ';' ; ;/* end */`, `select ';'`, ""},
		{`tags<@array[@a] and tags <@ARRAY ['b']`, `tags<@array[$1] and tags <@ARRAY ['b']`, "a"},
		{`n<@int4range(1, @n) and d<@date '2026-10-14'`, `n<@int4range(1, $1) and d<@date '2026-10-14'`, "n"},
		{`t@@to_tsquery(@q) and t@@q and t@@@q`, `t@@to_tsquery($1) and t@@q and t@@$2`, "q q"},
		{`a@>@b and a<@@b and n<@most and @ -5 > 0`, `a@>$1 and a<@$2 and n<$3 and @ -5 > 0`, "b b most"},
		{`true and@a`, `true and $1`, "a"},
		{`@array + 1`, `$1 + 1`, "array"},
	} {
		got, names := numberAll(c.sql)
		if got != c.want || strings.Join(names, " ") != c.names {
			t.Errorf("%s\n got %s with %q\nwant %s with %q", c.sql, got, names, c.want, c.names)
		}
		if teamsql.HasNumbered(c.sql) {
			t.Errorf("%s has no numbered parameter", c.sql)
		}
	}
	if !teamsql.HasNumbered(`select 1+$1`) || !teamsql.IsSelect("/* a /* b */ c */ ((SELECT 1))") {
		t.Error("a numbered parameter, or the first word, was missed")
	}
}

// TestP26_Lexer_AgreesWithTheServer draws selects of quoted noise and parameters. The server must find as many
// parameters as the lexer, and read each constant as it was drawn.
func TestP26_Lexer_AgreesWithTheServer(t *testing.T) {
	t.Parallel()
	conn, err := pgtest.New(t).Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Release()
	pieces := rapid.SliceOfN(rapid.SampledFrom([]string{
		"@a", "$1", "'", `"`, `\`, "$$", "--", "/*", "*/", ";", "\n", "é", " ", "e",
	}), 0, 5)
	rapid.Check(t, func(rt *rapid.T) {
		var columns, want []string
		var values [][]byte
		for range rapid.IntRange(1, 5).Draw(rt, "columns") {
			noise := strings.Join(pieces.Draw(rt, "noise"), "")
			inComment := strings.NewReplacer("*/", "/* */", "/*", "/* */", "*", "", "/", "").Replace(noise)
			column := rapid.SampledFrom([]string{
				"'" + strings.ReplaceAll(noise, "'", "''") + "'",
				"E'" + strings.NewReplacer("'", `\'`, `\`, `\\`).Replace(noise) + "'",
				"$tag$" + noise + "$tag$",
				`@é.0::text as "n` + strings.ReplaceAll(noise, `"`, `""`) + `"`,
				"/* " + inComment + " */@b::text",
				"--" + strings.ReplaceAll(noise, "\n", "") + "\n''||@c",
			}).Draw(rt, "column")
			if isParameter := strings.ContainsAny(column[:1], "@/-"); isParameter {
				values = append(values, []byte(noise+"!"))
				noise += "!"
			}
			columns = append(columns, column)
			want = append(want, noise)
		}
		sql, _ := numberAll("select " + strings.Join(columns, ", ") + "; -- the end")
		result := conn.Conn().PgConn().ExecParams(t.Context(), sql, values, nil, nil, nil).Read()
		if result.Err != nil {
			rt.Fatalf("%s: %v", sql, result.Err)
		}
		for i, got := range result.Rows[0] {
			if string(got) != want[i] {
				rt.Errorf("%s: column %d is %q, want %q", sql, i, got, want[i])
			}
		}
	})
}

func FuzzLex(f *testing.F) {
	f.Add(`select e'\'', $a$ $a$, "b", @c.0 /* /* */ */ -- d`)
	f.Fuzz(func(t *testing.T, sql string) {
		end := 0
		for _, token := range teamsql.Lex(sql) {
			if token.Start < end || token.Text == "" || sql[token.Start:token.End()] != token.Text {
				t.Fatalf("token %+v after offset %d", token, end)
			}
			_ = token.Name()
			end = token.End()
		}
	})
}
