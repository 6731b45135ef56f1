package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/query/compare"
	"reprise.dev/reprise/batch/query/explain"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/store/approval"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/tui"
)

// Service supplies the dashboard with the same functions that the command line uses.
type Service struct {
	*store.Store
	*ledger.Ledger
	App *app.App
	// Recounter is nil outside a dashboard.
	Recounter *Recounter
	// RepairCache may be nil.
	RepairCache *status.RepairCache
}

var _ tui.Data = Service{}

// Identity returns the database and role, or the reason why this program cannot use the database.
func (d Service) Identity(ctx context.Context) (record.Identity, error) {
	var who record.Identity
	if err := schema.Check(ctx, d.App.Pool); err != nil {
		return who, err
	}
	err := d.App.Pool.QueryRow(ctx, `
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

// Status returns the data of "reprise status", and the nights that Overview shows.
func (d Service) Status(ctx context.Context) (status.Status, error) {
	asked := d.App.Config.StatusQuery(time.Time{})
	asked.Nights = text.NightsAtAGlance
	return status.Read(ctx, d.App.Pool, asked)
}

func (d Service) Pause(ctx context.Context, id string) error {
	_, err := d.Store.Pause(ctx, id)
	return err
}

func (d Service) Resume(ctx context.Context, id string, limits *record.Limits) error {
	return d.App.Noted(ctx, func() error {
		_, err := d.Store.Resume(ctx, id, limits)
		return err
	})
}

func (d Service) Cancel(ctx context.Context, id string) error {
	_, err := d.Store.Cancel(ctx, id)
	return err
}

// PreviewOf describes an approval. If reviewers have since outdated the simulation of a finding, it first makes a new
// one, and describes the approval of that.
func (d Service) PreviewOf(ctx context.Context, a record.Approval) (record.ApprovalPreview, error) {
	preview, err := ApprovalPreview(ctx, d.App, d.Store, a)
	if err != nil || !preview.HasNewWork || d.Recounter == nil {
		return preview, err
	}
	d.Recounter.recount(ctx)
	repeat, err := endedRepeatOf(ctx, d.App, a.Simulation)
	if err != nil || repeat == "" {
		return preview, cmp.Or(err, message.Wrap(message.Approving(a.Simulation), record.ErrNewWork))
	}
	a.Simulation = repeat
	a.NewID = ""
	return ApprovalPreview(ctx, d.App, d.Store, a)
}

func (d Service) Decide(ctx context.Context, decision ledger.Decision) (ledger.DecisionRecord, error) {
	var rec ledger.DecisionRecord
	err := d.App.Noted(ctx, func() (err error) {
		rec, err = d.Store.Decide(ctx, d.Ledger, decision)
		return err
	})
	return rec, err
}

func (d Service) Undo(ctx context.Context, id int64, note, origin string) (ledger.DecisionRecord, error) {
	var rec ledger.DecisionRecord
	err := d.App.Noted(ctx, func() (err error) {
		rec, err = d.Ledger.Undo(ctx, id, note, origin)
		return err
	})
	return rec, err
}

func (d Service) AskProviders(ctx context.Context, keys []string) (int64, error) {
	return d.Store.AskProviders(ctx, d.Ledger, keys)
}

// Uncertain returns a page of the review queue. Amounts are the measure of the kind's handler. If the queue has a kind
// without that measure, such as a repair's step, each content has to show its own amount.
func (d Service) Uncertain(ctx context.Context, q ledger.UncertainQuery) ([]ledger.UncertainEffect, error) {
	q.Measure = d.MeasureOf(ctx, q.Kind)
	if q.Sort == ledger.ByAmount && q.Kind == "" {
		counts, err := d.UncertainCounts(ctx, ledger.UncertainQuery{Set: q.Set})
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(counts, func(c ledger.UncertainCount) bool { return d.MeasureOf(ctx, c.Kind) == "" }) {
			q.Measure = ""
		}
	}
	return d.Ledger.Uncertain(ctx, q)
}

// UncertainByKey also finds a refused effect, because the dashboard's queue has those too.
func (d Service) UncertainByKey(ctx context.Context, key string) (ledger.UncertainEffect, bool, error) {
	effect, isFound, err := d.Ledger.UncertainByKey(ctx, key)
	if err != nil || isFound {
		return effect, isFound, err
	}
	return d.RefusedByKey(ctx, key)
}

func (d Service) Thread(ctx context.Context, key string) (query.Thread, error) {
	return d.Store.Thread(ctx, d.Ledger, key)
}

func (d Service) ApproveAs(ctx context.Context, a record.Approval) (record.Replay, error) {
	var r record.Replay
	err := d.App.Noted(ctx, func() (err error) {
		r, err = d.Store.ApproveAs(ctx, a)
		return err
	})
	if errors.Is(err, record.ErrNewWork) {
		_ = d.Recounter.after(nil)
	}
	return r, err
}

// ApproveForPresentCode is "replay approve --again".
func (d Service) ApproveForPresentCode(ctx context.Context, a record.Approval) (apply record.Replay, err error) {
	err = d.App.Noted(ctx, func() (err error) {
		apply, _, err = d.ApproveAgain(ctx,
			approval.Carry{ID: a.Simulation, NewID: a.NewID, Limits: a.Limits, Accepted: a.Accepted})
		return err
	})
	return apply, err
}

func (d Service) Explain(ctx context.Context, order string) (explain.Order, error) {
	return explain.Read(ctx, d.App.Pool, d.Store, order)
}

func (d Service) Compare(ctx context.Context, a, b string, most int) (compare.Report, error) {
	return compare.Read(ctx, d.App.Pool, d.Store.Reader, a, b, most)
}

func (d Service) NextFirings() []record.NextFiring { return d.App.Config.NextFirings(time.Now()) }

func (d Service) RunNow(ctx context.Context, task string) (record.Firing, error) {
	return RunNow(ctx, d.App, d.Store, task)
}

func (d Service) Handlers() []string { return slices.Sorted(maps.Keys(d.App.Config.Handlers())) }

// ApprovalPreview describes the apply that an approval would start, with its sending hours and its first requests.
func ApprovalPreview(ctx context.Context, a *app.App, store *store.Store, approval record.Approval) (
	record.ApprovalPreview, error,
) {
	p, err := store.PreviewOf(ctx, approval)
	if err != nil {
		return p, err
	}
	p.Hours = sendingHours(a, p.Rules)
	return p, buildExamples(ctx, a, &p)
}

// sendingHours lists the providers with sending hours, and those hours; "" if there are none.
func sendingHours(a *app.App, rules map[string]record.Rule) string {
	found := map[string]bool{}
	for _, r := range rules {
		p := a.Config.Providers[r.Provider]
		if r.Mode != record.ModeApply || p.Hours == "" {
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
