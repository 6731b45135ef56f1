package cmd

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/verify"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

func newVerify(a *app) *cobra.Command {
	var from, to, positions, zone, handler, head, asked string
	var onlyChain, strict bool
	var last time.Duration
	var most int
	c := &cobra.Command{
		Use:   "verify",
		Short: "Compare archive, state, ledger and counters; check the chain of decisions",
		Long: "Computes the correct state and effects from the archive, and compares them with the database. It " +
			"exits with 3 if it finds an order whose state contradicts its newest event, a replay whose counters " +
			"disagree with the ledger, a manipulated decision, or an effect that was settled without a decision. " +
			"It warns of events that were deleted from the archive, and exits with 3 if a key's versions have " +
			"provably restarted. " +
			"It only reads, so an auditor's role or a standby is enough, and it needs no provider's secret. " +
			"--chain checks only the chain of decisions.\n\n" +
			"Before a deploy, run it with the working copy's configuration, --last and --fail-on-difference: it sums " +
			"up which recorded results the new code would give otherwise, and with which deployed versions it agrees. " +
			"With a window it leaves out the applies that ended, and the effects that were settled, before the " +
			"window began. It always checks the whole chain.\n\n" +
			"--provider compares the ledger with the answers of a provider that has a look-up, and lists three " +
			"kinds of differences. It makes at most --limit requests, at the provider's rate, and needs the " +
			"provider's secret.",
		Example: "  reprise verify\n  reprise verify --config reprise.toml --last 7d --fail-on-difference\n  reprise verify --chain --since-head 5f2c…\n  reprise verify --from 2026-10-14 --to 2026-10-15 --zone America/Sao_Paulo\n" +
			"  reprise verify --provider mail --from 2026-10-14 --to 2026-10-15 --limit 500",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var scope replay.Scope
			if err := parseScope(&scope, from, to, positions, zone, a.times()); err != nil {
				return usageError{err}
			}
			if cmd.Flags().Changed("last") {
				if last <= 0 || scope.From != nil || scope.To != nil {
					return usageError{bilingual.New("--last takes a time above 0, and excludes --from and --to",
						"--last pede um tempo maior que 0, e exclui --from e --to")}
				}
				begin, err := a.since(cmd.Context(), "--last", last.String())
				if err != nil {
					return err
				}
				scope.From, scope.To = &begin, new(begin.Add(last))
			}
			if onlyChain {
				return a.verifyChain(cmd, head)
			}
			if asked != "" {
				return a.verifyProvider(cmd, asked, verify.Sample{Scope: scope, Most: most})
			}
			if _, err := a.store(cmd.Context()); err != nil {
				return err
			}
			h, err := a.handler(handler)
			if err != nil {
				return err
			}
			began := time.Now()
			report, err := a.verify(cmd.Context(), h, scope, head)
			if err != nil {
				return err
			}
			if a.json {
				if err := printJSON(cmd.OutOrStdout(), report); err != nil {
					return err
				}
			} else if err := a.sheet().verified(report, h, time.Since(began)); err != nil {
				return err
			}
			if !report.OK() || strict && report.Differs() {
				return silent(exitPartial)
			}
			return nil
		},
	}
	f := c.Flags()
	f.BoolVar(&onlyChain, "chain", false, "check only the chain of decisions")
	f.StringVar(&head, "since-head", "", "a `head` that you noted before; it must still be in the chain")
	f.StringVar(&from, "from", "", "`start` of the window, inclusive (default: the whole archive; with --provider, the last 24 hours)")
	f.StringVar(&to, "to", "", "`end` of the window, exclusive")
	durationVar(f, &last, "last", 0, "only the events of this `time` up to now, such as 7d")
	f.BoolVar(&strict, "fail-on-difference", false,
		"also exit with 3 for an effect that is missing, unwanted or sent with another value, an event that fails, or a row of a skipped event")
	f.StringVar(&zone, "zone", "", "time `zone` of --from and --to")
	f.StringVar(&positions, "positions", "", "positions from A to B, both inclusive: `A:B`")
	f.StringVar(&asked, "provider", "", "compare the ledger with what this `provider` says that it did")
	f.IntVar(&most, "limit", 1000, "with --provider: maximum `number` of requests; of more effects, as many are picked evenly")
	f.StringVar(&handler, "handler", "", "`handler` to use (default: the only one)")
	return c
}

