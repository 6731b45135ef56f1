package cmd

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/batch/store/finding"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newChange(a *app.App) *cobra.Command {
	c := &cobra.Command{
		Use: "change", Short: "See what a deploy does to the past, and decide about it",
		Long: "When the code of a handler with a scheduled check changes, a runner compares the events of the last 30 " +
			"days with ledger and state. If results differ, that is one finding with three ways out: deploy a fix, " +
			"approve the repair of the past, or accept the change from now on.",
	}
	c.AddCommand(newChangeShow(a), newChangeList(a), newChangeAccept(a), newChangeAcknowledge(a))
	return c
}

func newChangeShow(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "show [HANDLER]", Short: "Show what differs under a handler's newest code, and the ways out",
		Long: "Shows when the code changed, which results differ, and with which earlier versions the new one agrees. " +
			"In place of a handler you can name an earlier change from \"reprise change list\".",
		Example: "  reprise change show\n  reprise change show change-12 --json", Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := findChange(cmd.Context(), a, args)
			if err != nil {
				return err
			}
			return printChange(a, cmd, c)
		},
	}
}

func newChangeList(a *app.App) *cobra.Command {
	var limit int
	c := &cobra.Command{
		Use: "list", Short: "List the versions of the handlers' code that runners have seen",
		Example: "  reprise change list --limit 50", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if limit < 0 {
				return exit.AsUsage(bilingual.Errorf("--limit %d: not negative", "--limit %d: não pode ser negativo", limit))
			}
			st, err := a.Store(cmd.Context())
			if err != nil {
				return err
			}
			list, err := st.Changes(cmd.Context(), limit)
			if err != nil {
				return err
			}
			defer tellLimit(a, len(list), limit)
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), list)
			}
			if len(list) == 0 {
				a.Sheet().Line(bilingual.Text{"no versions to list", "nenhuma versão a listar"})
				return nil
			}
			heading := []bilingual.Text{
				{"CHANGE", "MUDANÇA"}, {"HANDLER", "MANIPULADOR"}, {"SEEN", "VISTA"}, text.ColState, {"DIFFERED", "DIFERIAM"},
			}
			statesVersions := slices.ContainsFunc(list, func(c change.Change) bool { return c.StatedVersion != "" })
			if statesVersions {
				heading = append(heading, bilingual.Text{"VERSION", "VERSÃO"})
			}
			rows := make([][]any, len(list))
			for i, c := range list {
				rows[i] = []any{c.Name(), c.Handler, c.SeenAt, standing(c), c.Found.Count()}
				if statesVersions {
					rows[i] = append(rows[i], change.ShortVersion(c.StatedVersion))
				}
			}
			return a.Sheet().Table(heading, rows)
		},
	}
	c.Flags().IntVar(&limit, "limit", 20, "maximum `number` of versions")
	return c
}

// standing names the state of a change.
func standing(c change.Change) any {
	switch {
	case c.Since == nil && c.State == change.Harmless:
		return bilingual.Text{"the first", "a primeira"}
	case c.ReplacedAt != nil && !c.State.Settled():
		return bilingual.Text{"replaced", "substituída"}
	}
	return message.Word(c.State)
}

func newChangeAccept(a *app.App) *cobra.Command {
	var members []string
	accept := func(st *store.Store, ctx context.Context, seen change.Change, note string) error {
		line, out := a.StatusLine(), sheet.Sheet{Printer: a.Printer()}
		defer line.Done()
		err := st.Accept(ctx, seen, finding.Acceptance{Members: members, Note: note, Watch: func(keys int64) {
			line.Show(out.Say(bilingual.Text{"keeping the values of %s keys", "guardando os valores de %s chaves"}, keys))
		}})
		var lacksValues bool
		if err == nil && a.Pool.QueryRow(ctx, service.LacksValuesSQL).Scan(&lacksValues) == nil && lacksValues {
			a.Tell(bilingual.New(
				"this host cannot store the accepted values; until the next pass does, edits of the rows are accepted too",
				"esta máquina não pode guardar os valores aceitos; até a próxima passada, edições das linhas também são aceitas"))
		}
		return err
	}
	c := newChangeDecision(a, new(true), accept)
	c.Use, c.Short = "accept [HANDLER]", "Record that a change is meant from now on; earlier results stay"
	c.Long = "In the members that the deploy changed, each row keeps the values that it has now, and earlier messages " +
		"keep those that they told. A fold goes on from its row, and later events are compared in full. Earlier events " +
		"want no effect of a new kind. Replays keep all this, unless they are queued with --rewrite-accepted. It " +
		"refuses a member that had an open fault before the deploy. The note goes into the chain of decisions, with " +
		"your database role."
	c.Example = "  reprise change accept --note \"new wording of the message\"\n" +
		"  reprise change accept --member mail.text --note \"only the wording is meant\""
	c.Flags().StringArrayVar(&members, "member", nil,
		"accept only this `member`, as \"reprise change show\" names it; may be repeated")
	return c
}

