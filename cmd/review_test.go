package cmd

import (
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
)

// TestReview_AskAndUndo: a requested look-up is made for that effect only, and an undone release is not sent.
func TestReview_AskAndUndo(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.LookUp, "")
	s.configure("[providers.p]\n", "[providers.p]\nlook_up_url = \""+s.provider.URL+"/lookup/{key}\"\nlook_up_proof = \"*\"\n")
	s.archive(3)
	s.provider.Script(effectKey(1), faultprovider.ActThenDrop)
	s.provider.Script(effectKey(2), faultprovider.ActThenDrop)
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:3", "--apply")
	s.want(exitPartial, "replay", "run", "a")
	state := func(event int) string {
		return s.text(`select estado || coalesce(' ' || desfecho, '') from efeito_aplicado where chave = '` + effectKey(event) + `'`)
	}
	s.want(exitDone, "run", "--once")
	if state(1) != "incerto" || state(2) != "incerto" {
		t.Fatalf("%s, %s: neither is due", state(1), state(2))
	}
	if r := s.want(exitDone, "review", "ask", effectKey(1), effectKey(3)); !strings.Contains(r.out, "1 of 2 requested") {
		t.Error(r.out)
	}
	s.want(exitDone, "run", "--once")
	if state(1) != "concluido aplicado" || state(2) != "incerto" {
		t.Errorf("%s, %s", state(1), state(2))
	}

	resend := []string{"review", "decide", effectKey(2), "resend", "--note", "nothing arrived", "--force"}
	s.want(exitDone, resend...)
	made := fmt.Sprint(s.int(`select max(id) from efeito_revisao`))
	s.want(exitDone, "review", "undo", made, "--note", "it did arrive")
	s.want(exitRefused, "review", "undo", made, "--note", "once more")
	if r := s.want(exitDone, "review", "log"); !strings.Contains(r.out, "resend (undone)") ||
		!strings.Contains(r.out, "undo of "+made) {
		t.Errorf("the log does not say it:\n%s", r.out)
	}
	s.want(exitDone, "run", "--once")
	if n := s.provider.Delivered(effectKey(2)); n != 1 || state(2) != "incerto" {
		t.Errorf("delivered %d times, and is %s", n, state(2))
	}
	s.want(exitDone, "verify", "--chain")
	s.want(exitDone, resend...)
	s.want(exitDone, "run", "--once")
	if n := s.provider.Delivered(effectKey(2)); n != 2 || state(2) != "concluido aplicado" {
		t.Errorf("after another decision: delivered %d times, and is %s", n, state(2))
	}
	s.want(exitDone, "verify")
}
