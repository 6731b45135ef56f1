package message

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"pgregory.net/rapid"

	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

var place = regexp.MustCompile(`\{[^}]*\}`)

// TestCodes_BothLanguages: a code without words, or an argument that one language drops, is found here.
func TestCodes_BothLanguages(t *testing.T) {
	made := map[Code]Message{}
	for _, m := range examples() {
		made[m.code] = m
	}
	for code, s := range all {
		m, ok := made[code]
		if !ok {
			t.Errorf("%s: no constructor makes it", code)
			continue
		}
		for _, w := range []bilingual.Text{s.one, s.more, {s.stored, s.stored}} {
			for l, text := range w {
				if text == "" && s.stored == w[0] {
					continue // its text is the English one
				}
				places := place.FindAllString(text, -1)
				for i := range places {
					name, _, _ := strings.Cut(strings.Trim(places[i], "{}"), "|")
					places[i] = name
				}
				if text == "" || strings.ContainsAny(place.ReplaceAllString(text, ""), "{}") {
					t.Errorf("%s in language %d: %q", code, l, text)
				}
				for name := range m.args {
					if !slices.Contains(places, name) {
						t.Errorf("%s in language %d does not say %s: %q", code, l, name, text)
					}
				}
				for _, name := range places {
					if _, ok := m.args[name]; !ok {
						t.Errorf("%s in language %d asks for %s, which is no argument: %q", code, l, name, text)
					}
				}
			}
		}
	}
	for code := range made {
		if _, ok := all[code]; !ok {
			t.Errorf("%s has no words", code)
		}
	}
}

// TestCodes_Unique: no two topics define the same code.
func TestCodes_Unique(t *testing.T) {
	sum := 0
	for _, topic := range []catalogue{
		consumers, stateRows, sources, orders, stops, throttles,
		composed, holds, waits, lacks, poisons, results, requests, tables, asks, drifts, slots, refusals, repairFiles,
		approvedRows, leftRows, approvals, ages, remedies, rowKeys, rotation, comparedParts,
		effects, needs, silences, seeds, explains, verdicts, changes, decisions, teamSQL, debts, resends,
	} {
		sum += len(topic)
	}
	if sum != len(all) {
		t.Errorf("%d codes in the topics, %d in the catalogue", sum, len(all))
	}
}

func TestStoredRoundTrip(t *testing.T) {
	for _, m := range examples() {
		text, coded := m.Columns()
		back := Read(*text, []byte(*coded))
		if back.code != m.code {
			t.Errorf("%s comes back as %q", m.code, back.code)
		}
		for _, l := range []Language{English, Portuguese} {
			if got, want := back.In(l, time.UTC), m.In(l, time.UTC); got != want {
				t.Errorf("%s comes back as %q, want %q", m.code, got, want)
			}
		}
		if again := Read(m.String(), m.Stored()); again.In(Portuguese, time.UTC) != m.In(Portuguese, time.UTC) {
			t.Errorf("%s without its text comes back as %q", m.code, again.In(Portuguese, time.UTC))
		}
	}
}

// TestCodes_UnknownFallsBackToText: old rows, newer programs, and rows that were changed by hand.
func TestCodes_UnknownFallsBackToText(t *testing.T) {
	_, coded := Overlap("fix-1").Columns()
	for name, c := range map[string]struct{ text, coded string }{
		"no code":      {"limit of 3 effects reached", ""},
		"another text": {"positions are being worked by fix-2", *coded},
		"unknown code": {"the moon is full", `{"codigo":"lua-cheia"}`},
		"unknown inside": {
			"provider a: the moon",
			`{"codigo":"provedor","args":{"provedor":"a","porque":{"codigo":"lua"}}}`,
		},
		"argument missing":   {"positions", `{"codigo":"posicoes-ocupadas"}`},
		"null argument":      {"positions", `{"codigo":"posicoes-ocupadas","args":{"replay":null}}`},
		"boolean argument":   {"positions", `{"codigo":"posicoes-ocupadas","args":{"replay":true}}`},
		"object without use": {"positions", `{"codigo":"posicoes-ocupadas","args":{"replay":{}}}`},
		"not an object":      {"positions", `"posicoes-ocupadas"`},
		"not JSON":           {"positions", `{`},
		"too deep": {"x", strings.Repeat(`{"codigo":"nova-tentativa","args":{"erro":`, 30) + `{"texto":"x"}` +
			strings.Repeat(`}}`, 30)},
	} {
		for _, l := range []Language{English, Portuguese} {
			if got := Read(c.text, []byte(c.coded)).In(l, nil); got != c.text {
				t.Errorf("%s: %q, want %q", name, got, c.text)
			}
		}
	}
	if !Read("", []byte(*coded)).IsZero() {
		t.Error("without a text there is a message")
	}
}

