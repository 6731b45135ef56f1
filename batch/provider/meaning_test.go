package provider

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/BurntSushi/toml"

	"reprise.dev/reprise/ledger"
)

// answering returns the URL of a provider that always gives the same answer.
func answering(t *testing.T, status int, body string) string {
	t.Helper()
	return serve(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set(contentType, "application/json")
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	})
}

func wantOutcome(t *testing.T, c Config, want string) {
	t.Helper()
	_, err := open(t, c).Call(t.Context(), "mail", mailAttempt("other"))
	if got, _ := outcomeOf(err); got != want {
		t.Errorf("got %s (%.200v), want %s", got, err, want)
	}
}

func TestP1_SeveralLists_MaybeWins(t *testing.T) {
	t.Parallel()
	padding := `"padding":"` + strings.Repeat("x", maxAnswer) + `"`
	for rival, tc := range map[string]struct {
		contract Config
		status   int
		alone    string // the outcome without the provider's "maybe"
	}{
		"refused_answers":   {Config{RefusedAnswers: []Sign{"ok=false"}}, 200, "refused"},
		"not_sent_answers":  {Config{NotSentAnswers: []Sign{"ok=false"}}, 200, "not sent"},
		"receipt":           {Config{Receipt: "id"}, 200, "done"},
		"refused_statuses":  {Config{RefusedStatuses: []int{400}}, 400, "refused"},
		"not_sent_statuses": {Config{NotSentStatuses: []int{503}}, 503, "not sent"},
		"done_statuses":     {Config{DoneStatuses: []int{409}}, 409, "done"},
		"program, refused":  {Config{Answer: `{refused: true}`}, 200, "refused"},
		"program, not sent": {Config{Answer: `{not_sent: true}`}, 500, "not sent"},
		"program, receipt":  {Config{Answer: `{receipt: true}`}, 200, "done"},
		"rejected token": {Config{
			TokenURL: answering(t, 200, `{"access_token":"t","token_type":"Bearer"}`),
			ClientID: "shop", ClientSecret: "env:PATH",
		}, 401, "not sent"},
	} {
		t.Run(rival, func(t *testing.T) {
			c := tc.contract
			c.UncertainAnswers = []Sign{"error=internal"}
			for members, want := range map[string]string{
				`"error":"other"`: tc.alone, `"error":"internal"`: "uncertain", padding: "uncertain",
			} {
				c.URL = answering(t, tc.status, `{"ok":false,"id":"m",`+members+`}`)
				wantOutcome(t, c, want)
			}
		})
	}
	t.Run("a refusal that is too long to read", func(t *testing.T) {
		url := answering(t, 200, `{"ok":false,`+padding+`}`)
		wantOutcome(t, Config{URL: url, RefusedAnswers: []Sign{"ok=false"}}, "uncertain")
		wantOutcome(t, Config{URL: url, NotSentAnswers: []Sign{"ok=false"}}, "uncertain")
	})
}

func TestP1_SeveralLists_OwnCode(t *testing.T) {
	t.Parallel()
	for member, rival := range map[string]error{
		readRefused: ledger.RefusedBy("no", nil), readNotSent: ledger.NotSent(io.EOF),
	} {
		end := commandEnd(t)
		script := `echo '{"id":"k","result":{"` + member + `":"no","uncertain":"perhaps"}}'`
		if err := os.WriteFile(filepath.Join(end.Folder, "answer"), []byte(script), 0o600); err != nil {
			t.Fatal(err)
		}
		wantOutcome(t, end.Config, "uncertain")

		both := func(context.Context, string, ledger.Attempt) (json.RawMessage, error) {
			return nil, errors.Join(rival, &ledger.AmbiguousError{Reason: "perhaps"})
		}
		wantOutcome(t, Config{Transport: "both", Transports: map[string]Transport{"both": both}}, "uncertain")
	}
}

func TestP1_SeveralLists_LookUp(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		proof  Sign
		status int
		body   string
		want   ledger.LookUpVerdict
	}{
		"proof":                   {"id", 200, `{"id":"m"}`, ledger.Found},
		"proof and maybe":         {"id", 200, `{"id":"m","state":"pending"}`, ledger.Unreachable},
		"proof and refusal":       {"id", 200, `{"id":"m","state":"failed"}`, ledger.Unreachable},
		"proof and not sent":      {"*", 200, `{"state":"busy"}`, ledger.Unreachable},
		"denial and maybe":        {"id", 200, `{"ok":false,"state":"pending"}`, ledger.Unreachable},
		"denial and refusal":      {"id", 200, `{"ok":false,"state":"failed"}`, ledger.NotFound},
		"denial and bare proof":   {"id", 200, `{"ok":false,"id":"m"}`, ledger.NotFound},
		"denial and any answer":   {"*", 200, `{"ok":false}`, ledger.NotFound},
		"denial and valued proof": {"state=sent", 200, `{"ok":false,"state":"sent"}`, ledger.Unreachable},
		"404":                     {"state=sent", 404, `{}`, ledger.NotFound},
		"404 and maybe":           {"id", 404, `{"state":"pending"}`, ledger.Unreachable},
	} {
		url := answering(t, tc.status, tc.body)
		got, err := open(t, Config{
			URL: url, LookUpURL: url + "/{key}", LookUpProof: tc.proof, LookUpDenial: "ok=false",
			UncertainAnswers: []Sign{"state=pending"}, RefusedAnswers: []Sign{"state=failed"},
			NotSentAnswers: []Sign{"state=busy"},
		}).LookUp(t.Context(), "k")
		if err != nil || got.Verdict != tc.want {
			t.Errorf("%s: got %s (%v), want %s", name, got.Verdict, err, tc.want)
		}
	}
}

func TestP1_SeveralLists_SlackAsInTheManual(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../cmd/manual/providers.md")
	table := regexp.MustCompile("(?s)\\[providers.slack]\n(.*?)```").FindSubmatch(page)
	if table == nil {
		t.Fatalf("the manual has no contract for Slack: %v", err)
	}
	var c Config
	if err := toml.Unmarshal(table[1], &c); err != nil {
		t.Fatal(err)
	}
	for body, want := range map[string]string{
		`{"ok":true,"ts":"1503435956.000247"}`:     "done",
		`{"ok":false,"error":"channel_not_found"}`: "refused",
		`{"ok":false,"error":"invalid_auth"}`:      "not sent",
		`{"ok":false,"error":"internal_error"}`:    "uncertain",
		`{"ok":false,"error":"fatal_error"}`:       "uncertain",
	} {
		c.URL, c.Secret = answering(t, 200, body), ""
		wantOutcome(t, c, want)
	}
}