// verify compares a scope with state and ledger, with progress.
func (a *app) verify(ctx context.Context, h replay.Handler, scope replay.Scope, head string) (verify.Report, error) {
	effects, err := a.ledger(ctx)
	if err != nil {
		return verify.Report{}, err
	}
	line, out := newStatusLine(), a.sheet()
	line.last = time.Now() // A short comparison shows no progress.
	defer line.done()
	v := verify.Verifier{
		Pool: a.pool, Reader: a.opened.Reader, Ledger: effects, Rules: a.config.Rules(), Lag: a.config.LagOf(h.Name()),
	}
	return v.Run(ctx, h, scope, head, func(n int64) {
		line.show(out.say(text.Text{"verify: %s {event|events}", "conferindo: %s {evento|eventos}"}, n))
	})
}

// verified prints a proof together with how much was read, and with the head of the chain for an auditor to note.
func (s sheet) verified(r verify.Report, h replay.Handler, took time.Duration) error {
	s.fact(labelArchive, text.Text{"%s {event|events} read in %s", "%s {evento lido|eventos lidos} em %s"}, r.Events, took)
	err := s.proof(r, h)
	s.fact(text.Text{"decisions", "decisões"}, asIs, s.chain(r.Chain))
	return err
}

// proof prints how state and ledger compare with the handler's results.
func (s sheet) proof(r verify.Report, h replay.Handler) error {
	if s.shows(r.Poison) {
		s.fact(labelArchive, asIs, message.Poison(r.Poison))
	}
	for _, finding := range slices.Concat(describeDeletion(r.Deletion)) {
		s.fact(labelArchive, asIs, finding)
	}
	if r.GapCount > 0 {
		s.fact(text.LabelPositions, text.Text{"%s missing: %s", "faltam %s: %s"}, r.GapCount,
			gapText(r.Gaps, r.GapCount))
	}
	if r.GapsFrom != nil {
		s.fact(text.LabelPositions, text.AccountGapsFrom, digits(*r.GapsFrom))
	}
	if h.State() != nil {
		s.fact(text.Text{"state", "estado"}, text.Text{
			"%s {order differs from what its|orders differ from what their} newest event says", "%s {pedido difere|pedidos diferem} do que diz seu evento mais novo",
		}, r.WrongN)
	}
	if len(r.Wrong) > 0 { // before: the stored state; after: the correct one
		if err := s.diff(r.Shape, r.Wrong); err != nil {
			return err
		}
	}
	if r.SkippedN > 0 {
		s.fact(text.Text{"skipped", "ignorados"}, text.Text{
			"%s {row keeps|rows keep} the values of an event that the handler now skips",
			"%s {linha mantém|linhas mantêm} os valores de um evento que o manipulador agora ignora",
		}, r.SkippedN)
		if err := s.diff(r.Shape, r.Skipped); err != nil {
			return err
		}
	}
	if r.IncompleteN > 0 {
		s.fact(text.Text{"history", "histórico"}, text.Text{
			"orders that cannot be checked: %s", "pedidos que não podem ser conferidos: %s",
		}, r.IncompleteN)
	}
	for _, key := range r.Incomplete {
		s.fact(text.Text{}, text.Text{"%s: %s", "%s: %s"}, key.OrderID, key.Reason)
	}
	for _, kind := range slices.Sorted(maps.Keys(r.Effects)) {
		e := r.Effects[kind]
		said := s.say(text.Text{"%s: %s wanted = %s", "%s: %s {desejado|desejados} = %s"}, kind, e.Wanted, s.addends([]namedCount{
			{e.Done - e.Seeded - e.Discarded, text.Text{"%s done", "%s {feito|feitos}"}},
			{e.Seeded, text.Text{"%s seeded", "%s {semeado|semeados}"}},
			{e.Discarded, text.Text{"%s discarded", "%s {descartado|descartados}"}},
			{e.Uncertain, text.Text{"%s uncertain", "%s {incerto|incertos}"}},
			{e.InFlight, text.Text{"%s in flight", "%s em envio"}},
			{e.Missing - e.Withdrawn - e.Superseded, text.Text{"%s not in the ledger", "%s fora do registro"}},
			{e.Refused, text.Text{"%s refused", "%s {recusado|recusados}"}},
			{e.Withdrawn, text.Text{"%s withdrawn", "%s {retirado|retirados}"}},
			{e.Superseded, text.Text{"%s superseded", "%s {superado|superados}"}},
		}))
		if s.shows(e.Differs) {
			said += s.say(text.Text{"; %s sent with another content", "; %s {saiu|saíram} com outro conteúdo"}, e.Differs)
		}
		s.fact(text.Text{"effects", "efeitos"}, asIs, said)
		s.unknownContent(e.Unknown)
	}
	for _, restated := range r.Restated {
		s.fact(text.Text{"statement", "comando"}, text.Text{
			"%s: %s {effect|effects} of %s ran under another statement: %s",
			"%s: %s {efeito|efeitos} de %s {foi executado|foram executados} por outro comando: %s",
		}, restated.Kind, restated.Effects, restated.Apply, restated.Statement)
		s.under(asIs, someKeys(restated.Keys, restated.Effects))
	}
	s.comparison(r.Comparison, r.Comparison.Timeline())
	for _, run := range r.Runs {
		s.fact(text.Text{"replay", "replay"}, asIs, run)
	}
	if s.shows(r.SettledN) {
		s.fact(text.Text{"settled", "decididos"}, text.Text{
			"%s {effect is|effects are} not as the decisions about {it|them} say", "%s {efeito não está|efeitos não estão} como dizem as decisões sobre {ele|eles}",
		}, r.SettledN)
	}
	for _, u := range r.Settled {
		s.fact(text.Text{}, text.Text{"%s: %s", "%s: %s"}, u.Key, u.Problem)
	}
	return nil
}

