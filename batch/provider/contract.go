package provider

import (
	"cmp"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/clock"
	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/record/slips"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/schema/bilingual"
)

// Config is a provider's contract, as written in the configuration file. It needs one of URL, Command, Transport
// and Statement; [Default] has the rest.
//
// The provider's promises and the reading of its answers affect the result of a replay, so all hosts that work a replay
// must agree on them. Keys with the tag local:"true" may differ between hosts.
type Config struct {
	Name      string        `toml:"-"`
	URL       string        `toml:"url"` // https; http to this machine, or with AllowHTTP; smtp; recipient:COLUMN
	AllowHTTP bool          `toml:"allow_http" local:"true"`
	Timeout   time.Duration `toml:"timeout"` // of one call
	// ActsWithin is how long a request may still take effect after its timeout.
	ActsWithin time.Duration `toml:"acts_within"`
	// Concurrency is the maximum number of concurrent calls.
	Concurrency int     `toml:"concurrency" local:"true"`
	Rate        float64 `toml:"rate" local:"true"` // requests per second; 0: no limit
	// Burst is the number of requests that may come at once. The default is the number for a fiftieth of a second, so
	// that no second exceeds the rate by more.
	Burst int `toml:"burst" local:"true"`

	// Of a mail server.
	TLS      string     `toml:"tls" local:"true"` // starttls (also ""), tls or none
	User     string     `toml:"user" local:"true"`
	Password secret.Ref `toml:"password" local:"true"`
	From     string     `toml:"from"`
	Auth     string     `toml:"auth" local:"true"` // the mechanism of the login; "": PLAIN where it is offered
	Helo     string     `toml:"helo" local:"true"` // "": this host's name if it has a domain, else that of From

	// The team's code as a process, with its working directory and the names of the variables that it receives.
	Command []string `toml:"command"`
	Folder  string   `toml:"folder" local:"true"`
	Env     []string `toml:"env" local:"true"`

	// The team's code in Go: its name among Transports.
	Transport  string               `toml:"transport"`
	Transports map[string]Transport `toml:"-"`

	// Statement is SQL that carries out an effect in the ledger's own database.
	Statement string `toml:"statement"`

	KeyHeader string                `toml:"key_header"`          // carries the idempotency key
	Headers   map[string]secret.Ref `toml:"headers"`             // sent with every request
	Secret    secret.Ref            `toml:"secret" local:"true"` // value of Authorization

	KeyDigest    bool `toml:"key_digest"`     // the provider gets a digest of the key: see [Config.SentKey]
	KeyMaxLength int  `toml:"key_max_length"` // in bytes; 0: any

	// AllowHosts are the hosts to which a looked-up URL may lead although they are not public, and which get the
	// provider's credentials.
	AllowHosts []string `toml:"allow_hosts" local:"true"`
	// SigningKeys sign each request by the Standard Webhooks specification; two while one is replaced.
	SigningKeys []secret.Ref `toml:"signing_keys" local:"true"`

	// OAuth 2.0 client credentials: the token from this URL becomes the Authorization header, or the login at a mail
	// server.
	TokenURL     string     `toml:"token_url" local:"true"`
	ClientID     secret.Ref `toml:"client_id" local:"true"`
	ClientSecret secret.Ref `toml:"client_secret" local:"true"`
	Scopes       []string   `toml:"scopes" local:"true"`
	// TokenParams are further fields of the request for a token, such as "audience".
	TokenParams map[string]string `toml:"token_params" local:"true"`

	// In PEM: the provider's certificate authority ("": the system's), and this host's client certificate.
	CA                secret.Ref `toml:"ca" local:"true"`
	ClientCertificate secret.Ref `toml:"client_certificate" local:"true"`
	ClientKey         secret.Ref `toml:"client_key" local:"true"`
	// http://host:port; "": no proxy, even if the environment names one
	Proxy secret.Ref `toml:"proxy" local:"true"`

	Deduplicates bool          `toml:"deduplicates"` // a second request with the same key has no effect
	DedupWindow  time.Duration `toml:"dedup_window"` // for this long after the first; 0: 24 hours

	RefusedStatuses []int `toml:"refused_statuses"`  // definite refusals
	NotSentStatuses []int `toml:"not_sent_statuses"` // refused before any processing
	DoneStatuses    []int `toml:"done_statuses"`     // the key had been processed already

	// Meanings of a 2xx answer: refused, not accepted, perhaps delivered; and the required content of a success ("":
	// none). UncertainAnswers hold for every status and for look-ups, and outrank all other lists and Answer.
	RefusedAnswers   []Sign `toml:"refused_answers"`
	NotSentAnswers   []Sign `toml:"not_sent_answers"`
	UncertainAnswers []Sign `toml:"uncertain_answers"`
	Receipt          Sign   `toml:"receipt"`

	// Programs in jq, inline or in a file. Request builds the request for an effect ("": a POST of its content). Answer
	// reads an answer whose status is not listed ("": the signs above decide). A file's text is read into the inline
	// field.
	Request     string `toml:"request"`
	RequestFile string `toml:"request_file" local:"true"`
	Answer      string `toml:"answer"`
	AnswerFile  string `toml:"answer_file" local:"true"`

	LookUpURL      string `toml:"look_up_url"` // with {key}; "": no look-ups
	LookUpFound    []int  `toml:"look_up_found"`
	LookUpNotFound []int  `toml:"look_up_not_found"`
	// required content of an answer with a status of LookUpFound; "": the receipt
	LookUpProof  Sign `toml:"look_up_proof"`
	LookUpDenial Sign `toml:"look_up_denial"` // content that means "key unknown"; "": no content does

	// Search asks about an uncertain effect by its values. It may be added after an outage, so no replay stores it.
	Search Search `toml:"look_up" local:"true" json:"-"`

	Hours string `toml:"hours"` // daily time for calls: "08:00-20:00"; "": always
	Zone  string `toml:"zone"`  // of Hours; "": UTC

	BreakerAfter int           `toml:"breaker_after" local:"true"` // effects in a row whose failure stops calls
	BreakerWait  time.Duration `toml:"breaker_wait" local:"true"`  // before the next attempt

	// Sharers is the minimum number of holders among which concurrent calls are divided, even if fewer are active: if
	// the calls of all but one hang, that one still has its share. Default 2.
	Sharers int `toml:"-"`
	// Clock decides the sending hours: the database's time once it was read. Default: the host's.
	Clock *clock.Clock `toml:"-"`
	Log   *slog.Logger `toml:"-"`

	// Formerly are its earlier names, oldest first.
	Formerly []string `toml:"formerly" local:"true"`
	// Kinds maps stored names of kinds of effect to the current ones, which the request program knows.
	Kinds map[string]string `toml:"-"`
	// OfEarlierSteps are further names that the request or the statement of a repair's step may read, such as
	// "refund_receipt". Their values come from the effect's context, or else from its content.
	OfEarlierSteps []string `toml:"-" json:",omitempty"`
	// ShowChanges gets what a statement has changed for each effect, as JSON: the Table, its first Rows with Before and
	// After, and all tables Written. The transaction may still fail. It is meant for a few effects, because it is slow.
	ShowChanges func(key string, changes json.RawMessage) `toml:"-" json:"-"`
	// Step is nil unless the provider is that of a step in a repair file.
	Step *slips.Step `toml:"-" json:"-"`

	// Like names a known provider, whose contract gives the keys that OwnKeys lacks.
	Like string `toml:"like" json:",omitempty"`
	// OwnKeys are those that the file has. If it is nil, they are those with another value than their default.
	OwnKeys []string `toml:"-" json:"-"`
	// IsRead says that its requests only ask, by [Provider.Read].
	IsRead bool `toml:"-" json:"-"`
	// QuotedPaths are the members of its answer that later steps read, such as "data.id". "" is the whole answer.
	QuotedPaths []string `toml:"-" json:"-"`
	// MayLackSecrets lets a client be opened for a plan alone: see [Provider.LackingSecret].
	MayLackSecrets bool `toml:"-" json:"-"`

	like       likeness
	sharedRate *turnstile // nil: it has a rate of its own

	roots *x509.CertPool // nil: the system's
}

