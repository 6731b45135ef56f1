package cmd

import (
	"encoding/json"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/batch/query/compare"
	"reprise.dev/reprise/ledger"
)

// TestReview_SaysWhatIsTrueNow: three buyers received mails about test orders. One call failed with an unknown result,
// and so did the retraction of another mail. Then the orders turn out to be real. Beside the uncertain content, a
// reviewer sees the current content and the consequences of each decision.
func TestReview_SaysWhatIsTrueNow(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, `
[handlers.mails]
events = ["OrderPlaced"]
program = 'if .payload.test then {skip: "a test"} else {effects: [{kind: "mail", content: {order: .key}}]} end'
[effects.mail]
mode = "aplicar"
provider = "p"
retraction = "sorry"
[effects.sorry]
mode = "aplicar"
provider = "p"
`)
	s.configure("[providers.p]\n", "[providers.p]\nlook_up_url = \""+s.provider.URL+"/lookup/{key}\"\nlook_up_proof = \"*\"\n")
	s.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select i, 'o-' || i, 'OrderPlaced', 'K-' || i, 1, '{"test": true}', '2026-10-14T12:00:00Z' from generate_series(1, 3) i`)
	apply := func(id string, code int) {
		t.Helper()
		s.want(exitDone, "replay", "queue", "--id", id, "--positions", "1:3", "--apply")
		s.want(code, "replay", "run", id)
	}
	says := func(r result, all ...string) {
		t.Helper()
		for _, said := range all {
			if !strings.Contains(r.out, said) {
				t.Errorf("it does not say %q:\n%s", said, r.out)
			}
		}
	}
	s.provider.Script("o-2:mail", faultprovider.Drop)
	s.provider.Script("o-3:sorry~1", faultprovider.Drop)
	s.configure("if .payload.test", "if .payload.never")
	apply("told", exitPartial)
	s.configure("if .payload.never", "if .payload.test")
	apply("fix", exitPartial)

	says(s.want(exitDone, "review", "list"), "CORRECT NOW")
	// A figure counts only while the code that has computed it is the present one, and is not in doubt.
	saysNothingOfNow := func(reviewer *site, why string) {
		t.Helper()
		if list := reviewer.want(exitDone, "review", "list").out; strings.Contains(list, "CORRECT NOW") {
			t.Errorf("although its code is %s, a figure is called correct:\n%s", why, list)
		}
	}
	saysNothingOfNow(s.withOtherConfig("if .payload.test", "if .payload.other"), "replaced")
	s.exec(`insert into mudanca (manipulador, codigo, duvidosa, posicao, janela_de, janela_ate, dias)
		values ('mails', 'deployed', true, 3, now(), now(), 0)`)
	saysNothingOfNow(s, "in doubt")
	s.exec(`delete from mudanca`)
	says(s.want(exitDone, "review", "show", "o-2:mail"), "nothing: the event no longer produces this effect, by fix",
		"so it is not sent: it comes back to review", "  discard   The effect is closed as discarded. Nothing is sent, now or later.\n")
	says(s.want(exitDone, "explain", "K-1"), "last sent: a retraction")
	says(s.want(exitDone, "explain", "K-2"), "would not be sent any more (fix)")

	// What a replay has in doubt, and its event does not want any more, says nothing there.
	report := decode[compare.Report](t, s.want(exitPartial, "replay", "compare", "fix", "told", "--json").out)
	if n := len(report.EffectRows); n != 5 || !json.Valid(report.EffectRows[2].B) || string(report.EffectRows[2].A) != "null" {
		t.Errorf("%d effects differ: %s", n, report.EffectRows)
	}
	s.want(exitPartial, "replay", "compare", "fix", "told", "--export", "json")

	s.configure("if .payload.test", "if .payload.never")
	apply("true-after-all", exitPartial)
	list := s.want(exitDone, "review", "list").out
	for _, line := range strings.Split(list, "\n") {
		if sorry := strings.HasPrefix(line, "o-3:sorry~1"); sorry != strings.HasSuffix(strings.TrimSpace(line), `{"order": "K-3"}`) {
			t.Errorf("what is true now is not said of the mail that took one back, or of another one:\n%s", list)
		}
	}
	says(s.want(exitDone, "review", "show", "o-3:sorry~1"), `correct   {"order": "K-3"}, by true-after-all`,
		"The next replay sends the current content, unless it was sent last.")
	says(s.want(exitDone, "review", "decide", "o-3:sorry~1", "resend", "--force", "--note", "n"), "The old content is sent once more")
	s.want(exitDone, "review", "undo", "o-3:sorry~1", "--note", "the buyer must not hear that")
	if r := s.want(exitUsage, "review", "undo", "o-1:mail", "--note", "n"); !strings.Contains(r.errout, "nothing was decided about") {
		t.Errorf("an effect without a decision: %s", r.errout)
	}
	// A program may want any kind of effect: a mail and a notification of each event, and two mails that took one back.
	says(s.want(exitDone, "verify", "--provider", "p", "--positions", "1:3"), "asked about 8 of 8 effects: 8 are")
	says(s.run("verify", "--provider", "p"), "events of the last 24 hours")
}
