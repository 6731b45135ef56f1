package cmd

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair/sent"
	"reprise.dev/reprise/cmd/internal/repair/show"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

func newReview(a *app.App) *cobra.Command {
	c := &cobra.Command{Use: "review", Short: "List, inspect and settle uncertain effects"}
	c.AddCommand(newReviewList(a), newReviewShow(a), newReviewMatch(a), newReviewDecide(a), newReviewUndo(a),
		newReviewAsk(a), newReviewResend(a), newReviewDiscard(a), newReviewLog(a))
	return c
}

// sorts maps the command line's names to sort orders of the review queue.
var sorts = map[string]ledger.Sort{"age": ledger.ByAge, "order": ledger.ByOrder, "amount": ledger.ByAmount}

func newReviewList(a *app.App) *cobra.Command {
	var filters queueFilters
	var counts bool
	var sort string
	c := &cobra.Command{
		Use: "list", Short: "List uncertain effects",
		Example: "  reprise review list --kind mail --reason \"no answer\"", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			l, err := a.Ledger(cmd.Context())
			if err != nil {
				return err
			}
			q, err := filters.resolve(cmd.Context(), a)
			if err != nil {
				return err
			}
			var known bool
			if q.Sort, known = sorts[sort]; !known {
				return exit.AsUsage(bilingual.Errorf(
					"--sort %q: age, order or amount", "--sort %q: age, order ou amount", sort,
				))
			}
			if counts {
				return printCounts(a, cmd, l, q)
			}
			st, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			list, err := service.Service{Store: st, Ledger: l}.Uncertain(cmd.Context(), q)
			if err != nil {
				return err
			}
			defer tellLimit(a, len(list), q.Limit)
			out := a.FittedSheet()
			if len(list) == 0 && !a.JSON {
				return filters.tellOfNone(cmd.Context(), a, l)
			}
			about, err := service.Service{Store: st, App: a}.About(cmd.Context(), keysOfEffects(list))
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), withBehind(list, about))
			}
			rows := make([][]any, len(list))
			sums := sheet.EffectSums{}
			for i, e := range list {
				sums.Add(e.Key, about[i].Order, e.Content)
				now := ""
				if n := about[i].Instead(); n != nil {
					now = cmp.Or(string(n.Content), text.None)
				}
				rows[i] = []any{
					e.Key, about[i].Order, message.Word(e.Reason), sheet.Execution(e.Execution), e.Attempts,
					e.Since, out.Decidable(e), e.Content, now,
				}
			}
			titles, rows := withHolds(about, []bilingual.Text{
				text.ColEffect, text.ColOrder, text.ColReason, text.ColReplay,
				{"ATTEMPTS", "TENTATIVAS"},
				{"SINCE", "DESDE"},
				{"DECIDABLE", "DECIDÍVEL"},
				text.ColContent,
				text.ColTrueNow,
			}, rows)
			err = out.Table(withSentKeys(about, titles, rows))
			out.PrintSums(sums, a.Config.Rules())
			out.Line(bilingual.Text{
				"Ask the provider, then: reprise review decide EFFECT confirm|resend|discard --note TEXT",
				"Pergunte ao provedor, e então: reprise review decide EFEITO confirm|resend|discard --note TEXTO",
			})
			out.LostWrites(about)
			if len(list) > 1 {
				out.Line(bilingual.Text{
					"For many at once: reprise review match FILE, or review decide with this list's filters",
					"Para muitos de uma vez: reprise review match ARQUIVO, ou review decide com os filtros desta lista",
				})
			}
			return err
		},
	}
	f := c.Flags()
	filters.define(f)
	f.StringVar(&sort, "sort", "age", "`column` to sort by: age (oldest first), order (by order id) or amount (largest first)")
	f.IntVar(&filters.query.Limit, "limit", 100, "maximum `number` of effects")
	f.BoolVar(&counts, "counts", false, "count the matching effects by kind and reason")
	return c
}

func keysOfEffects(effects []ledger.UncertainEffect) []string {
	keys := make([]string, len(effects))
	for i, effect := range effects {
		keys[i] = effect.Key
	}
	return keys
}

func printCounts(a *app.App, cmd *cobra.Command, l *ledger.Ledger, q ledger.UncertainQuery) error {
	list, err := l.UncertainCounts(cmd.Context(), q)
	if err != nil {
		return err
	}
	if a.JSON {
		return console.PrintJSON(cmd.OutOrStdout(), list)
	}
	rows := make([][]any, len(list))
	for i, c := range list {
		rows[i] = []any{c.Kind, message.Word(c.Reason), c.Effects, c.Oldest}
	}
	return a.Sheet().Table([]bilingual.Text{
		text.ColKind, text.ColReason, {"EFFECTS", "EFEITOS"}, {"OLDEST", "MAIS ANTIGO"},
	}, rows)
}

