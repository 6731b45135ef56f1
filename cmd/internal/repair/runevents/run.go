package runevents

import (
	"context"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/session"
	"reprise.dev/reprise/schema/bilingual"
)

// Run does what is left of a repair, and prints each step.
func Run(ctx context.Context, a *app.App, options session.Options) error {
	r := &repairing{Session: &session.Session{App: a, Options: options}}
	if err := r.Scope.Parse(&r.Request.Scope, a.Times()); err != nil {
		return err
	}
	if err := r.checkFlags(r.Scope); err != nil {
		return err
	}
	return r.RunAndReport(ctx, r.run, &r.Report)
}

// repairing is one run of a repair of archived events.
type repairing struct {
	*session.Session

	began     time.Time // by the database's clock
	events    int64     // in the scope
	isResumed bool      // an earlier run has begun the apply
	history   repair.History
	copyAge   repair.CopyAge
	functions repair.Functions
	uncovered []record.UnrecordedKind // counts the plan's effects of which the ledger cannot tell
	facts     Facts
}

// checkFlags refuses a wrong command line before anything is migrated or pulled.
func (r *repairing) checkFlags(scope flags.Scope) error {
	q := r.Request
	hasScope := scope.From != "" || scope.To != "" || scope.Positions != "" || len(q.Scope.Orders) > 0
	switch {
	case r.Finding == "" && !hasScope:
		return exit.AsUsage(bilingual.New("say what to repair: a FILE.toml, --from and --to, --positions, --order, or a finding",
			"diga o que reparar: um ARQUIVO.toml, --from e --to, --positions, --order, ou um achado"))
	case r.Finding != "" && (hasScope || q.Handler != "" || q.Rewrite || len(q.Scope.Types) > 0):
		return exit.AsUsage(bilingual.New("a finding has its own scope and handler: name it, or give those",
			"um achado tem seu próprio escopo e manipulador: informe o achado, ou esses"))
	case (scope.From == "") != (scope.To == ""):
		return message.Refuse(message.HalfWindow(), record.ErrUsage)
	}
	return r.CheckCommonFlags()
}

// run does what is left of the repair. The table says which state it is in, and each state has a step.
func (r *repairing) run(ctx context.Context) error {
	preparation := []func(context.Context) error{
		r.OpenDatabase, r.pullSources, r.findScope, r.seed, r.compareCopy, r.readRecord,
	}
	for _, step := range preparation {
		if err := step(ctx); err != nil {
			return err
		}
	}
	// These steps change the facts, and so lead to another state.
	advancing := map[State]func(context.Context) error{
		Unplanned: r.plan, Planned: r.approve, Unfinished: r.goOn, Sending: r.send,
		AtCanary: r.passCanary,
	}
	final := map[State]func(context.Context) error{
		NothingToDo:    r.endWithoutApply,
		UnseenKinds:    r.stopAtUnseenKinds,
		Incomplete:     r.stopAtFailedEvents,
		DoubtedCode:    r.stopAtDoubtedCode,
		MayRepeat:      func(context.Context) error { return r.Exit() }, // They are named.
		StaleCopy:      r.stopAtStaleCopy,
		Replaced:       r.stopAtNewPlan,
		AwaitsApprover: r.stopForApprover,
		Reversal:       r.stopAtReversal,
		ShownOnly:      r.EndAtPlan,
		AwaitsRunner:   r.stopForRunner,
		Ended:          r.showResult,
	}
	for {
		state := StateOf(r.facts)
		if step, isFinal := final[state]; isFinal {
			return step(ctx)
		}
		if err := advancing[state](ctx); err != nil {
			return err
		}
	}
}
