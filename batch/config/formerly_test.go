package config

import (
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

func validated(text string) (Config, error) {
	c, err := Parse(text)
	if err == nil {
		err = c.Validate()
	}
	return c, err
}

// TestFormerly_KeepsTheMeaning: replays from before a rename go on, and the request program gets the current kind.
func TestFormerly_KeepsTheMeaning(t *testing.T) {
	t.Parallel()
	const text = `
		[commission]
		[handlers.h1]
		events = ["E"]
		effects = ["k1"]
		program = "."
		[effects.k1]
		mode = "aplicar"
		provider = "p1"
		[providers.p1]
		url = "http://127.0.0.1:1"
		request = "{body: .kind}"
		[[schedule]]
		name = "s1"
		spec = "@daily"
		task = "queue"
		handler = "h1"`
	before, err := validated(text)
	if err != nil {
		t.Fatal(err)
	}
	after, err := validated(strings.NewReplacer("h1]", "h2]\nformerly = ['h1']", "p1]", "p2]\nformerly = ['p1']",
		"k1]", "k3]\nformerly = ['k1', 'k2']", `"s1"`, "'s2'\nformerly = ['s1']", "h1", "h2", "p1", "p2", "k1", "k3",
	).Replace(text))
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range before.Meanings() {
		if have := after.Meanings()[name]; have == nil || len(want.Differences(have)) > 0 {
			t.Errorf("%s: %v", name, want.Differences(have))
		}
	}
	if names := record.KindNames(after.Rules(), "k3"); !slices.Equal(names, []string{"k1", "k2", "k3"}) {
		t.Error(names)
	}
	request, err := after.Providers[after.StoredName("providers", "p2")].Asked(t.Context(),
		ledger.Effect{EventID: "e", Kind: "k1", Content: []byte("1")})
	if err != nil || !strings.Contains(string(request), "k3") {
		t.Errorf("%s %v", request, err)
	}
}

func TestFormerly_KindOfAHandlerInGo(t *testing.T) {
	t.Parallel()
	c, err := validated("[effects.notificar-vendedor]\nformerly = ['avisar']")
	if kinds := c.Handlers()[record.Original].Kinds(); err != nil || !slices.Equal(kinds, []string{"avisar"}) {
		t.Errorf("%v %v", kinds, err)
	}
}

func TestFormerly_Refused(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"[effects.a]\nformerly = ['a']":                                `effects.a.formerly: "a" is still configured`,
		"[effects.a]\nformerly = ['c']\n[effects.b]\nformerly = ['c']": `"c" is a former name of a already`,
		"[effects.a]\nformerly = ['A:b']":                              "use lower-case letters",
		"[effects.a]\nformerly = 'b'":                                  "must be a list",
		"[commission]\n[handlers.h]\nformerly = ['comissao']":          `"comissao" is still configured`,
		"[[schedule]]\nname = 's'\nformerly = ['']":                    "schedule.s.formerly: a name is empty",
	} {
		if _, err := validated(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}
