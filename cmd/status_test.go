package cmd

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
)

// TestStatus_ExitCode checks the codes for monitoring systems.
func TestStatus_ExitCode(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	if r := s.want(exitDone, "status"); !strings.Contains(r.out, "All is well") {
		t.Error(r.out)
	}
	s.exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, execucao_id, estado, desfecho, atualizado_em)
		select 'ev-' || i, 'ev-' || i, 'x', 'ao-vivo', 'concluido', 'recusado', now() - interval '3 hours' from generate_series(1, 1234) i`)
	if r := s.want(exitPartial, "status"); !strings.Contains(r.out, "1,234 effects were refused") {
		t.Error(r.out)
	}
	s.want(exitPartial, "status", "--since", "2h") // they are owed at any age
	if r := s.want(exitPartial, "status", "--since", "2020-01-01"); !strings.Contains(r.out, "since 2020-01-01") {
		t.Error(r.out)
	}
	s.want(exitUsage, "status", "--since", "2999-01-01")
	s.want(exitUsage, "report", "--night", "2999-01-01")
	s.want(exitUsage, "status", "--since", "yesterday")
	if got := decode[status.Status](t, s.want(exitPartial, "status", "--json").out); len(got.Needs) != 1 ||
		got.Needs[0].Kind != status.Refused {
		t.Errorf("%+v", got)
	}
	if r := s.want(exitDone, "effects", "--limit", "2"); strings.Count(r.out, " live ") != 2 {
		t.Error(r.out)
	}
	if r := s.want(exitDone, "effects", "--text", "ev-123"); strings.Count(r.out, " live ") != 6 { // 123, 1230 to 1234
		t.Error(r.out)
	}
	s.want(exitUsage, "effects", "--outcome", "lost")
}

// TestStatus_DatabaseFallsSilent: the database stops answering during the command; one line reports it, within the time
// limit.
func TestStatus_DatabaseFallsSilent(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "")
	s.want(exitDone, "status") // the program is built by now: a lock is not held for longer than some minutes
	tx, err := s.pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(context.Background()) }()
	if _, err := tx.Exec(t.Context(), `lock table efeito_aplicado in access exclusive mode`); err != nil {
		t.Fatal(err)
	}
	r := s.want(exitError, "status", "--timeout", "1s")
	if strings.Count(r.errout, "\n") != 1 || !strings.Contains(r.errout, "no answer within 1s") || r.out != "" {
		t.Errorf("%s%s", r.out, r.errout)
	}
}

// TestStatus_FitsTheTerminal: in both languages and for any data no line exceeds 80 columns, except for commands, which
// are printed whole for copying.
func TestStatus_FitsTheTerminal(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "[[schedule]]\nname = \""+strings.Repeat("very long ", 20)+
		"\"\nspec = \"@hourly\"\ntask = \"sweep\"\n")
	s.exec(`insert into reprocessamento (id, manipulador, modo, estado, particoes, politica, erro, terminado_em)
		select repeat('long-', 19) || i, 'comissao', 'aplicar', case when i > 20 then 'falhou' else 'pausado' end, 1,
			'{}',
			repeat('because of this ', 30), case when i > 20 then now() end from generate_series(10, 40) i`)
	for _, language := range []string{"en", "pt"} {
		s.env = []string{"LANG=" + language}
		for line := range strings.Lines(s.want(exitPartial, "status").out) {
			line = strings.TrimRight(line, "\n")
			if text.Width(line) > sheet.StatusWidth && !strings.HasPrefix(strings.TrimSpace(line), "$ ") {
				t.Errorf("%d columns: %s", text.Width(line), line)
			}
		}
	}
}

var named = regexp.MustCompile(`"(reprise [a-z =-]+)`)

// TestStatus_CommandsExist: each command that a finding names is one of this program's, with these flags.
func TestStatus_CommandsExist(t *testing.T) {
	t.Parallel()
	sources, err := filepath.Glob("../batch/status/*.go")
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	for _, source := range sources {
		code, err := os.ReadFile(source)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range named.FindAllStringSubmatch(string(code), -1) {
			found++
			args := strings.Fields(m[1])[1:]
			c, flags, err := newRoot().Find(args)
			if err == nil {
				c.InitDefaultHelpFlag()
				if len(flags) > 0 && strings.HasSuffix(m[1], " ") { // the value of the last flag follows the match
					last := c.Flags().Lookup(strings.TrimPrefix(flags[len(flags)-1], "--"))
					if last != nil && last.NoOptDefVal == "" {
						flags = append(flags, "1")
					}
				}
				err = c.ParseFlags(flags)
			}
			if err != nil || !c.Runnable() || len(c.Flags().Args()) > 0 {
				t.Errorf("%s: %s: %v", filepath.Base(source), m[1], fmt.Sprint(err, c.Flags().Args()))
			}
		}
	}
	if found < 10 {
		t.Errorf("only %d commands were found", found)
	}
}
