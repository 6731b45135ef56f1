package provider

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/ledger"
)

func TestP11_FindCredentials(t *testing.T) {
	const row = `{"recipient": {"token": "abc-123", "pin": 10, "login": {"user": "ann"}, "email": "ann@example.com"}}`
	for request, want := range map[string]string{
		`{body: {to: recipient.email}}`:                                                    "",
		`{path: "/send", body: {to: recipient.email}}`:                                     "",
		`{headers: {"X-Token": recipient.token}, body: {to: recipient.email}}`:             "token",
		`{headers: {"X-Token": recipient.token[:2] | ascii_upcase | @base64}}`:             "token",
		`recipient as {$pin, $login} | {query: {$pin}, path: "/\($login.user)"}`:           "login pin",
		`{("head" + "ers"): (recipient | {token})}`:                                        "token",
		`{headers: {"X-Token": (recipient.token + recipient.pin)}, body: recipient.email}`: "email login pin token",
	} {
		p := openAgainst(t, Config{Request: request}, "200")
		effect := ledger.Effect{EventID: "e", Kind: "push", Content: []byte(`{}`), Context: []byte(row)}
		if got := strings.Join(p.FindCredentials(t.Context(), effect), " "); got != want {
			t.Errorf("%s: got %q, want %q", request, got, want)
		}
	}
}

func TestP11_ForPeople_HidesARowThatWasStoredWhole(t *testing.T) {
	got := string(recipient.ForPeople([]byte(`{"recipient": {"token": "abc-123", "email": "ann@example.com"}}`)))
	if want := `{"recipient":{"email":"ann@example.com","token":"…"}}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
