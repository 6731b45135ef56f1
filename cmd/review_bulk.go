package cmd

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/ledger/canonical"
	"reprise.dev/reprise/schema/bilingual"
)

// bulk decides the same about refused or waiting effects, each by a decision of its own.
type bulk struct {
	bulkResult
	decided int64    // in a dry run: selected
	caveats []string // each once
	// hasStepOfFile says that a resent effect belongs to a repair file.
	hasStepOfFile bool
	// repeatsUntil is the time until which a provider may give one of the resends its stored answer.
	repeatsUntil time.Time

	data    service.Service
	out     sheet.Sheet
	verdict ledger.Verdict

	note, since        string
	all, waiting, owed bool
	filter             query.Effects
	// cause is that of the provider's answers, as [repair.CauseOfRefusal] gives it.
	cause string
	// settings are new values for one step of a repair file, and settingsRow the row of its group that gets them.
	settings    []string
	settingsRow string
}

type bulkResult struct {
	Requested int64 // wait for a second person
	Failed    []notDecided
	DryRun    bool
}

type notDecided struct {
	Key   string
	Error message.Message
}

func newBulk(a *app.App, verdict ledger.Verdict) *bulk {
	return &bulk{bulkResult: bulkResult{Failed: []notDecided{}}, data: service.Service{App: a}, verdict: verdict}
}

// command gives a command the selection flags and the work.
func (b *bulk) command(c *cobra.Command) *cobra.Command {
	c.RunE = b.run
	f, q := c.Flags(), &b.filter
	f.StringVar(&b.note, "note", "", "`text` that says why (required)")
	f.BoolVar(&b.all, "all", false, "all effects that match the filters")
	f.BoolVar(&b.DryRun, "dry-run", false, "only count them")
	f.BoolVar(&b.owed, "owed", false, "approved effects that were never sent, instead of refused ones")
	f.StringVar(&q.Kind, "kind", "", "only this `kind` of effect")
	f.StringVar(&q.Execution, "replay", "", "only effects of this `replay`; live is the live consumer")
	f.StringVar(&q.Reason, "reason", "", "only this `reason`, as the list says it or as it is stored")
	f.StringVar(&q.Text, "text", "", "only effects with this `text`, as in reprise effects")
	f.StringArrayVar(&q.Tenants, "tenant", nil, tenantUsage)
	f.StringVar(&b.cause, "answer", "", "only refusals with these `words` of the provider, as the end of a repair has them")
	f.StringVar(&b.since, "since", "", "only what changed since this `time`: a duration such as 8h, a date, or a time")
	return c
}

func (b *bulk) run(cmd *cobra.Command, keys []string) (err error) {
	ctx, a, q := cmd.Context(), b.data.App, b.filter
	hasFiltersWithoutAll := !b.all && (q.Kind+q.Execution+q.Reason+q.Text+b.since+b.cause != "" || q.Tenants != nil)
	if b.all == (len(keys) > 0) || hasFiltersWithoutAll {
		return exit.AsUsage(bilingual.Errorf("name effects, or use --all with any filters",
			"indique os efeitos, ou use --all, com ou sem filtros"))
	}
	if cmd.Flags().Changed("answer") && b.cause == "" { // An empty variable in a script must not choose them all.
		return exit.AsUsage(bilingual.Errorf("--%s is empty", "--%s está vazio", "answer"))
	}
	if err := b.checkSettings(keys); err != nil {
		return err
	}
	if strings.TrimSpace(b.note) == "" && !b.DryRun {
		return exit.AsUsage(bilingual.Errorf("--note: say why", "--note: diga por quê"))
	}
	if b.data.Ledger, err = a.Ledger(ctx); err != nil {
		return err
	}
	if b.data.Store, err = a.Store(ctx); err != nil {
		return err
	}
	if b.since != "" {
		if q.Since, err = service.Since(ctx, a, "--since", b.since); err != nil {
			return err
		}
	}
	q.Kind, err = service.FindKind(ctx, a, q.Kind)
	if err != nil {
		return err
	}
	q.Execution, err = service.FindExecution(ctx, a, q.Execution)
	if err != nil {
		return err
	}
	q.Outcome, q.Reason, q.Reasons = "refused", message.Reason(q.Reason), message.Reasons(q.Text)
	switch {
	case b.waiting && b.owed:
		return exit.AsUsage(bilingual.New("use --waiting or --owed, not both", "use --waiting ou --owed, não ambos"))
	case b.waiting:
		q.Outcome = "waiting"
	case b.owed:
		q.Outcome = "owed"
	}
	b.out = a.FittedSheet()
	if b.all && b.owed && q.Reason == "" {
		// The first of two people, or an undo, has moved these into the review queue.
		inReview := q
		inReview.Outcome, inReview.Reason = "uncertain", wasOwed
		err = b.matching(ctx, inReview)
	}
	// An effect that has failed later waits in review. Only an explicit reason selects those that may not have.
	if reason := cmp.Or(q.Reason, sheet.FailedLater); b.all && q.Outcome == "refused" && sheet.IsLateFailure(reason) {
		inReview := q
		inReview.Outcome, inReview.Reason = "uncertain", reason
		err = b.matching(ctx, inReview)
	}
	switch {
	case err != nil:
	case len(b.settings) > 0:
		if err := b.resendWithValues(ctx, keys[0]); err != nil {
			return adviseRole(err, "reviewer")
		}
	case b.all:
		if err = b.matching(ctx, q); err == nil && q.Outcome == "refused" {
			err = b.warnOfUncertain(ctx, q)
		}
	default:
		err = b.named(ctx, keys)
	}
	return cmp.Or(adviseRole(err, "reviewer"), b.report()) // decisions before an error stand, and are reported
}

