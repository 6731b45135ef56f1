package provider

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/provider/recipient"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/teamcode/jq"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
)

// TenantFinder names the tenant of each effect of one kind. That is the member which the kind names, or else the host
// of a looked-up URL, or else the parameters that look a credential up. It is safe for concurrent use.
type TenantFinder struct {
	pool   *pgxpool.Pool
	shaper *shaper
	member string
	query  recipient.Query

	mu sync.Mutex
	// addresses has, by the query's parameters, those that were looked up since addressesAt.
	addresses   map[string]Address
	addressesAt time.Time
	// hasCredential is nil until a row has shown it.
	hasCredential *bool
}

// Address is what may be told of a looked-up URL. Refusal is the stored reason for which no request goes there, or
// empty. Both are empty if the query finds no row.
type Address struct{ Host, Refusal string }

// withoutTenant stands for a value that is null or empty. Those effects are a tenant too.
const withoutTenant = "null"

// NewTenantFinder returns nil if the effects of a kind can have no tenant.
func (c Config) NewTenantFinder(pool *pgxpool.Pool, rule record.Rule) *TenantFinder {
	mayLookUp := c.LookedUpColumns() != nil || slices.ContainsFunc(envelopeMembers, jq.OutlineOf(c.Request).HasWord)
	query, err := recipient.Parse(rule.Recipient)
	query.IsOfStep = rule.IsStep
	// A query that goes by the row itself would make each row a tenant, which says nothing.
	mayDerive := err == nil && mayLookUp && (c.LooksUpURL() || !query.GoesByEvent())
	if c.Statement != "" || (rule.Tenant == "" && !mayDerive) {
		return nil
	}
	program, _, _ := c.programs("") // [Config.Problems] has checked it.
	return &TenantFinder{pool: pool, shaper: c.newShaper(program), member: rule.Tenant, query: query}
}

// Of returns the tenant of an effect, or "" if it has none. The finder may be nil.
func (f *TenantFinder) Of(ctx context.Context, e ledger.Effect) (tenant string, err error) {
	const longestName = 200
	switch {
	case f == nil:
		return "", nil
	case f.member != "":
		tenant = gjson.GetBytes(e.Content, gjson.Escape(f.member)).String()
	case f.shaper.LooksUpURL():
		var address Address
		address, err = f.AddressOf(ctx, e)
		tenant = address.Host
	default:
		if hasCredential, err := f.looksUpCredential(ctx, e); !hasCredential {
			return "", err
		}
		tenant = f.query.Arguments(e.EventID, e.Content)
	}
	return canonical.Shorten(cmp.Or(tenant, withoutTenant), longestName), err
}

// AddressOf looks up where an effect would go today.
func (f *TenantFinder) AddressOf(ctx context.Context, e ledger.Effect) (Address, error) {
	const (
		mostAddresses = 100_000
		keptFor       = 5 * time.Minute
	)
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.addresses) >= mostAddresses || time.Since(f.addressesAt) > keptFor {
		f.addresses = map[string]Address{}
		f.addressesAt = time.Now()
	}
	arguments := f.query.Arguments(e.EventID, e.Content)
	if known, isKnown := f.addresses[arguments]; isKnown {
		return known, nil
	}
	requestContext, err := f.contextOf(ctx, e)
	if requestContext == nil {
		return Address{}, err
	}
	found, _ := f.shaper.lookedUp(requestContext) // Building the request reports a missing column.
	f.addresses[arguments] = Address{Host: found.lookedUpHost, Refusal: found.refusal}
	return f.addresses[arguments], nil
}

// contextOf returns a context with today's row of the recipient, or nil if there is none.
func (f *TenantFinder) contextOf(ctx context.Context, e ledger.Effect) (json.RawMessage, error) {
	row, _, err := f.query.Row(ctx, f.pool, e.EventID, e.Content)
	if row == nil {
		return nil, err
	}
	return json.Marshal(map[string]json.RawMessage{recipient.Member: row})
}

// looksUpCredential goes by the first row that is found. A column that only reaches the path is more often the id of a
// charge than a credential, so it needs the name of one.
func (f *TenantFinder) looksUpCredential(ctx context.Context, e ledger.Effect) (_ bool, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.hasCredential != nil {
		return *f.hasCredential, nil
	}
	e.Context, err = f.contextOf(ctx, e)
	if e.Context == nil {
		return false, err
	}
	isInHeader := f.shaper.looksUp || len(f.shaper.columnsReaching(ctx, e, []string{"headers"})) > 0
	isInURL := slices.ContainsFunc(f.shaper.columnsReaching(ctx, e, envelopeMembers), secretName().MatchString)
	f.hasCredential = new(isInHeader || isInURL)
	return *f.hasCredential, nil
}
