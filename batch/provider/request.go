package provider

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider/mailer"
	"reprise.dev/reprise/batch/provider/statement"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/ledger"
)

// request is the content of one call, without credentials.
type request struct {
	kind string // by its current name
	body []byte // nil: none

	method string
	url    *url.URL
	header http.Header // in addition to the contract's

	// These come from the recipient's row. refusal is the reason for which the request must not leave, or empty.
	lookedUpHost, refusal string
	signingKeys           []string

	mail *mailer.Mail
}

// shaper builds requests for effects, with a program in jq or from their content alone. No program sets the host, the
// key or the contract's credentials.
type shaper struct {
	*Config
	way     way
	program *jq.Program // nil: none
	to      *url.URL
	own     []string // canonical names of the contract's headers
	// looksUp says that the URL or a signing key is a column of the recipient's row.
	looksUp bool

	statement *statement.Statement // nil: none
}

func (c *Config) newShaper(program *jq.Program) *shaper {
	own := append(slices.Clone(ownHeaders), http.CanonicalHeaderKey(c.KeyHeader))
	// A provider without a secret of its own may take that of each row from its recipient. The word is enough, even in
	// a comment, so that no working file is refused.
	namesRecipient := strings.Contains(c.Request, "recipient")
	if hasSecret := c.Secret != "" || c.TokenURL != ""; hasSecret || !namesRecipient {
		own = append(own, authorization, c.secretHeader())
	}
	names := slices.Collect(maps.Keys(c.Headers))
	if len(c.SigningKeys) > 0 {
		names = append(names, webhooks.HeaderWebhookTimestamp, webhooks.HeaderWebhookSignature)
	}
	for _, name := range names {
		own = append(own, http.CanonicalHeaderKey(name))
	}
	to, _ := url.Parse(c.URL) // checked
	sql, _ := statement.Parse(c.Statement, c.OfEarlierSteps...)
	if sql != nil {
		sql.ShowChanges = c.ShowChanges
		sql.Step = c.Step
	}
	return &shaper{c, c.way(), program, to, own, c.LookedUpColumns() != nil, sql}
}

// Check returns an error if no request can be built for an effect. It does not contact the provider, and depends on the
// contract and the effect alone.
func (p *Provider) Check(ctx context.Context, e ledger.Effect) error {
	if p.shaper.verbatim() && p.KeyMaxLength == 0 && validValue(e.EventID) && validValue(e.Part) {
		return nil
	}
	_, err := p.requestOf(ctx, e.Kind, p.attemptAt(e))
	return err
}

// Asked returns the program's result for an effect, or the parameters of the statement, as JSON; nil without either. It
// needs no secret.
func (c Config) Asked(ctx context.Context, e ledger.Effect) (json.RawMessage, error) {
	program, _, err := c.programs("")
	if err != nil {
		return nil, err
	}
	if _, err := url.Parse(c.URL); err != nil {
		return nil, err
	}
	shaper, attempt := c.newShaper(program), c.attemptAt(e)
	result, _, err := shaper.build(ctx, e.Kind, attempt)
	switch {
	case err == nil && shaper.statement != nil:
		return json.Marshal(shaper.statement.Values(attempt))
	case err != nil || program == nil:
		return nil, err
	}
	return jq.Encode(result)
}

func (c *Config) attemptAt(e ledger.Effect) ledger.Attempt {
	return ledger.Attempt{Key: c.sentKeyIn(e.Key(), e.Context), Content: e.Content, Context: e.Context}
}

func (p *Provider) requestOf(ctx context.Context, kind string, a ledger.Attempt) (request, error) {
	_, r, err := p.shaper.build(ctx, kind, a)
	if err != nil && ctx.Err() == nil {
		err = p.shaper.withoutCredentials(ctx, kind, a, err)
		err = message.Refuse(message.NoRequest(kind, message.Of(err)), err)
	}
	return r, err
}

// verbatim reports whether any content is sent as it is.
func (s *shaper) verbatim() bool {
	return s.program == nil && s.way != bySMTP && s.statement == nil && !s.looksUp
}

// build returns the program's result for an effect, and the request made from it.
func (s *shaper) build(ctx context.Context, kind string, a ledger.Attempt) (result any, r request, err error) {
	if err := s.checkKey(a.Key); err != nil {
		return nil, r, err
	}
	kind = cmp.Or(s.Kinds[kind], kind)
	if s.verbatim() {
		return nil, request{kind: kind, method: http.MethodPost, url: s.to, body: a.Content}, nil
	}
	if s.statement != nil {
		return nil, r, s.lacks(a)
	}
	if result, err = s.ask(ctx, kind, a); err != nil {
		return nil, r, err
	}
	switch s.way {
	case byHTTP:
		if r, err = s.http(result, a); err == nil {
			err = s.checkRoute(r)
		}
	case bySMTP:
		r.mail, err = s.mail(result, a.Key)
	default:
		r.body, err = jq.Encode(result)
	}
	r.kind = kind
	return result, r, err
}

// ask runs the program on an effect. Without a program the result is the content.
func (s *shaper) ask(ctx context.Context, kind string, a ledger.Attempt) (any, error) {
	content, err := jq.Decode(a.Content)
	var stored any
	if err == nil && len(a.Context) > 0 {
		stored, err = jq.Decode(a.Context)
	}
	if err != nil {
		return nil, message.Refuse(message.NotJSON(), err)
	}
	if s.program == nil {
		return content, nil
	}
	given, _ := stored.(map[string]any)
	if members, _ := content.(map[string]any); len(s.OfEarlierSteps) > 0 {
		ofSteps := map[string]any{}
		for _, name := range s.OfEarlierSteps {
			ofSteps[name] = members[name]
		}
		maps.Copy(ofSteps, given)
		given = ofSteps
	}
	values, err := s.program.Once(ctx, jq.Given(map[string]any{"kind": kind, "key": a.Key, "content": content}, given))
	if absent, ok := errors.AsType[*jq.AbsentError](err); ok {
		return nil, message.Refuse(s.whyAbsent(absent.Name, given), err)
	}
	if null, ok := errors.AsType[*jq.NullError](err); ok {
		return nil, message.Refuse(message.TakesNull(null.Path), err)
	}
	if err != nil {
		return nil, message.Refuse(message.Failed(message.Excerpt(err.Error())), err)
	}
	if len(values) != 1 {
		return nil, message.NewError(message.NotOne(len(values)))
	}
	return values[0], nil
}
