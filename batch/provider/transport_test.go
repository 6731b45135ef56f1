package provider

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/ledger"
)

// A far end counts the requests that reach it, and then does what the request's subject says: take, refuse, later (not
// accepted), drop or hang.
type farEnd struct {
	Config
	down    Config // reaches nothing
	arrived func() int
}

func mailAttempt(subject string) ledger.Attempt {
	content := fmt.Appendf(nil, `{"to":"ana@example.com","subject":%q,"text":"x"}`, subject)
	return ledger.Attempt{Key: "k", Number: 1, Content: content}
}

func httpEnd(t *testing.T) farEnd {
	var n atomic.Int32
	url := serve(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		n.Add(1)
		switch at(body, "subject").Str {
		case "refuse":
			w.WriteHeader(http.StatusNotFound)
		case "later":
			w.WriteHeader(http.StatusTooManyRequests)
			fmt.Fprint(w, "busy")
			return
		case "drop":
			panic(http.ErrAbortHandler)
		case "hang":
			<-r.Context().Done()
		}
		fmt.Fprint(w, `{"id":"r-1"}`)
	})
	c := Config{URL: url, Receipt: "id", RefusedStatuses: []int{404}, NotSentStatuses: []int{429}}
	return farEnd{c, Config{URL: nobody}, func() int { return int(n.Load()) }}
}

func smtpEnd(t *testing.T) farEnd {
	c, got := serveMail(t, "starttls")
	return farEnd{c, Config{URL: "smtp://127.0.0.1:1", From: c.From}, func() int { return len(got) }}
}

const sender = `
while read -r line; do
	[ -z "$line" ] && echo && continue
	echo "$line" >>requests
	id=${line#*'"id":'} && id=${id%%,*}
	case $line in
	*take*) echo '{"id":'$id',"result":{"receipt":"r-1"}}' ;;
	*refuse*) echo '{"id":'$id',"result":{"refused":"no"}}' ;;
	*later*) echo '{"id":'$id',"result":{"not_sent":"busy"}}' ;;
	*drop*) exit 1 ;;
	*hang*) sleep 600 ;;
	*) . ./answer ;;
	esac
done`

func commandEnd(t *testing.T) farEnd {
	c := Config{Command: []string{"sh", "-c", sender}, Folder: t.TempDir()}
	return farEnd{c, Config{Command: []string{"false"}, Folder: c.Folder}, func() int {
		text, _ := os.ReadFile(filepath.Join(c.Folder, "requests")) // absent before the first
		return bytes.Count(text, []byte("\n"))
	}}
}

func functionEnd(*testing.T) farEnd {
	var n atomic.Int32
	all := map[string]Transport{
		"up": func(ctx context.Context, _ string, a ledger.Attempt) (json.RawMessage, error) {
			n.Add(1)
			switch at(a.Content, "subject").Str {
			case "refuse":
				return nil, ledger.RefusedBy("no", nil)
			case "later":
				return nil, ledger.NotSent(errors.New("busy"))
			case "drop":
				panic("dropped")
			case "hang":
				<-ctx.Done()
			}
			return json.RawMessage(`"r-1"`), ctx.Err()
		},
		"down": func(context.Context, string, ledger.Attempt) (json.RawMessage, error) {
			return nil, ledger.NotSent(io.EOF)
		},
	}
	return farEnd{
		Config{Transport: "up", Transports: all},
		Config{Transport: "down", Transports: all},
		func() int { return int(n.Load()) },
	}
}

// overslept is the context of a process that wakes from a freeze: its deadline is over, and its timer has not fired.
type overslept struct{ context.Context }

func (overslept) Deadline() (time.Time, bool) { return time.Unix(1, 0), true }

// Every transport makes one request of one attempt, says "not sent" only if that is true, and keeps the deadline.
func TestP1_Transports_Conform(t *testing.T) {
	for name, start := range transports {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			end := start(t)
			p := open(t, end.Config)
			want := func(ctx context.Context, subject, outcome string, requests int) json.RawMessage {
				t.Helper()
				answer, err := p.Call(ctx, "mail", mailAttempt(subject))
				if got, _ := outcomeOf(err); got != outcome || end.arrived() != requests {
					t.Fatalf("%s: %s (%v) after %d requests, want %s after %d", subject, got, err, end.arrived(), outcome, requests)
				}
				if outcome == "not sent" {
					wantNotSent(t, err)
				}
				return answer
			}
			if _, receipt := p.ReadStored(want(t.Context(), "take", "done", 1)); receipt == nil {
				t.Error("no receipt")
			}
			want(overslept{t.Context()}, "take", "not sent", 1)
			want(t.Context(), "refuse", "refused", 2)
			want(t.Context(), "later", "not sent", 3)
			want(t.Context(), "drop", "uncertain", 4)
			ctx, stop := context.WithCancel(t.Context())
			go func() {
				defer stop()
				for end.arrived() < 5 && ctx.Err() == nil {
					time.Sleep(time.Millisecond)
				}
			}()
			want(ctx, "hang", "uncertain", 5)
			want(ctx, "take", "not sent", 5)
			want(t.Context(), "take", "done", 6)
			p = open(t, end.down)
			want(t.Context(), "take", "not sent", 6)
		})
	}
}

var transports = map[string]func(*testing.T) farEnd{
	"http": httpEnd, "smtp": smtpEnd, "command": commandEnd, "function": functionEnd,
}