// matching pages in the list's order. Refused effects come newest first, so one that is refused again meanwhile is not
// met twice.
func (b *bulk) matching(ctx context.Context, q query.Effects) error {
	line := b.data.App.StatusLine()
	defer line.Done()
	for {
		page, err := b.data.Store.Effects(ctx, q)
		if err != nil || len(page) == 0 {
			return err
		}
		for _, e := range page {
			if b.cause != "" && !repair.CauseOfRefusal(e.Answer).Matches(b.cause) {
				continue
			}
			standing, err := b.data.Standing(ctx, e.Key)
			if err != nil {
				return err
			}
			// A discard gives up the effects after it too, which this page may still have.
			isClosedDebt := b.owed && !isOwed(standing) && !standing.Refused
			hasStoppedWaiting := b.waiting && !standing.Waits()
			if e.Reason == message.Withdrawn || isClosedDebt || hasStoppedWaiting {
				continue
			}
			// A person has left it out, perhaps because it was paid by hand. Only an explicit reason selects it.
			if b.verdict == ledger.Resend && e.Reason == message.LeftOutOfRepair && q.Reason == "" {
				b.warn(b.out.Say(bilingual.Text{
					`what an approval has left out is not sent; name it, or add --reason "left out"`,
					"o que uma aprovação deixou de fora não é enviado; indique-o, ou acrescente --reason excluido",
				}))
				continue
			}
			if b.verdict == ledger.Resend && e.Reason == message.Overtaken && q.Reason == "" {
				b.fail(e.Key, bilingual.New("a later effect of its kind and key has left; name it, or add --reason overtaken",
					"um efeito posterior do mesmo tipo e chave já saiu; indique-o, ou acrescente --reason ultrapassado"))
				continue
			}
			seen := e
			if b.owed {
				seen.At = standing.Seen() // A refusal that was withdrawn is owed too, and has a row.
			}
			if err := b.decide(ctx, seen, standing); err != nil {
				return err
			}
		}
		q.After = &page[len(page)-1]
		line.Show(b.out.Say(bilingual.Text{"%s: %s {effect|effects}", "%s: %s {efeito|efeitos}"}, b.verdict, b.decided+b.Requested))
	}
}

// warnOfUncertain keeps a count of 0 from passing for an empty queue.
func (b *bulk) warnOfUncertain(ctx context.Context, q query.Effects) error {
	q.Outcome, q.Limit = "uncertain", 1
	left, err := b.data.Store.Effects(ctx, q)
	if len(left) > 0 && !sheet.IsLateFailure(string(left[0].Reason)) {
		b.warn(b.out.Say(bilingual.Text{
			`uncertain effects match too, and stay as they are; "reprise review match" and "reprise review decide --all" take those`,
			`há também efeitos incertos, que ficam como estão; "reprise review match" e "reprise review decide --all" tratam deles`,
		}))
	}
	return err
}

