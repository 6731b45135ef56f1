package file

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/message"
)

func load(t *testing.T, name, text string) (*File, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	main := config.Default()
	return Load(path, &main)
}

// head takes four lines, one of which looks like the start of a step.
const head = "rows = '''\n[[step]]\nname = 1\n'''\n"

func TestLoad_NamesTheLine(t *testing.T) {
	const step = "[[step]]\nname = \"a\"\nstatement = \"select 1\"\n"
	const request = "[[step]]\nname = 'b'\nurl = 'https://example.com'\n"
	for said, text := range map[string]string{
		"line 1: before the first [[step]]":        step,
		"line 1: say what happens":                 head,
		"line 5: unknown key row;":                 head + "row = 1\n" + step,
		`line 5: "A" cannot name a repair`:         head + "name = \"A\"\n" + step,
		"line 5: give the step a name":             head + "[[step]]\nstatement = \"select 1\"",
		`line 6: the name "event" is reserved`:     head + "[[step]]\nname = \"event\"\nstatement = \"select 1\"",
		"line 5: say how the step happens":         head + "[[step]]\nname = \"a\"",
		`line 9: an earlier step has the name "a"`: head + step + step,
		"line 10: step b comes after a step with":  head + step + "per = \"x\"\n" + strings.Replace(step, `"a"`, `"b"`, 1),
		"line 8: when must be a name":              head + step + "when = true",
		"line 8: timeout = \"soon\"":               head + step + "timeout = \"soon\"",
		"line 8: refused_statuses must be a list":  head + step + "refused_statuses = 422",
		"line 8: receipt does not go with":         head + step + "receipt = \"id\"",
		"line 8: undo must be a statement":         head + step + "undo = 1",
		"line 8: statement: write one insert":      head + step + "undo = \"drop table x\"",
		"line 10: url: plain http":                 head + step + "[step.undo]\n\nurl = \"http://example.com\"",
		"line 7: the main configuration has no":    head + "[[step]]\nname = \"a\"\nprovider = \"p\"",
		"line 8: secret: write env:NAME":           head + "[[step]]\nname = \"a\"\nurl = \"https://example.com\"\nsecret = \"sk\"",
		"line 8: unknown key mode":                 head + step + "mode = \"suppress\"",
		"line 5: each step begins with two":        head + "[step]\n[step]",
		"line 5: tables and lists may be nested":   head + "a = " + strings.Repeat("{a=", 10000),
		"line 8: strict belongs to the whole":      head + step + "strict = true",
		"line 8: unknown key after: steps":         head + step + "after = 'x'",
		"sql (did you mean statement?)":            head + "[[step]]\nname = 'a'\nsql = 'x'",
		"URL (did you mean url?)":                  head + "[[step]]\nname = 'a'\nURL = 'x'",
		`write receipt = "data.0.id"`:              head + request + "receipt = '$.data[0].id'",
		"name it a_b":                              head + strings.Replace(step, `"a"`, `"a-b"`, 1) + request + "request = 'a-b_receipt'",
		"line 100006: unknown key x":               "rows = \"\"\"" + strings.Repeat("'#\\\"[',\n", 100001) + "\"\"\"\"\n" + step + "x = 1",
		"x.toml, line 6: ":                         head + "[[step]]\nname = a",
	} {
		for _, ending := range []string{"\n", "\r\n"} {
			_, err := load(t, "x.toml", strings.ReplaceAll(text, "\n", ending))
			if err == nil || !strings.Contains(err.Error(), said) {
				t.Errorf("want %q, got %v", said, err)
			}
		}
	}
}

func TestLoad_ChainsStepsAndUndos(t *testing.T) {
	text := head
	for _, step := range []string{
		`name = "a"` + "\nundo = 'select 1'", `name = "b"`, `name = "c"` + "\nundo = 'select 1'",
		`name = "d"` + "\nper = 'x'", `name = "e"` + "\nper = 'y'", `name = "f"` + "\nper = 'x'",
	} {
		text += "[[step]]\nstatement = 'select 1'\n" + step + "\n"
	}
	file, err := load(t, "r.toml", text)
	if err != nil {
		t.Fatal(err)
	}
	var links []string
	for _, step := range file.AllSteps() {
		links = append(links, step.Kind+"<"+step.Effect.After)
	}
	const want = "r.a< r.a.undo<r.c.undo r.b<r.a r.c<r.b r.c.undo< r.d< r.e< r.f<r.d"
	if got := strings.Join(links, " "); got != want {
		t.Errorf("got %s", got)
	}
}

func TestP11_Stored_HasNoSecret(t *testing.T) {
	file, err := load(t, "r.toml", head+`[[step]]
		name = "a"
		url = "https://example.com/private"
		headers = { A = "private", B = "env:B" }
		undo = { url = "https://example.com/?private", proxy = "http://private@localhost:1" }`)
	if err != nil {
		t.Fatal(err)
	}
	stored, err := json.Marshal(file.Stored())
	if err != nil || strings.Contains(string(stored), "private") || !strings.Contains(string(stored), "env:B") {
		t.Errorf("%s, %v", stored, err)
	}
}

func TestWriteTemplate_Loads(t *testing.T) {
	for _, language := range []message.Language{message.English, message.Portuguese} {
		path, err := WriteTemplate(filepath.Join(t.TempDir(), "coupon"), language)
		if err == nil {
			_, err = Load(path, new(config.Default()))
		}
		if err != nil || !IsAt(path) {
			t.Errorf("%s: %v", path, err)
		}
	}
}

// FuzzLoad requires an answer for any text, and no panic.
func FuzzLoad(f *testing.F) {
	f.Add(head + "step = [{name = 'a', statement = 'select 1'}, 1]")
	f.Add(head + "[step]\nname = 'a'")
	f.Add("\ufeff" + head + "[[step]]\nname = 'a'\nprovider = 1\nlog = 2\n[[step.undo]]")
	f.Fuzz(func(t *testing.T, text string) {
		if file, err := load(t, "r.toml", text); (file == nil) == (err == nil) {
			t.Errorf("%v, %v", file, err)
		}
	})
}

// An earlier release has stored the digest of the texts alone, and found nothing with the question mark.
func TestDigestOfReads_ChangesWithACorrectedProgram(t *testing.T) {
	for program, isSame := range map[string]bool{"{a: .body[.content.id]?}": false, "{a: .body[.content.id]}": true} {
		stored := sha256.Sum256(fmt.Appendf(nil, `""""%q""`, program))
		today := (&File{Reads: []*Read{{Columns: program}}}).DigestOfReads()
		if (today == fmt.Sprintf("%x", stored[:6])) != isSame {
			t.Errorf("%s has the digest %s, and had %x", program, today, stored[:6])
		}
	}
}
