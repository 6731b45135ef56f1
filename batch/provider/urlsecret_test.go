package provider

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/ledger"
)

// quotesOfRequest returns all that a client keeps of a provider which quotes each request under a status.
func quotesOfRequest(t *testing.T, status int, path string, configure func(*Config)) []string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(status)
		fmt.Fprintf(w, `{"id": "%s %v"}`, r.RequestURI, r.URL.Query())
	}))
	defer server.Close()
	c := Config{URL: server.URL + path, LookUpURL: server.URL + "/{key}" + path, Receipt: "id"}
	configure(&c)
	p, err := New(c)
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	p.reads.failures.Store(mostFailedReads)
	ctx := WithTry(t.Context(), Try{Last: true})
	stored, err := p.Call(ctx, "kind", ledger.Attempt{Key: "key", Number: 1, Content: []byte("{}")})
	if doubt, isDoubt := errors.AsType[*ledger.AmbiguousError](err); isDoubt {
		stored = doubt.Answer
	}
	reading, failure := p.Read(ctx, []byte("{}"))
	if failure != nil {
		reading.Body = nil
	}
	found, _ := p.LookUp(ctx, "key")
	return []string{
		fmt.Sprint(string(stored), err), fmt.Sprint(string(reading.Body), failure), string(found.Answer) + found.Detail,
	}
}

func TestURL_KeysAreMasked(t *testing.T) {
	asItIs := func(*Config) {}
	ofRow := func(c *Config) {
		c.Step = new(slips.Step)
		c.Request = `{headers: {Authorization: "Bearer of-the-recipient"}}`
	}
	asTokenURL := func(c *Config) {
		c.TokenURL = c.URL
		c.ClientID = "client"
		c.ClientSecret = "password"
	}
	for _, tried := range []struct {
		status    int
		path      string
		configure func(*Config)
	}{
		{200, "/a?api_key=hidden", asItIs},
		{400, "/a?page=1&access_token=hidden%2Fkey", asItIs},
		{200, "/a?key=hidden0123456789", ofRow},
		{400, "/a?k=hidden0123456789", asItIs},
		{400, "/hooks/hidden0123456789", asItIs},
		{400, "/a?hapikey=hidden", asTokenURL},
	} {
		for _, kept := range quotesOfRequest(t, tried.status, tried.path, tried.configure) {
			if strings.Contains(kept, "hidden") || !strings.Contains(kept, "***") {
				t.Errorf("%s under %d is kept as %s", tried.path, tried.status, kept)
			}
		}
	}
}

func TestURL_OtherPartsStayInAnswers(t *testing.T) {
	for path, status := range map[string]int{
		"/Accounts/AC0123456789abcdef?status=succeeded&key=created_at&code=WINTER&customer=cus_0123456789": 200,
		"/mg2.example.com/balance_transactions/chat.postMessage?status=requires_action":                    400,
	} {
		for _, kept := range quotesOfRequest(t, status, path, func(*Config) {}) {
			if strings.Contains(kept, "***") {
				t.Errorf("%s is kept as %s", path, kept)
			}
		}
	}
}
