package send

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/record"
)

// The tenants of a lane take turns. The effects of one that fails, or that is slow while others have work, go into the
// queue, so that the run can read on.

// tenantProvider is a [Provider] that keeps its tenants apart.
type tenantProvider interface {
	NewTenantFinder(pool *pgxpool.Pool, rule record.Rule) *provider.TenantFinder
	AdmitTenant(name string) (leave func(), err error)
	IsSlowTenant(name string) bool
}

// tenantFinderOf returns nil for a kind without tenants.
func (s *Sender) tenantFinderOf(kind string) *provider.TenantFinder {
	finder, isKnown := s.tenantFinders.Load(kind)
	if !isKnown {
		var made *provider.TenantFinder
		if p, hasTenants := s.Providers[s.Rules[kind].Provider].(tenantProvider); hasTenants {
			made = p.NewTenantFinder(s.Pool, s.Rules[kind])
		}
		finder, _ = s.tenantFinders.LoadOrStore(kind, made)
	}
	return finder.(*provider.TenantFinder)
}

// HasTenants reports whether the effects of an apply may have tenants.
func (s *Sender) HasTenants(run *Run) bool {
	hasFinder := func(kind string) bool { return s.tenantFinderOf(kind) != nil }
	return run.Mode == record.Apply && slices.ContainsFunc(run.allKindNames(), hasFinder)
}

// findTenants gives each unsent effect its tenant.
func (s *Sender) findTenants(ctx context.Context, plan *roundPlan) (err error) {
	if !s.HasTenants(plan.work.Run) {
		return nil
	}
	for i := range plan.work.tasks {
		task := &plan.work.tasks[i]
		if task.outcome.isConcluded() || task.tenant != "" {
			continue
		}
		effect := task.effect
		if task.correction != nil && task.correction.Told != nil {
			effect.Content = task.correction.Told // A retraction has no content of its own.
		}
		task.tenant, err = s.tenantFinderOf(effect.Kind).Of(ctx, effect)
		if err != nil {
			return fmt.Errorf("tenant of %s: %w", effect.Key(), err)
		}
	}
	return nil
}

// tenantPoll is how soon a lane notices a place that another partition has given back.
const tenantPoll = 10 * time.Millisecond

// awaitTenant chooses the tenant of the next call. If each has its share in flight, it waits a little and chooses none.
func (d *callDispatcher) awaitTenant(start *callStart) bool {
	if d.admitTenant(start) {
		return true
	}
	select {
	case <-start.lane.wakes:
	case <-time.After(tenantPoll):
	}
	return false
}

func (d *callDispatcher) admitTenant(start *callStart) (isAdmitted bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	lane := start.lane
	keeper, keepsTenants := start.provider.(tenantProvider)
	for range len(lane.turns) {
		start.tasks = lane.nextTurn()
		if start.tasks == nil {
			continue
		}
		if start.tasks.tenant == "" || !keepsTenants {
			return true
		}
		leave, err := keeper.AdmitTenant(start.tasks.tenant)
		if err == nil {
			start.leaveTenant = func() {
				leave()
				lane.wake()
			}
			return true
		}
		if closed, isClosed := errors.AsType[*record.ClosedError](err); isClosed {
			lane.putAside(start.tasks, closed)
		}
	}
	return false
}

// waitsForSlowTenants reports whether the lane has room that only its slow tenants keep it from using. The caller holds
// the lock.
func (d *callDispatcher) waitsForSlowTenants(lane *providerLane) bool {
	keeper, keepsTenants := d.Providers[lane.name].(tenantProvider)
	if !keepsTenants || lane.inFlight+lane.ready == 0 {
		return false
	}
	for tenant := range lane.inFlightOf {
		if !keeper.IsSlowTenant(tenant) {
			return false
		}
	}
	hasQuickWork := func(tasks *tenantTasks) bool { return tasks.Len() > 0 && !keeper.IsSlowTenant(tasks.tenant) }
	return d.work.hasEnded() || !slices.ContainsFunc(lane.turns, hasQuickWork)
}

// yieldToQuickTenants ends the dispatch if it waits only for slow tenants, and the others may have more to send. Only
// the effects of the slow ones go into the queue.
func (d *callDispatcher) yieldToQuickTenants(ctx context.Context) bool {
	work := d.work
	isHeldUp := func() (isHeld, hasCalled bool) {
		for _, lane := range d.lanes {
			waits := d.waitsForSlowTenants(lane)
			if !waits && lane.inFlight+lane.ready > 0 {
				return false, false
			}
			isHeld = isHeld || waits
			hasCalled = hasCalled || lane.ended > 0
		}
		return isHeld, hasCalled
	}
	d.mu.Lock()
	isHeld, hasCalled := isHeldUp()
	mayHaveMore := work.isTimeUp() || (work.isResumed() && hasCalled)
	d.mu.Unlock()
	if !isHeld || work.isStopped() || (!mayHaveMore && !d.hasUnread(ctx)) {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if isHeld, _ := isHeldUp(); !isHeld || !d.yield() {
		return false
	}
	work.waitsForSlowTenants = true
	for name, lane := range d.lanes {
		for _, tasks := range lane.turns {
			keeper, keepsTenants := d.Providers[name].(tenantProvider)
			if keepsTenants && keeper.IsSlowTenant(tasks.tenant) {
				lane.putAside(tasks, &record.ClosedError{Until: time.Now()})
			}
		}
	}
	return true
}

// hasUnread asks the database at most once in each paceInterval.
func (d *callDispatcher) hasUnread(ctx context.Context) bool {
	if time.Since(d.askedAt) < paceInterval {
		return false
	}
	d.askedAt = time.Now()
	return d.work.Queue.Unread(ctx)
}
