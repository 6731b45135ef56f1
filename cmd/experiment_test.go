package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
)

// shares is a configuration whose handler computes in jq.
func shares(divided string) string {
	return `
[handlers.shares]
events = ["pedido.pago"]
program = '''
.payload.valorCentavos * .payload.percentual ` + divided + ` | floor
| {state: {valor_centavos: .}, effects: [{kind: "` + notify + `", content: {valor: .}}]}
'''
[handlers.shares.state]
table = "comissao"
key = "pedido_id"
version = "versao_evento"
measure = "valor_centavos"
columns = {valor_centavos = "valor_centavos"}
`
}

// TestExperiment: runners simulate a configuration that they do not have; it becomes an apply once they have it, and no
// sooner.
func TestExperiment(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, before, after string }{
		{"commission", "[commission]\ndivisor = 1000\n", "[commission]\ndivisor = 100\n"},
		{"program", shares("/ 1000"), shares("/ 100")},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := newStorySite(t, ledger.Keep, c.before)
			s.archive(5)
			text, err := os.ReadFile(s.config)
			if err != nil {
				t.Fatal(err)
			}
			fixed := filepath.Join(t.TempDir(), "fixed.toml")
			other := strings.Replace(string(text), c.before, c.after, 1)
			if err := os.WriteFile(fixed, []byte(other), 0o600); err != nil {
				t.Fatal(err)
			}
			queue := []string{"replay", "queue", "--positions", "1:5", "--id"}
			s.want(exitDone, append(queue, "now")...)
			s.want(exitUsage, append(queue, "no", "--apply", "--with", fixed)...)
			s.want(exitDone, append(queue, "what-if", "--with", fixed)...)
			s.want(exitDone, "run", "--once")
			for id, sum := range map[string]int{"now": 5 * 5, "what-if": 50 + 50 + 50 + 50 + 50} {
				if got := s.int(`select sum(depois)::int from reprocessamento_diff where execucao_id = $1`, id); got < sum || got > sum+2 {
					t.Errorf("%s leads to %d, want %d", id, got, sum)
				}
			}
			s.want(exitPartial, "replay", "compare", "now", "what-if")

			r := s.want(exitRefused, "replay", "approve", "what-if", "--id", "fix", "--accept", "commission.divisor")
			if !strings.Contains(r.errout, "deploy it first") {
				t.Errorf("why it is not approved: %s", r.errout)
			}
			if err := os.Rename(fixed, s.config); err != nil {
				t.Fatal(err)
			}
			s.want(exitDone, "replay", "approve", "what-if", "--id", "fix")
			s.want(exitDone, "run", "--once")
			s.want(exitDone, "replay", "compare", "what-if", "fix")
			if n := s.provider.Delivered(effectKey(1)); n != 1 {
				t.Errorf("the seller was told %d times", n)
			}
		})
	}
}

// commands is a configuration whose handler is a command: it answers each event with a commission, and notes that it
// ran.
func (s *site) commands(name string, commission int) (folder, ran string) {
	s.t.Helper()
	folder, ran = filepath.Join(filepath.Dir(s.config), name), filepath.Join(s.t.TempDir(), "ran")
	s.must(os.Mkdir(folder, 0o700))
	s.must(os.WriteFile(filepath.Join(folder, "answer.sh"), fmt.Appendf(nil, `echo >>%s
while read -r line; do
	[ -z "$line" ] && echo && continue
	id=${line#*\"id\":\"}
	echo "{\"id\":\"${id%%%%\"*}\",\"result\":{\"state\":{\"valor_centavos\":%d},\"effects\":[{\"kind\":\"%s\",\"content\":{}}]}}"
done
`, ran, commission, notify), 0o600))
	return folder, ran
}

