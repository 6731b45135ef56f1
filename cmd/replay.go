package cmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/schedule"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

func newReplay(a *app) *cobra.Command {
	c := &cobra.Command{
		Use:   "replay",
		Short: "Queue, follow and control replays",
	}
	c.AddCommand(newReplayQueue(a), newReplayList(a), newReplayShow(a), newReplayEvents(a), newReplayRun(a),
		newReplayDiff(a), newReplayCompare(a), newReplayApprove(a), newReplayRevert(a),
		newReplayThrottle(a), newReplayAcknowledge(a), newReplayDelete(a),
		a.replayCommand("pause", "Stop a replay after the calls in flight; it keeps its checkpoints",
			(*store.Store).Pause),
		newReplayCancel(a),
		newReplayResume(a))
	return c
}

func newReplayQueue(a *app) *cobra.Command {
	var (
		q               replay.Request
		scope           scopeFlags
		simulate, apply bool
		with            string
		dry             bool
		throttle        throttleFlags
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
				return usageError{bilingual.Errorf("--simulate and --apply exclude each other", "--simulate e --apply se excluem")}
			}
			if err := throttle.readInto(cmd, a); err != nil {
				return err
			}
			if apply {
				q.Mode = replay.Apply
			} else if throttle.given() {
				return message.Refuse(message.ThrottleUnused(), replay.ErrUsage)
			}
			if err := scope.parse(&q.Scope, a.times()); err != nil {
				return err
			}
			store, err := a.store(cmd.Context())
			if err != nil {
				return err
			}
			var other *config.Config
			if with != "" {
				if apply {
					return usageError{bilingual.Errorf(
						"--with only simulates: deploy the configuration before you apply it",
						"--with só simula: instale a configuração antes de aplicá-la",
					)}
				}
				if other, store, err = a.with(with); err != nil {
					return err
				}
			}
			if err := a.splitScope(cmd.Context(), &q.Scope, cmp.Or(other, a.config).Handlers()); err != nil {
				return err
			}
			p, err := store.Preview(cmd.Context(), q)
			if err != nil {
				return err
			}
			var experiment json.RawMessage
			if other != nil {
				if experiment, err = a.experiment(other, p.Request.Handler); err != nil {
					return err
				}
			}
			if dry {
				return a.printPreview(cmd, p)
			}
			p.Request.Partitions = q.Partitions // The preview names the upper limit of a number that was left open.
			var r replay.Replay
			err = a.noted(cmd.Context(), func() (err error) {
				r, err = store.Try(cmd.Context(), p.Request, experiment)
				return err
			})
			if err == nil {
				r, err = throttle.applyTo(cmd.Context(), store, r)
			}
			if err != nil {
				return err
			}
			if a.json {
				sheet{Printer: a.printer(), w: cmd.ErrOrStderr()}.previewWarnings(p)
				return printJSON(cmd.OutOrStdout(), r)
			}
			if err := a.printPreview(cmd, p); err != nil {
				return err
			}
			if len(r.Mismatch(a.config.Meanings()[r.Handler])) > 0 {
				a.sheet().queuedElsewhere(r, with)
				return nil
			}
			a.sheet().queued(r)
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&q.ID, "id", "", "`name` of the replay (default: made from mode and scope)")
	scope.define(c, &q)
	f.BoolVar(&simulate, "simulate", false, "compute the diff and count the effects; change nothing (default)")
	f.BoolVar(&apply, "apply", false, "write state and send effects")
	f.IntVar(&q.Partitions, "partitions", 0,
		fmt.Sprintf("`number` of parallel partitions (default: %d, and fewer for a small scope)", replay.DefaultPartitions))
	f.Int64Var(&q.Limits.Effects, "limit-effects", 0, "stop after exactly this `number` of effects (0: no limit)")
	f.IntVar(&q.Priority, "priority", 0, "`number` from 1, which goes first, to 4 (default 2)")
	f.StringVar(&with, "with", "", "simulate what this configuration `file` says, and not that of the runners")
	f.BoolVar(&dry, "dry-run", false, "print the scope and its effects; queue nothing")
	throttle.define(c)
	return c
}

// with loads another configuration, and returns it with a store that uses it.
func (a *app) with(path string) (*config.Config, *store.Store, error) {
	c, err := a.load(path)
	if err != nil {
		return nil, nil, usageError{err}
	}
	s, err := a.storeOf(a.pool, c)
	return c, s, err
}

