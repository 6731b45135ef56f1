package cmd

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema/bilingual"
)

// onSource runs a command whose first argument is a configured source.
func onSource(a *app.App, do func(*cobra.Command, *source.Source, []string) error,
) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		list, err := openSources(cmd.Context(), a, args[0])
		if err != nil {
			return err
		}
		return service.OfSource(args[0], do(cmd, list[0], args[1:]))
	}
}

const noteUsage = "`text` that says why, recorded with your database role"

func newSourceRejects(a *app.App) *cobra.Command {
	var limit uint16
	c := &cobra.Command{
		Use: "rejects SOURCE", Short: "List the messages that could not be archived, with offset and reason",
		Long:    "Lists the oldest rejected messages; --json has their contents. Each needs a retry or a dismissal.",
		Example: "  reprise source rejects shop --json", Args: cobra.ExactArgs(1),
		RunE: onSource(a, func(cmd *cobra.Command, s *source.Source, _ []string) error {
			rejects, err := s.Rejects(cmd.Context(), int(limit)+1)
			if err != nil {
				return err
			}
			if len(rejects) > int(limit) {
				rejects = rejects[:limit]
				defer a.Tell(bilingual.New("there are more: raise --limit", "há mais: aumente --limit"))
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), rejects)
			}
			var rows [][]any
			for _, r := range rejects {
				rows = append(rows, []any{r.Offset, r.Code, r.Reason})
			}
			return a.Sheet().Table([]bilingual.Text{{"OFFSET", "OFFSET"}, {"CODE", "CÓDIGO"}, {"REASON", "MOTIVO"}}, rows)
		}),
	}
	c.Flags().Uint16Var(&limit, "limit", 100, "list at most this `number` of messages")
	return c
}

func newSourceRetry(a *app.App) *cobra.Command {
	var asNewest bool
	c := &cobra.Command{
		Use: "retry SOURCE", Short: "Decode the rejected messages again, and archive them as history",
		Example: "  reprise source retry shop", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return pullSources(a, cmd, args,
				func(s *source.Source, ctx context.Context, w func(source.Report)) (source.Report, error) {
					return s.Retry(ctx, asNewest, w)
				})
		},
	}
	c.Flags().BoolVar(&asNewest, "as-newest", false,
		"give a late event the next version of its order, though later events are archived")
	return c
}

func newSourceDismiss(a *app.App) *cobra.Command {
	var note string
	var all bool
	c := &cobra.Command{
		Use: "dismiss SOURCE [OFFSET…]", Short: "Give up rejected messages, and erase their contents",
		Long: "Gives up rejected messages. Later ones of their keys, which waited behind them, are then archived as history; " +
			"--all does not dismiss those.",
		Example: "  reprise source dismiss shop 812 --note \"a test order\"", Args: cobra.MinimumNArgs(1),
		RunE: onSource(a, func(cmd *cobra.Command, s *source.Source, offsets []string) error {
			if all == (len(offsets) > 0) {
				return exit.AsUsage(bilingual.New("name either offsets or --all", "indique offsets, ou então --all"))
			}
			if all {
				offsets = nil
			}
			n, err := s.Dismiss(cmd.Context(), offsets, note)
			if err != nil {
				return err
			}
			var released *source.Report
			holds, err := s.Holds(cmd.Context())
			if holds {
				released = new(source.Report)
				*released, err = s.Retry(cmd.Context(), false, nil)
			}
			if a.JSON {
				return errors.Join(err, console.PrintJSON(cmd.OutOrStdout(), struct {
					Dismissed int64
					Released  *source.Report `json:",omitempty"`
				}{n, released}))
			}
			a.Sheet().Line(bilingual.Text{"messages dismissed: %s", "mensagens dispensadas: %s"}, n)
			if released != nil && err == nil {
				a.Sheet().Pulled(*released)
			}
			return err
		}),
	}
	c.Flags().BoolVar(&all, "all", false, "dismiss all rejected messages of the source")
	c.Flags().StringVar(&note, "note", "", noteUsage)
	return c
}

func newSourceAccept(a *app.App) *cobra.Command {
	var note string
	c := &cobra.Command{
		Use: "accept SOURCE", Short: "Let a stopped source go on: accept a possible loss, or changed settings",
		Long: "Accepts the loss that \"reprise source list\" shows; without one, it pins the settings of this " +
			"configuration. If you have an export of the lost messages, import it first with --source. New settings " +
			"apply from the cursor on. If they give an archived event another id, reading it again archives it " +
			"twice. A new id_prefix goes only before ids that collide.\n\n" +
			"If the source is not stopped, this closes the finding that it may have missed rows.",
		Example: "  reprise source accept shop --note \"moved to the new server\"", Args: cobra.ExactArgs(1),
		RunE: onSource(a, func(cmd *cobra.Command, s *source.Source, _ []string) error {
			what, err := s.Accept(cmd.Context(), note)
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), struct{ Accepted message.Message }{what})
			}
			a.Sheet().Line(bilingual.Text{"accepted: %s", "aceito: %s"}, what)
			return nil
		}),
	}
	c.Flags().StringVar(&note, "note", "", noteUsage)
	return c
}

func newSourceForget(a *app.App) *cobra.Command {
	var note string
	c := &cobra.Command{
		Use: "forget SOURCE", Short: "Remove cursor and rejects of a source that has left the configuration",
		Example: "  reprise source forget shop --note \"the shop has closed\"", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			pool, err := a.Migrated(cmd.Context())
			if err != nil {
				return err
			}
			if _, configured := a.Config.Sources[args[0]]; configured {
				return service.OfSource(args[0], exit.AsUsage(bilingual.New("remove it from the configuration first",
					"tire-a antes da configuração")))
			}
			if err := source.New(pool, args[0], source.Config{}, a.Log).Forget(cmd.Context(), note); err != nil {
				return service.OfSource(args[0], err)
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), struct{ Forgotten string }{args[0]})
			}
			a.Sheet().Line(bilingual.Text{"source %s is forgotten; its events stay", "a fonte %s foi esquecida; os eventos ficam"},
				args[0])
			return nil
		},
	}
	c.Flags().StringVar(&note, "note", "", noteUsage)
	return c
}