// Default returns the default contract.
func Default() Config {
	return Config{
		Timeout: 10 * time.Second, ActsWithin: 5 * time.Minute, Concurrency: 16, KeyHeader: "Idempotency-Key",
		LookUpFound: []int{http.StatusOK}, LookUpNotFound: []int{http.StatusNotFound},
		BreakerAfter: 10, BreakerWait: 30 * time.Second,
	}
}

// Deduplicator identifies the deduplicating system. It changes with the URL or the code, the key's header and form, and
// the program that builds requests.
func (c Config) Deduplicator() string {
	name := c.URL + "\x00" + http.CanonicalHeaderKey(c.KeyHeader)
	if c.Request != "" {
		name += "\x00" + c.Request
	}
	if c.URL == "" {
		name += fmt.Sprintf("\x00%q%q", c.Command, c.Transport)
	}
	if c.KeyDigest {
		name += "\x00\x00digest"
	}
	sum := sha256.Sum256([]byte(name))
	return hex.EncodeToString(sum[:6])
}

func (c Config) withDefaults() Config {
	d := Default()
	c.Timeout = cmp.Or(c.Timeout, d.Timeout)
	c.Concurrency = cmp.Or(c.Concurrency, d.Concurrency)
	c.Burst = cmp.Or(c.Burst, max(1, int(c.Rate/50)))
	c.KeyHeader = cmp.Or(c.KeyHeader, d.KeyHeader)
	if c.LookUpFound == nil {
		c.LookUpFound = d.LookUpFound
	}
	if c.LookUpNotFound == nil {
		c.LookUpNotFound = d.LookUpNotFound
	}
	if c.LooksUpURL() {
		c.like.fallback = ofCustomers
	}
	c.Sharers = cmp.Or(c.Sharers, 2)
	c.Clock = cmp.Or(c.Clock, new(clock.Clock))
	c.BreakerAfter = cmp.Or(c.BreakerAfter, d.BreakerAfter)
	c.BreakerWait = cmp.Or(c.BreakerWait, d.BreakerWait)
	c.Log = cmp.Or(c.Log, slog.New(slog.DiscardHandler))
	return c
}

