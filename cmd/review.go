package cmd

import (
	"cmp"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/screen/review"
	"reprise.dev/reprise/tui/text"
)

func newReview(a *app) *cobra.Command {
	c := &cobra.Command{Use: "review", Short: "List, inspect and settle uncertain effects"}
	c.AddCommand(newReviewList(a), newReviewShow(a), newReviewDecide(a), newReviewUndo(a), newReviewAsk(a),
		newReviewResend(a), newReviewDiscard(a), newReviewLog(a))
	return c
}

// sorts maps the command line's names to sort orders of the review queue.
var sorts = map[string]ledger.Sort{"age": ledger.ByAge, "order": ledger.ByOrder, "amount": ledger.ByAmount}

func newReviewList(a *app) *cobra.Command {
	var q ledger.UncertainQuery
	var counts bool
	var sort string
	c := &cobra.Command{
		Use: "list", Short: "List uncertain effects",
		Example: "  reprise review list --kind notificar-vendedor --reason sem-resposta", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			l, err := a.ledger(cmd.Context())
			if err != nil {
				return err
			}
			q.Reason, q.Reasons = message.Reason(q.Reason), message.Reasons(q.Text)
			var known bool
			if q.Sort, known = sorts[sort]; !known {
				return usageError{bilingual.Errorf(
					"--sort %q: age, order or amount", "--sort %q: age, order ou amount", sort,
				)}
			}
			if counts {
				return a.printCounts(cmd, l, q)
			}
			st, err := a.store(cmd.Context())
			if err != nil {
				return err
			}
			list, err := dashboardData{Store: st, Ledger: l}.Uncertain(cmd.Context(), q)
			if err != nil {
				return err
			}
			defer a.tellLimit(len(list), q.Limit)
			out := a.sheet()
			if len(list) == 0 && !a.json {
				out.line(text.Text{"the review queue is empty", "a fila de revisão está vazia"})
				return nil
			}
			keys := make([]string, len(list))
			for i, e := range list {
				keys[i] = e.Key
			}
			about, err := dashboardData{Store: st, app: a}.About(cmd.Context(), keys)
			if err != nil {
				return err
			}
			if a.json {
				return printJSON(cmd.OutOrStdout(), withBehind(list, about))
			}
			rows := make([][]any, len(list))
			for i, e := range list {
				now := ""
				if n := about[i].Instead(); n != nil {
					now = cmp.Or(string(n.Content), text.None)
				}
				rows[i] = []any{
					e.Key, about[i].Order, message.Word(e.Reason), e.Execution, e.Attempts, e.Since, out.decidable(e),
					string(e.Content), now,
				}
			}
			titles, rows := withHolds(about, []text.Text{
				text.ColEffect, text.ColOrder, text.ColReason, text.ColReplay,
				{"ATTEMPTS", "TENTATIVAS"},
				{"SINCE", "DESDE"},
				{"DECIDABLE", "DECIDÍVEL"},
				text.ColContent,
				text.ColTrueNow,
			}, rows)
			return out.table(withSentKeys(about, titles, rows))
		},
	}
	f := c.Flags()
	f.StringVar(&q.Kind, "kind", "", "only this `kind` of effect")
	f.StringVar(&q.Reason, "reason", "", "only this `reason`, as the list says it or as it is stored")
	f.StringVar(&q.Execution, "replay", "", "only effects of this `replay`")
	f.StringVar(&q.Execution, "run", "", "the former name of --replay")
	_ = f.MarkHidden("run")
	f.StringVar(&sort, "sort", "age", "`column` to sort by: age (oldest first), order (by order id) or amount (largest first)")
	f.StringVar(&q.Text, "text", "", "only effects with this `text` in key, order, replay or reason; !text: without it")
	f.IntVar(&q.Limit, "limit", 100, "maximum `number` of effects")
	f.BoolVar(&counts, "counts", false, "count the matching effects by kind and reason")
	return c
}

func (a *app) printCounts(cmd *cobra.Command, l *ledger.Ledger, q ledger.UncertainQuery) error {
	list, err := l.UncertainCounts(cmd.Context(), q)
	if err != nil {
		return err
	}
	if a.json {
		return printJSON(cmd.OutOrStdout(), list)
	}
	rows := make([][]any, len(list))
	for i, c := range list {
		rows[i] = []any{c.Kind, message.Word(c.Reason), c.Effects, c.Oldest}
	}
	return a.sheet().table([]text.Text{
		text.ColKind, text.ColReason, {"EFFECTS", "EFEITOS"}, {"OLDEST", "MAIS ANTIGO"},
	}, rows)
}

func (s sheet) decidable(e ledger.UncertainEffect) string {
	if e.QuarantineLeft > 0 {
		return s.say(text.StatusIn, e.QuarantineLeft.Round(time.Second))
	}
	return s.S(text.Text{"now", "agora"})
}

