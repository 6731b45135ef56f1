package provider

import (
	"fmt"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/base/secret"
)

func TestExplainTestMode(t *testing.T) {
	t.Setenv("TEST_KEY", "sk_test_made_up")
	t.Setenv("LIVE_KEY", "sk_live_made_up")
	long := `{"id": "t", "rest": "` + strings.Repeat("x", longestKept) + `", "livemode": false}`
	for _, tried := range []struct {
		Config
		answer, want string
	}{
		{Config{Secret: "env:TEST_KEY"}, "{}", "its secret is a test key"},
		{Config{Headers: map[string]secret.Ref{"Authorization": "Bearer rk_test_a"}}, "{}", "its secret is a test key"},
		{Config{Secret: "env:LIVE_KEY"}, `{"livemode": false}`, "its answer has livemode=false"},
		{Config{Like: "stripe", URL: "/v1/transfers"}, long, "its answer has livemode=false"},
		{Config{Secret: "env:LIVE_KEY"}, `{"livemode": true}`, "<nil>"},
	} {
		p := openAgainst(t, tried.Config, "200 "+tried.answer)
		stored, _ := callOnce(t, p)
		if got := fmt.Sprint(p.ExplainTestMode(stored)); got != tried.want {
			t.Errorf("%.40s: got %q, want %q", tried.answer, got, tried.want)
		}
	}
	if (Config{URL: "https://api-m.sandbox.paypal.com/v2"}).ExplainTestMode(nil) == nil {
		t.Error("the host of a sandbox is not named")
	}
}