// Problems returns all errors of the contract, each with its key. They do not repeat URLs or secrets, because people
// put passwords into both.
func (c Config) Problems(where string) (problems []error) {
	say := func(bad bool, key, english, portuguese string, args ...any) {
		if bad {
			args = append([]any{where, key}, args...)
			problems = append(problems, bilingual.Errorf("%s.%s"+english, "%s.%s"+portuguese, args...))
		}
	}
	at := func(key string, err error) {
		if err != nil {
			problems = append(problems, fmt.Errorf("%s.%s: %w", where, key, err))
		}
	}
	say(c.Timeout < 10*time.Millisecond, "timeout", " = %s: 10ms or more", " = %s: 10ms ou mais", c.Timeout)
	say(c.ActsWithin < 0, "acts_within", " = %s: not negative", " = %s: não pode ser negativo", c.ActsWithin)
	say(c.Concurrency < 1 || c.Concurrency > 4096, "concurrency", " = %d: 1 to 4096", " = %d: de 1 a 4096", c.Concurrency)
	say(c.Rate < 0, "rate",
		" = %v: calls per second, 0 for no limit", " = %v: chamadas por segundo, 0 para não ter limite", c.Rate)
	say(c.KeyMaxLength < 0, "key_max_length", " = %d: not negative", " = %d: não pode ser negativo", c.KeyMaxLength)
	say(c.KeyDigest && c.KeyMaxLength > 0 && c.KeyMaxLength < digestLength, "key_max_length",
		" = %d and key_digest contradict: a digest has %d characters",
		" = %d e key_digest se contradizem: um resumo tem %d caracteres", c.KeyMaxLength, digestLength)
	say(len(c.TokenParams) > 0 && c.TokenURL == "", "token_params", ": it needs token_url", ": precisa de token_url")
	for _, name := range []string{"client_id", "client_secret", "scope"} {
		_, given := c.TokenParams[name]
		say(given, "token_params", ".%s: use the keys client_id, client_secret and scopes",
			".%s: use as chaves client_id, client_secret e scopes", name)
	}
	problems = append(problems, c.transportProblems(where)...)
	at("like", c.checkLike())
	if c.TokenURL != "" {
		at("token_url", c.checkURL(c.TokenURL))
		say(c.Secret != "", "token_url", " and %s.secret contradict: both are the Authorization header",
			" e %s.secret se contradizem: os dois são o cabeçalho Authorization", where)
	}
	say((c.TokenURL != "") != (c.ClientID != "" && c.ClientSecret != ""), "token_url",
		", client_id and client_secret: all three or none", ", client_id e client_secret: os três ou nenhum")
	say((c.ClientCertificate != "") != (c.ClientKey != ""), "client_certificate",
		" and client_key: both or none", " e client_key: os dois ou nenhum")
	if c.LookUpURL != "" {
		say(!strings.Contains(c.LookUpURL, keyPlaceholder), "look_up_url",
			": it must contain %s", ": precisa conter %s", keyPlaceholder)
		at("look_up_url", c.checkURL(strings.ReplaceAll(c.LookUpURL, keyPlaceholder, "k")))
		say(c.LookUpProof == "" && c.Receipt == "", "look_up_proof",
			": name what the answer has if the provider acted, such as "+
				"status=DELIVERED, since many answer %v for keys that they do not know too; \"*\" if the status alone is proof",
			": diga o que a resposta tem quando o provedor agiu, como status=DELIVERED, "+
				"pois muitos respondem %v também a chaves que não conhecem; \"*\" se o status basta como prova",
			c.LookUpFound)
	}
	for _, list := range []struct {
		key   string
		signs []Sign
	}{
		{"refused_answers", c.RefusedAnswers},
		{"not_sent_answers", c.NotSentAnswers},
		{"uncertain_answers", c.UncertainAnswers},
		{"receipt", []Sign{c.Receipt}},
		{"look_up_proof", []Sign{c.LookUpProof}},
		{"look_up_denial", []Sign{c.LookUpDenial}},
	} {
		for _, sign := range list.signs {
			say(sign != "" && !sign.valid(), list.key, " = %q: write path, path=value or path=value|value",
				" = %q: escreva caminho, caminho=valor ou caminho=valor|valor", sign)
			say(sign == anything && list.key != "look_up_proof", list.key,
				" = %q: only look_up_proof can be any answer", " = %q: só look_up_proof pode ser qualquer resposta", sign)
		}
	}
	say(c.DedupWindow < 0, "dedup_window", " = %s: not negative", " = %s: não pode ser negativo", c.DedupWindow)
	say(c.DedupWindow != 0 && !c.Deduplicates, "dedup_window", " = %s and %s.deduplicates = false contradict",
		" = %s e %s.deduplicates = false se contradizem", c.DedupWindow, where)
	_, err := parseHours(c.Hours, c.Zone)
	at("hours", err)
	if _, _, err := c.programs(where); err != nil {
		problems = append(problems, err)
	}
	return slices.Concat(problems, c.statusProblems(where), c.searchProblems(where+".look_up"))
}

