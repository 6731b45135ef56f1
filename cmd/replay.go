package cmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/record/facts"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newReplay(a *app.App) *cobra.Command {
	c := &cobra.Command{
		Use:   "replay",
		Short: "Queue, follow and control replays",
	}
	c.AddCommand(newReplayQueue(a), newReplayList(a), newReplayShow(a), newReplayEvents(a), newReplayRun(a),
		newReplayDiff(a), newReplayCompare(a), newReplayApprove(a), newReplayRevert(a),
		newReplayThrottle(a), newReplayAcknowledge(a), newReplayDelete(a),
		replayCommand(a, "pause", "Stop a replay after the calls in flight; it keeps its checkpoints",
			(*store.Store).Pause),
		newReplayCancel(a),
		newReplayResume(a))
	return c
}

func newReplayQueue(a *app.App) *cobra.Command {
	var accepted []string
	var (
		q               record.Request
		scope           flags.Scope
		simulate, apply bool
		with            string
		dry             bool
		throttle        flags.Throttle
	)
	c := &cobra.Command{
		Use:   "queue",
		Short: "Queue a replay of a window, positions or orders; a simulation unless --apply",
		Long: "Queues a replay. The window includes --from and excludes --to. A date means its first instant in " +
			"--zone. The window is printed as UTC instants, with the number of events and of effects. A simulation " +
			"changes nothing and calls no provider. --order alone takes all events of that order.\n\n" +
			"--with tests a fix before you deploy it: the simulation uses another configuration file, and the " +
			"runners work it as usual. You can approve it only after the runners have that configuration. For " +
			"safety, runners take neither commands nor tables from a replay: if the file changes a handler that " +
			"uses them, work the simulation yourself with reprise --config FILE replay run ID.",
		Example: "  reprise replay queue --from 2026-10-14 --to 2026-10-15 --zone America/Sao_Paulo\n" +
			"  reprise replay queue --id fix-14 --positions 1000:2000 --type pedido.pago --apply\n" +
			"  reprise replay queue --order P-1042\n" +
			"  reprise replay queue --id what-if --from 2026-10-14 --to 2026-10-15 --with fixed.toml",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if simulate && apply {
				return exit.AsUsage(bilingual.Errorf("--simulate and --apply exclude each other", "--simulate e --apply se excluem"))
			}
			if err := throttle.ReadInto(cmd, a); err != nil {
				return err
			}
			if apply {
				q.Mode = record.Apply
			} else if throttle.Given() {
				return message.Refuse(message.ThrottleUnused(), record.ErrUsage)
			}
			if err := scope.Parse(&q.Scope, a.Times()); err != nil {
				return err
			}
			store, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			var other *config.Config
			if with != "" {
				if apply {
					return exit.AsUsage(bilingual.Errorf(
						"--with only simulates: deploy the configuration before you apply it",
						"--with só simula: instale a configuração antes de aplicá-la",
					))
				}
				if other, store, err = loadOther(a, with); err != nil {
					return err
				}
			}
			handlers := cmp.Or(other, a.Config).Handlers()
			if err := flags.RefuseLists(cmd.Context(), a.Pool, q.Scope, handlers); err != nil {
				return err
			}
			p, err := store.Preview(cmd.Context(), q)
			if err != nil {
				return err
			}
			var experiment json.RawMessage
			if other != nil {
				if experiment, err = experimentOf(a, other, p.Request.Handler); err != nil {
					return err
				}
			}
			if dry {
				return printPreview(a, cmd, p)
			}
			isDoubted := slices.ContainsFunc(p.Warnings, message.CodeInDoubt(p.Request.Handler).Equal)
			if isDoubted && p.Request.Mode == record.Apply && !slices.Contains(accepted, change.Key) {
				return message.Refuse(message.DoubtNotAccepted(p.Request.Handler), record.ErrNotAllowed)
			}
			p.Request.Partitions = q.Partitions // The preview names the upper limit of a number that was left open.
			var r record.Replay
			err = a.Noted(cmd.Context(), func() (err error) {
				r, err = store.Try(cmd.Context(), p.Request, experiment)
				return err
			})
			if err == nil {
				r, err = throttle.ApplyTo(cmd.Context(), store, r)
			}
			if err != nil {
				return err
			}
			if a.JSON {
				sheet.Sheet{Printer: a.Printer(), Writer: cmd.ErrOrStderr()}.PreviewWarnings(p)
				return console.PrintJSON(cmd.OutOrStdout(), r)
			}
			if err := printPreview(a, cmd, p); err != nil {
				return err
			}
			if len(r.Mismatch(a.Config.Meanings()[r.Handler])) > 0 {
				a.Sheet().QueuedElsewhere(r, with)
				return nil
			}
			a.Sheet().Queued(r)
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&q.ID, "id", "", "`name` of the replay (default: made from mode and scope)")
	scope.Define(c, &q)
	f.BoolVar(&simulate, "simulate", false, "compute the diff and count the effects; change nothing (default)")
	f.StringArrayVar(&accepted, "accept", nil, "with the `name` change, apply although the handler's new code may be a new bug")
	f.BoolVar(&apply, "apply", false, "write state and send effects")
	f.IntVar(&q.Partitions, "partitions", 0,
		fmt.Sprintf("`number` of parallel partitions (default: %d, and fewer for a small scope)", record.DefaultPartitions))
	f.Int64Var(&q.Limits.Effects, "limit-effects", 0, "stop after exactly this `number` of effects (0: no limit)")
	f.IntVar(&q.Priority, "priority", 0, "`number` from 1, which goes first, to 4 (default 2)")
	f.StringVar(&with, "with", "", "simulate what this configuration `file` says, and not that of the runners")
	f.BoolVar(&dry, "dry-run", false, "print the scope and its effects; queue nothing")
	throttle.Define(c)
	return c
}

