package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
)

// TestVerifyProvider: each way in which ledger and provider can differ is listed, and nothing else is.
func TestVerifyProvider(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(8)
	if r := s.want(exitUsage, "verify", "--provider", "p"); !strings.Contains(r.errout, "look_up_url is missing") {
		t.Errorf("a provider that cannot be asked: %s", r.errout)
	}
	s.configure("[providers.p]\n", "[providers.p]\nlook_up_url = \""+s.provider.URL+"/lookup/{key}\"\nlook_up_proof = \"*\"\n")
	s.provider.Script(effectKey(2), faultprovider.ActThenDrop)
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:6", "--apply")
	s.want(exitPartial, "replay", "run", "a")
	s.exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id) values ($1, 'ev-7', $2, 'concluido', 'x')`,
		effectKey(7), notify)
	// The ledger forgets event 3, as after a restore.
	s.exec(`alter table efeito_aplicado disable trigger user`)
	s.exec(`delete from efeito_aplicado where chave = $1`, effectKey(3))
	s.exec(`alter table efeito_aplicado enable trigger user`)

	verify := []string{"verify", "--provider", "p", "--positions", "1:8"}
	r := s.want(exitPartial, verify...)
	for _, said := range []string{
		"asked about 8 of 8 effects: 5 are as the ledger says, 0 without",
		"1 is done in the ledger, and unknown to the provider:\n  " + effectKey(7),
		"1 was done by the provider, and is unknown to the ledger: a replay would send it again\n  " + effectKey(3),
		"1 was done by the provider, and is something else in the ledger:\n  " + effectKey(2) + "  uncertain",
	} {
		if !strings.Contains(r.out, said) {
			t.Errorf("it does not say %q:\n%s", said, r.out)
		}
	}
	if r := s.run(append(verify, "--limit", "3")...); !strings.Contains(r.out, "about 3 of 8 effects") {
		t.Errorf("more was asked than allowed:\n%s", r.out)
	}
	s.exec(`update efeito_aplicado set quarentena_ate = clock_timestamp() where chave = $1`, effectKey(2))
	s.want(exitDone, "ledger", "seed", seedFile(t, "keys.txt", effectKey(2), effectKey(3)), "--apply", "--note", "the provider says so")
	if r := s.want(exitPartial, verify...); !strings.Contains(r.out, "7 are as the ledger says") {
		t.Errorf("after that was recorded:\n%s", r.out)
	}
	s.provider.Close()
	if r := s.want(exitPartial, verify...); !strings.Contains(r.out, "0 are as the ledger says, 8 without") {
		t.Errorf("a provider that is away:\n%s", r.out)
	}
}
