package provider

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/schema/bilingual"
)

// The key "like" gives a provider the keys of a known contract. A key that stands beside it wins.

// likeness is the part of a contract that holds for a provider.
type likeness struct {
	Terms
	// fallback has the lists that give the configuration no key.
	fallback Terms
	facts    []contractFact
	// route is empty if the contract does not list that of the provider's requests.
	route Route
}

func (c *Config) hasOwn(key string) bool { return slices.Contains(c.OwnKeys, key) }

// nonDefaultKeys stands in for OwnKeys where a program has built the configuration.
func (c Config) nonDefaultKeys() (keys []string) {
	usual := reflect.ValueOf(Default())
	for field, value := range reflect.ValueOf(c).Fields() {
		key := field.Tag.Get("toml")
		isSet := key != "" && key != "-" && !value.IsZero()
		if isSet && !reflect.DeepEqual(value.Interface(), usual.FieldByIndex(field.Index).Interface()) {
			keys = append(keys, key)
		}
	}
	return keys
}

func inherit[T any](c *Config, key string, field *T, ofContract T) {
	if !c.hasOwn(key) {
		*field = ofContract
	}
}

// WithContract fills in the keys that "like" gives. It may be repeated after the URL or the request has changed.
func (c Config) WithContract() Config {
	if c.Like == "" || c.way() != byHTTP {
		return c
	}
	contract, _ := findContract(c.Like) // [Config.Problems] reports an unknown one.
	if c.OwnKeys == nil {
		c.OwnKeys = c.nonDefaultKeys()
	}
	foreseen := foreseeRoutes(c.URL, c.Request)
	like := likeness{facts: contract.FactsOf(foreseen, c.IsRead)}
	if !c.IsRead {
		like.route = contract.Listed(foreseen)
	}
	isFallback := func(fact contractFact) bool { return fact.IsFallback }
	like.Terms = joinTerms(slices.DeleteFunc(slices.Clone(like.facts), isFallback))
	like.fallback = c.fallbackOf(like.facts)
	if c.Answer != "" || c.AnswerFile != "" {
		like.Answer = ""
	}
	if c.hasOwn("receipt") {
		like.ReceiptHeader = ""
	}
	c.like = like
	keyHeader := cmp.Or(like.KeyHeader, Default().KeyHeader)
	if c.sharedRate == nil {
		inherit(&c, "rate", &c.Rate, like.Rate)
	}
	inherit(&c, "not_sent_statuses", &c.NotSentStatuses, c.withoutOwnStatuses(like.NotSentStatuses))
	inherit(&c, "refused_statuses", &c.RefusedStatuses, c.withoutOwnStatuses(like.RefusedStatuses))
	inherit(&c, "not_sent_answers", &c.NotSentAnswers, signsOf(like.NotSentAnswers))
	inherit(&c, "refused_answers", &c.RefusedAnswers, signsOf(like.RefusedAnswers))
	inherit(&c, "uncertain_answers", &c.UncertainAnswers, signsOf(like.UncertainAnswers))
	inherit(&c, "receipt", &c.Receipt, Sign(like.Receipt))
	inherit(&c, "key_header", &c.KeyHeader, keyHeader)
	inherit(&c, "key_max_length", &c.KeyMaxLength, like.KeyMaxLength)
	// The provider would not look at a key in another header.
	inherit(&c, "deduplicates", &c.Deduplicates, like.DedupWindow > 0 && strings.EqualFold(c.KeyHeader, keyHeader))
	var window time.Duration
	if c.Deduplicates {
		window = like.DedupWindow
	}
	inherit(&c, "dedup_window", &c.DedupWindow, window)
	return c
}

// withoutOwnStatuses leaves out the statuses to which the configuration gives another meaning.
func (c *Config) withoutOwnStatuses(statuses []int) []int {
	return slices.DeleteFunc(slices.Clone(statuses), func(status int) bool {
		isRefusal := c.hasOwn("refused_statuses") && slices.Contains(c.RefusedStatuses, status)
		isForLater := c.hasOwn("not_sent_statuses") && slices.Contains(c.NotSentStatuses, status)
		return isRefusal || isForLater || slices.Contains(c.DoneStatuses, status)
	})
}

func signsOf(texts []string) (signs []Sign) {
	for _, text := range texts {
		signs = append(signs, Sign(text))
	}
	return signs
}

func (c Config) checkLike() error {
	if c.Like == "" || slices.Contains(contractNames(), c.Like) {
		return nil
	}
	return bilingual.Errorf("there is no contract %q, only: %s", "não há contrato %q, só: %s",
		c.Like, strings.Join(contractNames(), ", "))
}

// checkRoute refuses a request for which the inherited keys do not hold, because its retry might act twice.
func (c *Config) checkRoute(r request) error {
	if c.like.route == "" || c.like.route.Covers(RouteOf(r.method, r.url)) {
		return nil
	}
	return bilingual.Errorf(`like = %q holds for %s, and a value has changed this path: write it with "| @uri"`,
		`like = %q vale para %s, e um valor mudou este caminho: escreva-o com "| @uri"`, c.Like, c.like.route)
}

