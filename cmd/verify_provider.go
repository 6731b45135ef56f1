package cmd

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/bilingual"
)

// verifyProvider compares the ledger with a provider's answers; without a scope, for the last day.
func verifyProvider(a *app.App, cmd *cobra.Command, name string, q past.Sample) error {
	store, err := a.Store(cmd.Context())
	if err != nil {
		return err
	}
	name = a.Config.StoredName("providers", name)
	contract, known := a.Config.Providers[name]
	if !known {
		return exit.AsUsage(bilingual.Errorf(
			"--provider %q: the configuration has %s",
			"--provider %q: a configuração tem %s",
			name,
			strings.Join(slices.Sorted(maps.Keys(a.Config.Providers)), ", "),
		))
	}
	if contract.LookUpURL == "" {
		return exit.AsUsage(bilingual.Errorf(
			"providers.%s.look_up_url is missing: the provider cannot be asked what it did",
			"falta providers.%s.look_up_url: não há como perguntar ao provedor o que ele fez",
			name,
		))
	}
	providers, err := a.Config.OpenProviders(a.Log, &a.Clock)
	if err != nil {
		return exit.AsUsage(err)
	}
	q.Corrections = record.Corrections(a.Config.Rules())
	for kind, rule := range a.Config.Rules() {
		if rule.Provider == name {
			q.Kinds = append(q.Kinds, kind)
		}
	}
	out, line := a.Sheet(), a.StatusLine()
	if q.Scope.From == nil && q.Scope.FirstPos == nil {
		now, err := store.Now(cmd.Context())
		if err != nil {
			return err
		}
		before := now.Add(-24 * time.Hour)
		q.Scope.From, q.Scope.To = &before, &now
		if !a.JSON {
			out.Line(bilingual.Text{
				"events of the last 24 hours; for others: --from and --to", "eventos das últimas 24 horas; para outros: --from e --to",
			})
		}
	}
	r, err := past.AskProvider(cmd.Context(), a.Pool, a.Config.Handlers(), providers[name], q, func(n int64) {
		line.Show(out.Say(bilingual.Text{"%s {effect|effects} asked about", "%s {efeito consultado|efeitos consultados}"}, n))
	})
	line.Done()
	if err != nil {
		return err
	}
	if a.JSON {
		err = console.PrintJSON(cmd.OutOrStdout(), r)
	} else {
		out.Answered(name, r)
	}
	if err == nil && !r.OK() {
		return exit.Silent(exit.Partial)
	}
	return err
}
