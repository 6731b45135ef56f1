package cmd

import (
	"encoding/json"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/query/explain"
	"reprise.dev/reprise/ledger"
)

// TestExplain: the explanation has the order's state with its cause, the results of its events in each replay, and its
// effects.
func TestExplain(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em) values
		(1, 'ev-1', 'pedido.pago', 'P-1', 1, '{"valorCentavos": 1000, "percentual": 5}', '2026-10-14T12:00:00Z'),
		(2, 'ev-2', 'pedido.pago', 'P-1', 2, '{"valorCentavos": 2000, "percentual": 5}', '2026-10-14T12:01:00Z'),
		(3, 'ev-3', 'pedido.pago', 'P-1', 3, '{"valorCentavos": "x", "percentual": 5}', '2026-10-14T12:02:00Z')`)
	s.want(exitDone, "ledger", "seed", seedFile(t, "sent.csv", "key,content", effectKey(1)+`,"{""valorCentavos"": 5}"`), "--apply",
		"--note", "export of the provider")
	s.want(exitDone, "replay", "queue", "--id", "sim", "--positions", "1:3")
	s.want(exitPartial, "replay", "run", "sim")
	s.provider.Script(effectKey(2), faultprovider.ActThenDrop)
	s.want(exitDone, "replay", "approve", "sim", "--id", "fix")
	s.want(exitPartial, "replay", "run", "fix")
	s.want(exitDone, "review", "decide", effectKey(2), "confirm", "--force", "--note", "the seller has it")

	out := s.want(exitDone, "explain", "P-1").out
	why, _, _ := strings.Cut(out, "\n")
	for _, said := range []string{
		"the state is version 2, written by fix", "version 3 is in the archive, and could not be processed",
		"last sent: notificar-vendedor of version 2, fix",
	} {
		if !strings.Contains(why, said) {
			t.Errorf("the first line does not say %q: %s", said, why)
		}
	}
	at := 0
	for _, said := range []string{
		"version 1  ev-1", "sim (simulate", "kept version 2", "fix (apply", "approved by", "notificar-vendedor: applied; ",
		`{"valorCentavos": 5}`, `would be {"pedidoId": "P-1", "valorCentavos": 50} now (fix)`, "export of the provider",
		"version 2  ev-2", "would have written it: ", "wrote it: ", "notificar-vendedor: confirmed; fix", "connection lost", "the seller has it",
		"version 3  ev-3", "could not process it",
	} {
		next := strings.Index(out[at:], said)
		if next < 0 {
			t.Errorf("%q is missing, or stands earlier, in\n%s", said, out)
			continue
		}
		at += next
	}
	for _, name := range []string{"ev-2", effectKey(1)} {
		if r := s.want(exitDone, "explain", name); r.out != out {
			t.Errorf("by %s it is another account:\n%s", name, r.out)
		}
	}
	s.env = append(s.env, "LANG=pt_BR.UTF-8")
	if r := s.want(exitDone, "explain", "P-1"); !strings.Contains(r.out, "vale a versão 2, desde que fix a gravou") {
		t.Errorf("not in Portuguese:\n%s", r.out)
	}
	if r := s.want(exitError, "explain", "P-9"); !strings.Contains(r.errout, "P-9") {
		t.Errorf("an unknown order: %s", r.errout)
	}
}

// TestExplain_Corrections: a seller received a wrong value live, the correct one from a replay, a wrong one after a
// second bug, and the correct one again. The explanation lists each with sender and time, and the current state.
func TestExplain_Corrections(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep,
		"[commission]\ndivisor = 1000\n[effects.corrigir]\nmode = \"aplicar\"\non_failure = \"manter\"\nprovider = \"p\"\n")
	s.configure("[effects."+notify+"]\n", "[effects."+notify+"]\ncorrection = \"corrigir\"\n")
	live := s.background("live")
	s.waitUntil("the archive is followed", func() bool {
		return s.int(`select count(*) from reprocessamento_checkpoint where execucao_id = 'ao-vivo'`) == 1
	})
	s.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em) values
		(1, 'ev-1', 'pedido.pago', 'P-1', 1, '{"valorCentavos": 10000, "percentual": 5}', '2026-10-14T12:00:00Z')`)
	s.waitUntil("the seller was told", func() bool {
		return s.int(`select count(*) from efeito_aplicado where estado = 'concluido'`) == 1
	})
	live.signal(syscall.SIGTERM)
	live.wait(time.Minute)

	times := regexp.MustCompile(`\d+[-/]\d+[-/]\d+ [\d:]+ UTC`)
	why := func(want string) {
		t.Helper()
		out := times.ReplaceAllString(s.want(exitDone, "explain", "P-1").out, "TIME")
		if _, said, _ := strings.Cut(strings.Join(strings.SplitN(out, "\n", 4)[:3], "\n"), "; "); said != want {
			t.Errorf("it says\n%s\nwant\n%s", said, want)
		}
	}
	replay := func(divisor, from, mode, id string, more ...string) {
		t.Helper()
		s.configure("divisor = "+from+"\n", "divisor = "+divisor+"\n")
		s.want(exitDone, append([]string{"replay", "queue", "--positions", "1:1", mode, "--id", id}, more...)...)
		s.want(exitDone, "replay", "run", id)
	}
	replay("100", "1000", "--simulate", "sim")
	why("last sent: notificar-vendedor of version 1, live, TIME, with another content than the current one.\n" +
		"  comissao has {\"valor_centavos\": 50}\n" + `  last sent: {"pedidoId": "P-1", "valorCentavos": 50}`)
	replay("100", "100", "--apply", "fix")
	why("notificar-vendedor of version 1 was sent (live, TIME), and 1 correction since, by fix (TIME).\n" +
		"  comissao has {\"valor_centavos\": 500}\n" + `  last sent: {"pedidoId": "P-1", "valorCentavos": 500}`)
	replay("1000", "100", "--apply", "bug")
	replay("100", "1000", "--simulate", "sim-2")
	why("notificar-vendedor of version 1 was sent (live, TIME), and 2 corrections since, the last by bug (TIME), with " +
		"another content than the current one.\n" +
		"  comissao has {\"valor_centavos\": 50}\n" + `  last sent: {"pedidoId": "P-1", "valorCentavos": 50}`)
	replay("100", "100", "--apply", "fix-2")

	var o explain.Order
	if err := json.Unmarshal([]byte(s.want(exitDone, "explain", "P-1", "--json").out), &o); err != nil {
		t.Fatal(err)
	}
	if told := o.Told; told == nil || told.Key != "ev-1:corrigir~3" || told.Execution != "fix-2" || told.Corrections != 3 ||
		told.At.IsZero() || !strings.Contains(string(told.Content), "500") {
		t.Errorf("last sent: %+v", told)
	}
	out := times.ReplaceAllString(s.want(exitDone, "explain", "P-1").out, "TIME")
	s.env = append(s.env, "LANG=pt_BR.UTF-8")
	portuguese := times.ReplaceAllString(s.want(exitDone, "explain", "P-1").out, "TIME")
	for text, want := range map[string]string{
		out: `
  notificar-vendedor: applied; live, TIME
    {"pedidoId": "P-1", "valorCentavos": 50}
    answer: {"chave": "ev-1:notificar-vendedor", "recibo": "r-7795ea6a"}
  corrigir~1, which corrects notificar-vendedor: applied; fix, TIME
    {"pedidoId": "P-1", "valorCentavos": 500}
    answer: {"chave": "ev-1:corrigir~1", "recibo": "r-8a93dc8a"}
  corrigir~2, which corrects notificar-vendedor: applied; bug, TIME
    {"pedidoId": "P-1", "valorCentavos": 50}
    answer: {"chave": "ev-1:corrigir~2", "recibo": "r-46e9265c"}
  corrigir~3, which corrects notificar-vendedor: applied; fix-2, TIME
    {"pedidoId": "P-1", "valorCentavos": 500}
    answer: {"chave": "ev-1:corrigir~3", "recibo": "r-9d102bc7"}
`,
		portuguese: "; notificar-vendedor da versão 1 saiu (ao vivo, TIME), e 3 correções depois, a última por fix-2 (TIME).\n" +
			"  comissao tem {\"valor_centavos\": 500}\n" + `  último envio: {"pedidoId": "P-1", "valorCentavos": 500}`,
	} {
		if !strings.Contains(text, want) {
			t.Errorf("it does not say\n%s\nbut\n%s", want, text)
		}
	}

	s.env = s.env[:len(s.env)-1]
	s.want(exitDone, "replay", "revert", "fix-2", "--confirm", "fix-2")
	if out := s.want(exitDone, "explain", "P-1").out; !strings.HasPrefix(out, "version 1 stands since fix-2 was reverted (") ||
		!strings.Contains(out, ", reverted ") {
		t.Errorf("after a revert it says\n%s", out)
	}
	if out := s.want(exitDone, "replay", "show", "fix-2").out; !strings.Contains(out, ": 1 order is as before") {
		t.Errorf("a replay that was reverted:\n%s", out)
	}
	if n := s.int(`select count(*) from efeito_revisao where chave = 'fix-2' and decisao = 'reverter' and nota = '1'`); n != 1 {
		t.Errorf("%d records of the revert", n)
	}
	s.want(exitDone, "verify", "--chain")
}
