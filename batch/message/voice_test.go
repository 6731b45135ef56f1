package message

import (
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

func TestVoice_KeyNoun(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		word       string
		text, want bilingual.Text
	}{
		{"policy", bilingual.Text{"Orders of an order", "Pedidos de um pedido"}, bilingual.Text{"Policies of a policy", "Policys de um policy"}},
		{"account", bilingual.Text{"an order (--order)", "um pedido (--order)"}, bilingual.Text{"an account (--order)", "um account (--order)"}},
		{"user", bilingual.Text{"an order", "um pedido"}, bilingual.Text{"a user", "um user"}},
		{"conta", bilingual.Text{"No order is selected", "Nenhum pedido selecionado"}, bilingual.Text{"No conta is selected", "Nenhuma conta selecionada"}},
		{"comissão", bilingual.Text{"ORDERS", "PEDIDOS"}, bilingual.Text{"COMISSÕES", "COMISSÕES"}},
		{"box", bilingual.Text{"%s {order|orders}", "%s {pedido|pedidos}"}, bilingual.Text{"%s {box|boxes}", "%s {box|boxs}"}},
		{"%s{n}\x1b", bilingual.Text{"order", "pedido"}, bilingual.Text{"sn", "sn"}},
		{"fee", bilingual.Text{"in archive order", "na ordem do arquivo"}, bilingual.Text{"in archive order", "na ordem do arquivo"}},
		{"fee", bilingual.Text{"pedido=order? (y/n)", "pedido=order? (s/n)"}, bilingual.Text{"pedido=order? (y/n)", "pedido=order? (s/n)"}},
	} {
		for l := range languages {
			if got := (Voice{Language: l, Key: bilingual.Text{c.word, c.word}}).Words(c.text); got != c.want[l] {
				t.Errorf("%q: got %q, want %q", c.word, got, c.want[l])
			}
		}
	}
}

func TestVoice_NoSentenceKeepsOrder(t *testing.T) {
	t.Parallel()
	voice := Voice{Key: bilingual.Text{"account", "conta"}}
	for code, sentence := range all {
		for _, words := range []bilingual.Text{sentence.one, sentence.more} {
			if said := voice.Words(words); hasEnglishNoun(said) {
				t.Errorf("%s: %s", code, said)
			}
		}
	}
}

func TestVoice_LeavesDataAndJSONAlone(t *testing.T) {
	t.Parallel()
	hash := strings.Repeat("e9", 32)
	const age = 17*24*time.Hour + 11*time.Hour + 38*time.Second
	for _, c := range []struct {
		message      Message
		said, stored string
	}{
		{Text("order pedido"), "order pedido", "order pedido"},
		{ConfigMoved("h.files", hash, "1"), "h.files has changed since the simulation", hash},
		{OtherValue("divisor", "100", "1000"), "divisor is 1000 instead of 100", "1000 instead of 100"},
		{offByOne("-1500", "cents"), "by -1,500 cents", "by -1500 cents"},
		{offByOne("+15.00", "R$"), "by +R$ 15.00", "by +R$ 15.00"},
		{Join([]Message{Unfinished(), Limit(3), Text("x")}), "^the limit of 3 effects is reached, x", "partition"},
		{ClocksDiffer(age), "17 days", "419h0m38s"},
		{ClocksDiffer(76 * time.Hour), "3d4h", "76h"},
	} {
		if said := "^" + (Voice{Key: bilingual.Text{"fee", "taxa"}}).Say(c.message); !strings.Contains(said, c.said) {
			t.Errorf("got %q, want %q", said, c.said)
		}
		if stored := c.message.String(); !strings.Contains(stored, c.stored) {
			t.Errorf("stored as %q, want %q", stored, c.stored)
		}
	}
	if said := (Voice{IsVerbose: true}).Say(OtherValue("h.files", hash, "1")); !strings.Contains(said, hash) {
		t.Errorf("--verbose lacks the hash: %s", said)
	}
}

func offByOne(sum, unit string) Message {
	return OffBy([]Message{Amount{Number: sum, Unit: unit}.Message()})
}

func inEuros(number string) Message { return Amount{Number: number, Unit: "EUR"}.Message() }
