package runevents

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/needs"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// A plan has this many rows, and requests of each kind. Without --verbose it prints one of those requests.
const planExamples = 3

// readRecord finds out what earlier runs have left. An unfinished apply whose plan no longer holds stays as it is,
// until somebody agrees to the plan that replaces it.
func (r *repairing) readRecord(ctx context.Context) (err error) {
	r.facts = Facts{SaysYes: r.Yes, IsAsked: r.IsAsked(), MaySend: r.Role.Sends}
	if r.history, err = repair.Read(ctx, r.Pool, r.Name); err != nil {
		return err
	}
	r.Report.Record = r.history.Record
	statements := map[string]string{}
	for kind, rule := range r.Config.Rules() {
		if r.isStatement(rule.Provider) {
			statements[kind] = r.Config.Providers[rule.Provider].Statement
		}
	}
	if r.functions, err = repair.ReadFunctions(ctx, r.Pool, statements); err != nil {
		return err
	}
	var apply *record.Replay
	unfinished := r.history.Unfinished
	if len(unfinished) > 0 && unfinished[len(unfinished)-1].ID == r.history.Last.ID {
		apply = r.history.Last
	}
	isOutdated, err := r.tellIfOutdated(ctx, cmp.Or(apply, r.history.Simulation), apply)
	if !isOutdated {
		r.setApply(apply)
	} else if apply != nil {
		r.Out.Way(bilingual.Text{
			"That apply stays in force until somebody agrees to the new plan. To end it now:",
			"Essa aplicação continua valendo até que alguém aceite o novo plano. Para encerrá-la agora:",
		}, "reprise replay cancel "+apply.ID)
	}
	return err
}

func (r *repairing) setApply(apply *record.Replay) { r.facts.Apply, r.Report.Apply = apply, apply }

// tellIfOutdated says why the plan of an earlier replay no longer holds. apply is that replay again, if it is an apply.
func (r *repairing) tellIfOutdated(ctx context.Context, earlier, apply *record.Replay) (isOutdated bool, err error) {
	if earlier == nil {
		return false, nil
	}
	hasUnplanned, err := r.hasUnplannedEvents(ctx, apply)
	if err != nil {
		return false, err
	}
	decided, err := repair.DecidedSince(ctx, r.Pool, *earlier)
	if err != nil {
		return false, err
	}
	// The failure of an edited row stays with its apply, so such a canary would never become a good one.
	hasFailedCanary := apply != nil && r.Canary > 0 && repair.IsAtCanary(*apply) &&
		session.FailedEvents(*apply) > 0
	warnedOfRows := func(entry repair.Entry) bool { return entry.Apply == earlier.ID && entry.HadOutdatedRows }
	switch moved := r.Opened.Differences(*earlier); {
	case len(moved) > 0:
		r.Out.Line(bilingual.Text{"The configuration has changed since %s:", "A configuração mudou desde %s:"}, earlier.ID)
		r.Out.Differences(bilingual.Text{}, moved)
	case r.history.HasOtherFunctions(cmp.Or(earlier.Simulation, earlier.ID), r.functions):
		r.Out.Line(bilingual.Text{
			"A function that a statement calls has changed since the plan of %s.",
			"Uma função que um comando chama mudou desde o plano de %s.",
		}, earlier.ID)
	case earlier.State == record.Partial && earlier.Summary != nil && earlier.Summary.AllEffects().Held > 0:
		r.Out.Line(bilingual.Text{
			"The handler now gives other effects than the plan of %s showed.",
			"O manipulador agora dá outros efeitos que os do plano de %s.",
		}, earlier.ID)
	case apply != nil && r.copyAge.Outdated.Count > 0 && !slices.ContainsFunc(r.history.Record, warnedOfRows):
		r.Out.Line(bilingual.Text{
			"Rows have changed since the plan of %s.", "Linhas mudaram desde o plano de %s.",
		}, earlier.ID)
	case hasFailedCanary && decided.HasOverride:
		r.Out.Line(bilingual.Text{
			"Rows were overridden since the canary of %s.", "Linhas ganharam exceções desde o canário de %s.",
		}, earlier.ID)
	case hasUnplanned:
		r.Out.Line(bilingual.Text{
			"The scope has gained events since the plan of %s.", "O escopo ganhou eventos desde o plano de %s.",
		}, earlier.ID)
	default:
		return false, nil
	}
	return true, nil
}

// cancelReplaced cancels the unfinished applies of other plans than the one that is carried out now.
func (r *repairing) cancelReplaced(ctx context.Context, plan record.Replay) error {
	for _, apply := range r.history.Unfinished {
		if apply.Simulation == plan.ID {
			continue
		}
		err := db.LongTx(ctx, r.Pool, func(tx pgx.Tx) error {
			return repair.KeepDropped(ctx, tx, apply, plan, r.history.LeftOut)
		})
		if err == nil {
			err = r.Cancel(ctx, apply.ID)
		}
		switch {
		case errors.Is(err, record.ErrState): // It has ended by itself meanwhile.
		case err != nil:
			return err
		default:
			r.Out.Line(bilingual.Text{"%s is cancelled; what it did stays", "%s foi cancelado; o que ele fez permanece"}, apply.ID)
		}
	}
	return nil
}

