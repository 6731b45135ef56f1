package query

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query/internal/forecast"
	"reprise.dev/reprise/batch/record"
)

// DescribeSending completes the preview of an approval by its sheet, which says what its apply would write and send. It
// warns of effects that are too old or erased.
func (s *Reader) DescribeSending(ctx context.Context, p *record.ApprovalPreview, withoutKeys []string) (err error) {
	if p.Sheet == nil {
		p.Sheet = &record.ApprovalSheet{}
	}
	request := forecast.Request{
		Simulation: p.Simulation.ID, Rules: p.Rules, SparedKeys: withoutKeys, Held: p.HeldEffects,
	}
	if handler, isKnown := s.handlers[p.Simulation.Handler]; isKnown {
		request.IsOrdered = record.IsOrdered(handler)
		request.Table, err = s.Table(ctx, handler)
		if err != nil {
			return err
		}
	}
	if err := s.describeWriting(ctx, p, request.Table, withoutKeys); err != nil {
		return err
	}
	kinds, err := forecast.Read(ctx, s.pool, request)
	if err != nil {
		return err
	}
	stops, err := s.Stops(ctx)
	if err != nil {
		return err
	}
	for _, kind := range kinds {
		stopsIt := func(stop Stop) bool {
			return stop.Kind == "" || slices.Contains(record.KindNames(p.Rules, kind.ToSend.Kind), stop.Kind)
		}
		kind.ToSend.IsStopped = slices.ContainsFunc(stops, stopsIt)
		if kind.ToSend.Count > 0 {
			p.Sheet.Effects = append(p.Sheet.Effects, kind.ToSend)
		}
		p.Sheet.Held = append(p.Sheet.Held, kind.Held...)
	}
	countSending(p, kinds)
	return nil
}

// describeWriting puts the rows on the sheet. table is nil if the handler has none.
func (s *Reader) describeWriting(ctx context.Context, p *record.ApprovalPreview, table *state.Table,
	withoutKeys []string,
) error {
	if table == nil {
		return nil
	}
	var groups []rowGroup
	err := db.LongTx(ctx, s.pool, func(tx pgx.Tx) (err error) {
		groups, err = readRowGroups(ctx, tx, table, p.Simulation.ID, withoutKeys, true)
		return err
	})
	p.Sheet.Rows = sumUpRows(groups)
	for _, group := range groups {
		if group.HasNewBasis && group.Hindrance == "" {
			p.Sheet.RowsOnNewBasis += group.Rows
		}
	}
	for _, reason := range []record.HoldReason{
		record.HoldOverridden, record.HoldRowless, record.HoldNewer, record.HoldRight,
	} {
		held := record.HeldBack{Reason: reason}
		for _, group := range groups {
			if group.Hindrance == reason {
				held.Count += group.Rows
			}
		}
		p.Sheet.Hold(held)
	}
	return err
}

// countSending brings the preview's counts of effects up to date, and adds the warnings.
func countSending(p *record.ApprovalPreview, kinds []forecast.Kind) {
	var erased int64
	p.Sums = map[string]map[string]*json.Number{}
	for _, kind := range kinds {
		name := kind.ToSend.Kind
		rule := p.Rules[name]
		if rule.Mode != record.ModeApply || p.Effects == nil {
			continue
		}
		erased += kind.HeldFor(record.HoldErased)
		counted := p.Effects[name]
		// Those that wait behind another effect count as in a simulation, because the approval covers them.
		counted.Applied = kind.ToSend.Count + kind.HeldFor(record.HoldBehind)
		counted.Registered += kind.FatesOfUnsent.Settled
		counted.Uncertain += kind.FatesOfUnsent.Uncertain
		p.Effects[name] = counted
		if counted.Applied > 0 {
			p.Sends = append(p.Sends,
				record.KindToSend{Kind: name, Effects: counted.Applied, Oldest: kind.Oldest, Age: kind.Age})
		}
		// A correction's content has the whole right amount, and not what it moves.
		if totals := plainTotals(kind.ToSend.Sums); len(totals) > 0 && !kind.ToSend.IsCorrection {
			p.Sums[name] = totals
		}
		if tooOld := kind.HeldFor(record.HoldTooOld); tooOld > 0 {
			p.Warnings = append(p.Warnings, message.WouldBeTooOld(name, tooOld, rule.MaxAge))
		}
	}
	if erased > 0 {
		p.Drift = append(p.Drift, message.EffectsErased(erased))
	}
}

// plainTotals returns the total of each member at the top of the contents. It is nil for one of several currencies.
func plainTotals(sums money.Sums) map[string]*json.Number {
	totals := map[string]*json.Number{}
	for _, sum := range sums {
		if _, hasOtherCurrency := totals[sum.Member]; hasOtherCurrency || sum.IsUnclear {
			totals[sum.Member] = nil
		} else if !strings.Contains(sum.Member, ".") {
			totals[sum.Member] = &sum.Total
		}
	}
	return totals
}
