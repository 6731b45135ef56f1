package repairrun

import (
	"context"
	"errors"
	"io"
	"time"

	"reprise.dev/reprise/batch/importer/mapping"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/seed"
	"reprise.dev/reprise/batch/source"
	"reprise.dev/reprise/batch/verify"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

// Options are what the command line says about a repair.
type Options struct {
	Request     replay.Request
	Scope       flags.Scope
	Finding     string // It names a change, a check or a repair file.
	Sent        []string
	SentZone    string
	Meanings    mapping.Meanings
	Reading     flags.Export
	NothingSent bool
	Yes         bool
	Canary      int64
	Throttle    flags.Throttle
	OfFile      FileOptions

	IsSentComplete bool // a person vouches for the files where they have no message
}

// Run does what is left of a repair, and prints each step.
func Run(ctx context.Context, a *app.App, options Options) error {
	r := &repairing{App: a, Options: options}
	if r.OfFile.areMeant(r.Finding) {
		return r.runFile(ctx, r.OfFile, r.Scope)
	}
	if err := r.Scope.Parse(&r.Request.Scope, a.Times()); err != nil {
		return err
	}
	if err := r.checkFlags(r.Scope); err != nil {
		return err
	}
	return r.runAndReport(ctx, r.run)
}

// repairing is one run of "reprise repair".
type repairing struct {
	*app.App
	Options
	out sheet.Sheet

	began     time.Time // by the database's clock
	name      string    // of the repair; its simulations are named after it
	events    int64     // in the scope
	isResumed bool      // an earlier run has begun the apply
	role      repair.Role
	history   repair.History
	copyAge   repair.CopyAge
	functions repair.Functions
	facts     repair.Facts
	report    repairReport
}

// repairReport is what a repair prints as JSON. It has the parts that the run has reached.
type repairReport struct {
	Outcome  string                  // "planned", "done", "nothing-to-do" or "stopped"
	Sources  []source.Report         `json:",omitempty"`
	Seed     *seed.Report            `json:",omitempty"`
	Plan     *replay.ApprovalPreview `json:",omitempty"`
	Requests []service.TriedRequest  `json:",omitempty"`
	Apply    *replay.Replay          `json:",omitempty"`
	Answers  []repair.Answer         `json:",omitempty"` // to the canary
	Proof    *verify.Report          `json:",omitempty"`
	Warnings []string                `json:",omitempty"` // beside those of the plan
	Record   []repair.Entry          `json:",omitempty"` // of the runs before this one
	Needs    []Need

	*fileReport
}

// runAndReport runs a repair, and ends with what needs a person, or with its JSON.
func (r *repairing) runAndReport(ctx context.Context, run func(context.Context) error) error {
	if err := r.Throttle.Overrule(r.App); err != nil {
		return err
	}
	stdout := r.Stdout
	if r.JSON {
		r.Stdout = io.Discard
	}
	r.out, r.report = r.Sheet(), repairReport{Outcome: "stopped", Needs: []Need{}}
	err := r.end(ctx, run(ctx))
	if _, isTold := errors.AsType[exit.Silent](err); r.JSON && (err == nil || isTold) {
		if err := console.PrintJSON(stdout, r.report); err != nil {
			return err
		}
	}
	return err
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
		return message.Refuse(message.HalfWindow(), replay.ErrUsage)
	}
	return r.checkCommonFlags()
}

func (r *repairing) checkCommonFlags() error {
	switch {
	case r.Canary < 0:
		return message.Refuse(message.BadLimit(r.Canary), replay.ErrUsage)
	case len(r.Sent) == 0 && len(r.Meanings.Sent)+len(r.Meanings.NotSent) > 0:
		return exit.AsUsage(bilingual.New("--sent-if and --not-sent explain the files of --sent: name one",
			"--sent-if e --not-sent explicam os arquivos de --sent: informe um"))
	case len(r.Sent) == 0 && (r.IsSentComplete || r.Reading != flags.Export{}):
		return exit.AsUsage(bilingual.New("flags such as --sent-is-complete, --kind and --dates are about the files of --sent: name one",
			"opções como --sent-is-complete, --kind e --dates tratam dos arquivos de --sent: informe um"))
	}
	return flags.CheckMeanings(r.Meanings, sentIfFlag)
}

// sentIfFlag is the seed's --sent, which in a repair names the files.
const sentIfFlag = "--sent-if"

// run does what is left of the repair. Package repair says which state it is in, and each state has a step.
func (r *repairing) run(ctx context.Context) error {
	preparation := []func(context.Context) error{
		r.openDatabase, r.pullSources, r.findScope, r.seed, r.compareCopy, r.readRecord,
	}
	for _, step := range preparation {
		if err := step(ctx); err != nil {
			return err
		}
	}
	// These steps change the facts, and so lead to another state.
	advancing := map[repair.State]func(context.Context) error{
		repair.Unplanned: r.plan, repair.Planned: r.approve, repair.Unfinished: r.goOn, repair.Sending: r.send,
		repair.AtCanary: r.passCanary,
	}
	final := map[repair.State]func(context.Context) error{
		repair.NothingToDo:    r.endWithoutApply,
		repair.UnseenKinds:    r.stopAtUnseenKinds,
		repair.Incomplete:     r.stopAtFailedEvents,
		repair.DoubtedCode:    r.stopAtDoubtedCode,
		repair.MayRepeat:      func(context.Context) error { return exit.Silent(exit.Partial) }, // They are named.
		repair.StaleCopy:      r.stopAtStaleCopy,
		repair.Replaced:       r.stopAtNewPlan,
		repair.AwaitsApprover: r.stopForApprover,
		repair.Reversal:       r.stopAtReversal,
		repair.ShownOnly:      r.endAtPlan,
		repair.AwaitsRunner:   r.stopForRunner,
		repair.Ended:          r.showResult,
	}
	for {
		state := repair.StateOf(r.facts)
		if step, isFinal := final[state]; isFinal {
			return step(ctx)
		}
		if err := advancing[state](ctx); err != nil {
			return err
		}
	}
}

// mayAct reports whether questions get an answer.
func (r *repairing) mayAct() bool { return r.Yes || r.Attended() }

// confirm asks a question, and fails with an exit code unless the answer is yes.
func (r *repairing) confirm(ctx context.Context, declined exit.Silent, question text.Text, args ...any) error {
	if r.Yes {
		return nil
	}
	asked := r.out.Say(question, args...)
	agrees, err := r.out.Agrees(ctx, text.Text{asked + " (y/n)", asked + " (s/n)"})
	if err != nil || agrees {
		return err
	}
	r.out.Line(text.Text{
		"Stopped. The same command goes on from here.", "Parado. O mesmo comando continua daqui.",
	})
	return declined
}

// heading begins a step.
func (r *repairing) heading(title text.Text, args ...any) {
	if r.Verbose {
		r.out.Line(text.Text{})
	}
	r.out.Line(text.Text{"== %s", "== %s"}, r.out.Say(title, args...))
}