// asHeader returns a bare secret as the contract passes it. One that has its scheme already stays as it is.
func (l likeness) asHeader(secret string) string {
	scheme, _, hasScheme := strings.Cut(strings.ToLower(secret), " ")
	isWhole := hasScheme && slices.Contains([]string{"bearer", "basic"}, scheme)
	switch {
	case l.SecretScheme == "" || isWhole:
		return secret
	case l.SecretScheme != "Basic":
		return l.SecretScheme + " " + secret
	case l.SecretUser != "":
		secret = l.SecretUser + ":" + strings.TrimPrefix(secret, l.SecretUser+":")
	}
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(secret))
}

// IsOnlyAccepted reports whether the outcome of a successful request comes later, as that of a mail does.
func (c Config) IsOnlyAccepted(stored json.RawMessage) bool {
	if len(c.like.AcceptedAnswers) == 0 {
		return false
	}
	answer, _ := c.ReadStored(stored)
	return anySign(signsOf(c.like.AcceptedAnswers), reply{body: answer, whole: true})
}

// Contract is what "like" means for a provider.
type Contract struct {
	// Route is empty if the contract does not list the method and path of the provider's requests.
	Route string `json:",omitempty"`
	// Retries says that a lost answer leads to a retry, unless on_failure says otherwise.
	Retries bool
	// StoresRefusals says that a resend after a refusal needs a new key.
	StoresRefusals bool
	// AnswersKeysInUse says that the provider tells a repeat that the first request still runs, and does not act on it.
	AnswersKeysInUse bool `json:",omitempty"`
	// HasReceipt is also true if the receipt comes in a header.
	HasReceipt bool
	Terms      []Term
}

// Term is one key of a contract, with the address of the document that it comes from.
type Term struct {
	Key, Value, Source string
	// IsOverruled says that the configuration has this key too.
	IsOverruled bool `json:",omitempty"`
}

// Contract is empty for a provider without "like".
func (c Config) Contract() Contract {
	contract := Contract{
		Route: string(c.like.route), Retries: c.Deduplicates && c.like.DedupWindow > 0,
		StoresRefusals: c.like.StoresRefusals, HasReceipt: c.like.ReceiptHeader != "" || c.Receipt != "",
	}
	contract.AnswersKeysInUse = contract.Retries && len(c.like.KeysInUse) > 0
	for _, fact := range c.like.facts {
		for field, value := range reflect.ValueOf(fact.Terms).Fields() {
			written, _ := json.Marshal(value.Interface()) // A term is a number, a text, or a list of those.
			if window, isTime := value.Interface().(time.Duration); isTime {
				written = fmt.Appendf(nil, `"%vh"`, window.Hours())
			}
			if program, isText := value.Interface().(string); isText && field.Name == "Answer" {
				written = fmt.Appendf(nil, "'%s'", strings.Join(strings.Fields(program), " "))
			}
			if key := field.Tag.Get("toml"); !value.IsZero() {
				isOverruled := c.hasOwn(key) || c.hasOwn(key+"_file")
				contract.Terms = append(contract.Terms, Term{key, string(written), fact.Source, isOverruled})
			}
		}
	}
	return contract
}

// AdviceOnContract is nil unless a contract would fit and is not named, or does less than one would expect.
func (c Config) AdviceOnContract() error {
	to, _ := url.Parse(c.URL) // [Config.Problems] reports a faulty one.
	failures := signsOf(slices.Concat(c.like.RefusedAnswers, c.like.UncertainAnswers))
	lost := slices.DeleteFunc(failures, func(sign Sign) bool {
		return slices.Contains(slices.Concat(c.RefusedAnswers, c.UncertainAnswers), sign)
	})
	switch {
	case to == nil || c.way() != byHTTP:
		return nil
	case c.Like == "" && contractOfHost(to.Hostname()) != "":
		return bilingual.Errorf(`Reprise knows how %s answers: add like = %q`,
			`o Reprise sabe como %s responde: acrescente like = %q`, to.Hostname(), contractOfHost(to.Hostname()))
	case c.Like != "" && c.like.route == "" && !c.IsRead:
		return bilingual.Errorf(
			"like = %q does not list this method and path, so it gives no receipt, no refusals and no retry",
			"like = %q não lista este método e caminho, por isso não dá recibo, recusas nem nova tentativa", c.Like)
	case len(lost) > 0 && !c.IsRead:
		return bilingual.Errorf(
			"your own list replaces that of like = %q, so an answer with %q may count as done: add that to your list",
			"a sua lista substitui a de like = %q, e uma resposta com %q pode contar como feita: acrescente isso à lista",
			c.Like, lost)
	}
	return nil
}