// plan simulates, shows the plan, and records that.
func (r *repairing) plan(ctx context.Context) error {
	simulation, err := r.simulate(ctx, r.history)
	if err != nil {
		return err
	}
	plan, err := r.showPlan(ctx, simulation)
	if err != nil {
		return err
	}
	if r.facts.Plan, err = r.judgePlan(ctx, plan); err != nil {
		return err
	}
	return db.InTx(ctx, r.Pool, func(tx pgx.Tx) error {
		return r.NoteShown(ctx, tx, simulation.ID, r.copyAge, r.functions)
	})
}

// endWithoutApply proves a scope whose plan is empty.
func (r *repairing) endWithoutApply(ctx context.Context) error {
	simulation := r.Report.Plan.Simulation
	if r.Finding == "" && r.history.Last == nil && r.wantsNothing(simulation) && !r.copyAge.LacksEffects() {
		return r.refuseEmptyPlan(simulation)
	}
	if r.facts.SaysYes {
		if err := r.cancelReplaced(ctx, simulation); err != nil {
			return err
		}
	} else if len(r.history.Unfinished) > 0 {
		apply := r.history.Unfinished[0]
		r.Need(needs.Unfinished, 0, "reprise replay cancel "+apply.ID, bilingual.Text{
			"%s is unfinished, and has another plan. If nobody goes on with it, cancel it.",
			"%s está inacabado, e tem outro plano. Se ninguém vai continuá-lo, cancele.",
		}, apply.ID)
	}
	r.Report.Outcome = "nothing-to-do"
	r.Out.Line(bilingual.Text{"There is nothing to write or send.", "Não há nada a gravar nem a enviar."})
	return r.prove(ctx, simulation)
}

// hasUnplannedEvents reports whether an unfinished apply would take in events whose effects it has to hold.
func (r *repairing) hasUnplannedEvents(ctx context.Context, apply *record.Replay) (bool, error) {
	if apply == nil {
		return false, nil
	}
	plan, err := r.Opened.Replay(ctx, apply.Simulation)
	return err == nil && plan.Summary != nil && r.events > plan.Summary.Events, err
}

// approvalOf returns the approval that this run would give to a simulation.
func (r *repairing) approvalOf(ctx context.Context, simulation record.Replay) (record.Approval, error) {
	approval := record.Approval{
		Simulation: simulation.ID, Limits: &record.Limits{Effects: r.Canary},
		Accepted: r.Accepted, CoveredKinds: r.coveredKinds(simulation.Rules),
	}
	err := db.LongTx(ctx, r.Pool, func(tx pgx.Tx) (err error) {
		approval.LeftOut, err = r.history.LastingExclusion(ctx, tx, simulation)
		return err
	})
	if err != nil {
		return approval, err
	}
	// A warning holds its keys again if its cause has lasted.
	unanswered, err := r.Opened.UnansweredKeys(ctx, simulation.Handler, approval.LeftOut.Orders)
	if err != nil {
		return approval, err
	}
	chosen := slices.DeleteFunc(approval.LeftOut.Orders,
		func(key string) bool { return slices.Contains(unanswered, key) })
	approval.LeftOut.Orders, err = r.withoutReleasedRows(ctx, simulation, chosen)
	return approval, err
}

// showPlan prints what an approval of the simulation would do, with examples.
func (r *repairing) showPlan(ctx context.Context, simulation record.Replay) (plan record.ApprovalPreview, err error) {
	r.Heading(bilingual.Text{"Plan %s", "Plano %s"}, simulation.ID)
	if simulation.State != record.Done && simulation.State != record.Partial {
		return plan, r.EndedEarly(ctx, simulation)
	}
	approval, err := r.approvalOf(ctx, simulation)
	if err != nil {
		return plan, err
	}
	if plan, err = service.ApprovalPreview(ctx, r.App, r.Opened, approval); err != nil {
		return plan, err
	}
	r.Report.Plan = &plan
	r.Out.Planned(plan, bilingual.Text{"canary", "canário"})
	r.Out.Fact(bilingual.Text{"database", "banco"}, sheet.AsIs, r.Database.Name())
	r.showRecord()
	for _, warning := range plan.Warnings {
		r.Out.Fact(bilingual.Text{"warning", "aviso"}, sheet.AsIs, warning)
	}
	if plan.Totals.New+plan.Totals.Changed > 0 {
		rows, err := r.Opened.Diff(ctx, record.DiffQuery{
			Execution: simulation.ID, ChangedOnly: plan.Totals.Changed > 0,
			Limit: planExamples + len(plan.LeftOut.Orders),
		})
		if err != nil {
			return plan, err
		}
		isLeftOut := func(row record.DiffRow) bool { return slices.Contains(plan.LeftOut.Orders, row.OrderID) }
		rows = slices.DeleteFunc(rows, isLeftOut)
		rows = rows[:min(len(rows), planExamples)]
		r.Out.Fact(bilingual.Text{"rows", "linhas"}, bilingual.Text{"%s; all: %s", "%s; todas: %s"}, r.Out.SomeRows(plan.Totals.Shape, rows),
			"reprise replay diff "+simulation.ID)
	}
	if err := r.showRequests(ctx, plan); err != nil {
		return plan, err
	}
	return plan, service.NameFailures(ctx, r.App, simulation)
}

