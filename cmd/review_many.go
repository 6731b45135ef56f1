package cmd

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// queueFilters are the flags that select uncertain effects. "review list" shows what "review decide" takes with them.
type queueFilters struct {
	query  ledger.UncertainQuery
	search string
}

const tenantUsage = "only effects of this `tenant`; may be repeated"

func (q *queueFilters) define(f *pflag.FlagSet) {
	f.StringVar(&q.query.Kind, "kind", "", "only this `kind` of effect")
	f.StringVar(&q.query.Reason, "reason", "", "only this `reason`, as the list says it or as it is stored")
	f.StringVar(&q.query.Execution, "replay", "", "only effects of this `replay`")
	f.StringVar(&q.query.Text, "text", "", "only effects with this `text` in key, order, replay or reason; !text: without it")
	f.StringArrayVar(&q.query.Tenants, "tenant", nil, tenantUsage)
	f.StringVar(&q.search, "search", "",
		"only effects with all these `terms`, also in the content, the answer or the error; a|b: either; !term: without it")
}

func (q *queueFilters) areGiven() bool {
	return q.query.Kind+q.query.Reason+q.query.Execution+q.query.Text+q.search != "" || q.query.Tenants != nil
}

// resolve returns the query with the stored names of what a person has written.
func (q *queueFilters) resolve(ctx context.Context, a *app.App) (resolved ledger.UncertainQuery, err error) {
	resolved = q.query
	resolved.Reason = message.Reason(q.query.Reason)
	resolved.Reasons = message.Reasons(q.query.Text)
	resolved.Search = query.SearchTerms(q.search)
	resolved.Kind, err = service.FindKind(ctx, a, q.query.Kind)
	if err != nil {
		return resolved, err
	}
	resolved.Execution, err = service.FindExecution(ctx, a, q.query.Execution)
	return resolved, err
}

// tellOfNone says that no uncertain effect was found. It names the refused ones, which the dashboard's queue has too.
func (q *queueFilters) tellOfNone(ctx context.Context, a *app.App, l *ledger.Ledger) error {
	ofRefused, err := q.resolve(ctx, a)
	if err != nil {
		return err
	}
	ofRefused.Set = ledger.OnlyRefused
	ofRefused.Limit = 1
	refused, err := l.Uncertain(ctx, ofRefused)
	switch {
	case err != nil:
	case len(refused) > 0:
		a.Sheet().Line(bilingual.Text{
			"no uncertain effect matches, but refused ones wait: reprise effects --outcome refused",
			"nenhum efeito incerto corresponde, mas há recusados à espera: reprise effects --outcome refused",
		})
	case q.areGiven():
		a.Sheet().Line(bilingual.Text{
			"no uncertain effect matches; the whole queue: reprise review list",
			"nenhum efeito incerto corresponde; a fila inteira: reprise review list",
		})
	default:
		a.Sheet().Line(bilingual.Text{"the review queue is empty", "a fila de revisão está vazia"})
	}
	return err
}

// manyDecisions is "review decide" for all uncertain effects that some filters select.
type manyDecisions struct {
	queueFilters
	all bool
	// cause is that of the provider's answers, as [repair.CauseOf] gives it.
	cause string
	// Decided counts the selected effects in a dry run.
	Decided int64
	bulkResult
}

func (m *manyDecisions) define(f *pflag.FlagSet) {
	m.queueFilters.define(f)
	f.StringVar(&m.cause, "answer", "", "with filters: only answers with these `words`, as the end of a repair has them")
	f.BoolVar(&m.all, "all", false, "all uncertain effects that match the filters, in place of one")
	f.BoolVar(&m.DryRun, "dry-run", false, "with filters: only list them")
}

func (m *manyDecisions) areMeant() bool { return m.all || m.DryRun || m.cause != "" || m.areGiven() }

// check refuses an empty filter, because an empty variable in a script must not choose the whole queue.
func (m *manyDecisions) check(cmd *cobra.Command, args []string, decision ledger.Decision) error {
	var refusal error
	for _, name := range []string{"kind", "reason", "replay", "text", "search", "answer"} {
		if given := cmd.Flag(name); given.Changed && strings.Trim(given.Value.String(), " !|") == "" {
			refusal = bilingual.Errorf("--%s is empty", "--%s está vazio", name)
		}
	}
	switch {
	case refusal != nil:
	case len(args) != 1 || (!m.all && !m.areGiven()):
		refusal = bilingual.New("name one effect and a decision, or only a decision with --all or with filters",
			"indique um efeito e uma decisão, ou só uma decisão com --all ou com filtros")
	case cmd.Flags().Changed("receipt") || cmd.Flags().Changed("seen"):
		refusal = bilingual.New(`--receipt and --seen are for one effect; "reprise review match" reads many receipts from a list`,
			`--receipt e --seen são para um efeito; "reprise review match" lê muitos recibos de uma lista`)
	case strings.TrimSpace(decision.Note) == "" && !m.DryRun:
		refusal = bilingual.New("--note: say why", "--note: diga por quê")
	default:
		return nil
	}
	return exit.AsUsage(refusal)
}