// loadOther loads another configuration, and returns it with a store that uses it.
func loadOther(a *app.App, path string) (*config.Config, *store.Store, error) {
	c, err := a.Load(path)
	if err != nil {
		return nil, nil, exit.AsUsage(err)
	}
	s, err := a.StoreOf(a.Pool, c)
	return c, s, err
}

// experimentOf returns a handler's configuration in another file; nil if it is the same here.
func experimentOf(a *app.App, other *config.Config, handler string) (json.RawMessage, error) {
	if len(a.Config.Meanings()[handler].Differences(other.Meanings()[handler])) == 0 {
		return nil, nil
	}
	configured, err := a.Config.Handlers().Get(handler)
	if err != nil {
		return nil, exit.AsUsage(err)
	}
	experiment, err := other.Experiment(configured)
	if err != nil {
		return nil, exit.AsUsage(err)
	}
	return experiment, nil
}

func printPreview(a *app.App, cmd *cobra.Command, p record.Preview) error {
	if a.JSON {
		return console.PrintJSON(cmd.OutOrStdout(), p)
	}
	out := a.SheetOf(p.Request.Handler)
	what := bilingual.Text{
		"%s (simulate: nothing is changed, no provider is called)",
		"%s (simulação: nada muda, nenhum provedor é chamado)",
	}
	if p.Request.Mode == record.Apply {
		what = bilingual.Text{
			"%s (APPLY: state is written and effects are sent)",
			"%s (APLICAÇÃO: o estado é gravado e os efeitos são enviados)",
		}
	}
	out.Fact(bilingual.Text{"replay", "replay"}, what, p.Request.ID)
	if p.Request.Mode == record.Apply {
		out.Fact(bilingual.Text{"database", "banco"}, sheet.AsIs, a.Database.Name())
	}
	if p.UTCFrom != nil {
		zone, err := time.LoadLocation(p.Request.Scope.Zone)
		if err != nil {
			zone = time.UTC
		}
		out.In(zone).Fact(bilingual.Text{"window", "janela"},
			bilingual.Text{"%s to %s, end not included", "%s a %s, fim não incluído"}, p.UTCFrom, p.UTCTo)
		out.Fact(bilingual.Text{"as UTC", "em UTC"}, bilingual.Text{"%s to %s", "%s a %s"}, p.UTCFrom.Format(time.RFC3339Nano),
			p.UTCTo.Format(time.RFC3339Nano))
	}
	events := out.Say(bilingual.Text{"%s, for %s {order|orders}", "%s, de %s {pedido|pedidos}"}, p.Events, p.Orders)
	if p.Events > 0 && a.Verbose {
		events += out.Say(bilingual.Text{", positions %s to %s", ", posições %s a %s"}, sheet.Digits(p.First), sheet.Digits(p.Last))
	}
	out.Fact(text.LabelEvents, sheet.AsIs, events)
	for _, k := range p.Kinds {
		said := out.Say(bilingual.Text{"%s: %s, at most %s", "%s: %s, no máximo %s"}, k.Kind, message.Word(k.Rule.Mode), k.Wanted)
		if out.Shows(k.Registered) {
			said += out.Say(bilingual.Text{", of which %s {is|are} in the ledger", ", dos quais %s {está|estão} no registro"}, k.Registered)
		}
		if out.Shows(k.Uncertain) {
			said += out.Say(bilingual.Text{" (%s uncertain)", " (%s {incerto|incertos})"}, k.Uncertain)
		}
		if k.Rule.Mode == record.ModeApply && a.Config.Providers[k.Rule.Provider].Statement == "" {
			said += out.Say(bilingual.Text{"; on failure: %s", "; em caso de falha: %s"}, k.Rule.OnFailure)
		}
		out.Fact(bilingual.Text{"effects", "efeitos"}, sheet.AsIs, said)
	}
	for _, o := range p.Overlaps {
		out.Fact(bilingual.Text{"waits", "espera"},
			bilingual.Text{"%s works some of these positions now", "%s processa algumas destas posições agora"}, o)
	}
	out.PreviewWarnings(p)
	return nil
}