// showRecord prints the earlier approvals of the repair.
func (r *repairing) showRecord() {
	for _, entry := range r.history.Record {
		if entry.Apply == "" {
			continue
		}
		r.Out.Fact(bilingual.Text{"earlier", "antes"}, bilingual.Text{
			"%s was shown to %s at %s, and %s agreed", "%s foi mostrado a %s em %s, e %s concordou",
		}, entry.Plan, entry.ShownTo, entry.ShownAt, entry.AgreedBy)
		if !entry.LeftOut.IsZero() {
			r.Out.Under(bilingual.Text{"without %s", "sem %s"},
				strings.Join(slices.Concat(entry.LeftOut.Orders, entry.LeftOut.Kinds), ", "))
		}
	}
}

// showRequests reports the first requests of each kind, as they would leave. The sheet has printed one of each, so only
// those that cannot be built are printed here.
func (r *repairing) showRequests(ctx context.Context, plan record.ApprovalPreview) error {
	if len(plan.Sends) > 0 && r.Verbose {
		r.Out.Hint(r.Out.S(bilingual.Text{"All requests:", "Todas as chamadas:"}),
			"reprise effects --outcome applied --replay "+plan.Simulation.ID)
	}
	for _, k := range plan.Sends {
		effects, err := r.Opened.Effects(ctx, query.Effects{
			Outcome: "applied", Execution: plan.Simulation.ID, Kind: k.Kind, Limit: planExamples,
		})
		if err != nil {
			return err
		}
		for _, e := range effects {
			if slices.Contains(plan.LeftOut.Orders, e.Order) {
				continue
			}
			event, _, _ := ledger.SplitKey(e.Key)
			if e.Content, err = service.Body(ctx, r.Effects, plan.Rules, e.Key, e.Content); err != nil {
				return err
			}
			result, err := json.Marshal(map[string]any{"effects": []any{
				map[string]any{"kind": k.Kind, "part": ledger.PartOf(e.Key), "content": e.Content},
			}})
			if err != nil {
				return err
			}
			// A provider without a program gets the content.
			request := service.TriedRequest{Effect: e.Key, Request: e.Content}
			if built := service.RequestsOf(ctx, r.App, event, result); len(built) > 0 {
				request = built[0]
			}
			r.Report.Requests = append(r.Report.Requests, request)
			if !r.Verbose && request.Error.IsZero() {
				continue
			}
			if request.Needs == "" {
				request.Print(r.Out)
				continue
			}
			r.Out.Line(bilingual.Text{
				"    %s has the content %s; its request also takes %s, when it is sent",
				"    %s tem o conteúdo %s; a chamada também recebe %s, na hora do envio",
			}, e.Key, string(e.Content), request.Needs)
		}
	}
	return nil
}

// wantsNothing reports whether a handler without state has returned no effect that is ever sent.
func (r *repairing) wantsNothing(simulation record.Replay) bool {
	effects := simulation.Summary.AllEffects()
	effects.Suppressed = 0
	h, err := r.Handler(simulation.Handler)
	return err == nil && h.State() == nil && effects == record.EffectCounters{}
}

// refuseEmptyPlan keeps a query that finds nothing from passing for a repair that is complete.
func (r *repairing) refuseEmptyPlan(simulation record.Replay) error {
	if n := simulation.Summary.AllEffects().Suppressed; n > 0 {
		r.Need(needs.NoEffects, n, "", bilingual.Text{
			`The handler's %s {effect is|effects are} suppressed, so nothing is repaired. Give the kind mode = "apply".`,
			`%s {efeito do manipulador está suprimido|efeitos do manipulador estão suprimidos}, e nada é reparado. ` +
				`Dê ao tipo mode = "apply".`,
		}, n)
	} else {
		r.Need(needs.NoEffects, 0, "", bilingual.Text{
			"The handler returns no effect for these events, so nothing is repaired. Check its query, and the scope.",
			"O manipulador não devolve nenhum efeito para estes eventos, e nada é reparado. Confira a consulta e o escopo.",
		})
	}
	return r.Exit()
}

// withoutReleasedRows ends the exclusion of the rows that an approval leaves out by itself, once a person accepts
// something. Those that still have an open question are left out anew.
func (r *repairing) withoutReleasedRows(ctx context.Context, simulation record.Replay, keys []string) ([]string,
	error,
) {
	if len(keys) == 0 || len(r.Accepted) == 0 {
		return keys, nil
	}
	plain, err := r.Opened.PreviewOf(ctx, record.Approval{Simulation: simulation.ID})
	return slices.DeleteFunc(keys, func(key string) bool { return slices.Contains(plain.LeftOut.Orders, key) }), err
}
