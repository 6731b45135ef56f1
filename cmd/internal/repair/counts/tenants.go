package counts

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/ledger"
)

// TenantCount says how far one step has come for one tenant.
type TenantCount struct {
	Kind, Tenant string
	// Host is that of its first row, if the URL is looked up.
	Host       string `json:",omitempty"`
	Done, Open int64
	// Failures has the groups that have its effects, with the number of those.
	Failures []TenantFailure `json:"-"`

	example ledger.Effect
	held    []LeftoverEffect
}

// TenantFailure is one tenant's part of a group.
type TenantFailure struct {
	*Leftover
	Rows int64
}

// HostCount is the number of requests that a plan has for one looked-up host.
type HostCount struct {
	provider.Address
	Rows int64
}

type tenantOfKind struct{ kind, tenant string }

const queuedKeysSQL = `
	select chave from efeito_espera_execucoes() run(id), lateral (
		select chave from efeito_espera where execucao_id = run.id and tipo_efeito = any($1) offset 0) waiting`

// readQueued notes the effects that an apply has left in its queue. Only those can be given up before they are tried.
func (c *counter) readQueued(ctx context.Context, events rowstore.Reader) error {
	keys, err := db.Collect(ctx, events.Tx, pgx.RowTo[string], queuedKeysSQL, slices.Collect(maps.Keys(c.byKind)))
	c.isQueued = make(map[string]bool, len(keys))
	for _, key := range keys {
		c.isQueued[key] = true
	}
	return err
}

// noteTenants counts the steps of an event by their tenants, and finds those that wait for a retry. It returns the
// tenant of the first step that has one, and has work.
func (c *counter) noteTenants(ctx context.Context, e *rowstore.Event, states []rowstore.StepState) (first string, err error) {
	for _, state := range states {
		kind := state.Step.Kind
		found := e.Entries[kind]
		isQueued := len(c.isQueued) > 0 && c.isQueued[e.KeyOf(kind)]
		isPutOff := isQueued && state.Outcome == rowstore.Unsent && found.WhyNotSent != ""
		if isPutOff {
			c.addLeftover(e, kind, states, Leaves)
		}
		finder := c.TenantFinder(state.Step)
		if finder == nil || (c.IsOfPlan && !state.Outcome.IsWork()) {
			continue
		}
		effect := ledger.Effect{EventID: e.ID(), Kind: kind, Content: state.Content}
		tenant := found.Tenant
		if tenant == "" {
			tenant, err = finder.Of(ctx, effect)
		}
		if err == nil && c.IsOfPlan {
			first = cmp.Or(first, tenant)
			err = c.countHost(ctx, state.Step, effect)
		}
		if err != nil {
			return "", err
		}
		if tenant == "" || c.IsOfPlan {
			continue
		}
		count := c.tenants[tenantOfKind{kind, tenant}]
		if count == nil {
			count = &TenantCount{Kind: kind, Tenant: tenant}
			c.tenants[tenantOfKind{kind, tenant}] = count
		}
		if state.Outcome.HasHappened() {
			count.Done++
		} else if state.Outcome.IsOpen() {
			count.Open++
			count.example = effect
		}
		isUntried := state.Outcome == rowstore.Unsent || (state.Outcome == rowstore.Waiting && e.IsHeld)
		if isQueued && isUntried && !isPutOff {
			count.held = append(count.held, LeftoverEffect{Key: e.KeyOf(kind), Row: e.Label()})
		}
	}
	return first, nil
}

func (c *counter) countHost(ctx context.Context, step *file.Step, effect ledger.Effect) error {
	if !step.Provider.LooksUpURL() {
		return nil
	}
	address, err := c.TenantFinder(step).AddressOf(ctx, effect)
	count := c.byKind[step.Kind]
	if count.rowsByHost == nil {
		count.rowsByHost = map[provider.Address]int64{}
	}
	count.rowsByHost[address]++
	return err
}

// completeLeftovers parts the groups by their exact causes, and gives each tenant's untried effects to the first group
// that has a failure of that tenant. Tenants, and groups that have some, come worst first.
func (c *counter) completeLeftovers() {
	var groups []*Leftover
	for _, group := range c.tally.Leftovers {
		groups = append(groups, group.byExactCauses()...)
	}
	for _, group := range groups {
		group.Tenants = slices.SortedFunc(maps.Keys(group.byTenant), func(a, b string) int {
			return cmp.Or(cmp.Compare(group.byTenant[b], group.byTenant[a]), cmp.Compare(a, b))
		})
		for _, tenant := range group.Tenants {
			if count := c.tenants[tenantOfKind{group.Kind, tenant}]; count != nil {
				count.Failures = append(count.Failures, TenantFailure{group, group.byTenant[tenant]})
				group.Held = append(group.Held, count.held...)
				count.held = nil
			}
		}
		group.HeldCount = int64(len(group.Held))
	}
	if len(c.tenants) > 0 {
		slices.SortStableFunc(groups, func(a, b *Leftover) int { return cmp.Compare(b.Count+b.HeldCount, a.Count+a.HeldCount) })
	}
	c.tally.Leftovers = groups
}

// ShownTenants is the number of tenants, or of hosts, that a table has at most.
const ShownTenants = 15

func (c *counter) completeTenants(ctx context.Context) error {
	c.tally.Tenants = slices.SortedFunc(maps.Values(c.tenants), func(a, b *TenantCount) int {
		return cmp.Or(cmp.Compare(b.Open, a.Open), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Tenant, b.Tenant))
	})
	for _, count := range c.tally.Tenants[:min(len(c.tally.Tenants), ShownTenants)] {
		if step := c.byKind[count.Kind].Step; step.Provider.LooksUpURL() && count.Open > 0 {
			address, err := c.TenantFinder(step).AddressOf(ctx, count.example)
			if err != nil {
				return err
			}
			count.Host = address.Host
		}
	}
	for _, count := range c.tally.Steps {
		for address, rows := range count.rowsByHost {
			count.Hosts = append(count.Hosts, HostCount{address, rows})
		}
		// The refused ones come first, so that no cut hides them.
		slices.SortFunc(count.Hosts, func(a, b HostCount) int {
			return cmp.Or(cmp.Compare(b.Refusal, a.Refusal), cmp.Compare(b.Rows, a.Rows), cmp.Compare(a.Host, b.Host))
		})
	}
	return nil
}
