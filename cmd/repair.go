package cmd

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/importer/mapping"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/seed"
	"reprise.dev/reprise/batch/source"
	"reprise.dev/reprise/batch/verify"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

// repairOptions are what the command line says about a repair.
type repairOptions struct {
	request     replay.Request
	scope       scopeFlags
	finding     string // It names a change, a check or a repair file.
	sent        []string
	sentZone    string
	meanings    mapping.Meanings
	reading     exportFlags
	nothingSent bool
	yes         bool
	canary      int64
	throttle    throttleFlags
	ofFile      fileFlags

	isSentComplete bool // a person vouches for the files where they have no message
}

// runRepair does what is left of a repair, and prints each step.
func runRepair(ctx context.Context, a *app, options repairOptions) error {
	r := &repairing{app: a, repairOptions: options}
	if r.ofFile.areMeant(r.finding) {
		return r.runFile(ctx, r.ofFile, r.scope)
	}
	if err := r.scope.parse(&r.request.Scope, a.times()); err != nil {
		return err
	}
	if err := r.checkFlags(r.scope); err != nil {
		return err
	}
	return r.runAndReport(ctx, r.run)
}

// repairing is one run of "reprise repair".
type repairing struct {
	*app
	repairOptions
	out sheet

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
	Requests []tried                 `json:",omitempty"`
	Apply    *replay.Replay          `json:",omitempty"`
	Answers  []repair.Answer         `json:",omitempty"` // to the canary
	Proof    *verify.Report          `json:",omitempty"`
	Warnings []string                `json:",omitempty"` // beside those of the plan
	Record   []repair.Entry          `json:",omitempty"` // of the runs before this one
	Needs    []need

	*fileReport
}

func newRepairCommand(a *app) *cobra.Command {
	var r repairOptions
	c := &cobra.Command{
		Use:   "repair [FILE.toml | FINDING]",
		Short: "Repair a file's rows, a window or a finding, from plan to proof",
		Long: "Does a whole repair here, in the foreground. A file has a query for the rows to repair, and the steps that " +
			"happen for each; --new writes one. It needs only the database's URL. Each row is asked for again before " +
			"its first step, and left if it has changed. The canary takes whole rows. --undo takes steps back, and " +
			"--export lists who got what. Any other command works with the repair if --config names its file.\n\n" +
			"Without a file it replays archived events. It offers to migrate, pulls the sources, records what " +
			"--sent has, simulates, and shows the plan. After a yes it writes the state, sends a canary, and shows the " +
			"provider's answers. After a second yes it sends the rest. It ends with the proof of \"reprise verify\", " +
			"and with what needs a person, such as an approved effect that the handler no longer returns. In place of a scope you can name a finding: a change, or the simulation " +
			"of a check.\n\n" +
			"Without a terminal it stops at the plan, unless --yes is given. --yes goes by the plan that was shown " +
			"last, if there is one. It sends nothing if events fail in the simulation, or if the configuration has " +
			"changed since that plan. If new events make another plan, it shows that and stops, so use a window that " +
			"has ended. What an approval has left out stays out. Looking at a plan cancels nothing. A canary that is refused, fails or is uncertain stops the rest.\n\n" +
			"If the ledger has never seen a kind of effect, nothing is sent until --sent has a file of that kind, or " +
			"--nothing-sent says that none has left. A kind with a log needs one of them each time. The files are " +
			"recorded for good, also if you stop at the plan, but a repair file needs them again for later rows and for groups; " +
			"\"reprise ledger seed\" only counts them. A column whose values look " +
			"like outcomes, such as true and false, stops the repair, also with --yes, until an answer on the " +
			"terminal, --not-sent or --sent-if says what they mean.\n\n" +
			"A provider's log is in doubt if it does not cover the time of an effect without a message, or also has " +
			"messages without an effect. A terminal then asks before anything is recorded. Elsewhere, and with --yes, a " +
			"repair file stops until --sent-is-complete is given, and a repair of events warns. An effect that is done " +
			"goes back to review if a newer export shows that it has failed.\n\n" +
			"Run it again after Ctrl-C, a crash or a decision: it does what is left. Its replays are ordinary ones, " +
			"so a running \"reprise run\" works them too, and roles and four-eyes apply.",
		Example: "  reprise repair --new coupon\n" +
			"  reprise repair coupon.toml --nothing-sent\n" +
			"  reprise repair coupon.toml --export csv\n" +
			"  reprise repair --from 2026-10-14 --to 2026-10-15 --sent messages.csv --yes\n" +
			"  reprise repair --order P-1042\n" +
			"  reprise repair change-12",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				r.finding = args[0]
			}
			if err := r.throttle.read(cmd); err != nil {
				return err
			}
			return runRepair(cmd.Context(), a, r)
		},
	}
	r.scope.define(c, &r.request)
	f := c.Flags()
	f.StringArrayVar(&r.sent, "sent", nil,
		"`file` with what has left already: a provider's export, or a log (repeat the flag for more)")
	f.StringVar(&r.sentZone, "sent-zone", "", "time `zone` of the times in those files that have none")
	f.StringArrayVar(&r.meanings.Sent, "sent-if", nil,
		"a `COLUMN=VALUE` in those files that means sent; COLUMN=* for a harmless column; may be repeated")
	f.StringArrayVar(&r.meanings.NotSent, "not-sent", nil,
		"a `COLUMN=VALUE` in those files whose lines were not sent; may be repeated")
	f.BoolVar(&r.isSentComplete, "sent-is-complete", false,
		"the effects without a message in those files never left, also where the files do not show that")
	r.reading.define(c)
	f.BoolVar(&r.nothingSent, "nothing-sent", false, "nothing has left but what the ledger and the files have")
	f.BoolVar(&r.yes, "yes", false, "answer every question with yes")
	f.Int64Var(&r.canary, "canary", 3, "`number` of effects to send first, or of a file's rows; 0 sends all, also after a bad canary")
	r.throttle.define(c)
	r.ofFile.define(c)
	return c
}

