package cmd

import (
	"context"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newOverride(a *app.App) *cobra.Command {
	c := &cobra.Command{
		Use: "override", Short: "Say that a row is right as it is, whatever the handler gives",
		Long: "When support edits a row, the handler knows nothing of it: checks report the row, and a repair takes the " +
			"edit back. An override stores the edited values as the expected ones. Checks accept them, repairs keep " +
			"them, and a fold goes on from them. Without a fold they stand until the key's next event.",
	}
	c.AddCommand(newOverrideAdd(a), newOverrideList(a), newOverrideShow(a), newOverrideApprove(a), newOverrideLift(a))
	return c
}

func newOverrideAdd(a *app.App) *cobra.Command {
	var request change.OverrideRequest
	c := &cobra.Command{
		Use: "add KEY...", Short: "Keep the rows of some keys as they are now",
		Long: "Stores the columns in which each row differs from the expected one, or those that --member names. The " +
			"other columns are compared and repaired as before. It needs the role that approves replays, and a second " +
			"person where an apply needs one. The note goes into the chain of decisions, with your database role.",
		Example: "  reprise override add P-1042 --note \"goodwill, ticket 881\"\n" +
			"  reprise override add P-7 P-9 --member fee --note \"waived\"\n" +
			"  reprise override add P-3 --member payout.cents --note \"goodwill, paid out\"",
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, keys []string) error {
			return decideOverride(a, cmd, func(ctx context.Context, st *store.Store) (change.Override, error) {
				h, err := a.Handler(request.Handler)
				if err != nil {
					return change.Override{}, err
				}
				request.Handler, request.Keys = h.Name(), keys
				return st.Override(ctx, request)
			})
		},
	}
	c.Flags().StringVar(&request.Note, "note", "", "`text` that says why; required")
	c.Flags().StringArrayVar(&request.Members, "member", nil,
		"a `column` to keep, or a member of sent messages such as payout.cents; may be repeated (default: the columns that differ)")
	c.Flags().StringVar(&request.Handler, "handler", "", "`handler` to use (default: the only one)")
	return c
}

func newOverrideApprove(a *app.App) *cobra.Command {
	c := newOverrideDecision(a, (*store.Store).ApproveOverride, "`text` to record (default: that of the request)")
	c.Use, c.Short = "approve NAME", "Put an override in force that another person has asked for"
	c.Example = "  reprise override approve override-3"
	return c
}

func newOverrideLift(a *app.App) *cobra.Command {
	c := newOverrideDecision(a, (*store.Store).LiftOverride, "`text` that says why; required")
	c.Use, c.Short = "lift NAME", "End an override, so that the handler's values are expected again"
	c.Long = "It changes no row. It repeats the checks of its keys' days, and a repair then writes the " +
		"handler's values. It also withdraws an override that waits for a second person."
	c.Example = "  reprise override lift override-3 --note \"given by mistake\""
	return c
}

type overrideDecision func(st *store.Store, ctx context.Context, name, note string) (change.Override, error)

func newOverrideDecision(a *app.App, decide overrideDecision, noteUsage string) *cobra.Command {
	var note string
	c := &cobra.Command{
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return decideOverride(a, cmd, func(ctx context.Context, st *store.Store) (change.Override, error) {
				return decide(st, ctx, args[0], note)
			})
		},
	}
	c.Flags().StringVar(&note, "note", "", noteUsage)
	return c
}

func decideOverride(a *app.App, cmd *cobra.Command,
	decide func(context.Context, *store.Store) (change.Override, error),
) error {
	st, err := a.Store(cmd.Context())
	if err != nil {
		return err
	}
	o, err := service.NotedOverride(cmd.Context(), a,
		func() (change.Override, error) { return decide(cmd.Context(), st) })
	if err != nil {
		return adviseRole(err, "operator")
	}
	defer service.Recount(cmd.Context(), a)
	if err := printOverride(a, cmd, o); err != nil || o.LiftedAt == nil {
		return err
	}
	kept, err := st.AcceptedSinceOverride(cmd.Context(), o.Number)
	if kept > 0 {
		sheet.Sheet{Printer: a.Printer(), Writer: cmd.ErrOrStderr()}.Line(bilingual.Text{
			"A later acceptance still keeps the values of %s {key|keys}. Set the right ones by hand, and override those.",
			"Um aceite posterior ainda mantém os valores de %s {chave|chaves}. Grave os certos à mão, e fixe-os.",
		}, kept)
	}
	return err
}

func newOverrideShow(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "show NAME", Short: "Show the keys and values of an override, and who decided it",
		Example: "  reprise override show override-3", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if _, err := a.Store(cmd.Context()); err != nil {
				return err
			}
			o, err := query.ReadOverride(cmd.Context(), a.Pool, args[0])
			if err != nil {
				return err
			}
			return printOverride(a, cmd, o)
		},
	}
}

func newOverrideList(a *app.App) *cobra.Command {
	var limit int
	c := &cobra.Command{
		Use: "list", Short: "List the overrides, newest first",
		Example: "  reprise override list --limit 50", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if limit < 0 {
				return exit.AsUsage(bilingual.Errorf("--limit %d: not negative", "--limit %d: não pode ser negativo", limit))
			}
			st, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			list, err := st.Overrides(cmd.Context(), limit)
			if err != nil {
				return err
			}
			defer tellLimit(a, len(list), limit)
			return printOverrides(a, cmd, list)
		},
	}
	c.Flags().IntVar(&limit, "limit", 20, "maximum `number` of overrides")
	return c
}

func printOverrides(a *app.App, cmd *cobra.Command, list []change.Override) error {
	if a.JSON {
		return console.PrintJSON(cmd.OutOrStdout(), list)
	}
	if len(list) == 0 {
		a.Sheet().Line(bilingual.Text{"no overrides to list", "nenhuma exceção a listar"})
		return nil
	}
	rows := make([][]any, len(list))
	for i, o := range list {
		rows[i] = []any{o.Name(), o.Handler, o.Keys, sheet.OverrideStanding(o), o.DecidedBy, o.DecidedAt, o.Note}
	}
	return a.Sheet().Table([]bilingual.Text{
		{"OVERRIDE", "EXCEÇÃO"},
		{"HANDLER", "MANIPULADOR"},
		{"KEYS", "CHAVES"},
		text.ColState,
		{"BY", "POR"},
		{"AT", "EM"},
		{"NOTE", "NOTA"},
	}, rows)
}

func printOverride(a *app.App, cmd *cobra.Command, o change.Override) error {
	if a.JSON {
		return console.PrintJSON(cmd.OutOrStdout(), o)
	}
	a.Sheet().Override(o)
	return nil
}
