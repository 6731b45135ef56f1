package report

import (
	"bufio"
	"encoding/json"
	"io"
	"log/slog"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"reprise.dev/reprise/batch/base/secret"
)

var letter = Letter{
	Name: "fix-14", Subject: "Replay fix-14: concluído <https://evil.example|here>", Brief: "1,234 events & more\n" +
		strings.Repeat("é", 4000),
	Text: "the text: ação", HTML: "<!doctype html><p>the page", JSON: []byte(`{"At": 1}`),
}

// smtpServer takes one mail as RFC 5321 says, without TLS, and hands over envelope and content.
func smtpServer(t *testing.T) (port int, got <-chan []string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	mails := make(chan []string, 1)
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go serveMail(conn, mails)
		}
	}()
	return listener.Addr().(*net.TCPAddr).Port, mails
}

func serveMail(conn net.Conn, mails chan<- []string) {
	defer conn.Close()
	lines := bufio.NewReader(conn)
	say := func(text string) { _, _ = io.WriteString(conn, text+"\r\n") }
	var got []string
	for say("220 test"); ; {
		line, err := lines.ReadString('\n')
		if err != nil {
			return
		}
		switch verb := strings.ToUpper(strings.Fields(line + " .")[0]); verb {
		case "EHLO":
			say("250 test")
		case "MAIL", "RCPT":
			if strings.Contains(line, "gone@") {
				say("550 no such mailbox")
				continue
			}
			got = append(got, strings.TrimSpace(line))
			say("250 ok")
		case "DATA":
			say("354 go on")
			var content strings.Builder
			for {
				line, err := lines.ReadString('\n')
				if err != nil || line == ".\r\n" {
					break
				}
				content.WriteString(strings.TrimPrefix(line, "."))
			}
			mails <- append(got, content.String())
			say("250 taken")
			return // an error after the 250 must not repeat the report
		default:
			say("250 ok")
		}
	}
}

// TestMail_Server: a mail arrives at each address, with the text and the page, under the same id if it is sent again.
func TestMail_Server(t *testing.T) {
	t.Parallel()
	port, mails := smtpServer(t)
	m := Mail{
		Host: "127.0.0.1", Port: port, TLS: "none", From: "Reprise <reprise@example.com>",
		To: "ana@example.com, Bia <bia@example.com>",
	}
	ids := map[string]bool{}
	for range 2 {
		if err := m.Send(t.Context(), letter); err != nil {
			t.Fatal(err)
		}
		got := <-mails
		if envelope := strings.Join(got[:len(got)-1], " "); strings.Count(envelope, "RCPT") != 2 ||
			!strings.Contains(envelope, "<bia@example.com>") {
			t.Errorf("envelope: %s", envelope)
		}
		message, err := mail.ReadMessage(strings.NewReader(got[len(got)-1]))
		if err != nil {
			t.Fatal(err)
		}
		subject, err := new(mime.WordDecoder).DecodeHeader(message.Header.Get("Subject"))
		if err != nil || subject != letter.Subject {
			t.Errorf("subject %q, %v", subject, err)
		}
		ids[message.Header.Get("Message-ID")] = true
		_, parameters, err := mime.ParseMediaType(message.Header.Get("Content-Type"))
		if err != nil {
			t.Fatal(err)
		}
		parts := multipart.NewReader(message.Body, parameters["boundary"])
		for _, want := range []string{letter.Text, letter.HTML} {
			part, err := parts.NextRawPart()
			if err != nil {
				t.Fatal(err)
			}
			if text, err := io.ReadAll(quotedprintable.NewReader(part)); err != nil ||
				strings.TrimSpace(string(text)) != want {
				t.Errorf("%q, want %q, %v", text, want, err)
			}
		}
	}
	if len(ids) != 1 {
		t.Errorf("message ids of one letter: %v", ids)
	}
	// A server that offers no encryption gets nothing, unless that was asked for.
	m.TLS = "starttls"
	if err := m.Send(t.Context(), letter); err == nil || len(mails) != 0 {
		t.Errorf("sent in clear: %v", err)
	}
}