// experiment returns a handler's configuration in another file; nil if it is the same here.
func (a *app) experiment(other *config.Config, handler string) (json.RawMessage, error) {
	if len(a.config.Meanings()[handler].Differences(other.Meanings()[handler])) == 0 {
		return nil, nil
	}
	configured, err := a.config.Handlers().Get(handler)
	if err != nil {
		return nil, usageError{err}
	}
	experiment, err := other.Experiment(configured)
	if err != nil {
		return nil, usageError{err}
	}
	return experiment, nil
}

// scopeFlags select the events of a replay, and their handler.
type scopeFlags struct{ from, to, positions, zone string }

func (s *scopeFlags) define(c *cobra.Command, q *replay.Request) {
	f := c.Flags()
	f.StringVar(&s.from, "from", "", "`start` of the window, inclusive: date, local time, or timestamp with offset")
	f.StringVar(&s.to, "to", "", "`end` of the window, exclusive")
	f.StringVar(&s.zone, "zone", "", "time `zone` of --from and --to, such as America/Sao_Paulo (default: the configured one)")
	f.StringVar(&s.positions, "positions", "", "positions from A to B, both inclusive: `A:B`")
	f.BoolVar(&q.Rewrite, "rewrite-accepted", false,
		"also rewrite and correct the results from before a change that was accepted")
	f.StringArrayVar(&q.Scope.Types, "type", nil, "only events of this `type` (repeat the flag for more)")
	f.StringArrayVar(&q.Scope.Orders, "order", nil, "only events of this `order` (repeat the flag for more)")
	f.StringVar(&q.Handler, "handler", "", "`handler` to use (default: the one for these event types)")
}

func (s *scopeFlags) parse(scope *replay.Scope, times schedule.Reader) error {
	if err := parseScope(scope, s.from, s.to, s.positions, s.zone, times); err != nil {
		return usageError{err}
	}
	return nil
}

// parseScope reads the flags of a scope.
func parseScope(s *replay.Scope, from, to, positions, zone string, times schedule.Reader) error {
	if zone != "" {
		var err error
		if times.Zone, err = schedule.Zone(zone); err != nil {
			return bilingual.Errorf(
				"--zone %q is not a time zone (write it like America/Sao_Paulo)",
				"--zone %q não é um fuso horário (escreva como America/Sao_Paulo)",
				zone,
			)
		}
	}
	for _, end := range []struct {
		flag, text string
		to         **time.Time
	}{{"--from", from, &s.From}, {"--to", to, &s.To}} {
		if end.text == "" {
			continue
		}
		t, _, err := times.Instant(end.text)
		if err != nil {
			return fmt.Errorf("%s: %w", end.flag, err)
		}
		*end.to = &t
	}
	if s.From != nil || s.To != nil {
		s.Zone = times.Zone.String()
	}
	if positions != "" {
		a, b, ok := strings.Cut(positions, ":")
		first, err1 := strconv.ParseInt(a, 10, 64)
		last, err2 := strconv.ParseInt(b, 10, 64)
		if !ok || err1 != nil || err2 != nil {
			return bilingual.Errorf(
				"--positions %q: write A:B, both positions of the log",
				"--positions %q: escreva A:B, duas posições do log",
				positions,
			)
		}
		s.FirstPos, s.LastPos = &first, &last
	}
	return nil
}