func newReplayList(a *app.App) *cobra.Command {
	var q query.Replays
	c := &cobra.Command{
		Use: "list", Short: "List replays, newest first", Example: "  reprise replay list --limit 20 --text 2026-10-14",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			st, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			list, err := st.Replays(cmd.Context(), q)
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), list)
			}
			rows := make([][]any, len(list))
			for i, r := range list {
				end, _, _ := facts.OfEnd(r)
				does := record.Activity(end)
				if r.FinishedAt == nil {
					p, err := st.Progress(cmd.Context(), r.ID)
					if err != nil {
						return err
					}
					does = service.ActivityOf(cmd.Context(), a, p)
				}
				conclusion := a.Sheet().Conclusion(r.Conclusion())
				rows[i] = []any{
					r.ID, r.Handler, r.Mode, does, conclusion, r.Events, r.CreatedAt, r.RequestedBy, r.Waiting,
				}
			}
			if err := a.Sheet().Table([]bilingual.Text{
				{"ID", "ID"},
				{"HANDLER", "MANIPULADOR"},
				text.ColMode, text.ColState,
				{"CONCLUSION", "CONCLUSÃO"},
				text.ColEvents,
				{"QUEUED", "NA FILA DESDE"},
				{"BY", "POR"},
				{"WAITS FOR", "ESPERA"},
			}, rows); err != nil {
				return err
			}
			return printCount(a, cmd, len(list), q.Limit,
				func(ctx context.Context) (query.Count, error) { return st.ReplayCount(ctx, q) })
		},
	}
	c.Flags().IntVar(&q.Limit, "limit", 50, "maximum `number` of replays")
	c.Flags().StringVar(&q.Text, "text", "", "only replays with this `text` in id, handler, state, mode, requester or approver; !text: without it")
	return c
}