// programs compiles the contract's programs; nil for an absent one. Errors name the file or the key.
func (c Config) programs(where string) (request, answer *jq.Program, err error) {
	var errs [2]error
	if c.Request != "" {
		request, errs[0] = jq.CompileRequest(cmp.Or(c.RequestFile, where+".request"), c.Request,
			slices.Concat(givenNames, c.OfEarlierSteps)...)
	}
	if c.Answer != "" {
		answer, errs[1] = jq.Compile(cmp.Or(c.AnswerFile, where+".answer"), c.Answer)
	}
	return request, answer, errors.Join(errs[:]...)
}

// statusProblems reports statuses with two meanings.
func (c Config) statusProblems(where string) (problems []error) {
	lists := []struct {
		key      string
		statuses []int
		success  bool
	}{
		{"refused_statuses", c.RefusedStatuses, false},
		{"not_sent_statuses", c.NotSentStatuses, false},
		{"done_statuses", c.DoneStatuses, false},
		{"look_up_found", c.LookUpFound, true},
		{"look_up_not_found", c.LookUpNotFound, true},
	}
	say := func(english, portuguese string, args ...any) {
		problems = append(problems, bilingual.Errorf(english, portuguese, args...))
	}
	for i, list := range lists {
		for _, status := range list.statuses {
			if status >= 200 && status < 300 && !list.success && !c.IsRead {
				say(
					"%s.%s lists %d, which means that the provider acted",
					"%s.%s inclui %d, que significa que o provedor agiu",
					where, list.key, status,
				)
			}
			for _, other := range lists[:i] {
				if other.success == list.success && slices.Contains(other.statuses, status) {
					say(
						"%s.%s and %s.%s both list %d",
						"%s.%s e %s.%s incluem, os dois, %d",
						where, other.key, where, list.key, status,
					)
				}
			}
		}
	}
	return problems
}

// variableHost matches a URL whose author expects a row to supply the host.
var variableHost = lazy.Regexp(`^(https?://)?([@${]|\\\(|\.content|recipient\b)`)

var errVariableHost = bilingual.New(
	`not an http or https URL. For a URL of each row, select it in the query recipient, and write url = "recipient:COLUMN"`,
	`não é uma URL http ou https. Para uma URL de cada linha, selecione-a na consulta recipient, e escreva url = "recipient:COLUNA"`)

func (c Config) checkURL(text string) error {
	u, err := url.Parse(text)
	isInvalid := err != nil || u.Hostname() == "" || !slices.Contains([]string{"http", "https"}, u.Scheme)
	switch {
	case (isInvalid || u.User != nil) && variableHost().MatchString(text):
		return errVariableHost
	case isInvalid:
		return bilingual.Errorf("not an http or https URL", "não é uma URL http ou https")
	case u.User != nil:
		return bilingual.Errorf("it holds a user name or password; use secret", "tem usuário ou senha; use secret")
	case u.Scheme == "http" && !c.AllowHTTP && !loopback(u.Hostname()):
		return bilingual.Errorf(
			"plain http to another machine; use https, or set allow_http",
			"http sem criptografia para outra máquina; use https, ou defina allow_http",
		)
	}
	return nil
}

func loopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.Unmap().IsLoopback()
}
