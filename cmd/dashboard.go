package cmd

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/compare"
	"reprise.dev/reprise/batch/explain"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/tui"
	"reprise.dev/reprise/tui/screen/action"
	"reprise.dev/reprise/tui/screen/diff"
	"reprise.dev/reprise/tui/screen/overview"
)

// dashboardData supplies the dashboard with the same functions that the command line uses.
type dashboardData struct {
	*store.Store
	*ledger.Ledger
	app *app
}

var (
	_ action.PartApprover     = dashboardData{}
	_ action.LimitApprover    = dashboardData{}
	_ action.Stopper          = dashboardData{}
	_ overview.ChangeCloser   = dashboardData{}
	_ overview.MemberAccepter = dashboardData{}
	_ overview.ChangeTruster  = dashboardData{}
	_ overview.RowKeeper      = dashboardData{}
	_ action.Overrider        = dashboardData{}
	_ diff.Dated              = dashboardData{}
)

// Identity returns the database and role, or the reason why this program cannot use the database.
func (d dashboardData) Identity(ctx context.Context) (tui.Identity, error) {
	var who tui.Identity
	if err := schema.Check(ctx, d.app.pool); err != nil {
		return who, err
	}
	err := d.app.pool.QueryRow(ctx, `
		select format('%s.%s', current_database(), current_schema()), coalesce(host(inet_server_addr()), 'local'),
			session_user, coalesce((select nome from ambiente), '')`).
		Scan(&who.Database, &who.Server, &who.Role, &who.Environment)
	if err != nil {
		return who, err
	}
	known, _, err := d.Continuity(ctx)
	who.Interrupted = !known
	return who, err
}

// Status returns the data of "reprise status".
func (d dashboardData) Status(ctx context.Context) (status.Status, error) {
	return status.Read(ctx, d.app.pool, d.app.config.StatusQuery(time.Time{}))
}

func (d dashboardData) Pause(ctx context.Context, id string) error {
	_, err := d.Store.Pause(ctx, id)
	return err
}

func (d dashboardData) Resume(ctx context.Context, id string, limits *replay.Limits) error {
	return d.app.noted(ctx, func() error {
		_, err := d.Store.Resume(ctx, id, limits)
		return err
	})
}

func (d dashboardData) Cancel(ctx context.Context, id string) error {
	_, err := d.Store.Cancel(ctx, id)
	return err
}

func (d dashboardData) ApprovePreview(ctx context.Context, id, newID string) (replay.ApprovalPreview, error) {
	return d.PreviewOf(ctx, replay.Approval{Simulation: id, NewID: newID})
}

func (d dashboardData) PreviewOf(ctx context.Context, a replay.Approval) (replay.ApprovalPreview, error) {
	return d.app.approvalPreview(ctx, d.Store, a)
}

func (d dashboardData) Decide(ctx context.Context, decision ledger.Decision) (ledger.DecisionRecord, error) {
	var rec ledger.DecisionRecord
	err := d.app.noted(ctx, func() (err error) {
		rec, err = d.Store.Decide(ctx, d.Ledger, decision)
		return err
	})
	return rec, err
}

func (d dashboardData) Undo(ctx context.Context, id int64, note, origin string) (ledger.DecisionRecord, error) {
	var rec ledger.DecisionRecord
	err := d.app.noted(ctx, func() (err error) {
		rec, err = d.Ledger.Undo(ctx, id, note, origin)
		return err
	})
	return rec, err
}

func (d dashboardData) AskProviders(ctx context.Context, keys []string) (int64, error) {
	return d.Store.AskProviders(ctx, d.Ledger, keys)
}

// Uncertain returns a page of the review queue. Amounts are the measure of the kind's handler.
func (d dashboardData) Uncertain(ctx context.Context, q ledger.UncertainQuery) ([]ledger.UncertainEffect, error) {
	q.Measure = d.MeasureOf(ctx, q.Kind)
	return d.Ledger.Uncertain(ctx, q)
}

func (d dashboardData) Thread(ctx context.Context, key string) (query.Thread, error) {
	return d.Store.Thread(ctx, d.Ledger, key)
}

func (d dashboardData) Approve(ctx context.Context, id, newID string, accepted ...string) (replay.Replay, error) {
	return d.ApproveLimited(ctx, id, newID, nil, accepted...)
}

func (d dashboardData) ApproveLimited(ctx context.Context, id, newID string, limits *replay.Limits, accepted ...string,
) (replay.Replay, error) {
	return d.ApproveAs(ctx, replay.Approval{Simulation: id, NewID: newID, Limits: limits, Accepted: accepted})
}

func (d dashboardData) ApproveAs(ctx context.Context, a replay.Approval) (replay.Replay, error) {
	var r replay.Replay
	err := d.app.noted(ctx, func() (err error) {
		r, err = d.Store.ApproveAs(ctx, a)
		return err
	})
	return r, err
}

func (d dashboardData) Explain(ctx context.Context, order string) (explain.Order, error) {
	return explain.Read(ctx, d.app.pool, d.Store, order)
}

func (d dashboardData) Compare(ctx context.Context, a, b string, most int) (compare.Report, error) {
	return compare.Read(ctx, d.app.pool, d.Store.Reader, a, b, most)
}

func (d dashboardData) NextFirings() []replay.NextFiring { return d.app.config.NextFirings(time.Now()) }

func (d dashboardData) RunNow(ctx context.Context, task string) (replay.Firing, error) {
	return d.app.runNow(ctx, d.Store, task)
}

func (d dashboardData) Handlers() []string { return slices.Sorted(maps.Keys(d.app.config.Handlers())) }

// approvalPreview describes the apply that an approval would start, and its sending hours.
func (a *app) approvalPreview(ctx context.Context, store *store.Store, approval replay.Approval) (
	replay.ApprovalPreview, error,
) {
	p, err := store.PreviewOf(ctx, approval)
	if err == nil {
		p.Hours = a.sendingHours(p.Rules)
	}
	return p, err
}

// sendingHours lists the providers with sending hours, and those hours; "" if there are none.
func (a *app) sendingHours(rules map[string]replay.Rule) string {
	found := map[string]bool{}
	for _, r := range rules {
		p := a.config.Providers[r.Provider]
		if r.Mode != replay.ModeApply || p.Hours == "" {
			continue
		}
		zone := p.Zone
		if zone == "" {
			zone = "UTC"
		}
		found[fmt.Sprintf("%s %s (%s)", p.Hours, zone, r.Provider)] = true
	}
	return strings.Join(slices.Sorted(maps.Keys(found)), ", ")
}
