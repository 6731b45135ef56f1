package cmd

import (
	"github.com/spf13/cobra"

	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/schema/roles"
)

func newFourEyes(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use:   "four-eyes [on|off repair|apply|resend|force]",
		Short: "Show or set which actions need two people; the database enforces it",
		Long: "Without arguments, shows which actions need two people. on sets a rule, off removes it.\n\n  " +
			"repair  a repair file sends only what two roles have each said yes to; for such files it replaces apply\n  " +
			"apply   an apply needs a simulation that another role approved, with the same scope, policy and " +
			"limits;\n          operators import events as history only\n  resend  an effect is sent again only if two roles decide so for the same row\n  force   the " +
			"same for a decision while a call could still be in flight\n\n" +
			"The database enforces the rules for every program and configuration. Only the owner of the tables can " +
			"change them, and each change is in the chain of decisions.",
		Example: "  reprise four-eyes\n  reprise four-eyes on repair\n  reprise four-eyes on apply",
		Args:    cobra.MatchAll(cobra.RangeArgs(0, 2), oneOrAll),
		RunE: func(cmd *cobra.Command, args []string) error {
			pool, err := a.Open(cmd.Context(), schema.Options{MaxConns: 2})
			if err != nil {
				return err
			}
			if err := schema.CheckTables(cmd.Context(), pool); err != nil {
				return err
			}
			if len(args) == 2 {
				err := a.Noted(cmd.Context(), func() error {
					return roles.SetRule(cmd.Context(), pool, roles.Actions[args[1]], args[0] == "on",
						app.Origin(a.Version))
				})
				if err != nil {
					return err
				}
			}
			rules, err := roles.Rules(cmd.Context(), pool)
			if err != nil {
				return err
			}
			if a.JSON {
				return console.PrintJSON(cmd.OutOrStdout(), rules)
			}
			out := a.Sheet()
			if len(rules) == 0 {
				out.Line(bilingual.Text{"nothing needs two people", "nada precisa de duas pessoas"})
			}
			for _, r := range rules {
				out.Fact(bilingual.Text{typedAction(r.Action), r.Action}, bilingual.Text{
					"needs two people, set by %s %s", "precisa de duas pessoas, definido por %s %s",
				}, r.SetBy, r.SetAt)
			}
			return nil
		},
	}
}

// typedAction returns the name that the command line has for a stored action.
func typedAction(stored string) string {
	for typed, action := range roles.Actions {
		if action == stored {
			return typed
		}
	}
	return stored
}

func oneOrAll(_ *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	if len(args) == 2 && (args[0] == "on" || args[0] == "off") && roles.Actions[args[1]] != "" {
		return nil
	}
	return bilingual.Errorf("%q: on or off, and repair, apply, resend or force", "%q: on ou off, e repair, apply, resend ou force", args)
}