// TestWebhook_Kinds: the body has the documented form of each kind of webhook, and no data in it can become a link.
func TestWebhook_Kinds(t *testing.T) {
	t.Parallel()
	bodies := make(chan []byte, 1)
	status := http.StatusOK
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if r.Method != http.MethodPost || r.Header.Get("Content-Type") != "application/json" ||
			r.URL.Path != "/hook/s3cret" {
			t.Errorf("%s %s %s", r.Method, r.URL, r.Header)
		}
		w.WriteHeader(status)
		bodies <- body
	}))
	t.Cleanup(server.Close)
	url := filepath.Join(t.TempDir(), "url")
	if err := os.WriteFile(url, []byte(server.URL+"/hook/s3cret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	send := func(kind string, into any) error {
		err := Webhook{URL: secret.Ref("file:" + url), Kind: kind}.Send(t.Context(), letter)
		if err := json.Unmarshal(<-bodies, into); err != nil {
			t.Error(err)
		}
		return err
	}
	var slack struct {
		Text   string
		Blocks []struct {
			Type     string
			Text     struct{ Type, Text string }
			Elements []struct {
				Type     string
				Elements []struct{ Type, Text string }
			}
		}
	}
	if err := send("slack", &slack); err != nil || len(slack.Blocks) != 2 {
		t.Fatalf("%+v, %v", slack, err)
	}
	head, body := slack.Blocks[0], slack.Blocks[1]
	if strings.Contains(slack.Text, "<") || head.Type != "header" || head.Text.Type != "plain_text" ||
		len([]rune(head.Text.Text)) > 150 {
		t.Errorf("%+v", slack)
	}
	text := body.Elements[0].Elements[0]
	if body.Type != "rich_text" || body.Elements[0].Type != "rich_text_preformatted" || text.Type != "text" ||
		len([]rune(text.Text)) > 3000 {
		t.Errorf("%+v", body)
	}
	var teams struct {
		Type        string
		Attachments []struct {
			ContentType string
			Content     struct {
				Type, Version string
				Body          []struct {
					Type    string
					Inlines []struct{ Type, Text string }
				}
			}
		}
	}
	if err := send("teams", &teams); err != nil || teams.Type != "message" || len(teams.Attachments) != 1 {
		t.Fatalf("%+v, %v", teams, err)
	}
	card := teams.Attachments[0]
	if card.ContentType != "application/vnd.microsoft.card.adaptive" || card.Content.Type != "AdaptiveCard" ||
		card.Content.Version == "" {
		t.Errorf("%+v", card)
	}
	for _, block := range card.Content.Body { // TextRuns have no markup
		if block.Type != "RichTextBlock" || len(block.Inlines) != 1 || block.Inlines[0].Type != "TextRun" ||
			block.Inlines[0].Text == "" {
			t.Errorf("%+v", block)
		}
	}
	var plain map[string]int
	if err := send("json", &plain); err != nil || plain["At"] != 1 {
		t.Errorf("%+v, %v", plain, err)
	}
	status = http.StatusForbidden
	if err := send("json", &plain); err == nil || !strings.Contains(err.Error(), "403") {
		t.Errorf("a refusal is %v", err)
	}
	server.Close()
	err := Webhook{URL: secret.Ref("file:" + url), Kind: "json"}.Send(t.Context(), letter)
	if err == nil || strings.Contains(err.Error(), "s3cret") {
		t.Errorf("without a server: %v", err)
	}
}

func TestFolder(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	for range 2 {
		if err := Folder(folder).Send(t.Context(), letter); err != nil {
			t.Fatal(err)
		}
	}
	files, err := os.ReadDir(folder)
	if err != nil || len(files) != 2 || files[0].Name() != "fix-14.html" || files[1].Name() != "fix-14.json" {
		t.Errorf("%v, %v", files, err)
	}
}

// TestWebhook_Redirected: followed, a POST becomes a GET without the report, which many answer with 200.
func TestWebhook_Redirected(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusMovedPermanently, http.StatusFound, http.StatusTemporaryRedirect} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/hook" {
				http.Redirect(w, r, "/login", status)
			}
		}))
		t.Cleanup(server.Close)
		err := Webhook{URL: secret.Ref(server.URL + "/hook"), Kind: "json"}.Send(t.Context(), letter)
		if err == nil || !strings.Contains(err.Error(), "redirects to 127.0.0.1") {
			t.Errorf("%d: %v", status, err)
		}
	}
}

// TestMail_OneRefused: each address gets its own mail, so that a refused address does not stop the others.
func TestMail_OneRefused(t *testing.T) {
	t.Parallel()
	port, mails := smtpServer(t)
	m := Mail{
		Host: "127.0.0.1", Port: port, TLS: "none", From: "reprise@example.com",
		To: "gone@example.com, Bia <bia@example.com>",
	}
	failed := 0
	for _, one := range m.Each() {
		if err := one.Send(t.Context(), letter); err != nil {
			failed++
		}
	}
	if got := <-mails; failed != 1 || !strings.Contains(got[1], "bia@example.com") {
		t.Errorf("%d failed; %s", failed, got[1])
	}
}

// TestPings_InOrder: a service that answers slowly, or fails at first, hears of a start before its end.
func TestPings_InOrder(t *testing.T) {
	t.Parallel()
	heard := make(chan string, 10)
	var asked atomic.Int64
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if asked.Add(1) == 1 { // the others came meanwhile, if they do not wait
			time.Sleep(50 * time.Millisecond)
			w.WriteHeader(http.StatusBadGateway)
		}
		heard <- r.URL.Path
	}))
	t.Cleanup(service.Close)
	p := NewPings(Health{Ping: secret.Ref(service.URL + "/{schedule}")}, slog.New(slog.DiscardHandler))
	p.pauses = []time.Duration{0, 0}
	for _, s := range []Signal{PingFailed, PingStarted, PingSucceeded} {
		p.Ping("nightly", s)
	}
	for _, want := range []string{"/nightly/fail", "/nightly/fail", "/nightly/start", "/nightly"} {
		if got := <-heard; got != want {
			t.Errorf("heard %s, want %s", got, want)
		}
	}
}