func (a *app) printPreview(cmd *cobra.Command, p replay.Preview) error {
	if a.json {
		return printJSON(cmd.OutOrStdout(), p)
	}
	out := a.sheet()
	what := text.Text{
		"%s (simulate: nothing is changed, no provider is called)",
		"%s (simulação: nada muda, nenhum provedor é chamado)",
	}
	if p.Request.Mode == replay.Apply {
		what = text.Text{
			"%s (APPLY: state is written and effects are sent)",
			"%s (APLICAÇÃO: o estado é gravado e os efeitos são enviados)",
		}
	}
	out.fact(text.Text{"replay", "replay"}, what, p.Request.ID)
	if p.Request.Mode == replay.Apply {
		out.fact(text.Text{"database", "banco"}, asIs, a.database.name())
	}
	if p.UTCFrom != nil {
		zone, err := time.LoadLocation(p.Request.Scope.Zone)
		if err != nil {
			zone = time.UTC
		}
		out.in(zone).fact(text.Text{"window", "janela"},
			text.Text{"%s to %s, end not included", "%s a %s, fim não incluído"}, p.UTCFrom, p.UTCTo)
		out.fact(text.Text{"as UTC", "em UTC"}, text.Text{"%s to %s", "%s a %s"}, p.UTCFrom.Format(time.RFC3339Nano),
			p.UTCTo.Format(time.RFC3339Nano))
	}
	events := out.say(text.Text{"%s, for %s {order|orders}", "%s, de %s {pedido|pedidos}"}, p.Events, p.Orders)
	if p.Events > 0 {
		events += out.say(text.Text{", positions %s to %s", ", posições %s a %s"}, digits(p.First), digits(p.Last))
	}
	out.fact(text.LabelEvents, asIs, events)
	for _, k := range p.Kinds {
		out.fact(text.Text{"effects", "efeitos"}, text.Text{
			"%s: %s, at most %s, of which %s {is|are} in the ledger (%s uncertain); on failure: %s",
			"%s: %s, no máximo %s, dos quais %s {está|estão} no registro (%s {incerto|incertos}); em caso de falha: %s",
		}, k.Kind, message.Word(k.Rule.Mode), k.Wanted, k.Registered, k.Uncertain, k.Rule.OnFailure)
	}
	for _, o := range p.Overlaps {
		out.fact(text.Text{"waits", "espera"},
			text.Text{"%s works some of these positions now", "%s processa algumas destas posições agora"}, o)
	}
	out.previewWarnings(p)
	return nil
}

func (s sheet) previewWarnings(p replay.Preview) {
	for _, warning := range p.Warnings {
		s.fact(text.Text{"warning", "atenção"}, asIs, warning)
	}
}

// queued explains how a queued replay gets worked.
func (s sheet) queued(r replay.Replay) {
	if r.State == replay.Done || r.State == replay.Cancelled {
		s.line(text.Text{
			"%s is %s, so nothing was queued; for a new replay give another --id",
			"%s está %s, por isso nada foi posto na fila; para um novo replay dê outro --id",
		}, r.ID, r.State)
		return
	}
	s.throttle(r.Throttle)
	s.line(text.Text{
		"%s is %s; a running \"reprise run\" takes it up, or work it here: reprise replay run %s",
		"%s está %s; um \"reprise run\" em execução o assume, ou execute-o aqui: reprise replay run %s",
	}, r.ID, r.State, r.ID)
}

// queuedElsewhere explains which hosts work a simulation whose handler runners do not accept from a replay.
func (s sheet) queuedElsewhere(r replay.Replay, with string) {
	s.line(text.Text{
		"%s is %s; runners take no command and no table from a replay, so work it here: reprise --config %s replay run %s",
		"%s está %s; executores não aceitam comando nem tabela de um replay, então execute-o aqui: reprise --config %s replay run %s",
	}, r.ID, r.State, with, r.ID)
}

func newReplayList(a *app) *cobra.Command {
	var q query.Replays
	c := &cobra.Command{
		Use: "list", Short: "List replays, newest first", Example: "  reprise replay list --limit 20 --text 2026-10-14",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			st, err := a.store(cmd.Context())
			if err != nil {
				return err
			}
			list, err := st.Replays(cmd.Context(), q)
			if err != nil {
				return err
			}
			if a.json {
				return printJSON(cmd.OutOrStdout(), list)
			}
			rows := make([][]any, len(list))
			for i, r := range list {
				does := replay.Activity(r.State)
				if r.FinishedAt == nil {
					p, err := st.Progress(cmd.Context(), r.ID)
					if err != nil {
						return err
					}
					does = replay.ActivityOf(r, p.Signs())
				}
				rows[i] = []any{r.ID, r.Handler, r.Mode, does, r.Events, r.CreatedAt, r.RequestedBy, r.Waiting}
			}
			if err := a.sheet().table([]text.Text{
				{"ID", "ID"},
				{"HANDLER", "MANIPULADOR"},
				text.ColMode, text.ColState, text.ColEvents,
				{"QUEUED", "NA FILA DESDE"},
				{"BY", "POR"},
				{"WAITS FOR", "ESPERA"},
			}, rows); err != nil {
				return err
			}
			return a.printCount(cmd, len(list), q.Limit,
				func(ctx context.Context) (query.Count, error) { return st.ReplayCount(ctx, q) })
		},
	}
	c.Flags().IntVar(&q.Limit, "limit", 50, "maximum `number` of replays")
	c.Flags().StringVar(&q.Text, "text", "", "only replays with this `text` in id, handler, state, mode, requester or approver; !text: without it")
	return c
}
