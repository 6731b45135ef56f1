package runfile

import (
	"context"
	"encoding/json"
	"slices"
	"sync"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema/bilingual"
)

// approve makes sure that the events are still those that this run has shown, and works their apply.
func (p *listPass) approve(ctx context.Context, simulation record.Replay, leftOut record.Exclusion) error {
	planner := p.run.planner
	if err := planner.NoteVanishedRows(ctx); err != nil {
		return err
	}
	if err := planner.CheckUnchanged(ctx, p.List); err != nil {
		return err
	}
	isGone := func(kind string) bool { return simulation.Rules[kind].Mode != record.ModeApply }
	leftOut.Kinds = slices.DeleteFunc(leftOut.Kinds, isGone)
	if scope := simulation.Scope.Orders; len(scope) > 0 {
		leftOut.Orders = slices.DeleteFunc(leftOut.Orders, func(key string) bool {
			return !slices.Contains(scope, key)
		})
	}
	apply, err := service.Service{Store: p.Session.Opened, App: p.Session.App}.ApproveAs(ctx,
		record.Approval{Simulation: simulation.ID, LeftOut: leftOut, Accepted: p.Session.Answers()})
	if err != nil {
		return err
	}
	if err := p.run.storeAnswers(ctx, p.List, simulation.ID); err != nil {
		return err
	}
	return p.run.workApply(ctx, p.List, apply)
}

// approvePlan sends all that the shown plan has.
func (p *listPass) approvePlan(ctx context.Context) error {
	p.facts.isSent = true
	p.run.hasAgreedToRows = p.run.hasAgreedToRows || (p.List == rowstore.Rows && !p.run.options.Redo)
	if p.run.options.jobs() == 0 {
		p.run.agreedAt[p.List] = p.run.revisedAt(p.List)
	}
	return p.approve(ctx, p.simulation, p.past.leftOut())
}

// askToBegin asks for the first yes of a pass. It does not ask about work that somebody has agreed to in this run.
func (p *listPass) askToBegin(ctx context.Context, question bilingual.Text, args ...any) error {
	if p.isAgreed() || p.hasSaidYes {
		p.hasSaidYes = true
		return nil
	}
	err := p.Session.Confirm(ctx, exit.Refused, question, args...)
	p.hasSaidYes = err == nil
	return err
}

var carryOutQuestion = bilingual.Text{"Carry this out for %s?", "Executar isto para %s?"}

// sendAll sends a plan without a canary. If the plan is no larger than a canary, it prints the answers as it would for
// one.
func (p *listPass) sendAll(ctx context.Context) error {
	err := p.askToBegin(ctx, carryOutQuestion, p.Counted(p.Tally.Work))
	if err != nil {
		return err
	}
	if p.facts.exceedsCanary {
		return p.approvePlan(ctx)
	}
	return p.watchRows(ctx, p.Tally.Candidates(), func() error { return p.approvePlan(ctx) })
}

func (p *listPass) sendRest(ctx context.Context) error {
	p.showEarlierCanary()
	// A person is asked again only after the first canary of a file. A later canary only tests the provider.
	awaitsVerdict := p.hasShownCanary && !p.hasPassedCanary
	if !p.isAgreedWithRows() && !p.isAgreedInEarlierRound() && (!p.hasSaidYes || awaitsVerdict) {
		if err := p.Session.Confirm(ctx, exit.Partial, bilingual.Text{"Go on with the rest?", "Continuar com o resto?"}); err != nil {
			return err
		}
	}
	return p.approvePlan(ctx)
}

// showEarlierCanary repeats the answers to a canary that another run has sent.
func (p *listPass) showEarlierCanary() {
	if !p.hasShownCanary {
		p.PrintCanary(p.canary.Results, p.isAgreedWithRows())
	}
}

func (p *listPass) askForCanary(ctx context.Context, rows int64) error {
	if p.hasPassedCanary {
		return p.askToBegin(ctx, carryOutQuestion, p.Counted(p.Tally.Work))
	}
	return p.askToBegin(ctx, bilingual.Text{"Begin with a canary of %s of the %s?", "Começar com um canário de %s de %s?"},
		rows, p.Counted(p.Tally.Work))
}

func (p *listPass) askAndPlanCanary(ctx context.Context) error {
	if err := p.askForCanary(ctx, int64(p.run.canaryRows())); err != nil {
		return err
	}
	return p.planCanary(ctx)
}

