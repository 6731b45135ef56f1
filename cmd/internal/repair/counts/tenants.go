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
	// queued counts its effects in a queue, and held has those that wait only because it fails.
	queued int64
	held   []heldEffect
}

// heldEffect has not been tried.
type heldEffect struct {
	LeftoverEffect
	of *TenantCount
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

// RefusesAll reports whether a step has had no success, and its plan has no request that could leave. That is more
// likely a slip in the file than a fault of each customer.
func (c *StepCount) RefusesAll() bool {
	mayLeave := func(host HostCount) bool { return host.Refusal == "" }
	return len(c.Hosts) > 0 && c.Outcomes[rowstore.Done] == 0 && !slices.ContainsFunc(c.Hosts, mayLeave)
}

type tenantOfKind struct{ kind, tenant string }

const queuedKeysSQL = `
	select chave from efeito_espera_execucoes() run(id), lateral (
		select chave from efeito_espera where execucao_id = run.id and tipo_efeito = any(@kinds) offset 0) waiting`

// readQueued notes the effects that an apply has left in its queue. Only those can be given up before they are tried.
func (c *counter) readQueued(ctx context.Context, events rowstore.Reader) (err error) {
	c.isQueued, err = c.readKeys(ctx, events, queuedKeysSQL)
	return err
}

// readKeys runs a query that takes the kinds of the counted steps.
func (c *counter) readKeys(ctx context.Context, events rowstore.Reader, sql string) (map[string]bool, error) {
	keys, err := db.Collect(ctx, events.Tx, pgx.RowTo[string], sql,
		pgx.StrictNamedArgs{"kinds": slices.Collect(maps.Keys(c.byKind))})
	isFound := make(map[string]bool, len(keys))
	for _, key := range keys {
		isFound[key] = true
	}
	return isFound, err
}

// noteTenants counts the steps of an event by their tenants, and finds those that wait. blocker is the step of an
// earlier row that holds this one, or empty. For a plan it returns the first tenant that would get a request.
func (c *counter) noteTenants(ctx context.Context, e *rowstore.Event, states []rowstore.StepState, blocker string) (
	first string, err error,
) {
	isHeld := false
	for _, state := range states {
		kind := state.Step.Kind
		found := e.Entries[kind]
		finder := c.TenantFinder(state.Step)
		if (finder == nil && len(c.isQueued) == 0) || (c.IsOfPlan && !state.Outcome.IsWork()) {
			continue
		}
		effect := ledger.Effect{EventID: e.ID(), Kind: kind, Content: state.Content}
		tenant := found.Tenant
		if tenant == "" {
			tenant, err = finder.Of(ctx, effect)
		}
		if err != nil {
			return "", err
		}
		if c.IsOfPlan {
			isRefused, err := c.countHost(ctx, state.Step, effect)
			if err != nil {
				return "", err
			}
			if !isRefused {
				first = cmp.Or(first, tenant)
			}
			continue
		}
		count := c.countTenant(tenant, state, effect)
		held := heldEffect{LeftoverEffect{Key: e.KeyOf(kind), Row: e.Label()}, count}
		// A queue keeps a settled effect until its apply looks again.
		if !c.isQueued[held.Key] || (state.Outcome != rowstore.Unsent && state.Outcome != rowstore.Waiting) {
			continue
		}
		count.queued++
		switch isUnsent := state.Outcome == rowstore.Unsent; {
		case isHeld: // The later steps of a row are given up with the first.
		case isUnsent && found.WhyNotSent != "":
			c.addLeftover(e, kind, states, Leaves)
			isHeld = true
		case blocker != "":
			c.heldBehind[blocker] = append(c.heldBehind[blocker], held)
			isHeld = true
		case isUnsent && tenant != "":
			count.held = append(count.held, held)
			isHeld = true
		}
	}
	return first, nil
}

// countTenant returns a count that no tally has if the step has no tenant.
func (c *counter) countTenant(tenant string, state rowstore.StepState, effect ledger.Effect) *TenantCount {
	name := tenantOfKind{effect.Kind, tenant}
	count := cmp.Or(c.tenants[name], &TenantCount{Kind: effect.Kind, Tenant: tenant})
	if tenant != "" {
		c.tenants[name] = count
	}
	if state.Outcome.HasHappened() {
		count.Done++
	} else if state.Outcome.IsOpen() {
		count.Open++
		count.example = effect
	}
	return count
}

func (c *counter) countHost(ctx context.Context, step *file.Step, effect ledger.Effect) (isRefused bool, err error) {
	if !step.Provider.LooksUpURL() {
		return false, nil
	}
	address, err := c.TenantFinder(step).AddressOf(ctx, effect)
	count := c.byKind[step.Kind]
	if count.rowsByHost == nil {
		count.rowsByHost = map[provider.Address]int64{}
	}
	count.rowsByHost[address]++
	return address.Refusal != "", err
}

// completeLeftovers parts the groups by their exact causes, and gives each the effects that it holds. Those of a
// failing tenant go to the first group that has a failure of it. Tenants, and groups that have some, come worst first.
func (c *counter) completeLeftovers() {
	var groups []*Leftover
	for _, group := range c.tally.Leftovers {
		groups = append(groups, group.byExactCauses()...)
	}
	for _, group := range groups {
		group.Tenants = slices.SortedFunc(maps.Keys(group.byTenant), func(a, b string) int {
			return cmp.Or(cmp.Compare(group.byTenant[b], group.byTenant[a]), cmp.Compare(a, b))
		})
		c.addHeld(group)
	}
	if len(c.tenants) > 0 {
		slices.SortStableFunc(groups, func(a, b *Leftover) int {
			return cmp.Compare(b.Count+b.HeldCount, a.Count+a.HeldCount)
		})
	}
	c.tally.Leftovers = groups
}

func (c *counter) addHeld(group *Leftover) {
	var held []heldEffect
	for _, effect := range group.Effects {
		held = append(held, c.heldBehind[effect.Key]...)
	}
	var queuedOfTenants int64
	for _, tenant := range group.Tenants {
		if count := c.tenants[tenantOfKind{group.Kind, tenant}]; count != nil {
			count.Failures = append(count.Failures, TenantFailure{group, group.byTenant[tenant]})
			held = append(held, count.held...)
			count.held = nil
			queuedOfTenants += count.queued
		}
	}
	var queued int64
	if group.Outcome == rowstore.Unsent {
		queued = group.Count
	}
	group.HasAllWaitingOfTenants = len(group.Tenants) > 0
	for _, effect := range held {
		group.Held = append(group.Held, effect.LeftoverEffect)
		isOfItsTenants := effect.of.Kind == group.Kind && group.byTenant[effect.of.Tenant] > 0
		group.HasAllWaitingOfTenants = group.HasAllWaitingOfTenants && isOfItsTenants
	}
	group.HeldCount = int64(len(held))
	group.HasAllWaitingOfTenants = group.HasAllWaitingOfTenants && queued+group.HeldCount == queuedOfTenants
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
