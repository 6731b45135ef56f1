package cmd

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

func wantPhrases(t *testing.T, text string, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		if !strings.Contains(text, phrase) {
			t.Errorf("%q is not in\n%s", phrase, text)
		}
	}
}

// wantCells is [wantPhrases] for the lines of a table, whatever the width of its columns.
func wantCells(t *testing.T, text string, lines ...string) {
	t.Helper()
	wantPhrases(t, regexp.MustCompile(` +`).ReplaceAllString(text, " "), lines...)
}

// demoSite has settings with which the demo would fail, and checks that it leaves no files.
func demoSite(t *testing.T) *site {
	t.Helper()
	s := &site{t: t, config: filepath.Join(t.TempDir(), "reprise.toml")}
	s.must(os.WriteFile(s.config, []byte(`environment = "production"`), 0o600))
	temp, err := os.MkdirTemp("", "demo")
	s.must(err)
	s.must(os.Chmod(temp, 0o755)) // for the server's user
	t.Cleanup(func() { s.must(os.Remove(temp)) })
	s.env = append(os.Environ(), "LC_ALL=C", "TMPDIR="+temp, "REPRISE_COMMISSION_DIVISOR=7", "PGSERVICE=absent")
	return s
}

func TestDemo_Story(t *testing.T) {
	fullOnly(t, "a server of its own")
	t.Parallel()
	s := demoSite(t)
	s.url = pgtest.NewEmptyURL(t)
	r := s.want(exitDone, "demo")
	story := regexp.MustCompile(`(?s)1,275 earlier results differ.*usual for a new bug.*313 earlier results differ` +
		`.*agrees with.*contradicts.*replay approve.*result lost.* confirm .* repaired ` +
		`.*keys 1,121, deliveries 1,121, keys delivered more than once 0\n$`)
	if !story.MatchString(r.out) || strings.Count(r.out, "\n") > 50 || r.errout != "" {
		t.Errorf("%s%s", r.out, r.errout)
	}
	wantPhrases(t, initSite(t, s.url).want(exitUsage, "init").errout, "has no tables")
}

func TestDemo_PlaysTheRepairOfTheReadme(t *testing.T) {
	fullOnly(t, "a server of its own")
	t.Parallel()
	readme := textOfFile(t, "../README.md")
	if played := textOfFile(t, "internal/demo/coupon.toml"); played != blocksOf(readme, "toml")[0] {
		t.Errorf("the README has another file than the demo:\n%s", played)
	}
	r := demoSite(t).want(exitDone, "demo", "--repair")
	story := regexp.MustCompile(`(?s)stopped at fault:missing-member.*This is only the plan.*28 done, 2 uncertain` +
		`.*confirmed: 1; to be sent again: 1.*The repair is complete.*40 refunds, 30 mails, and 0 repeats`)
	if !story.MatchString(r.out) {
		t.Errorf("%s%s", r.out, r.errout)
	}
	address := regexp.MustCompile(`https?://[\w.:]+|\w+ at \S+:5432`)
	words := func(plan string) string {
		return strings.Join(strings.Fields(address.ReplaceAllString(plan, "URL")), " ")
	}
	// The README marks the lines that it leaves out.
	wantPhrases(t, words(r.out), strings.Split(words(blocksOf(readme, "text")[0]), " … ")...)
}

func TestDemo_NamesThePackage(t *testing.T) {
	t.Parallel()
	s := demoSite(t)
	s.env = append(s.env, "REPRISE_PG_BIN="+t.TempDir())
	wantPhrases(t, s.want(exitError, "demo").errout, "apt install postgresql\n")
}

func TestMan_EveryCommand(t *testing.T) {
	t.Parallel()
	for language, flag := range map[string]string{"en": `--table\fP="table"`, "pt": `--table\fP="tabela"`} {
		s, folder := &site{t: t, config: os.DevNull, env: []string{"LANG=" + language}}, t.TempDir()
		s.want(exitDone, "__man", folder)
		for _, path := range runnable(newRoot()) {
			page, err := os.ReadFile(filepath.Join(folder, strings.ReplaceAll(path, " ", "-")+".1"))
			s.must(err)
			if wantPhrases(t, string(page), `--config`, ".char - \\-\n", `"1" "" "Reprise"`); path == "reprise init" {
				wantPhrases(t, string(page), flag)
			}
		}
	}
}
