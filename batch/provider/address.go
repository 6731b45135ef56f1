package provider

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	webhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/schema/bilingual"
)

// The URL and the signing keys of a request may be columns of its recipient's row, as in url = "recipient:url". A
// customer has typed such a URL, so it is not trusted unless allow_hosts names its host.

// These are the stored reasons for which Reprise itself refuses a row.
const (
	ReasonNoURL       = "url-invalida"
	ReasonNoHTTPS     = "url-sem-https"
	ReasonNotPublic   = "url-nao-publica"
	ReasonUnfitToSign = "segredo-invalido"
)

// ReasonsOfAddress has them all.
var ReasonsOfAddress = []string{ReasonNoURL, ReasonNoHTTPS, ReasonNotPublic, ReasonUnfitToSign}

// ofCustomers judges the answers that no list has. A server gives these before the customer's code acts.
var ofCustomers = Terms{
	RefusedStatuses: []int{
		http.StatusUnauthorized, http.StatusForbidden,
		http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusGone,
	},
	NotSentStatuses: []int{http.StatusTooManyRequests},
}

// LooksUpURL reports whether each effect has a URL of its own.
func (c *Config) LooksUpURL() bool { return recipient.ColumnOf(c.URL) != "" }

// IsWeb reports whether the provider gets requests by HTTP.
func (c *Config) IsWeb() bool { return c.URL != "" && c.way() == byHTTP }

// LookedUpColumns returns the columns of the recipient's row that are the URL or a signing key.
func (c *Config) LookedUpColumns() (columns []string) {
	for _, ref := range append([]secret.Ref{secret.Ref(c.URL)}, c.SigningKeys...) {
		if column := recipient.ColumnOf(string(ref)); column != "" {
			columns = append(columns, column)
		}
	}
	return columns
}

// isNamed reports whether allow_hosts has a URL's host, with or without its port.
func (c *Config) isNamed(to *url.URL) bool {
	return slices.ContainsFunc(c.AllowHosts, func(named string) bool {
		return strings.EqualFold(named, to.Hostname()) || strings.EqualFold(named, to.Host)
	})
}

// judgeURL reads a looked-up URL. refusal is empty if a request may go there, as far as the text shows. A name is
// checked once more when it is dialled.
func (c *Config) judgeURL(text string) (to *url.URL, refusal string) {
	to, err := url.Parse(strings.TrimSpace(text))
	if err != nil || to.Hostname() == "" || !slices.Contains([]string{"http", "https"}, to.Scheme) {
		return new(url.URL), ReasonNoURL
	}
	to.Host = strings.ToLower(to.Host)
	switch {
	case c.isNamed(to):
		return to, ""
	case isPlainlyPrivate(to.Hostname()):
		return to, ReasonNotPublic
	case to.Scheme != "https":
		return to, ReasonNoHTTPS
	}
	return to, ""
}

// lookedUp returns a request that has its URL and its row's signing keys. A row that is unfit gives a refusal, and only
// a fault of the configuration gives an error.
func (s *shaper) lookedUp(requestContext json.RawMessage) (r request, err error) {
	r.url = s.to
	if !s.looksUp {
		return r, nil
	}
	row := gjson.GetBytes(requestContext, recipient.Member)
	if !row.IsObject() {
		return r, &jq.AbsentError{Name: recipient.Member}
	}
	cells := row.Map()
	columns := s.LookedUpColumns()
	for _, column := range columns {
		if !cells[column].Exists() {
			return r, bilingual.Errorf("the query recipient selects no column %q, only: %s",
				"a consulta recipient não seleciona a coluna %q, só: %s", column, strings.Join(slices.Sorted(maps.Keys(cells)), ", "))
		}
	}
	if s.LooksUpURL() {
		r.url, r.refusal = s.judgeURL(cells[columns[0]].Str)
		r.lookedUpHost = r.url.Host
		columns = columns[1:]
	}
	// A column is null while a customer has no second key. But no request leaves without any signature.
	isUnfit := false
	for _, column := range columns {
		if key := strings.TrimSpace(cells[column].String()); key != "" {
			_, err := webhooks.NewWebhook(key)
			isUnfit = isUnfit || err != nil
			r.signingKeys = append(r.signingKeys, key)
		}
	}
	lacksKey := len(columns) > 0 && len(columns) == len(s.SigningKeys) && r.signingKeys == nil
	if isUnfit || lacksKey {
		r.refusal = cmp.Or(r.refusal, ReasonUnfitToSign)
	}
	return r, nil
}

// addressProblems refuses the keys that promise what a looked-up URL cannot keep.
func (c Config) addressProblems(where string) (problems []error) {
	say := func(isBad bool, key, english, portuguese string) {
		if isBad {
			problems = append(problems, bilingual.Errorf("%s.%s: "+english, "%s.%s: "+portuguese, where, key))
		}
	}
	isNoHost := func(named string) bool { return named == "" || strings.ContainsAny(named, "/*@ ") }
	say(slices.ContainsFunc(c.AllowHosts, isNoHost), "allow_hosts",
		`write whole names or addresses, as in ["hooks.internal", "10.0.0.5:8080"]`,
		`escreva nomes ou endereços inteiros, como em ["hooks.internal", "10.0.0.5:8080"]`)
	isLookedUp := func(ref secret.Ref) bool { return recipient.ColumnOf(string(ref)) != "" }
	say(isLookedUp(c.Secret) || slices.ContainsFunc(slices.Collect(maps.Values(c.Headers)), isLookedUp), "secret",
		`only url and signing_keys take "recipient:COLUMN". Set a header of each row in request, as in `+
			`{headers: {Authorization: "Bearer \(recipient.token)"}}`,
		`só url e signing_keys aceitam "recipient:COLUNA". Defina em request um cabeçalho de cada linha, como em `+
			`{headers: {Authorization: "Bearer \(recipient.token)"}}`)
	if !c.LooksUpURL() {
		say(len(c.AllowHosts) > 0, "allow_hosts", `it needs url = "recipient:COLUMN"`, `precisa de url = "recipient:COLUNA"`)
		return problems
	}
	hasCredentials := c.Secret != "" || c.TokenURL != "" || c.ClientCertificate != "" || len(c.Headers) > 0
	say(hasCredentials && len(c.AllowHosts) == 0, "url",
		"secret, headers, a token and a certificate go only to the hosts in allow_hosts, which names none. "+
			"Set a header for every customer in request",
		"secret, headers, um token e um certificado só vão para os hosts de allow_hosts, que não indica nenhum. "+
			"Defina em request um cabeçalho para todos os clientes")
	say(c.Like != "", "like", "a contract holds for one provider, and not for a looked-up URL",
		"um contrato vale para um provedor, e não para uma URL consultada")
	say(c.IsRead, "url", "only a step can look its URL up", "só um passo pode consultar a sua URL")
	say(c.HasSearch() && c.Search.URL == "", "look_up", "it needs a url of its own", "precisa de uma url própria")
	return problems
}
