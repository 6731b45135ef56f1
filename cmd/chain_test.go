package cmd

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

type keyFiles struct{ private, public string }

func newKey(t *testing.T) keyFiles {
	t.Helper()
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	files := keyFiles{filepath.Join(dir, "seal.pem"), filepath.Join(dir, "seal.pub")}
	for name, key := range map[string]func() ([]byte, error){
		files.private: func() ([]byte, error) { return x509.MarshalPKCS8PrivateKey(private) },
		files.public:  func() ([]byte, error) { return x509.MarshalPKIXPublicKey(public) },
	} {
		der, err := key()
		if err != nil {
			t.Fatal(err)
		}
		kind := "PRIVATE KEY"
		if name == files.public {
			kind = "PUBLIC KEY"
		}
		if err := os.WriteFile(name, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return files
}

// TestP12_NotedHead_ShowsACutTail: noted heads and seals reveal missing records that the database alone does not show.
func TestP12_NotedHead_ShowsACutTail(t *testing.T) {
	t.Parallel()
	notes := filepath.Join(t.TempDir(), "decisions.log")
	s := newStorySite(t, ledger.Keep, fmt.Sprintf("[audit]\nfile = %q\n", notes))
	s.env = []string{"SUDO_USER=ana", "SSH_CONNECTION=192.0.2.7 50000 192.0.2.1 22"}
	s.archive(2)
	for i := 1; i <= 2; i++ {
		s.exec(`insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, motivo, atualizado_em)
			values ($1, $2, $3, 'incerto', 'ao-vivo', 'sem-resposta', now() - interval '1 hour')`, effectKey(i),
			fmt.Sprintf("ev-%d", i), notify)
	}
	s.want(exitDone, "review", "decide", effectKey(1), "confirm", "--note", "n")
	s.want(exitRefused, "review", "decide", effectKey(1), "confirm", "--note", "n")
	s.want(exitDone, "review", "decide", effectKey(2), "discard", "--note", "n")
	s.want(exitDone, "replay", "queue", "--id", "sim", "--positions", "1:2")
	s.want(exitDone, "replay", "run", "sim")
	s.want(exitDone, "replay", "approve", "sim", "--id", "fix")
	s.want(exitDone, "four-eyes", "on", "apply")
	s.want(exitDone, "four-eyes", "on", "apply") // it is on already
	s.want(exitRefused, "replay", "queue", "--id", "direct", "--positions", "1:2", "--apply")
	text, err := os.ReadFile(notes)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	var heads []string
	for i, act := range []string{"confirmar", "recusar", "descartar", "aprovar", "ligar", "recusar"} {
		if i >= len(lines) || !strings.Contains(lines[i], " "+act+" ") {
			t.Fatalf("line %d is not about %s:\n%s", i, act, text)
		}
		_, rest, _ := strings.Cut(lines[i], " head ")
		head, _, _ := strings.Cut(rest, " ")
		heads = append(heads, head)
	}
	if len(lines) != len(heads) {
		t.Errorf("%d lines:\n%s", len(lines), text)
	}
	for _, from := range []string{
		`decisao = 'confirmar'`, `decisao = 'aprovar'`, `decisao = 'ligar'`,
		`decisao = 'recusar'`,
	} {
		if n := s.int(`select count(*) from efeito_revisao where ` + from +
			` and (origem not like '%sudo by ana%' or origem not like '%ssh from 192.0.2.7%')`); n != 0 {
			t.Errorf("%s: %d records do not say who it was", from, n)
		}
	}
	key := newKey(t)
	seal := filepath.Join(t.TempDir(), "seal.json")
	if err := os.WriteFile(seal, []byte(s.want(exitDone, "chain", "sign", "--key", key.private).out),
		0o600); err != nil {
		t.Fatal(err)
	}
	for _, head := range heads {
		s.want(exitDone, "verify", "--chain", "--since-head", head)
	}
	s.want(exitDone, "chain", "check", seal, "--key", key.public)
	s.want(exitError, "chain", "check", seal, "--key", newKey(t).public)
	if err := pgtest.Unguarded(t.Context(), s.pool,
		`delete from efeito_revisao where id = (select max(id) from efeito_revisao)`); err != nil {
		t.Fatal(err)
	}
	s.want(exitDone, "verify", "--chain")
	s.want(exitDone, "verify", "--chain", "--since-head", heads[4])
	s.want(exitPartial, "verify", "--chain", "--since-head", heads[5])
	s.want(exitPartial, "chain", "check", seal, "--key", key.public)
}