// runAndReport runs a repair, and ends with what needs a person, or with its JSON.
func (r *repairing) runAndReport(ctx context.Context, run func(context.Context) error) error {
	if err := r.throttle.overrule(r.app); err != nil {
		return err
	}
	stdout := r.stdout
	if r.json {
		r.stdout = io.Discard
	}
	r.out, r.report = r.sheet(), repairReport{Outcome: "stopped", Needs: []need{}}
	err := r.end(ctx, run(ctx))
	if _, isTold := errors.AsType[silent](err); r.json && (err == nil || isTold) {
		if err := printJSON(stdout, r.report); err != nil {
			return err
		}
	}
	return err
}

// checkFlags refuses a wrong command line before anything is migrated or pulled.
func (r *repairing) checkFlags(scope scopeFlags) error {
	q := r.request
	hasScope := scope.from != "" || scope.to != "" || scope.positions != "" || len(q.Scope.Orders) > 0
	switch {
	case r.finding == "" && !hasScope:
		return usageError{bilingual.New("say what to repair: a FILE.toml, --from and --to, --positions, --order, or a finding",
			"diga o que reparar: um ARQUIVO.toml, --from e --to, --positions, --order, ou um achado")}
	case r.finding != "" && (hasScope || q.Handler != "" || q.Rewrite || len(q.Scope.Types) > 0):
		return usageError{bilingual.New("a finding has its own scope and handler: name it, or give those",
			"um achado tem seu próprio escopo e manipulador: informe o achado, ou esses")}
	case (scope.from == "") != (scope.to == ""):
		return message.Refuse(message.HalfWindow(), replay.ErrUsage)
	}
	return r.checkCommonFlags()
}

func (r *repairing) checkCommonFlags() error {
	switch {
	case r.canary < 0:
		return message.Refuse(message.BadLimit(r.canary), replay.ErrUsage)
	case len(r.sent) == 0 && len(r.meanings.Sent)+len(r.meanings.NotSent) > 0:
		return usageError{bilingual.New("--sent-if and --not-sent explain the files of --sent: name one",
			"--sent-if e --not-sent explicam os arquivos de --sent: informe um")}
	case len(r.sent) == 0 && (r.isSentComplete || r.reading != exportFlags{}):
		return usageError{bilingual.New("flags such as --sent-is-complete, --kind and --dates are about the files of --sent: name one",
			"opções como --sent-is-complete, --kind e --dates tratam dos arquivos de --sent: informe um")}
	}
	return checkMeanings(r.meanings, sentIfFlag)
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
		repair.MayRepeat:      func(context.Context) error { return silent(exitPartial) }, // They are named already.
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
func (r *repairing) mayAct() bool { return r.yes || r.attended() }

// confirm asks a question, and fails with an exit code unless the answer is yes.
func (r *repairing) confirm(ctx context.Context, declined silent, question text.Text, args ...any) error {
	if r.yes {
		return nil
	}
	asked := r.out.say(question, args...)
	agrees, err := r.out.agrees(ctx, text.Text{asked + " (y/n)", asked + " (s/n)"})
	if err != nil || agrees {
		return err
	}
	r.out.line(text.Text{
		"Stopped. The same command goes on from here.", "Parado. O mesmo comando continua daqui.",
	})
	return declined
}

// heading begins a step.
func (r *repairing) heading(title text.Text, args ...any) {
	r.out.line(text.Text{})
	r.out.line(text.Text{"== %s", "== %s"}, r.out.say(title, args...))
}
