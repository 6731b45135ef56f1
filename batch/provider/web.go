package provider

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net/http"
	"net/http/httptrace"
	"slices"
	"sync/atomic"
	"syscall"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

// web is the transport over HTTP.
type web struct {
	*Config
	limits *limits
	// client calls the hosts that the configuration names, and ofCustomers any other.
	client, ofCustomers *http.Transport
	access              *access
	reader              *reader // nil: the contract's signs decide
	// readerOfParts is nil unless "like" gives a program that finds a partial success.
	readerOfParts *reader
}

func newWeb(l *limits) (*web, []error) {
	dialer := l.newDialer()
	w := &web{Config: l.Config, limits: l, client: newTransport(l.Concurrency, dialer)}
	w.ofCustomers = newTransport(l.Concurrency, dialer.forCustomers())
	if _, answered, _ := w.programs(""); answered != nil { // [Config.Problems] reports errors
		w.reader = &reader{program: answered}
	}
	var err error
	w.access, err = w.newAccess(w.client)
	problems := []error{err, dialer.check()}
	if w.like.Answer != "" {
		program, err := jq.Compile("like", w.like.Answer)
		w.readerOfParts = &reader{program: program, seesRequest: true}
		problems = append(problems, err)
	}
	return w, problems
}

func (w *web) close() {
	w.client.CloseIdleConnections()
	w.ofCustomers.CloseIdleConnections()
}

// headerOf returns all headers of a request, and a mask for their secrets. ofRow are those that it has looked up.
func (w *web) headerOf(ctx context.Context, r request, key string, ofRow []string) (
	header http.Header, mask secret.Mask, err error,
) {
	ofRow = slices.Concat(ofRow, r.signingKeys, r.header.Values(w.secretHeader()))
	if password, hasPassword := r.url.User.Password(); hasPassword {
		login := base64.StdEncoding.EncodeToString([]byte(r.url.User.Username() + ":" + password))
		r.header.Set(authorization, cmp.Or(r.header.Get(authorization), "Basic "+login))
		ofRow = append(ofRow, password, login)
	}
	if w.isOfCustomer(r) {
		header, mask = w.access.headers.fixed.Clone(), secret.NewMask(ofRow...)
	} else if header, mask, err = w.access.header(ctx, ofRow...); err != nil {
		return nil, mask, err
	}
	maps.Copy(header, r.header)
	header.Set(w.KeyHeader, key)
	return header, mask, w.access.sign(header, key, r)
}

func (w *web) isOfCustomer(r request) bool { return r.lookedUpHost != "" && !w.isNamed(r.url) }

func (w *web) send(ctx context.Context, a ledger.Attempt, r request) (json.RawMessage, error) {
	ofAll, ofFailures := credentialsOf(a)
	if r.lookedUpHost != "" {
		ofAll = append(ofAll, secretsOfCustomer(r.url)...)
	}
	header, mask, err := w.headerOf(ctx, r, a.Key, ofAll)
	if err != nil {
		return nil, ledger.NotSent(err)
	}
	deadline, _ := ctx.Deadline()
	var used atomic.Pointer[conn]
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(info httptrace.GotConnInfo) {
		c := info.Conn.(*conn)
		if first := used.Load(); first != nil && first.seal() {
			c.refuse() // the transport would send it again
			return
		}
		c.begin()
		c.writeUntil(deadline)
		used.Store(c)
	}, WroteRequest: func(httptrace.WroteRequestInfo) { failpoint.Hit(failpoint.RequestWritten) }})
	request := (&http.Request{
		Method: r.method, URL: r.url, Host: r.url.Host, Header: header,
		Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
	}).WithContext(ctx)
	if len(r.body) > 0 {
		// Without GetBody the transport cannot repeat the request, as it otherwise does for those with an
		// Idempotency-Key.
		request.Body, request.ContentLength = io.NopCloser(bytes.NewReader(r.body)), int64(len(r.body))
	} else {
		header.Del(contentType)
	}

	client := w.client
	if w.isOfCustomer(r) {
		client = w.ofCustomers
	}
	response, err := client.RoundTrip(request)
	if errors.Is(err, errNotPublic) {
		return nil, blamedError{error: ledger.RefusedBy(ReasonNotPublic, nil), blame: ofNobody}
	}
	if err != nil {
		return nil, failure(ctx, used.Load(), w.access.ofFailures.Error(mask.Error(err)))
	}
	defer func() { _ = response.Body.Close() }()
	answer, whole, err := readAtMost(w.longestAnswer(), response.Body)
	got := reply{
		status: response.StatusCode, header: response.Header, body: answer, mask: mask,
		whole: whole, err: err, asked: r.body, hasRowsLogin: r.header.Get(w.secretHeader()) != "",
	}
	got.kept = w.evidenceOf(withoutTokens(withoutTokens(got, w.access.ofFailures), secret.NewMask(ofFailures...)))
	again := everybody
	if tryOf(ctx).Again || a.Number > 1 {
		again = a.Key
	}
	got.waits = w.holdOff(ctx, got, again)
	// The token goes first, because the judgment may wait for the next turn while other calls start.
	firstForToken := w.tokenRejected(got) && w.access.tokens.forget(header.Get(authorization))
	answer, err = w.judge(ctx, got)
	if w.tokenRejected(got) && !mayHaveLeft(err) {
		return nil, onceForToken(err, firstForToken)
	}
	if err == nil {
		err = unproven(a, got)
	}
	if refusal, isRefused := errors.AsType[*ledger.RefusedError](err); isRefused {
		refusal.IsReplayed = got.header.Get(w.like.ReplayHeader) == "true"
	}
	if err != nil {
		return nil, err
	}
	return answer, nil
}

// failure classifies a round trip without an answer.
func failure(ctx context.Context, c *conn, err error) error {
	if c == nil || !c.seal() {
		return ledger.NotSent(err)
	}
	reason := ReasonDropped
	if c.answered() && !cutOff(err) {
		reason = ReasonGarbled
	}
	return &ledger.AmbiguousError{Reason: silence(ctx, reason), Err: err}
}

func cutOff(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET)
}