// term returns a count as a further term of a sum, or "" if it is zero.
func (s sheet) term(count int64, said text.Text) string {
	if count == 0 {
		return ""
	}
	return " + " + s.say(said, count)
}

// someKeys lists the first keys of a greater number.
func someKeys(keys []string, all int64) string {
	if all > int64(len(keys)) {
		return strings.Join(keys, ", ") + ", …"
	}
	return strings.Join(keys, ", ")
}

// verifyChain checks only the chain of decisions.
func (a *app) verifyChain(cmd *cobra.Command, head string) error {
	l, err := a.chain(cmd.Context())
	if err != nil {
		return err
	}
	report, err := l.VerifyChain(cmd.Context(), head)
	if err != nil {
		return err
	}
	if a.json {
		err = printJSON(cmd.OutOrStdout(), report)
	} else {
		out := a.sheet()
		out.fact(text.Text{"decisions", "decisões"}, asIs, out.chain(report))
	}
	if err == nil && !report.OK() {
		return silent(exitPartial)
	}
	return err
}

// chain returns a ledger for reading the chain of decisions, which needs no permission for the job queue.
func (a *app) chain(ctx context.Context) (*ledger.Ledger, error) {
	if a.effects != nil {
		return a.effects, nil
	}
	if _, err := a.settings(); err != nil {
		return nil, err
	}
	pool, err := a.open(ctx, schema.Options{MaxConns: 2})
	if err != nil {
		return nil, err
	}
	if err := schema.CheckTables(ctx, pool); err != nil {
		return nil, err
	}
	a.effects = a.newLedger(pool)
	return a.effects, nil
}
