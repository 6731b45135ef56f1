package provider

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/sleep"
	"reprise.dev/reprise/schema/bilingual"
)

// A read asks a provider about a row of a repair file. It has no key and no row in the ledger, and may be repeated.

// Reading is a real answer to a read.
type Reading struct {
	Status int
	// Headers has its names in small letters.
	Headers map[string]any
	// Body is JSON, or nil. Any other text is a string in it.
	Body json.RawMessage
	// Digest is the same for equal requests.
	Digest string
	// Limit is the number of items for which the request has asked, or 0.
	Limit int
}

const (
	// A failed read is tried again for readPatience. One that the provider puts off gets longer, because a rate is
	// often counted over ten seconds.
	readPatience       = 3 * time.Second
	putOffReadPatience = 12 * time.Second
	// After mostFailedReads in a row each read gets one try, so that an outage does not cost seconds for every row.
	mostFailedReads = 16
)

// readPace is what the reads of one provider share.
type readPace struct {
	// queue lets one read at a time wait for the rate, so that a step which shares it gets its turns too.
	queue    sync.Mutex
	failures atomic.Int64
}

// readError is a try without a real answer. patience is how long after the first try another one may begin.
type readError struct {
	error
	patience time.Duration
}

// Read asks about a row. An error means that the provider has not said anything about it.
func (p *Provider) Read(ctx context.Context, content json.RawMessage) (Reading, error) {
	w, isOpen := p.transport.(*web)
	if !isOpen {
		return Reading{}, cmp.Or(p.LackingSecret(), errors.ErrUnsupported)
	}
	asked, err := p.shaper.buildRead(ctx, "read", ledger.Attempt{Content: content})
	if err != nil {
		return Reading{}, err
	}
	var began time.Time
	for pause := 200 * time.Millisecond; ; pause *= 2 {
		if hasTurn := began.IsZero() && ctx.Value(turnToRead{p}) != nil; !hasTurn {
			if err := p.awaitTurnToRead(ctx); err != nil {
				return Reading{}, err
			}
		}
		began = cmp.Or(began, time.Now())
		reading, failure := w.readOnce(ctx, asked)
		if failure == nil {
			p.reads.failures.Store(0)
			return reading, nil
		}
		isInOutage := p.reads.failures.Load() >= mostFailedReads
		if time.Since(began) >= failure.patience || isInOutage || !sleep.For(ctx, pause) {
			p.reads.failures.Add(1)
			return Reading{}, failure.error
		}
	}
}

type turnToRead struct{ of *Provider }

// AwaitTurnToRead waits for the rate ahead of a read. The first try of a [Provider.Read] under the returned context
// then leaves at once.
func (p *Provider) AwaitTurnToRead(ctx context.Context) context.Context {
	if ctx.Value(turnToRead{p}) != nil || p.awaitTurnToRead(ctx) != nil {
		return ctx // After an error the read meets the same one.
	}
	return context.WithValue(ctx, turnToRead{p}, true)
}