func TestWords(t *testing.T) {
	for _, c := range []struct {
		m      Message
		en, pt string
	}{
		{Poison(1), "1 event could not be processed", "1 evento não pôde ser processado"},
		{Poison(48_213), "48,213 events could not be processed", "48.213 eventos não puderam ser processados"},
		{
			Provider("avisos", RateUsedUp(0.5)), `provider "avisos" is at its limit of 0.5 calls a second`,
			`provedor "avisos" está no limite de 0,5 chamadas por segundo`,
		},
		{RateUsedUp(1), "is at its limit of 1 call a second", "está no limite de 1 chamada por segundo"},
		{ScopeMoved(1, 2), "the scope holds 1 event, the simulation saw 2", "o escopo tem 1 evento, a simulação viu 2"},
		{
			Late(Sweep{Moved: 1, Settled: 1200}.Message(), 200*time.Second),
			"1 moved to review, 1,200 finished (begun 3m after its slot)",
			"1 levado à revisão, 1.200 concluídos (começou 3m depois do previsto)",
		},
		{
			RequestWrong([]Message{HalfWindow(), BadID("a b")}),
			`invalid request: window needs both ends; id "a b": 1 to 100 of letters, digits, '.', '_', ':' and '-', ` +
				`starting with a letter or digit`,
			`solicitação inválida: a janela precisa dos dois limites; id "a b": 1 a 100 letras, algarismos, '.', '_', ':' e '-', ` +
				`começando por letra ou algarismo`,
		},
		{Reasoned("resposta-503", Text("bad")), "answer 503: bad", "resposta 503: bad"},
		{
			AtWork("h", time.Date(2026, 10, 14, 12, 0, 0, 0, time.UTC)),
			"it is worked by h since 2026-10-14 12:00:00 UTC",
			"está sendo executada por h desde 14/10/2026 12:00:00 UTC",
		},
		// An id that equals a state's name is not translated, nor is a placeholder in foreign text.
		{
			ApprovedAs("parcial", "executando"), "it was approved before, as parcial (running)",
			"já foi aprovada antes, como parcial (executando)",
		},
		{Panicked("{n}", "{com} %d\n"), "handler {n} failed: {com} %d\n", "o manipulador {n} falhou: {com} %d\n"},
	} {
		if got := c.m.In(English, time.UTC); got != c.en {
			t.Errorf("%q, want %q", got, c.en)
		}
		if got := c.m.In(Portuguese, time.UTC); got != c.pt {
			t.Errorf("%q, want %q", got, c.pt)
		}
	}
}

