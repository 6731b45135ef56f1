package cmd

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema/bilingual"
)

// stopResult is the JSON of stop and lift.
type stopResult struct {
	Kind    string       // "": all
	Changed bool         // false: that stop was in force already, or there was none to lift
	Stops   []query.Stop // in force now
}

func newStop(a *app.App) *cobra.Command {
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
			st, err := a.BrakeStore(cmd.Context())
			if err != nil {
				return err
			}
			stopped, err := service.Service{Store: st, App: a}.StopSending(cmd.Context(), kind, note)
			if err != nil {
				return adviseRole(err, "operator", "reviewer")
			}
			known, err := st.KnownKinds(cmd.Context())
			if err != nil { // the stop is in force, and its report must not fail
				known = st.Kinds()
			}
			warnOfKind(a, kind, known)
			said := []bilingual.Text{text.StopDone, text.StopWhat, stopsClients}
			if !stopped {
				said[0] = text.StopAlready
			}
			return printStops(a, cmd, stopResult{Kind: kind, Changed: stopped}, said...)
		},
	}
	c.Flags().StringVar(&kind, "kind", "", "only this `kind` of effect (default: all)")
	c.Flags().StringVar(&note, "note", "", "`text` that says why (default: emergency stop)")
	return c
}

var stopsClients = bilingual.Text{
	"Your own consumers get SQLSTATE RP012 when they reserve an effect.",
	"Os seus próprios consumidores recebem o SQLSTATE RP012 ao reservar um efeito.",
}

// warnOfKind warns of a mistyped kind, whose stop would hold nothing.
func warnOfKind(a *app.App, kind string, known []string) {
	if kind != "" && !slices.Contains(known, kind) {
		a.Tell(bilingual.Errorf(
			"warning: kind %q is not configured here, and no runner has recorded it, so this stop may hold nothing; "+
				"\"reprise stop\" holds all kinds; the known ones: %s",
			"atenção: o tipo %q não está configurado aqui, e nenhum executor o registrou, por isso esta parada pode "+
				"não reter nada; \"reprise stop\" retém todos os tipos; os conhecidos: %s",
			kind, cmp.Or(strings.Join(known, ", "), text.None)))
	}
}

func newLift(a *app.App) *cobra.Command {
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
				return exit.AsUsage(bilingual.New("--note must say why", "--note precisa dizer por quê"))
			}
			if kind == "" && cmd.Flags().Changed("kind") { // an unset variable must not release everything
				return exit.AsUsage(bilingual.New("--kind is empty: name a kind, or leave the flag out",
					"--kind está vazio: indique um tipo, ou omita a opção"))
			}
			st, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			lifted, err := service.Service{Store: st, App: a}.LiftStop(cmd.Context(), kind, note)
			if err != nil {
				return adviseRole(err, "operator", "reviewer")
			}
			if !lifted {
				return cmp.Or[error](printStops(a, cmd, stopResult{Kind: kind}, text.LiftNone),
					exit.Silent(exit.Refused))
			}
			return printStops(a, cmd, stopResult{Kind: kind, Changed: true}, text.LiftDone, text.LiftWhat)
		},
	}
	c.Flags().StringVar(&kind, "kind", "", "the stop of this `kind` of effect (default: the stop of all)")
	c.Flags().StringVar(&note, "note", "", "`text` that says why (required)")
	return c
}

// printStops prints some sentences, the first about the result's kind, and then the stops in force.
func printStops(a *app.App, cmd *cobra.Command, r stopResult, said ...bilingual.Text) (err error) {
	if r.Stops, err = a.Opened.Stops(cmd.Context()); err != nil {
		return err
	}
	if a.JSON {
		return console.PrintJSON(cmd.OutOrStdout(), r)
	}
	out := a.Sheet()
	out.Line(said[0], cmp.Or(r.Kind, out.S(text.StopAll)))
	for _, sentence := range said[1:] {
		out.Line(sentence)
	}
	if len(r.Stops) == 0 {
		out.Line(text.StopsNone)
	}
	for _, s := range r.Stops {
		out.Line(bilingual.Text{"since %s: %s, %s", "desde %s: %s, %s"}, s.Since,
			message.EmergencyStop(s.Kind), message.StoppedBy(s.By, s.Note))
		out.Line(bilingual.Text{"  $ %s", "  $ %s"}, status.OfStop(s).Command)
	}
	return nil
}