func (p *Provider) awaitTurnToRead(ctx context.Context) error {
	p.reads.queue.Lock()
	defer p.reads.queue.Unlock()
	if pause := p.limits.holds.endFor(everybody); time.Until(pause) > putOffReadPatience {
		return p.limits.holds.on(everybody)
	} else if time.Now().Before(pause) {
		sleep.For(ctx, time.Until(pause))
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if turn, wait := p.limits.takeTurn(math.MaxInt64); wait > 0 && !sleep.For(ctx, wait) {
		turn.Cancel()
	}
	return ctx.Err()
}

// lostSegment is what a null or an empty text leaves in a path.
var lostSegment = lazy.Regexp(`^/$|//|/null(/|$)`)

// buildRead refuses a request that has lost a value, because its answer would be about all rows, or about none.
func (s *shaper) buildRead(ctx context.Context, kind string, about ledger.Attempt) (request, error) {
	if s.program == nil {
		return request{method: http.MethodGet, url: s.to}, nil
	}
	result, err := s.ask(ctx, kind, about)
	if err != nil {
		return request{}, err
	}
	given, isObject := result.(map[string]any)
	if !isObject {
		return request{}, unexpected("result", result, message.Object())
	}
	members := map[string]any{"method": http.MethodGet}
	maps.Copy(members, given)
	asked, err := s.http(members, about)
	if err != nil {
		return asked, err
	}
	path, _ := members["path"].(string)
	query, _ := members["query"].(map[string]any)
	isLost := func(value any) bool { return value == nil || value == "" }
	contract, _ := findContract(s.Like)
	isPlainGet := asked.method == http.MethodGet && asked.body == nil
	isSearch := asked.method == http.MethodPost && contract.Listed(RouteOf(asked.method, asked.url)) == ""
	switch {
	case lostSegment().MatchString(path) || slices.ContainsFunc(slices.Collect(maps.Values(query)), isLost):
		return asked, bilingual.New(`a value of the path or query is null or empty; skip such rows with "when"`,
			`um valor de path ou query é nulo ou vazio; pule essas linhas com "when"`)
	case !isPlainGet && !isSearch:
		return asked, bilingual.New(
			`a read is repeated, so it must change nothing: make it a GET without a body, or a search with method: "POST"`,
			`uma leitura se repete, e não pode mudar nada: use um GET sem corpo, ou uma busca com method: "POST"`)
	}
	return asked, nil
}

func (w *web) readOnce(ctx context.Context, asked request, credentials ...string) (Reading, *readError) {
	ctx, cancel := context.WithTimeout(ctx, w.Timeout)
	defer cancel()
	header, mask, err := w.access.header(ctx, credentials...)
	if err != nil {
		return Reading{}, &readError{err, readPatience}
	}
	request, err := http.NewRequestWithContext(anyTime(ctx), asked.method, asked.url.String(),
		bytes.NewReader(asked.body))
	if err != nil {
		return Reading{}, &readError{w.access.ofFailures.Error(mask.Error(err)), 0}
	}
	maps.Copy(header, asked.header)
	if len(asked.body) == 0 {
		header.Del(contentType)
	}
	request.Header = header
	unanswered := func(err error) *readError {
		// A try that has timed out has used up the usual patience, and deserves a second one.
		patience := readPatience
		if ctx.Err() != nil {
			patience += w.Timeout
		}
		err = w.access.ofFailures.Error(mask.Error(err))
		return &readError{bilingual.Errorf("no answer: %w", "sem resposta: %w", err), patience}
	}
	response, err := w.client.RoundTrip(request)
	if err != nil {
		return Reading{}, unanswered(err)
	}
	defer func() { _ = response.Body.Close() }()
	body, isWhole, err := readAtMost(w.longestAnswer(), response.Body)
	if err != nil {
		return Reading{}, unanswered(err)
	}
	got := reply{status: response.StatusCode, header: response.Header, body: storable(mask.In(body)), whole: isWhole}
	got.waits = w.holdOff(ctx, got, everybody)
	if w.tokenRejected(got) {
		w.access.tokens.forget(header.Get(authorization))
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %s %v %s", asked.method, asked.url, asked.header, asked.body))
	return Reading{got.status, plainHeaders(got.header), got.body, fmt.Sprintf("%x", sum[:8]), limitOf(asked)}, w.judgeRead(got)
}

var limitName = lazy.Regexp(`(?i)^(limit|per_?page|page_?size|max_?results)$`)

func limitOf(asked request) (limit int) {
	for name, values := range asked.url.Query() {
		if limitName().MatchString(name) {
			limit, _ = strconv.Atoi(values[0]) // Any other text is no limit.
		}
	}
	return limit
}

// judgeRead lets only a real answer pass. A wrong account answers 404 for every row, which is not "nothing to do".
func (w *web) judgeRead(got reply) *readError {
	status := w.meaningOfStatus(got)
	body := w.meaningOfBody(got)
	// A program would take every member of such an answer for null.
	saysNothing := got.succeeded() && (len(got.body) == 0 || got.status == http.StatusAccepted)
	isPlainSuccess := got.succeeded() && !saysNothing && status == meansNothing && body == meansNothing
	switch {
	case !got.whole:
		return &readError{bilingual.Errorf("the answer has more than %d MB", "a resposta tem mais de %d MB",
			maxAnswerOfRepair>>20), 0}
	case got.status == http.StatusOK && gjson.ParseBytes(got.body).Type == gjson.Null:
		return &readError{bilingual.New("status 200: the answer is empty", "status 200: a resposta está vazia"), readPatience}
	case status == meansDoneBefore && body != meansMaybe, isPlainSuccess && (w.judgesBodies() || !saysNo(got)):
		return nil
	case body == meansMaybe:
		return &readError{bilingual.Errorf(
			"the answer is incomplete, because it has one of %q; ask for more in one page, or set uncertain_answers = [] if this page is enough",
			"a resposta está incompleta, pois tem um de %q; peça mais em uma página, ou defina uncertain_answers = [] se esta página basta",
			w.UncertainAnswers), 0}
	}
	words := gjson.ParseBytes(storable(w.access.ofFailures.In(got.body))).String()
	said := fmt.Errorf("status %d: %.200s", got.status, strings.Join(strings.Fields(words), " "))
	withAdvice := bilingual.Errorf("%w; if that is a real answer, add done_statuses = [%d]",
		"%w; se isso é uma resposta válida, acrescente done_statuses = [%d]", said, got.status)
	switch {
	case got.status == http.StatusTooManyRequests || got.waits || body == meansNotSent:
		return &readError{said, putOffReadPatience}
	case saysNothing && status == meansNothing:
		return &readError{withAdvice, readPatience}
	case got.status == http.StatusNotFound && status == meansNothing:
		return &readError{withAdvice, 0}
	case status == meansRefused || body == meansRefused:
		return &readError{said, 0}
	}
	return &readError{said, readPatience}
}