func newReviewShow(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "show EFFECT", Short: "Show one effect with its evidence: event, content, attempts, decisions",
		Example: "  reprise review show ev-17:notificar-vendedor", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			l, err := a.Ledger(cmd.Context())
			if err != nil {
				return err
			}
			store, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			ctx, key := cmd.Context(), args[0]
			e, found, err := l.UncertainByKey(ctx, key)
			if err != nil {
				return err
			}
			occurrences, err := l.Occurrences(ctx, key)
			if err != nil {
				return err
			}
			decisions, err := l.Decisions(ctx, key)
			if err != nil {
				return err
			}
			thread, err := store.Thread(ctx, l, key)
			if err != nil {
				return err
			}
			standing, err := store.Standing(ctx, key)
			if err != nil {
				return err
			}
			unclear, err := seedReview(ctx, a, key)
			if err != nil {
				return err
			}
			about, err := service.Service{Store: store, App: a}.About(ctx, []string{key})
			if err != nil {
				return err
			}
			sentKey := cmp.Or(about[0].SentKey, a.ContractOf(key).SentKey(key))
			readings := todaysReadings(ctx, a, key)
			request, err := sent.ForReviewer(ctx, a.Pool, key)
			if err != nil {
				return err
			}
			eventID, _, _ := ledger.SplitKey(key)
			event, eventErr := store.Event(ctx, eventID)
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), map[string]any{
					"uncertain": found, "effect": e, "event": event, "occurrences": occurrences,
					"answer": thread.Exchanges[key].Answer, "context": thread.Exchanges[key].Context,
					"decisions": decisions, "thread": thread, "refused": standing.Refused, "sent_key": sentKey,
					"standing": standing, "log": unclear, "readings": readings, "lost_write": about[0].IsLostWrite,
					"request": request,
				})
			}
			out := a.Sheet()
			if found {
				out.Uncertain(e)
			} else {
				out.Line(bilingual.Text{"%s is not uncertain", "%s não está incerto"}, key)
				out.Indent = "  "
			}
			if about[0].IsLostWrite {
				out.Fact(bilingual.Text{"warning", "atenção"}, text.LostWrite)
			}
			if found && unclear != nil {
				out.Fact(bilingual.Text{"log", "log"}, sheet.AsIs, unclear.Why)
			}
			out.Standing(standing)
			if thread.Behind > 0 {
				out.Fact(bilingual.Text{"blocks", "bloqueia"}, text.HoldsOthers, thread.Behind)
			}
			if sentKey != key {
				out.Fact(bilingual.Text{"sent as", "enviado como"}, sheet.AsIs, sentKey)
			}
			if found && about[0].MayLackKey {
				out.Fact(bilingual.Text{"warning", "atenção"}, text.RestoreMayLoseKey)
			}
			if request != nil {
				out.Fact(bilingual.Text{"request", "chamada"}, sheet.AsIs, string(request))
			}
			show.Readings(out, readings)
			out.Exchange(thread.Exchanges[key])
			out.Thread(thread, e.Content)
			if found {
				out.Decisions(thread.Instead(e.Content), thread.Corrects(key))
				if e.OnFailure == ledger.Release {
					out.Line(text.ResendSameKey)
				}
			}
			if found || standing.Refused {
				for _, caveat := range out.ResendCaveats(standing) {
					out.Fact(bilingual.Text{"warning", "atenção"}, sheet.AsIs, caveat)
				}
			}
			if eventErr == nil {
				out.Fact(bilingual.Text{"event", "evento"}, bilingual.Text{
					"%s, %s, order %s version %s, %s", "%s, %s, pedido %s versão %s, %s",
				}, event.ID, event.Type, event.OrderID, sheet.Digits(event.Version), event.OccurredAt)
				out.Fact(bilingual.Text{"payload", "conteúdo"}, sheet.AsIs, event.Payload)
			} else {
				out.Fact(bilingual.Text{"event", "evento"}, sheet.AsIs, message.Of(eventErr))
			}
			for _, o := range occurrences {
				reason, detail, _ := strings.Cut(strings.TrimPrefix(o.Text, "not sent: "), ": ") // its kind says that
				out.Line(bilingual.Text{"  %s  %s %s %s", "  %s  %s %s %s"}, o.At, message.Word(o.Kind),
					strings.TrimSuffix(out.Word(reason)+": "+detail, ": "),
					strings.TrimPrefix(strings.TrimPrefix(out.Value(o.Answer), out.Word(reason)), ": "))
			}
			for _, d := range decisions {
				if d.Undoes != 0 {
					out.Line(bilingual.Text{"  %s  %s took decision %s back: %s (%s)", "  %s  %s desfez a decisão %s: %s (%s)"}, d.At,
						d.Reviewer, sheet.Digits(d.Undoes), d.Note, d.Origin)
					continue
				}
				said := bilingual.Text{"  %s  %s decided %s: %s (%s)", "  %s  %s decidiu %s: %s (%s)"}
				if d.Requested {
					said = bilingual.Text{
						"  %s  %s asked a second person to decide %s: %s (%s)",
						"  %s  %s pediu a uma segunda pessoa que decida %s: %s (%s)",
					}
				}
				out.Line(said, d.At, d.Reviewer, d.Verdict, d.Note, d.Origin)
			}
			return nil
		},
	}
}