// TestExperiment_HandlerThatRunnersDoNotTake: a simulation may test another command or table. Runners neither execute
// nor read what a replay names: a host with that configuration works it, and it can be approved once the runners have
// it.
func TestExperiment_HandlerThatRunnersDoNotTake(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"command", "table"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newStorySite(t, ledger.Keep, "")
			s.archive(5)
			text, err := os.ReadFile(s.config)
			s.must(err)
			before, after, ran := shares("/ 1000"), shares("/ 100"), ""
			if name == "command" {
				program := regexp.MustCompile(`(?s)program = '''.*?'''\n`)
				old, _ := s.commands("old", 5)
				fixed, noted := s.commands("fixed", 50)
				command := "command = [\"sh\", \"answer.sh\"]\nfolder = %q\n"
				before, ran = program.ReplaceAllString(before, fmt.Sprintf(command, old)), noted
				after = strings.Replace(before, old, fixed, 1)
			} else {
				s.exec(`create table outra (like comissao including all)`)
				after = strings.Replace(after, `table = "comissao"`, `table = "outra"`, 1)
			}
			runners, fixed := s.config, filepath.Join(filepath.Dir(s.config), "fixed.toml")
			s.must(os.WriteFile(runners, append(text, before...), 0o600))
			s.must(os.WriteFile(fixed, append(text, after...), 0o600))

			way := "reprise --config " + fixed + " replay run what-if"
			r := s.want(exitDone, "replay", "queue", "--positions", "1:5", "--id", "what-if", "--with", fixed)
			if !strings.Contains(r.out, way) {
				t.Errorf("it does not say how it is worked:\n%s", r.out)
			}
			s.run("run", "--once")
			if got := s.state("what-if"); got != "enfileirado" {
				t.Errorf("a runner with another handler worked it: %s", got)
			}
			if _, err := os.Stat(ran); ran != "" && !os.IsNotExist(err) {
				t.Errorf("a runner ran the command that a replay names: %v", err)
			}
			s.config = fixed
			s.want(exitDone, "replay", "run", "what-if")
			if got := s.int(`select sum(depois)::int from reprocessamento_diff where execucao_id = 'what-if'`); got < 250 || got > 252 {
				t.Errorf("it leads to %d", got)
			}

			s.config = runners
			if r := s.want(exitRefused, "replay", "approve", "what-if", "--id", "fix"); !strings.Contains(r.errout, "deploy it first") {
				t.Errorf("why it is not approved: %s", r.errout)
			}
			s.must(os.Rename(fixed, runners))
			s.want(exitDone, "replay", "approve", "what-if", "--id", "fix")
			s.want(exitDone, "run", "--once")
			s.want(exitDone, "replay", "compare", "what-if", "fix")
			if n := s.provider.Delivered(effectKey(1)); n != 1 {
				t.Errorf("the seller was told %d times", n)
			}
		})
	}
}

// TestExperiment_OtherRules: if only the rules of effects differ, runners work the simulation with their own handler.
func TestExperiment_OtherRules(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(5)
	folder, _ := s.commands("handler", 5)
	s.configure("[effects."+notify+"]\n", fmt.Sprintf("[handlers.sellers]\nevents = [\"pedido.pago\"]\nfolder = %q\n"+
		"command = [\"sh\", \"answer.sh\"]\n[handlers.sellers.state]\ntable = \"comissao\"\nkey = \"pedido_id\"\n"+
		"version = \"versao_evento\"\ncolumns = {valor_centavos = \"valor_centavos\"}\n[effects.%s]\n", folder, notify))
	runners, other := s.config, filepath.Join(filepath.Dir(s.config), "other.toml")
	text, err := os.ReadFile(runners)
	s.must(err)
	s.must(os.WriteFile(other, []byte(strings.Replace(string(text), `mode = "aplicar"`, `mode = "suprimir"`, 1)), 0o600))
	s.want(exitDone, "replay", "queue", "--positions", "1:5", "--id", "what-if", "--with", other)
	s.want(exitDone, "run", "--once")
	if n := s.int(`select (resumo #>> '{Effects,` + notify + `,Suppressed}')::int from reprocessamento where id = 'what-if'`); n != 5 {
		t.Errorf("%d effects are suppressed, want 5", n)
	}
	if r := s.want(exitRefused, "replay", "approve", "what-if", "--id", "fix"); !strings.Contains(r.errout, "deploy it first") {
		t.Errorf("why it is not approved: %s", r.errout)
	}
}