func newChangeAcknowledge(a *app.App) *cobra.Command {
	var trusts bool
	acknowledge := func(st *store.Store, ctx context.Context, seen change.Change, note string) error {
		if trusts {
			return st.TrustChange(ctx, seen, note)
		}
		if wasClosed, err := service.WasClosedByRecount(ctx, a, seen); err != nil || wasClosed {
			return err
		}
		return st.AcknowledgeChange(ctx, seen, note)
	}
	c := newChangeDecision(a, &trusts, acknowledge)
	c.Use, c.Short = "acknowledge [HANDLER]", "Close the finding of a change without a repair, with a note"
	c.Long = "Unlike \"reprise change accept\" this protects nothing: a later replay over those days still repairs " +
		"the differences. Use it for effects that need not be sent any more, or for a handler that is gone. Code that " +
		"is in doubt stays so, and its scheduled applies wait, until you add --trust."
	c.Example = "  reprise change acknowledge --note \"known, the fix comes tomorrow\""
	c.Flags().BoolVar(&trusts, "trust", false,
		"also end the doubt about the code, so that scheduled applies go ahead and repair their days")
	return c
}

type changeDecision func(st *store.Store, ctx context.Context, seen change.Change, note string) error

func newChangeDecision(a *app.App, isFinal *bool, decide changeDecision) *cobra.Command {
	var note string
	var isConfirmed bool
	c := &cobra.Command{
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := findChange(cmd.Context(), a, args)
			if err == nil && *isFinal && !isConfirmed && note != "" {
				err = confirmFinal(a, cmd, c)
			}
			if err != nil {
				return err
			}
			return decideChange(a, cmd, c, note, decide)
		},
	}
	c.Flags().StringVar(&note, "note", "", "`text` that says why; required")
	c.Flags().BoolVar(&isConfirmed, "yes", false, "at a shell, do not ask before a decision that cannot be undone")
	return c
}

func decideChange(a *app.App, cmd *cobra.Command, c change.Change, note string, decide changeDecision) error {
	ctx := cmd.Context()
	if err := a.Noted(ctx, func() error { return decide(a.Opened, ctx, c, note) }); err != nil {
		return adviseRole(err, "operator")
	}
	decided, err := a.Opened.Change(ctx, c.Name())
	if err != nil {
		return err
	}
	renewed := service.RecountQuietly(ctx, a)
	// A program gets the change as its decision has left it. A person needs the command that works next.
	if !a.JSON && ctx.Err() == nil {
		decided, err = a.Opened.Change(ctx, c.Name())
	}
	if err == nil {
		err = printChange(a, cmd, decided)
	}
	for _, simulation := range renewed {
		if simulation.Verdict != nil {
			service.PrintRecounted(ctx, a, simulation)
		}
	}
	return err
}

// findChange returns the change that a command names: without a name the only one, or the only finding.
func findChange(ctx context.Context, a *app.App, args []string) (change.Change, error) {
	st, err := a.Store(ctx)
	if err != nil {
		return change.Change{}, err
	}
	if len(args) > 0 {
		return st.Change(ctx, args[0])
	}
	all, err := query.CurrentChanges(ctx, a.Pool)
	if err != nil {
		return change.Change{}, err
	}
	open := slices.DeleteFunc(slices.Clone(all), func(c change.Change) bool { return !c.NeedsPerson() })
	switch {
	case len(open) == 1:
		return open[0], nil
	case len(all) == 1:
		return all[0], nil
	case len(all) == 0:
		return change.Change{}, bilingual.Errorf(
			"no runner has seen a handler with a scheduled check yet: %w",
			"nenhum executor viu ainda um manipulador com verificação agendada: %w", record.ErrNotFound)
	}
	names := make([]string, len(all))
	for i, c := range all {
		names[i] = c.Handler
	}
	return change.Change{}, exit.AsUsage(message.NewError(message.SeveralFit(names)))
}
