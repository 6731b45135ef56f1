package provider

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/batch/teamcode/pages"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// Search is the table look_up. It asks for what a provider has done with an effect's values, as for the texts to one
// number. A key that it lacks is the provider's own.
type Search struct {
	// Request is like that of a read. Found gives {receipt, time} for each item of the answer that may be the effect.
	Request string `toml:"request"`
	Found   string `toml:"found"`

	URL       string                `toml:"url"`
	Like      string                `toml:"like"`
	Secret    secret.Ref            `toml:"secret"`
	Headers   map[string]secret.Ref `toml:"headers"`
	Recipient string                `toml:"recipient"`
}

// HasSearch reports whether the provider has a table look_up.
func (c Config) HasSearch() bool {
	return c.Search.Request+c.Search.Found+c.Search.URL+c.Search.Like+c.Search.Recipient+string(c.Search.Secret) != ""
}

// ofSearch returns the configuration under which the look-ups are made. What the provider's own says of answers is meant
// for its effects.
func (c Config) ofSearch() Config {
	own := Default()
	own.Name = c.Name + ".look_up"
	own.IsRead = true
	own.URL = c.Search.URL
	own.Request = c.Search.Request
	own.Like = cmp.Or(c.Search.Like, c.Like)
	own.OwnKeys = []string{"uncertain_answers", "rate"} // A part of a list can still show that an effect has arrived.
	own.MayLackSecrets = true
	own.Timeout = c.Timeout
	own.Rate = c.Rate
	own.Burst = c.Burst
	own.AllowHTTP = c.AllowHTTP
	own.CA = c.CA
	own.Proxy = c.Proxy
	own.roots = c.roots
	own.Step = c.Step
	own.Kinds = c.Kinds
	own.OfEarlierSteps = c.OfEarlierSteps
	own.Log = c.Log
	own.Clock = c.Clock
	if c.way() == byHTTP {
		own.URL = cmp.Or(own.URL, c.URL)
		own.Secret = c.Secret
		own.Headers = c.Headers
		own.ClientCertificate = c.ClientCertificate
		own.ClientKey = c.ClientKey
	}
	if c.way() == byHTTP && c.Search.Secret == "" {
		own.TokenURL = c.TokenURL
		own.ClientID = c.ClientID
		own.ClientSecret = c.ClientSecret
		own.Scopes = c.Scopes
		own.TokenParams = c.TokenParams
	}
	own.Secret = cmp.Or(c.Search.Secret, own.Secret)
	if c.Search.Headers != nil {
		own.Headers = c.Search.Headers
	}
	return own
}

func (c Config) searchProblems(where string) (problems []error) {
	own := c.ofSearch()
	switch {
	case !c.HasSearch():
		return nil
	case c.Statement != "":
		return []error{bilingual.Errorf("%s: a statement needs none, because it commits with the ledger",
			"%s: um comando SQL não precisa disso, pois é confirmado junto com o ledger", where)}
	case c.Search.Found == "" || c.Search.Request == "":
		return []error{bilingual.Errorf(
			"%s needs both request and found, as in request = '{query: {to: .content.phone}}' and found = '.content.text as "+
				"$text | .body.texts[] | select(.text == $text) | {receipt: .id, time: .created}'",
			"%s precisa de request e de found, como em request = '{query: {to: .content.phone}}' e found = '.content.text as "+
				"$text | .body.texts[] | select(.text == $text) | {receipt: .id, time: .created}'", where)}
	}
	for key, err := range map[string]error{"url": own.checkURL(own.URL), "like": own.checkLike()} {
		if err != nil && (c.Search.URL+c.Search.Like != "" || c.way() != byHTTP) {
			problems = append(problems, fmt.Errorf("%s.%s: %w", where, key, err))
		}
	}
	if _, err := recipient.Parse(c.Search.Recipient); err != nil && c.Search.Recipient != "" {
		problems = append(problems, fmt.Errorf("%s.recipient: %w", where, err))
	}
	_, _, ofRequest := own.programs(where)
	_, ofFound := jq.Compile(where+".found", c.Search.Found)
	return slices.DeleteFunc(append(problems, ofRequest, ofFound), func(err error) bool { return err == nil })
}

type searcher struct {
	*Provider
	// text is that of found.
	text  string
	found *jq.Program
}

func (p *Provider) openSearcher() (err error) {
	if !p.HasSearch() {
		return nil
	}
	own := p.ofSearch()
	own.sharedRate = p.limits.turnstile
	p.searcher = &searcher{text: p.Search.Found}
	p.searcher.found, _ = jq.Compile("look_up.found", p.Search.Found) // [Config.Problems] has checked it.
	p.searcher.Provider, err = New(own)
	return err
}