// On every transport a failure belongs to one effect, until different ones share it.
func TestP8_Transports_Conform_Blame(t *testing.T) {
	for name, start := range transports {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			end := start(t)
			end.BreakerAfter, end.BreakerWait = 3, time.Hour
			end.down.BreakerAfter, end.down.BreakerWait = 3, time.Hour
			p := open(t, end.Config)
			send := func(ctx context.Context, subject string, keys ...string) {
				for _, key := range keys {
					a := mailAttempt(subject)
					a.Key = key
					_, _ = p.Call(ctx, "mail", a)
				}
			}
			first, again := t.Context(), WithTry(t.Context(), Try{Again: true})
			send(first, "later", "a", "a", "a", "a")
			send(first, "drop", "b", "b", "b", "b")
			send(again, "later", "c", "d", "e", "f")
			wantOpen(t, p)
			send(first, "later", "g")
			wantClosedFor(t, p, "failed 3 times in a row", "busy")

			p = open(t, end.Config)
			send(first, "refuse", "a", "b", "c", "d", "e")
			send(first, "take", "f")
			send(first, "refuse", "g", "h", "i", "j", "k")
			wantOpen(t, p)
			send(first, "refuse", "l")
			wantClosedFor(t, p, "refused 6 effects in a row")

			p = open(t, end.down)
			send(first, "take", "a", "b", "c")
			wantClosedFor(t, p, "failed 3 times in a row")
		})
	}
}

func TestP1_Command_Misbehaves(t *testing.T) {
	t.Setenv("SDK_TOKEN", "hunter2-hunter2")
	end := commandEnd(t)
	end.Env, end.BreakerAfter = []string{"SDK_TOKEN"}, 100
	p := open(t, end.Config)
	const good = `echo '{"id":"k","result":{"receipt":true}}'; `
	for _, c := range []struct{ script, reason string }{
		{good + "exit", ""},
		{good + "echo; exit", ""}, // it dies while idle,
		{good, ""},                // and the next effect does not suffer
		{good + good, ReasonGarbled},
		{`echo "$SDK_TOKEN"`, ReasonGarbled},
		{`echo '{"id":"other","result":{"receipt":1}}'`, ReasonGarbled},
		{`echo '{"id":"k"}'`, ReasonGarbled},
		{`echo '{"id":"k","result":{"receipt":false}}'`, ReasonGarbled},
		{`echo '{"id":"k","result":{"not_sent":false}}'`, ReasonGarbled},
		{`echo '{"id":"k","error":"ECONNRESET"}'`, ledger.ReasonUnknown},
		{`echo '{"id":"k","result":{"uncertain":"queued"}}'`, ReasonPending},
		{`echo "$SDK_TOKEN" >&2; exit 1`, ledger.ReasonPanic},
	} {
		if err := os.WriteFile(filepath.Join(end.Folder, "answer"), []byte(c.script), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := p.Call(t.Context(), "mail", mailAttempt("other"))
		if _, reason := outcomeOf(err); reason != c.reason {
			t.Errorf("%s: %v, want %q", c.script, err, c.reason)
		}
		if doubt, ok := errors.AsType[*ledger.AmbiguousError](err); ok {
			if len(p.transport.(*command).idle) > 0 {
				t.Errorf("%s: the process lives on", c.script)
			}
			if shown := message.Of(err).String() + string(doubt.Answer); strings.Contains(shown, "hunter2") {
				t.Errorf("shows a secret: %s", shown)
			}
		}
	}
	if err := open(t, end.down).Try(t.Context()); err == nil {
		t.Error("a command that ends at once passed")
	}
}

func TestTransports_BadContracts(t *testing.T) {
	const server, from = "smtp://127.0.0.1:1", "shop@example.com"
	for want, c := range map[string]Config{
		"deduplicates does not go with":       {URL: server, From: from, Deduplicates: true},
		"from does not go with":               {URL: nobody, From: from},
		"url does not go with command":        {URL: nobody, Command: []string{"x"}, Folder: "."},
		"look_up_url does not go with":        {Transport: "x", LookUpURL: nobody + "/{key}"},
		"write smtp://host:port":              {URL: "smtp://ana:hunter2@127.0.0.1:1", From: from},
		"not an address":                      {URL: server},
		"readable on the way":                 {URL: server, From: from, TLS: "none", User: "ana", Password: "env:PATH"},
		"never the password":                  {URL: server, From: from, User: "ana", Password: "hunter2"},
		"it needs user":                       {URL: server, From: from, Password: "env:PATH"},
		"go only to the hosts in allow_hosts": {URL: "recipient:url", Secret: "env:PATH"},
		"write whole names":                   {URL: "recipient:url", AllowHosts: []string{"https://a.example/"}},
		`it needs url = "recipient:COLUMN"`:   {URL: nobody, AllowHosts: []string{"a.example"}},
		"only url and signing_keys take":      {URL: nobody, Secret: "recipient:token"},
		"not for a looked-up URL":             {URL: "recipient:url", Like: "stripe"},
		"REPRISE_UNSET":                       {Command: []string{"x"}, Folder: ".", Env: []string{"REPRISE_UNSET"}},
		"none of that name":                   {Transport: "x"},
	} {
		if _, err := New(c); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%v, want %q", err, want)
		}
	}
	if a, b := (Config{Transport: "a"}), (Config{Command: []string{"a"}}); a.Deduplicator() == b.Deduplicator() {
		t.Error("two transports count as one provider")
	}
}