func (b *bulk) named(ctx context.Context, keys []string) error {
	for _, key := range keys {
		standing, err := b.data.Standing(ctx, key)
		if err != nil {
			return err
		}
		entry, refused, err := refusedEntry(ctx, b.data.Ledger, key)
		var givenUpWith string
		if isUnknown := standing == (query.Standing{}); err == nil && isUnknown && b.verdict == ledger.Discard {
			givenUpWith, err = b.data.DiscardedPrerequisite(ctx, key)
		}
		switch {
		case err != nil:
		case givenUpWith != "":
			b.warn(b.out.Say(bilingual.Text{
				"%s was given up already, with %s", "%s já foi descartado, com %s",
			}, key, givenUpWith))
		case b.waiting && !standing.Waits():
			b.fail(key, bilingual.New("no waiting effect has this key; reprise effects --outcome waiting lists them",
				"nenhum efeito em espera tem esta chave; reprise effects --outcome waiting os lista"))
		case b.owed && !isOwed(standing):
			b.fail(key, bilingual.New("no owed effect has this key; reprise effects --outcome owed lists them",
				"nenhum efeito devido tem esta chave; reprise effects --outcome owed os lista"))
		case standing.Reason == sheet.FailedButCorrected:
			b.fail(key, bilingual.New("a correction has followed it, and a resend would have the wrong content; use reprise review decide",
				"houve uma correção, e um reenvio teria o conteúdo errado; use reprise review decide"))
		case !b.waiting && !refused && !isOwed(standing) && !sheet.IsLateFailure(string(standing.Reason)):
			b.fail(key, bilingual.New("no refused effect has this key; reprise effects lists them",
				"nenhum efeito recusado tem esta chave; reprise effects os lista"))
		default:
			err = b.decide(ctx, query.Effect{Key: key, At: standing.Seen(), Content: entry.Content}, standing)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// decide decides about one effect. It returns only errors that would meet the next effect too.
func (b *bulk) decide(ctx context.Context, e query.Effect, standing query.Standing) error {
	if b.verdict == ledger.Resend {
		if err := refuseOwedCorrection(b.data.App, e.Key, standing); err != nil {
			b.fail(e.Key, err)
			return nil
		}
		lacksApprovedContent := b.all && standing.OwedSince != nil && e.Content == nil
		if canonical.IsPurged(e.Content) || lacksApprovedContent {
			b.fail(e.Key, message.NewError(message.PurgedEvent()))
			return nil
		}
		if b.all && standing.MayBeCoveredBy != "" {
			b.fail(e.Key, bilingual.Errorf(
				"%s may have sent the same for another event of its group; compare the two, then discard it or resend it by its key",
				"%s pode ter enviado o mesmo por outro evento do grupo; compare os dois, e descarte-o ou reenvie-o pela chave",
				standing.MayBeCoveredBy))
			return nil
		}
		b.hasStepOfFile = b.hasStepOfFile || standing.IsOfRepairFile
		for _, caveat := range b.out.ResendCaveats(standing) {
			b.warn(caveat)
		}
		until, err := query.RepeatsUntil(ctx, b.data.App.Pool, []string{e.Key})
		if err != nil {
			return err
		}
		if until.After(b.repeatsUntil) {
			b.repeatsUntil = until
		}
	}
	if b.DryRun {
		b.decided++
		return nil
	}
	rec, err := b.data.Decide(ctx, ledger.Decision{
		Key: e.Key, Verdict: b.verdict, Note: b.note, Seen: e.At, Origin: app.Origin(b.data.App.Version),
	})
	switch {
	case ledger.DecisionRefused(err):
		b.fail(e.Key, err)
	case err != nil:
		return err
	case rec.Requested:
		b.Requested++
	default:
		b.decided++
	}
	return nil
}

func (b *bulk) warn(caveat string) {
	if !slices.Contains(b.caveats, caveat) {
		b.caveats = append(b.caveats, caveat)
	}
}

func (b *bulk) fail(key string, why error) {
	b.Failed = append(b.Failed, notDecided{key, message.Of(why)})
}

// report prints the result, and returns its exit code.
func (b *bulk) report() error {
	var result any = resending{b.decided, b.bulkResult}
	if b.verdict == ledger.Discard {
		result = discarding{b.decided, b.bulkResult}
	}
	if !b.data.App.JSON {
		b.print()
	} else if err := console.PrintJSON(b.out.Writer, result); err != nil {
		return err
	}
	switch {
	case len(b.Failed) > 0 && b.decided+b.Requested == 0:
		return exit.Silent(exit.Refused)
	case len(b.Failed) > 0 || b.Requested > 0:
		return exit.Silent(exit.Partial)
	}
	return nil
}

func (b *bulk) print() {
	out := b.out
	for _, f := range b.Failed {
		out.Line(bilingual.Text{"%s: %s", "%s: %s"}, f.Key, f.Error)
	}
	for _, caveat := range b.caveats {
		out.Line(bilingual.Text{"warning: %s", "atenção: %s"}, caveat)
	}
	done := text.RefusedReleased
	follows := []bilingual.Text{whatResendSends(b.hasStepOfFile), whichKeyResendHas(b.hasStepOfFile)}
	switch {
	case b.DryRun && b.waiting:
		done = bilingual.Text{"waiting effects selected: %s; nothing changed", "efeitos em espera selecionados: %s; nada mudou"}
	case b.DryRun && b.owed:
		done = bilingual.Text{"owed effects selected: %s; nothing changed", "efeitos devidos selecionados: %s; nada mudou"}
	case b.owed && b.verdict == ledger.Resend:
		done = bilingual.Text{"owed effects released: %s", "efeitos devidos liberados: %s"}
		follows = []bilingual.Text{{
			`the repair or a runner with this configuration sends them as they were approved`,
			`o reparo ou um executor com esta configuração os envia como foram aprovados`,
		}}
	case b.DryRun:
		done = bilingual.Text{"refused effects selected: %s; nothing changed", "efeitos recusados selecionados: %s; nada mudou"}
	case b.verdict == ledger.Discard:
		done, follows = text.GiveUpDone, []bilingual.Text{text.DiscardAll}
	}
	out.Line(done, b.decided)
	if b.Requested > 0 {
		out.Line(text.RefusedRequested, b.Requested)
	}
	if b.decided > 0 && !b.DryRun {
		for _, sentence := range follows {
			out.Line(sentence)
		}
	}
	if time.Now().Before(b.repeatsUntil) {
		out.Line(text.ResendWorksFrom, b.repeatsUntil)
	}
}
