package cmd

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

// stopResult is the JSON of stop and lift.
type stopResult struct {
	Kind    string       // "": all
	Changed bool         // false: that stop was in force already, or there was none to lift
	Stops   []query.Stop // in force now
}

func newStop(a *app) *cobra.Command {
	var kind, note string
	c := &cobra.Command{
		Use:   "stop",
		Short: "Emergency stop: send no effects, or none of one kind, on all hosts and clients",
		Long: "Stops sending at once, until \"reprise lift\". Calls in flight finish. All other effects wait: none " +
			"is lost, and none becomes uncertain. Under a stop of all, the live consumer reads no further.\n\n" +
			"The database enforces the stop, so it binds every host, and your own consumers: their " +
			"reservations fail with SQLSTATE RP012, and they must try again later. The command needs no secret of a " +
			"provider. It is recorded in the chain of decisions, and \"reprise status\" shows the stop.\n\n" +
			"--kind stops one kind, even one that this host does not know. Corrections and retractions are kinds of " +
			"their own.",
		Example: "  reprise stop\n  reprise stop --kind notificar-vendedor --note \"wrong amounts in the template\"",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			st, err := a.brakeStore(cmd.Context())
			if err != nil {
				return err
			}
			stopped, err := dashboardData{Store: st, app: a}.StopSending(cmd.Context(), kind, note)
			if err != nil {
				return adviseRole(err, "operator", "reviewer")
			}
			known, err := st.KnownKinds(cmd.Context())
			if err != nil { // the stop is in force, and its report must not fail
				known = st.Kinds()
			}
			a.warnOfKind(kind, known)
			said := []text.Text{text.StopDone, text.StopWhat, stopsClients}
			if !stopped {
				said[0] = text.StopAlready
			}
			return a.printStops(cmd, stopResult{Kind: kind, Changed: stopped}, said...)
		},
	}
	c.Flags().StringVar(&kind, "kind", "", "only this `kind` of effect (default: all)")
	c.Flags().StringVar(&note, "note", "", "`text` that says why (default: emergency stop)")
	return c
}

var stopsClients = text.Text{
	"Your own consumers get SQLSTATE RP012 when they reserve an effect.",
	"Os seus próprios consumidores recebem o SQLSTATE RP012 ao reservar um efeito.",
}

// warnOfKind warns of a mistyped kind, whose stop would hold nothing.
func (a *app) warnOfKind(kind string, known []string) {
	if kind != "" && !slices.Contains(known, kind) {
		a.tell(bilingual.Errorf(
			"warning: kind %q is not configured here, and no runner has recorded it, so this stop may hold nothing; "+
				"\"reprise stop\" holds all kinds; the known ones: %s",
			"atenção: o tipo %q não está configurado aqui, e nenhum executor o registrou, por isso esta parada pode "+
				"não reter nada; \"reprise stop\" retém todos os tipos; os conhecidos: %s",
			kind, cmp.Or(strings.Join(known, ", "), text.None)))
	}
}

func newLift(a *app) *cobra.Command {
	var kind, note string
	c := &cobra.Command{
		Use:   "lift",
		Short: "End an emergency stop, with a note",
		Long: "Ends the stop of all effects, or with --kind that of one kind. Each stop is lifted on its own: the " +
			"command lists those that remain. Runners and live consumers then send what has waited. If there is no " +
			"such stop, the command names the existing ones and exits with 4.",
		Example: "  reprise lift --note \"template corrected\"\n" +
			"  reprise lift --kind notificar-vendedor --note \"template corrected\"",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if strings.TrimSpace(note) == "" {
				return usageError{bilingual.New("--note must say why", "--note precisa dizer por quê")}
			}
			if kind == "" && cmd.Flags().Changed("kind") { // an unset variable must not release everything
				return usageError{bilingual.New("--kind is empty: name a kind, or leave the flag out",
					"--kind está vazio: indique um tipo, ou omita a opção")}
			}
			st, err := a.store(cmd.Context())
			if err != nil {
				return err
			}
			lifted, err := dashboardData{Store: st, app: a}.LiftStop(cmd.Context(), kind, note)
			if err != nil {
				return adviseRole(err, "operator", "reviewer")
			}
			if !lifted {
				return cmp.Or[error](a.printStops(cmd, stopResult{Kind: kind}, text.LiftNone), silent(exitRefused))
			}
			return a.printStops(cmd, stopResult{Kind: kind, Changed: true}, text.LiftDone, text.LiftWhat)
		},
	}
	c.Flags().StringVar(&kind, "kind", "", "the stop of this `kind` of effect (default: the stop of all)")
	c.Flags().StringVar(&note, "note", "", "`text` that says why (required)")
	return c
}

// printStops prints some sentences, the first about the result's kind, and then the stops in force.
func (a *app) printStops(cmd *cobra.Command, r stopResult, said ...text.Text) (err error) {
	if r.Stops, err = a.opened.Stops(cmd.Context()); err != nil {
		return err
	}
	if a.json {
		return printJSON(cmd.OutOrStdout(), r)
	}
	out := a.sheet()
	out.line(said[0], cmp.Or(r.Kind, out.S(text.StopAll)))
	for _, sentence := range said[1:] {
		out.line(sentence)
	}
	if len(r.Stops) == 0 {
		out.line(text.StopsNone)
	}
	for _, s := range r.Stops {
		out.line(text.Text{"since %s: %s, %s", "desde %s: %s, %s"}, s.Since,
			message.EmergencyStop(s.Kind), message.StoppedBy(s.By, s.Note))
		out.line(text.Text{"  $ %s", "  $ %s"}, status.OfStop(s).Command)
	}
	return nil
}

// StopSending records an emergency stop. In an emergency nobody has to think of a note.
func (d dashboardData) StopSending(ctx context.Context, kind, note string) (stopped bool, err error) {
	err = d.app.noted(ctx, func() (err error) {
		stopped, err = d.Store.StopSending(ctx, kind, cmp.Or(strings.TrimSpace(note), "emergency stop"))
		return err
	})
	return stopped, err
}

func (d dashboardData) LiftStop(ctx context.Context, kind, note string) (lifted bool, err error) {
	err = d.app.noted(ctx, func() (err error) {
		lifted, err = d.Store.LiftStop(ctx, kind, note)
		return err
	})
	return lifted, err
}

// stops fails for each emergency stop, as for the stop after a restore: nothing is sent, however well the rest is.
func (d *doctor) stops(ctx context.Context, a *app) {
	label := text.Text{"sending", "envio"}
	stops, err := query.ReadStops(ctx, a.pool)
	if len(stops) == 0 {
		d.check(label, err, text.Text{"no emergency stop", "sem parada de emergência"})
	}
	for _, s := range stops {
		f := status.OfStop(s)
		d.fail(label, bilingual.Errorf("%w; to end it: %s", "%w; para encerrá-la: %s",
			message.NewError(message.Join(slices.Insert(f.Details, 0, f.What))), f.Command))
	}
}