func newReviewShow(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "show EFFECT", Short: "Show one effect with its evidence: event, content, attempts, decisions",
		Example: "  reprise review show ev-17:notificar-vendedor", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			l, err := a.ledger(cmd.Context())
			if err != nil {
				return err
			}
			store, err := a.store(cmd.Context())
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
			unclear, err := a.seedReview(ctx, key)
			if err != nil {
				return err
			}
			sentKey := a.contractOf(key).SentKey(key)
			eventID, _, _ := ledger.SplitKey(key)
			event, eventErr := store.Event(ctx, eventID)
			if a.json {
				return printJSON(cmd.OutOrStdout(), map[string]any{
					"uncertain": found, "effect": e, "event": event, "occurrences": occurrences,
					"answer": thread.Exchanges[key].Answer, "context": thread.Exchanges[key].Context,
					"decisions": decisions, "thread": thread, "refused": standing.Refused, "sent_key": sentKey,
					"standing": standing, "log": unclear,
				})
			}
			out := a.sheet()
			if found {
				out.uncertain(e)
			} else {
				out.line(text.Text{"%s is not uncertain", "%s não está incerto"}, key)
				out.indent = "  "
			}
			if found && unclear != nil {
				out.fact(text.Text{"log", "log"}, asIs, unclear.Why)
			}
			out.standing(standing)
			if thread.Behind > 0 {
				out.fact(text.Text{"blocks", "bloqueia"}, text.HoldsOthers, thread.Behind)
			}
			if sentKey != key {
				out.fact(text.Text{"sent as", "enviado como"}, asIs, sentKey)
			}
			out.exchange(thread.Exchanges[key])
			out.thread(thread, e.Content)
			if found {
				out.decisions(thread.Instead(e.Content), thread.Corrects(key))
				if e.OnFailure == ledger.Release {
					out.line(text.ResendSameKey)
				}
			}
			if found || standing.Refused {
				for _, caveat := range out.resendCaveats(standing) {
					out.fact(text.Text{"warning", "atenção"}, asIs, caveat)
				}
			}
			if eventErr == nil {
				out.fact(text.Text{"event", "evento"}, text.Text{
					"position %s, %s, order %s version %s, %s", "posição %s, %s, pedido %s versão %s, %s",
				}, digits(event.Position), event.Type, event.OrderID, digits(event.Version), event.OccurredAt)
				out.fact(text.Text{"payload", "conteúdo"}, asIs, string(event.Payload))
			} else {
				out.fact(text.Text{"event", "evento"}, asIs, message.Of(eventErr))
			}
			for _, o := range occurrences {
				reason, detail, _ := strings.Cut(strings.TrimPrefix(o.Text, "not sent: "), ": ") // its kind says that
				out.line(text.Text{"  %s  %s %s %s", "  %s  %s %s %s"}, o.At, message.Word(o.Kind),
					strings.TrimSuffix(out.Word(reason)+": "+detail, ": "), string(o.Answer))
			}
			for _, d := range decisions {
				if d.Undoes != 0 {
					out.line(text.Text{"  %s  %s took decision %s back: %s (%s)", "  %s  %s desfez a decisão %s: %s (%s)"}, d.At,
						d.Reviewer, digits(d.Undoes), d.Note, d.Origin)
					continue
				}
				said := text.Text{"  %s  %s decided %s: %s (%s)", "  %s  %s decidiu %s: %s (%s)"}
				if d.Requested {
					said = text.Text{
						"  %s  %s asked a second person to decide %s: %s (%s)",
						"  %s  %s pediu a uma segunda pessoa que decida %s: %s (%s)",
					}
				}
				out.line(said, d.At, d.Reviewer, d.Verdict, d.Note, d.Origin)
			}
			return nil
		},
	}
}

func (s *sheet) uncertain(e ledger.UncertainEffect) {
	s.line(text.Text{"%s is uncertain since %s: %s", "%s está incerto desde %s: %s"}, e.Key, e.Since,
		message.Word(e.Reason))
	s.indent = "  "
	s.version(e.Version)
	s.fact(text.Text{"decidable", "decidível"}, asIs, s.decidable(e))
	s.fact(text.Text{"replay", "replay"}, text.Text{
		"%s, %s {attempt|attempts}, on failure: %s", "%s, %s {tentativa|tentativas}, em caso de falha: %s",
	}, e.Execution, e.Attempts, e.OnFailure)
	s.fact(text.Text{"content", "conteúdo"}, asIs, string(e.Content))
}

// thread prints the correct content, if it differs from one that may have been sent, and the corrections of the effect.
func (s sheet) thread(t query.Thread, content []byte) {
	if now := t.Instead(content); now != nil && content != nil {
		s.fact(text.LabelTrueNow, text.Text{"%s, by %s", "%s, por %s"}, cmp.Or(string(now.Content), s.S(text.TrueNothing)),
			now.Replay)
	}
	if len(t.Entries) < 2 {
		return
	}
	for _, e := range t.Entries {
		s.fact(text.LabelTold, text.Text{"%s  %s, %s, by %s: %s", "%s  %s, %s, por %s: %s"}, e.Since, e.Key,
			message.Word(cmp.Or(string(e.Result), string(e.State))), e.Execution, string(e.Content))
	}
}

// decisions prints what each decision would lead to.
func (s sheet) decisions(instead *query.Outdated, corrects bool) {
	for _, d := range []struct {
		name    string
		verdict ledger.Verdict
	}{{"confirm", ledger.Confirm}, {"resend", ledger.Resend}, {"discard", ledger.Discard}} {
		what, warning := review.Follows(d.verdict, instead, corrects)
		s.fact(text.Text{d.name, d.name}, asIs, strings.TrimSpace(s.S(what)+" "+s.S(warning)))
	}
}