// ErrDown says that a look-up has met an outage, so that asking again later may help.
var ErrDown = errors.New("the provider is down")

// Listing is the answer to a look-up by values.
type Listing struct {
	searcher *searcher
	kind     string
	asked    request
	answer   pages.Answer
	status   int
}

// List makes the look-up for an attempt, whose context has its credentials.
func (p *Provider) List(ctx context.Context, kind string, about ledger.Attempt) (*Listing, error) {
	s := p.searcher
	w, isOpen := s.transport.(*web)
	if !isOpen {
		return nil, s.LackingSecret()
	}
	listing := &Listing{searcher: s, kind: cmp.Or(p.Kinds[kind], kind)}
	about.Key = p.sentKeyIn(about.Key, about.Context)
	var err error
	listing.asked, err = s.shaper.buildRead(ctx, listing.kind, about)
	if err != nil {
		return nil, s.shaper.withoutCredentials(ctx, kind, about, err)
	}
	if err := s.awaitTurnToRead(ctx); err != nil {
		return nil, bilingual.Errorf("%w", "%w", err).Because(ErrDown)
	}
	_, credentials := credentialsOf(about)
	reading, failure := w.readOnce(ctx, listing.asked,
		append(credentials, listing.asked.header.Values(w.secretHeader())...)...)
	isDown := reading.Status == 0 || reading.Status == http.StatusTooManyRequests ||
		reading.Status >= http.StatusInternalServerError
	switch {
	case failure != nil && isDown:
		return nil, bilingual.Errorf("%w", "%w", failure.error).Because(ErrDown)
	case failure != nil && reading.Status == http.StatusNotFound:
		// The advice for a read names a key that this table lacks.
		return nil, bilingual.New("status 404: check the path of the request", "status 404: confira o path do request")
	case failure != nil:
		return nil, failure.error
	}
	listing.status = reading.Status
	listing.answer = pages.Answer{Headers: reading.Headers, Limit: reading.Limit}
	listing.answer.Body, err = jq.Decode(reading.Body)
	return listing, err
}

// HasNextPage reports whether the answer has only a part of a list that "found" reads.
func (l *Listing) HasNextPage() bool { return pages.Next(l.searcher.text, l.answer) != "" }

// Found returns what that program gives for a content, each item as JSON.
func (l *Listing) Found(ctx context.Context, content json.RawMessage) (items []json.RawMessage, err error) {
	row, err := jq.Decode(content)
	if err != nil {
		return nil, err
	}
	values, err := l.searcher.found.Once(ctx, map[string]any{
		"status": l.status, "headers": l.answer.Headers, "body": l.answer.Body, "content": row,
	})
	for _, value := range values {
		list, isList := value.([]any)
		if !isList && value != nil {
			list = []any{value}
		}
		for _, item := range list {
			encoded, unfit := jq.Encode(item)
			err = cmp.Or(err, unfit)
			items = append(items, encoded)
		}
	}
	return items, err
}

// ItemOf returns the object in the answer that has a receipt, as JSON. It is nil if "found" reads the content, because
// the team has then said itself what tells an effect from others.
func (l *Listing) ItemOf(receipt string) json.RawMessage {
	if jq.OutlineOf(l.searcher.text).HasWord("content") {
		return nil
	}
	body, _ := jq.Encode(l.answer.Body) // It was decoded just now.
	for open := []gjson.Result{gjson.ParseBytes(body)}; len(open) > 0; open = open[1:] {
		hasReceipt := false
		open[0].ForEach(func(_, member gjson.Result) bool {
			if member.Type == gjson.JSON {
				open = append(open, member)
			}
			hasReceipt = hasReceipt || (member.Type != gjson.JSON && member.String() == receipt)
			return true
		})
		if hasReceipt && open[0].IsObject() {
			return json.RawMessage(open[0].Raw)
		}
	}
	return nil
}

// MayAnswer reports whether another attempt's look-up would get the same answer. Headers do not count, because the
// ledger lacks their credentials.
func (l *Listing) MayAnswer(ctx context.Context, other ledger.Attempt) bool {
	other.Key = l.searcher.sentKeyIn(other.Key, other.Context)
	asked, err := l.searcher.shaper.buildRead(ctx, l.kind, other)
	return err != nil || (asked.url.String() == l.asked.url.String() && bytes.Equal(asked.body, l.asked.body))
}
