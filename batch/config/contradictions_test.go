package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestContradictions_NameBothValues: a configuration that breaks a promise is refused at start, with the keys and
// values that clash. Without the contradiction the same file is accepted.
func TestContradictions_NameBothValues(t *testing.T) {
	const queue = "[[schedule]]\nname = \"x\"\ntask = \"queue\"\nspec = \"0 3,5 * * *\"\n"
	const effect = "[effects.avisar]\nmode = \"aplicar\"\nprovider = \"p\"\n"
	const provider = "[providers.p]\nurl = \"http://127.0.0.1:1\"\n"
	for name, tc := range map[string]struct {
		text string
		want []string
		mend [2]string // the correction
	}{
		"call as long as the sweep age": {
			effect + provider + "timeout = \"290s\"\n[ledger]\nsweep_age = \"300s\"\n",
			[]string{"providers.p.timeout = 4m50s", "ledger.margin = 10s", "ledger.sweep_age = 5m0s"},
			[2]string{"290s", "289s"},
		},
		"window over before what was abandoned is found": {
			effect + "on_failure = \"liberar\"\n" + provider + "deduplicates = true\ndedup_window = \"5m20s\"\n",
			[]string{
				"providers.p.dedup_window = 5m20s", "ledger.sweep_age = 5m0s", "providers.p.timeout = 10s",
				"ledger.margin = 10s", "effects.avisar.on_failure = \"liberar\"",
			},
			[2]string{"5m20s", "5m21s"},
		},
		"quarantine shorter than a call": {
			effect + provider + "acts_within = \"4m\"\n[review]\nquarantine = \"259s\"\n",
			[]string{
				"providers.p.timeout = 10s", "ledger.margin = 10s", "providers.p.acts_within = 4m0s",
				"review.quarantine = 4m19s",
			},
			[2]string{"259s", "260s"},
		},
		"correction that is not described": {
			effect + "correction = \"corrigir\"\n" + provider,
			[]string{"effects.avisar", `"corrigir"`, "has no table [effects.corrigir]"},
			[2]string{"correction = \"corrigir\"\n", ""},
		},
		"correction of a correction": {
			effect + "correction = \"corrigir\"\n[effects.corrigir]\nretraction = \"outro\"\n[effects.outro]\n" + provider,
			[]string{"effects.avisar", `"corrigir"`, "has a correction of its own"},
			[2]string{"retraction = \"outro\"\n", ""},
		},
		"one correction of two kinds": {
			effect + "correction = \"corrigir\"\n[effects.lembrar]\nretraction = \"corrigir\"\n[effects.corrigir]\n" + provider,
			[]string{"effects.avisar", "effects.lembrar", `"corrigir"`},
			[2]string{"retraction = \"corrigir\"\n", ""},
		},
		"retry without deduplication": {
			effect + "on_failure = \"liberar\"\n" + provider,
			[]string{"effects.avisar.on_failure = \"liberar\"", "providers.p.deduplicates = false"},
			[2]string{"liberar", "manter"},
		},
		"look-up without a place to ask": {
			effect + "on_failure = \"consultar\"\n" + provider,
			[]string{"effects.avisar.on_failure = \"consultar\"", "providers.p.look_up_url"},
			[2]string{"consultar", "manter"},
		},
		"window without deduplication": {
			effect + provider + "dedup_window = \"1h\"\n",
			[]string{"providers.p.dedup_window = 1h0m0s", "providers.p.deduplicates = false"},
			[2]string{"1h", "0s"},
		},
		"status refused and not sent": {
			effect + provider + "refused_statuses = [404, 429]\nnot_sent_statuses = [429]\n",
			[]string{"providers.p.refused_statuses", "providers.p.not_sent_statuses", "429"},
			[2]string{"404, 429", "404"},
		},
		"success that counts as not sent": {
			effect + provider + "not_sent_statuses = [202]\n",
			[]string{"providers.p.not_sent_statuses", "202"},
			[2]string{"202", "429"},
		},
		"success that counts as refused": {
			effect + provider + "refused_statuses = [200]\n",
			[]string{"providers.p.refused_statuses", "200"},
			[2]string{"200", "422"},
		},
		"status found and not found": {
			effect + provider + "look_up_found = [200, 404]\n",
			[]string{"providers.p.look_up_found", "providers.p.look_up_not_found", "404"},
			[2]string{"200, 404", "200"},
		},
		"pool smaller than the workers": {
			"[run]\nworkers = 8\npool_size = 15\n",
			[]string{"run.pool_size = 15", "run.workers = 8"},
			[2]string{"15", "16"},
		},
		"unknown provider": {
			effect + strings.Replace(provider, "providers.p", "providers.q", 1),
			[]string{"effects.avisar.provider = \"p\"", "there is no [providers.p]"},
			[2]string{"providers.q", "providers.p"},
		},
		"two schedules of one name": {
			"[[schedule]]\nname = \"x\"\ntask = \"sweep\"\nspec = \"@hourly\"\n[[schedule]]\nname = \"x\"\ntask = \"sweep\"\nspec = \"@daily\"\n#",
			[]string{"schedule 2 (x)", "taken by another schedule"},
			[2]string{"[[schedule]]\nname = \"x\"\ntask = \"sweep\"\nspec = \"@daily\"", ""},
		},
		"schedule that never fires": {
			"[[schedule]]\nname = \"x\"\ntask = \"sweep\"\nspec = \"0 2 31 2 *\"\n",
			[]string{"0 2 31 2 *", "never fires"},
			[2]string{"31 2", "28 2"},
		},
		"schedule that panics cron": {
			"[[schedule]]\nname = \"x\"\ntask = \"sweep\"\nspec = \"TZ=America/Sao_Paulo\"\n",
			[]string{"set zone"},
			[2]string{"TZ=America/Sao_Paulo", "@daily"},
		},
		"a day to come": {
			strings.Replace(queue, "3,5", "3", 1) + "days_ago = -1\n", []string{"days_ago = -1"}, [2]string{"-1", "1"},
		},
		"literal secret": {
			effect + provider + "secret = \"hunter2\"\n",
			[]string{"providers.p.secret", "env:NAME"},
			[2]string{"hunter2", "env:NAME"},
		},
		"request that does not compile": {
			effect + provider + "request = '''\n{path:\n  pth}'''\n",
			[]string{"providers.p.request:2:3", "pth"},
			[2]string{"pth", ".kind"},
		},
		"answer that does not compile": {
			effect + provider + "answer = '{receipt: $id}'\n",
			[]string{"providers.p.answer:1:11", "$id"},
			[2]string{"$id", ".status"},
		},
		"program that does not compile": {
			"[handlers.mails]\nevents = [\"a\"]\nprogram = '''\n{effects:\n  [addres]}'''\n",
			[]string{"handlers.mails.program:2:4", "addres"},
			[2]string{"addres", ""},
		},
		"two ways to say what events mean": {
			"[handlers.mails]\nevents = [\"a\"]\nprogram = \".\"\ncommand = [\"node\"]\nfolder = \".\"\n",
			[]string{"handlers.mails", "program, program_file, query, query_file and command"},
			[2]string{"program = \".\"\n", ""},
		},
		"files without their folder": {
			"[handlers.mails]\nevents = [\"a\"]\ncommand = [\"node\"]\nfiles = [\"*\"]\n#",
			[]string{"handlers.mails.files", "folder"},
			[2]string{"#", "folder = \".\"\n"},
		},
		"handler without events": {
			"[handlers.mails]\nprogram = \".\"\n#",
			[]string{"handlers.mails.events"},
			[2]string{"#", "events = [\"a\"]\n"},
		},
		"state without its columns": {
			"[handlers.mails]\nevents = [\"a\"]\nprogram = \".\"\n[handlers.mails.state]\ntable = \"t\"\nkey = \"k\"\nversion = \"v\"\n#",
			[]string{"handlers.mails.state.columns"},
			[2]string{"#", "columns = { total = \"\" }\n"},
		},
		"snapshot without a fold": {
			"[handlers.mails]\nevents = [\"a\"]\nprogram = \".\"\n[handlers.mails.state]\ntable = \"t\"\nkey = \"k\"\nversion = \"v\"\n" +
				"columns = { total = \"\" }\nsnapshot = { table = \"s\" }\n#",
			[]string{"handlers.mails.state.snapshot", "fold = true"},
			[2]string{"#", "fold = true\n"},
		},
		"snapshot of another column": {
			"[handlers.mails]\nevents = [\"a\"]\nprogram = \".\"\n[handlers.mails.state]\ntable = \"t\"\nkey = \"k\"\nversion = \"v\"\n" +
				"fold = true\ncolumns = { total = \"\" }\nsnapshot = { table = \"s\", columns = { sum = \"total\" } }\n",
			[]string{"handlers.mails.state.snapshot.columns", "sum"},
			[2]string{"sum =", "total ="},
		},
		"kind with a colon": {"[effects.\"a:b\"]\n", []string{"a:b"}, [2]string{"a:b", "a.b"}},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "reprise.toml")
			load := func(text string) error {
				t.Helper()
				if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
				_, err := Load(path)
				return err
			}
			err := load(tc.text)
			if err == nil {
				t.Fatal("accepted")
			}
			for _, want := range append(tc.want, path) {
				if !strings.Contains(err.Error(), want) {
					t.Errorf("error does not name %q: %v", want, err)
				}
			}
			if strings.Contains(err.Error(), "hunter2") {
				t.Errorf("error shows the secret: %v", err)
			}
			if strings.Contains(strings.TrimSpace(err.Error()), "\n") {
				t.Errorf("more than one problem: %v", err)
			}
			if err := load(strings.Replace(tc.text, tc.mend[0], tc.mend[1], 1)); err != nil {
				t.Errorf("mended: %v", err)
			}
		})
	}
}
