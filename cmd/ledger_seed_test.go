package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
)

// seedFile writes a file of sent effects.
func seedFile(t *testing.T, name string, lines ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// TestP1_Seed_FirstReplay: effects in the export are never sent again, those of the unknown period wait for a person,
// and the first replay sends the rest once.
func TestP1_Seed_FirstReplay(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(20)
	lines := []string{"idempotency_key;sent_at;status"}
	for i := 1; i <= 10; i++ {
		lines = append(lines, fmt.Sprintf("%s;2026-10-14T12:00:%02dZ;ok", effectKey(i), i))
	}
	export := seedFile(t, "delivered.csv", append(lines, lines[1])...) // one of them twice
	// Events 11 to 15, and 21, which comes into the archive later.
	window := []string{"--unknown-from", "2026-10-14T12:00:11Z", "--unknown-to", "2026-10-14T12:00:16Z"}
	seed := append([]string{"ledger", "seed", export}, window...)

	r := s.want(exitPartial, seed...)
	for _, said := range []string{"10 sent effects were counted; nothing is written yet", " 5  of the unknown window"} {
		if !strings.Contains(r.out, said) {
			t.Errorf("the dry run does not say %q:\n%s", said, r.out)
		}
	}
	if n := s.int(`select (select count(*) from efeito_aplicado) + (select count(*) from efeito_revisao)`); n != 0 {
		t.Fatalf("the dry run wrote %d rows", n)
	}
	s.want(exitUsage, append(seed, "--apply")...) // without a note
	s.want(exitPartial, append(seed, "--apply", "--note", "export of the 14th")...)
	s.exec(`insert into evento_arquivado values (21, 'ev-21', 'pedido.pago', 'P-21', 1, '{"valorCentavos": 100, "percentual": 5}',
		'2026-10-14T12:00:13Z')`)

	s.want(exitDone, "replay", "queue", "--id", "first", "--positions", "1:21", "--apply")
	s.want(exitPartial, "replay", "run", "first")
	for i := 1; i <= 21; i++ {
		want := 0
		if 16 <= i && i <= 20 {
			want = 1
		}
		if n := s.provider.Delivered(effectKey(i)); n != want {
			t.Errorf("%s was delivered %d times, want %d", effectKey(i), n, want)
		}
	}
	if n := s.int(`select count(*) from efeito_aplicado where estado = 'incerto' and motivo = 'sem-registro'`); n != 6 {
		t.Errorf("%d effects wait for a person, want 6", n)
	}
	if n := s.int(`select count(*) from efeito_revisao where decisao = 'semear'`); n != 1 {
		t.Errorf("%d records, want one for all", n)
	}

	// The missing part of the log turns up: nothing is left to decide.
	rest := []string{`{"event_id": "ev-21", "content": {"a": 1}}`}
	for i := 11; i <= 15; i++ {
		rest = append(rest, fmt.Sprintf(`{"event_id": "ev-%d"}`, i))
	}
	r = s.want(exitDone, "ledger", "seed", seedFile(t, "rest.ndjson", rest...), "--kind", notify, "--apply", "--note", "found")
	if !strings.Contains(r.out, " 6  were uncertain or given back") {
		t.Errorf("the rest was not settled:\n%s", r.out)
	}
	r = s.want(exitDone, "ledger", "seed", export, "--apply", "--note", "once more")
	if !strings.Contains(r.out, "10  were known already") {
		t.Errorf("the same export changes something:\n%s", r.out)
	}
	s.want(exitDone, "verify")
}

// TestSeed_Refused: a seed with a mistake that would cause duplicate effects writes nothing.
func TestSeed_Refused(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(3)
	apply := []string{"--apply", "--note", "n"}
	mapping := seedFile(t, "m.toml", `program = 'select(.status == "ok") | {evento_id: .ref, tipo_efeito: "`+notify+`"}'`)
	for _, c := range []struct {
		name string
		args []string
		code int
		said string
	}{
		{"another column", []string{seedFile(t, "a.csv", "key", "order-1:"+notify)}, exitUsage, "none of these events is in the archive"},
		{"a rejected line", []string{seedFile(t, "a.csv", "key", effectKey(1), "ev-2")}, exitUsage, "1 line was rejected"},
		{"an unknown kind", []string{seedFile(t, "a.csv", "key", "ev-1:notify")}, exitUsage, "wants effects of kind notify"},
		{"no key", []string{seedFile(t, "a.csv", "id,at", "ev-1,x")}, exitUsage, "a mapping says where they are"},
		{"no time zone", []string{seedFile(t, "a.csv", "key,sent_at", effectKey(1)+",2026-10-14 12:00")}, exitUsage, "zone"},
		{"another part", []string{seedFile(t, "a.csv", "key", effectKey(1)+"~x")}, exitPartial, `did you mean "` + effectKey(1)},
		{"half a window", []string{"--unknown-from", "2026-10-14"}, exitUsage, "go together"},
		{"nothing", nil, exitUsage, "name a file"},
		{
			"a failed attempt",
			[]string{seedFile(t, "a.ndjson", `{"ref": "ev-1", "status": "bounced"}`), "--mapping", mapping},
			exitUsage,
			"passed over by the program",
		},
	} {
		r := s.run(append(append([]string{"ledger", "seed"}, c.args...), apply...)...)
		if r.code != c.code || !strings.Contains(r.out+r.errout, c.said) {
			t.Errorf("%s: exit %d, want %d and %q\n%s%s", c.name, r.code, c.code, c.said, r.out, r.errout)
		}
	}
	if n := s.int(`select count(*) from efeito_aplicado`); n != 0 {
		t.Errorf("%d effects were written", n)
	}
	s.want(exitPartial, append([]string{"ledger", "seed", seedFile(t, "a.csv", "key", effectKey(1), "ev-2"), "--skip-rejected"}, apply...)...)
	if n := s.int(`select count(*) from efeito_aplicado`); n != 1 {
		t.Errorf("%d effects were written, want that of the line that can be read", n)
	}
}
