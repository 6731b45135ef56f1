package cmd

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/schema/pgtest"
)

// TestUsage_BothLanguages: a usage error names the correct input in the terminal's language, with the same exit code.
func TestUsage_BothLanguages(t *testing.T) {
	t.Parallel()
	path, err := binary()
	if err != nil {
		t.Fatal(err)
	}
	home := t.TempDir()
	wrong := filepath.Join(home, "wrong.toml")
	if err := os.WriteFile(wrong, []byte("zone = \"Mars\"\ntheme = \"pink\"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ args, english, portuguese string }{
		{"rplay", `no command "rplay"; did you mean replay?`, `não existe o comando "rplay"; você quis dizer replay?`},
		{"replay qeue", "did you mean queue?", "você quis dizer queue?"},
		{"help rplay", "did you mean replay?", "você quis dizer replay?"},
		{"replay diff", `write "reprise replay diff ID"`, `escreva "reprise replay diff ID"`},
		{"import", `write "reprise import FILE…"`, `escreva "reprise import ARQUIVO…"`},
		{"roles king", "choose from owner, runner", "escolha entre owner, runner"},
		{"replay list --limt 3", "no flag --limt; did you mean --limit?", "não existe a opção --limt; você quis dizer --limit?"},
		{"replay list -x", "no flag -x", "não existe a opção -x"},
		{"replay list --limit", "--limit needs a value", "--limit precisa de um valor"},
		{"replay list --limit ten", "write a whole number", "escreva um número inteiro"},
		{"run --max-time 5", "write a duration such as 30s", "escreva uma duração como 30s"},
		{"replay queue --apply --simulate", "exclude each other", "se excluem"},
		{"replay queue --from yesterday", "is not a time", "não é uma data"},
		{"--config none.toml status", "none.toml: no such file", "none.toml: arquivo ou diretório inexistente"},
		{
			"--config " + wrong + " config check",
			"Mars\": not a time zone; write it like America/Sao_Paulo\n  theme = \"pink\": auto, dark",
			"Mars\": não é um fuso horário; escreva como America/Sao_Paulo\n  theme = \"pink\": auto, dark",
		},
		{"replay queue --from 2026-10-14 --to 2026-10-15 --zone Local", "is not a time zone", "não é um fuso horário"},
		{"status", "no database is configured", "nenhum banco está configurado"},
	} {
		for lang, want := range map[string]string{"en_US.UTF-8": c.english, "pt_BR.UTF-8": c.portuguese} {
			cmd := pgtest.Command(t, path, strings.Fields(c.args)...)
			cmd.Dir, cmd.Env = home, []string{"HOME=" + home, "LANG=" + lang}
			out, err := cmd.CombinedOutput()
			var exit *exec.ExitError
			if !errors.As(err, &exit) || exit.ExitCode() != exitUsage || !strings.Contains(string(out), want) {
				t.Errorf("%s reprise %s: %v, no %q in\n%s", lang, c.args, err, want, out)
			}
		}
	}
}

// TestHelp_InTheConfiguredLanguage: help and the descriptions of completions follow the configuration like all else.
func TestHelp_InTheConfiguredLanguage(t *testing.T) {
	t.Parallel()
	path, err := binary()
	if err != nil {
		t.Fatal(err)
	}
	home := t.TempDir()
	config := filepath.Join(home, "reprise.toml")
	if err := os.WriteFile(config, []byte("language = \"pt\"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for args, want := range map[string]string{
		"replay --help":                   "Comandos:",
		"help replay queue":               "--limit-effects número",
		"__complete replay pa":            "pause\tPara um replay",
		"__complete replay list --limi":   "--limit\tnúmero máximo",
		"replay queue --from 2026-10-14x": "não é uma data",
	} {
		cmd := pgtest.Command(t, path, strings.Fields(args)...)
		cmd.Env = []string{"HOME=" + home, "LANG=C", "REPRISE_CONFIG=" + config}
		if out, _ := cmd.CombinedOutput(); !strings.Contains(string(out), want) {
			t.Errorf("reprise %s: no %q in\n%s", args, want, out)
		}
	}
}