// hasColleaguesCanary reports whether the other role has asked for a canary that this run may approve. One that is
// larger than this run's --canary does not count, so the smaller of two sizes wins.
func (p *listPass) hasColleaguesCanary() bool {
	canary := p.currentCanary()
	return p.isOfColleague(canary) && (!p.facts.wantsCanary || int64(len(canary.Scope.Orders)) <= p.Session.Canary)
}

// approveCanary sends the canary that another role has asked for.
func (p *listPass) approveCanary(ctx context.Context) error {
	canary := *p.currentCanary()
	if err := p.askForCanary(ctx, int64(len(canary.Scope.Orders))); err != nil {
		return err
	}
	return p.watchCanary(ctx, canary)
}

// watchCanary approves the simulation of a canary, and notes how it has gone.
func (p *listPass) watchCanary(ctx context.Context, simulation record.Replay) error {
	err := p.watchRows(ctx, simulation.Scope.Orders, func() error {
		return p.approve(ctx, simulation, record.Exclusion{Kinds: p.past.leftOut().Kinds})
	})
	p.facts.hasGoodCanary = p.canary.IsGood
	p.facts.hasBadCanary = !p.canary.IsGood
	return err
}

// currentCanary returns the canary that an earlier run has simulated, or nil if that does not fit the shown plan.
func (p *listPass) currentCanary() *record.Replay {
	earlier := p.past.waitingCanary(p.simulation)
	isCurrent := p.run.isCurrent(earlier, p.past.canaries, p.run.planner.ChangedAt(p.List))
	if !isCurrent || earlier.Partitions != p.simulation.Partitions {
		return nil
	}
	return earlier
}

// planCanary chooses the canary's rows, and simulates just those. An apply of that simulation takes each row through
// all its steps, which a limit on the number of effects could not promise.
func (p *listPass) planCanary(ctx context.Context) error {
	planner := p.run.planner
	keys, err := p.Tally.ChooseCanary(ctx, p.run.handler, p.run.canaryRows())
	p.facts.isCanaryPlanned = true
	p.facts.isCanaryLeft = len(keys) == 0
	if err != nil || p.facts.isCanaryLeft {
		return err
	}
	var simulation record.Replay
	if earlier := p.currentCanary(); earlier != nil && slices.Equal(earlier.Scope.Orders, keys) {
		simulation = *earlier
	} else {
		scope := p.simulation.Scope
		scope.Orders = keys
		simulation, err = p.simulate(ctx, p.past.canaries, scope)
	}
	if err != nil {
		return err
	}
	p.canarySimulation = simulation
	p.facts.canaryNeedsSecondPerson = p.Session.NeedsSecondPerson(simulation)
	return db.InTx(ctx, p.Session.Pool, func(tx pgx.Tx) error {
		err := repair.NoteShown(ctx, tx, p.run.nameOfCanary(p.List), simulation.ID, repair.CopyAge{}, planner.Functions)
		if err != nil {
			return err
		}
		return planner.NoteFile(ctx, tx, simulation.ID)
	})
}

// watchRows sends some rows, and shows what each step has done for them.
func (p *listPass) watchRows(ctx context.Context, keys []string, send func() error) (err error) {
	var changes sync.Map
	p.run.showChanges(func(key string, changed json.RawMessage) { changes.Store(key, changed) })
	defer p.run.showChanges(nil)
	if err := send(); err != nil {
		return err
	}
	p.canary, err = counts.JudgeCanary(ctx, p.run.planner, p.List, keys)
	for i, result := range p.canary.Results {
		if changed, isKnown := changes.Load(result.Key); isKnown && result.Outcome == rowstore.Done {
			p.canary.Results[i].Changes = changed.(json.RawMessage)
		}
	}
	p.PrintCanary(p.canary.Results, p.isAgreedWithRows() || p.hasPassedCanary || p.isAgreedInEarlierRound())
	p.hasShownCanary = true
	p.findings = append(p.findings, p.run.showStatementFindings()...)
	p.judgeFindings()
	return err
}

// showChanges sets the function that gets what each statement has changed. It takes effect with the next replay,
// because each replay opens the providers anew.
func (r *fileRun) showChanges(show func(key string, changes json.RawMessage)) {
	providers := r.session.Config.Providers
	for name, contract := range providers {
		contract.ShowChanges = show
		providers[name] = contract
	}
}
