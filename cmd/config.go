package cmd

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui"
)

func newConfig(a *app.App) *cobra.Command {
	c := &cobra.Command{Use: "config", Short: "Check the configuration"}
	c.AddCommand(&cobra.Command{
		Use: "check", Short: "Check the configuration; print the policy of each effect and the next firings",
		Example: "  reprise config check --config /etc/reprise/reprise.toml", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := a.Settings()
			if err != nil {
				return err
			}
			if _, err := a.OpenProviders(cmd.Context(), c); err != nil {
				return exit.AsUsage(err)
			}
			providers, err := providersAndReads(a)
			if err != nil {
				return exit.AsUsage(err)
			}
			if err := tui.Check(c.Keys, c.Commands); err != nil {
				return exit.AsUsage(err)
			}
			d, err := a.NamedDatabase()
			if err != nil {
				return err
			}
			database := error(bilingual.New("the development server: none is named",
				"o servidor de desenvolvimento: nenhum é indicado"))
			if d.URL != "" {
				database = d.Name()
			}
			if err := service.CheckHandlers(cmd.Context(), c); err != nil {
				return exit.AsUsage(err)
			}
			next := c.NextFirings(time.Now())
			if a.JSON {
				warnings := make([]string, len(c.Warnings))
				for i, warning := range c.Warnings {
					warnings[i] = warning.Error()
				}
				return console.PrintJSON(cmd.OutOrStdout(), map[string]any{
					"path": c.Path, "warnings": warnings, "database": database.Error(), "rules": c.Rules(), "next": next,
					"contracts": contractsOf(providers),
				})
			}
			out := a.Sheet()
			if c.Path == "" {
				out.Line(bilingual.Text{"no configuration file: defaults", "nenhum arquivo de configuração: valem os padrões"})
			} else {
				out.Line(bilingual.Text{"%s is fine", "%s está em ordem"}, c.Path)
			}
			out.Line(bilingual.Text{"database %s", "banco %s"}, database)
			for _, name := range slices.Sorted(maps.Keys(c.Handlers())) {
				v := viewOf(c.Handlers()[name])
				out.Line(bilingual.Text{"handler %s: %s, by %s, state %s", "manipulador %s: %s, por %s, estado %s"}, v.Name,
					strings.Join(v.Events, ", "), v.way(), v.table())
			}
			rules := c.Rules()
			if len(rules) == 0 {
				out.Line(bilingual.Text{
					"no kind of effect is configured: all are suppressed",
					"nenhum tipo de efeito está configurado: todos são suprimidos",
				})
			}
			for _, kind := range slices.Sorted(maps.Keys(rules)) {
				r := rules[kind]
				if r.StoredAs != "" {
					out.Line(bilingual.Text{
						"effects %s: stored and listed as %s", "efeitos %s: guardados e listados como %s",
					}, kind, r.StoredAs)
					continue
				}
				if c.Providers[r.Provider].Statement != "" {
					out.Line(bilingual.Text{"effects %s: %s, %s, provider %s, a statement", "efeitos %s: %s, %s, provedor %s, um comando"},
						kind, message.Word(r.Mode), message.Word(r.When), r.Provider)
					continue
				}
				out.Line(bilingual.Text{
					"effects %s: %s, %s, provider %s, on failure %s", "efeitos %s: %s, %s, provedor %s, em caso de falha %s",
				}, kind, message.Word(r.Mode), message.Word(r.When), r.Provider, r.OnFailure)
			}
			showContracts(out, providers)
			for _, n := range next {
				out.Line(bilingual.Text{"schedule %s (%s): next %s", "agendamento %s (%s): próximo disparo %s"}, n.Task, n.Spec, n.Next)
			}
			for _, omitted := range c.Unchecked(time.Now()) {
				out.Line(bilingual.Text{"schedule %s", "agendamento %s"}, omitted)
			}
			return nil
		},
	})
	return c
}