// TestStoredText_Plain: numbers as every program reads them, and the words of the live consumer.
func TestStoredText_Plain(t *testing.T) {
	for want, m := range map[string]Message{
		"48213 events could not be processed":         Poison(48_213),
		"payload de pedido.pago invalido: nao e JSON": BadPayload("pedido.pago", NotJSON()),
		"it is running": IsInState("executando"),
		"it is worked by h since 2026-10-14T12:00:00Z": AtWork("h",
			time.Date(2026, 10, 14, 9, 0, 0, 0, time.FixedZone("", -3*3600))),
		"is at its limit of 1000.5 calls a second":                 RateUsedUp(1000.5),
		"no policy for effects of kind a, b: they were suppressed": NoPolicy([]string{"a", "b"}),
	} {
		if got := m.String(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// TestArguments_Complete: every argument appears in the sentence of both languages, before and after storing it.
func TestArguments_Complete(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.String().Filter(func(s string) bool {
			return s != "" && len(s) < 1000 &&
				!strings.Contains(s, "\x00")
		})
		a, b, c := text.Draw(t, "a"), text.Draw(t, "b"), text.Draw(t, "c")
		m := Retry(Provider(a, Of(fmt.Errorf("%s: %w", b, Refuse(NoProvider(c, a), errCause)))))
		raw, coded := m.Columns()
		for _, m := range []Message{m, Read(*raw, []byte(*coded))} {
			for _, l := range []Language{English, Portuguese} {
				said := m.In(l, nil)
				for _, arg := range []string{a, b, c} {
					if !strings.Contains(said, arg) {
						t.Fatalf("%q is not in %q", arg, said)
					}
				}
			}
		}
	})
}

var errCause = errors.New("cause")

func TestStored_Valid(t *testing.T) {
	m := Panicked("a\x00b", "\xff\x00"+strings.Repeat("x", 1<<20))
	text, coded := m.Columns()
	if strings.Contains(*text, "\x00") || strings.Contains(*coded, `\u0000`) || !json.Valid([]byte(*coded)) ||
		len(*coded) > 20_000 {
		t.Errorf("%d bytes of text, %.80q", len(*text), *coded)
	}
	if back := Read(*text, []byte(*coded)); back.code != panicked {
		t.Errorf("comes back as %q", back.code)
	}
}

func TestErrors(t *testing.T) {
	sentinel := NewError(WrongState())
	err := Wrap(Pausing("fix-1"), Wrap(IsInState("executando"), sentinel))
	if got, want := err.Error(), "pause fix-1: it is running: not allowed in this state"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if !errors.Is(err, sentinel) {
		t.Error("it is no longer the error that it wraps")
	}
	if got, want := Of(err).In(Portuguese, nil),
		"pausar fix-1: está executando: não é permitido neste estado"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	refused := Refuse(IDTaken("pausado"), sentinel)
	if !errors.Is(refused, sentinel) || strings.Contains(refused.Error(), "not allowed") {
		t.Errorf("%v", refused)
	}
	for want, err := range map[string]error{
		"read ev-1: esse replay não existe": fmt.Errorf("read ev-1: %w",
			NewError(NotFound())),
		"uma decisão precisa de uma nota, and unrecorded": fmt.Errorf("%w, and unrecorded",
			ledger.ErrNoNote),
		"decide ev-1: mudou desde que foi mostrado: agora está concluído": fmt.Errorf("decide ev-1: %w",
			&ledger.StaleError{State: ledger.Done}),
		"não enviado: o provedor respondeu 503": ledger.NotSent(NewError(Answered(503))),
		"a: b":                                  fmt.Errorf("a: %w", errors.New("b")),
		"uma decisão precisa de uma nota: está com outro": fmt.Errorf("%w: %w", ledger.ErrNoNote, NewError(Held())),
		"dial\nestá com outro": errors.Join(errors.New("dial"),
			NewError(Held())),
	} {
		if got := Of(err).In(Portuguese, nil); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
	if !Of(nil).IsZero() {
		t.Error("no error says something")
	}
}

// TestReasons_HaveWords: the reasons that the ledger gives are said in words, and explained, in both languages.
func TestReasons_HaveWords(t *testing.T) {
	for _, reason := range []Word{
		ledger.ReasonUnknown, ledger.ReasonPanic, ledger.ReasonAbandoned, ledger.ReasonWindow, ledger.ReasonAttempts,
		ledger.ReasonContent, ledger.ReasonProvider, ledger.ReasonNotFound, ledger.ReasonNotSent, "resposta-503",
	} {
		for _, l := range []Language{English, Portuguese} {
			if !reason.Known() || reason.In(l) == "" || reason.Explain(l) == "" {
				t.Errorf("%s: %q, %q", reason, reason.In(l), reason.Explain(l))
			}
		}
	}
	for _, words := range []map[Word]bilingual.Text{vocabulary, explanations} {
		for w, in := range words {
			if in[English] == "" || in[Portuguese] == "" {
				t.Errorf("%s: %q", w, in)
			}
		}
	}
	if w := Word("x"); w.Known() || w.In(Portuguese) != "x" || w.Explain(English) != "" {
		t.Error("an unknown word is not said as it is stored")
	}
}

// TestMessage_BoundedSize: every frame shows the message, and another program may have written it.
func TestMessage_BoundedSize(t *testing.T) {
	cost := func(pieces int) float64 {
		m := Retry(Text(strings.Repeat("provider a: ", pieces)))
		return testing.AllocsPerRun(10, func() { m.In(Portuguese, nil) })
	}
	if few, many := cost(20), cost(6000); many > few+2 {
		t.Errorf("%v allocations for 6000, %v for 20", many, few)
	}
}

// TestReason: a translated reason from a list can be used as a filter.
func TestReason(t *testing.T) {
	t.Parallel()
	for _, said := range []string{"answer 422", "resposta 422", "resposta-422"} {
		if got := Reason(said); got != "resposta-422" {
			t.Errorf("%q is %q", said, got)
		}
	}
	if got := Reasons("!answer 422"); len(got) != 1 || got[0] != "resposta-422" {
		t.Errorf("the filter looks for %q", got)
	}
	for code := range explanations {
		words := vocabulary[code]
		for _, said := range append(words[:], string(code)) {
			if got := Reason(said); got != string(code) {
				t.Errorf("%q is %q, want %q", said, got, code)
			}
		}
	}
}

// TestLines_OnlyOurs: several errors have a line each, and no text of others makes another one.
func TestLines_OnlyOurs(t *testing.T) {
	clean := func(s string) string { return strings.ReplaceAll(s, "\n", `\n`) }
	err := fmt.Errorf("a\nb: %w", errors.Join(
		bilingual.Errorf("%s is empty: %w", "%s está vazio: %w", "c\nd", fs.ErrNotExist),
		&fs.PathError{Op: "open", Path: "e\nf", Err: syscall.ENOENT},
	))
	want := `a\nb: c\nd está vazio: file does not exist` + "\n" + `e\nf: arquivo ou diretório inexistente`
	if got := Of(err).Lines(Portuguese, nil, clean); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