// selection reads all effects first, so that one which comes back to the queue meanwhile is not decided twice.
func (m *manyDecisions) selection(ctx context.Context, data service.Service) (all []ledger.UncertainEffect, err error) {
	q, err := m.resolve(ctx, data.App)
	q.Limit = 1000
	for err == nil {
		var page []ledger.UncertainEffect
		page, err = data.Ledger.Uncertain(ctx, q)
		all = append(all, page...)
		if len(page) < q.Limit {
			break
		}
		q.After = &ledger.Cursor{Version: all[len(all)-1].Version, Key: all[len(all)-1].Key}
	}
	if err != nil || m.cause == "" {
		return all, err
	}
	return m.withCause(ctx, data.Ledger, all)
}

func (m *manyDecisions) withCause(ctx context.Context, l *ledger.Ledger, effects []ledger.UncertainEffect) (
	chosen []ledger.UncertainEffect, err error,
) {
	for _, effect := range effects {
		log, err := l.Occurrences(ctx, effect.Key)
		if err != nil {
			return nil, err
		}
		log = slices.DeleteFunc(log, func(line ledger.Occurrence) bool { return line.Kind != ledger.LogAmbiguous })
		if len(log) > 0 && repair.CauseOf(log[len(log)-1].Answer).Matches(m.cause) {
			chosen = append(chosen, effect)
		}
	}
	return chosen, nil
}

func (m *manyDecisions) run(ctx context.Context, a *app.App, decision ledger.Decision) error {
	data, err := openReview(ctx, a)
	if err != nil {
		return err
	}
	selected, err := m.selection(ctx, data)
	if err != nil {
		return err
	}
	if len(selected) == 0 && !a.JSON {
		if err := m.tellOfNone(ctx, a, data.Ledger); err != nil {
			return err
		}
	}
	needsReceipt, err := data.ReceiptNeeds(ctx)
	if err != nil {
		return err
	}
	isLostWrite, err := data.LostWrites(ctx, keysOfEffects(selected))
	if err != nil {
		return err
	}
	m.Failed = []notDecided{}
	out := a.Sheet()
	line := a.StatusLine()
	var sums facts.Sums
	var lostWrites int
	for i, effect := range selected {
		line.Show(out.Say(decidingProgress, i, len(selected)))
		decision.Key = effect.Key
		decision.Seen = effect.Version
		var refusal error
		refusal, err = data.WhyOnlyByKey(ctx, decision, effect.QuarantineLeft, needsReceipt(effect.Kind))
		if err != nil {
			break
		}
		// Only a reviewer who names the kind has shown that the confirmation is meant for statements.
		if decision.Verdict == ledger.Confirm && isLostWrite[effect.Key] && m.query.Kind == "" {
			refusal = errLostWrite
		}
		var recorded ledger.DecisionRecord
		if refusal == nil && !m.DryRun {
			recorded, refusal = data.Decide(ctx, decision)
			if refusal != nil && !ledger.DecisionRefused(refusal) && !errors.Is(refusal, record.ErrState) {
				err = refusal
				break
			}
		}
		if refusal == nil && isLostWrite[effect.Key] {
			lostWrites++
		}
		switch {
		case refusal != nil:
			m.Failed = append(m.Failed, notDecided{effect.Key, message.Of(refusal)})
		case recorded.Requested:
			m.Requested++
		default:
			m.Decided++
			sums.Add(effect.Content)
			if m.DryRun && !a.JSON {
				out.Line(bilingual.Text{"%s  %s", "%s  %s"}, effect.Key, effect.Content)
			}
		}
	}
	line.Done()
	warnOfLostWrites(a, decision.Verdict, lostWrites)
	return cmp.Or(adviseRole(err, "reviewer"), m.report(a, decision.Verdict, sums)) // Decisions before an error stand.
}

func (m *manyDecisions) report(a *app.App, verdict ledger.Verdict, sums facts.Sums) error {
	if a.JSON {
		if err := console.PrintJSON(a.Stdout, m); err != nil {
			return err
		}
	} else {
		m.print(a.Sheet(), verdict, sums)
	}
	switch {
	case m.Decided+m.Requested == 0 && (len(m.Failed) > 0 || !m.DryRun):
		return exit.Silent(exit.Refused)
	case len(m.Failed) > 0 || m.Requested > 0:
		return exit.Silent(exit.Partial)
	}
	return nil
}

func (m *manyDecisions) print(out sheet.Sheet, verdict ledger.Verdict, sums facts.Sums) {
	for _, failed := range m.Failed {
		out.Line(bilingual.Text{"%s: %s", "%s: %s"}, failed.Key, failed.Error)
	}
	said := map[ledger.Verdict]bilingual.Text{
		ledger.Confirm: {"uncertain effects confirmed: %s", "efeitos incertos confirmados: %s"},
		ledger.Resend:  {"uncertain effects to be sent again: %s", "efeitos incertos a reenviar: %s"},
		ledger.Discard: {"uncertain effects discarded: %s", "efeitos incertos descartados: %s"},
	}[verdict]
	if m.DryRun {
		said = bilingual.Text{"uncertain effects selected: %s; nothing changed", "efeitos incertos selecionados: %s; nada mudou"}
	}
	out.Line(said, m.Decided)
	if len(sums) > 0 {
		out.Line(bilingual.Text{"In all: %s", "No total: %s"}, out.SumsByCurrency(sums))
	}
	if m.Requested > 0 {
		out.Line(text.RefusedRequested, m.Requested)
	}
	if m.Decided > 0 && verdict == ledger.Resend && !m.DryRun {
		out.Line(runnerGoesOn)
	}
}
