package config

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/teamcode/jq"
)

// usesRecipient does not match .recipient, which is null and would send a request without its address. The word
// is enough, even in a comment, because the syntax tree would refuse configurations that work.
var usesRecipient = lazy.Regexp(`(^|[^.\w])recipient\b`)

// dottedName finds the same slip for any looked-up value, or returns "".
func dottedName(program string) string {
	for _, path := range jq.OutlineOf(program).Paths {
		for _, name := range strings.Fields("recipient original_key original_answer original_receipt after_key after_answer after_receipt") {
			if path.IsOfInput(name) {
				return name
			}
		}
	}
	return ""
}

func (c *Config) validateRecipients(p *problems) {
	for _, kind := range slices.Sorted(maps.Keys(c.Effects)) {
		e, where := c.Effects[kind], "effects."+kind+".recipient"
		contract, known := c.Providers[e.Provider]
		looksUp := contract.LookedUpColumns() != nil
		if e.Recipient == "" {
			p.say(looksUp, `%s: a query must find the row with the URL or the key, as in "select url, secret from endpoints where id = @endpoint"`,
				`%s: uma consulta deve encontrar a linha com a URL ou a chave, como em "select url, secret from endpoints where id = @endpoint"`, where)
			continue
		}
		_, err := recipient.Parse(e.Recipient)
		p.at(where, err)
		p.say(dottedName(contract.Request) == recipient.Member,
			"providers.%s.request: write recipient without a dot before it, as in recipient.email",
			"providers.%s.request: escreva recipient sem ponto antes, como em recipient.email", e.Provider)
		p.say(known && !looksUp && !usesRecipient().MatchString(contract.Request),
			"%s: providers.%s.request does not use the row, as in {to: recipient.email}",
			"%s: providers.%s.request não usa a linha, como em {to: recipient.email}", where, e.Provider)
	}
}

// CheckRecipients reports the queries for recipients that the database refuses to this role, or that write.
func (c *Config) CheckRecipients(ctx context.Context, pool *pgxpool.Pool) error {
	var bad problems
	for _, kind := range slices.Sorted(maps.Keys(c.Effects)) {
		if e := c.Effects[kind]; e.Recipient != "" && e.Mode == record.ModeApply {
			query, err := recipient.Parse(e.Recipient)
			if err == nil {
				err = query.Check(ctx, pool)
			}
			bad.at("effects."+kind+".recipient", err)
		}
	}
	return errors.Join(bad...)
}

// NeedsReceipt reports whether the request of another effect may read the answer to one of this kind.
func (c *Config) NeedsReceipt(kind string) bool {
	kind = c.StoredName("effects", kind)
	for other, rule := range c.Rules() {
		reads := func(of string) bool {
			contract := c.Providers[rule.Provider]
			return contract.Reads(of+"_receipt") || contract.Reads(of+"_answer")
		}
		if _, step, _ := strings.Cut(kind, "."); rule.IsStep && reads(step) {
			return true
		}
		if rule.After == kind && reads("after") ||
			slices.Contains(c.Effects[kind].corrections(), other) && reads("original") {
			return true
		}
	}
	return false
}

// GoesBy reports whether a member of a content says whom the effect is for. Such a number is no amount.
func (e Effect) GoesBy(member string) bool {
	query, _ := recipient.Parse(e.Recipient) // Without a query it has no parameters.
	return member == e.Tenant || query.HasParameter(member)
}
