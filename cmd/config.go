package cmd

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/store"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui"
	"reprise.dev/reprise/tui/text"
)

func newConfig(a *app) *cobra.Command {
	c := &cobra.Command{Use: "config", Short: "Check the configuration"}
	c.AddCommand(&cobra.Command{
		Use: "check", Short: "Check the configuration; print the policy of each effect and the next firings",
		Example: "  reprise config check --config /etc/reprise/reprise.toml", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := a.settings()
			if err != nil {
				return err
			}
			if _, err := a.openProviders(cmd.Context(), c); err != nil {
				return usageError{err}
			}
			if err := tui.Check(c.Keys, c.Commands); err != nil {
				return usageError{err}
			}
			d, err := a.namedDatabase()
			if err != nil {
				return err
			}
			database := error(bilingual.New("the development server: none is named",
				"o servidor de desenvolvimento: nenhum é indicado"))
			if d.url != "" {
				database = d.name()
			}
			if err := checkHandlers(cmd.Context(), c); err != nil {
				return usageError{err}
			}
			next := c.NextFirings(time.Now())
			if a.json {
				warnings := make([]string, len(c.Warnings))
				for i, warning := range c.Warnings {
					warnings[i] = warning.Error()
				}
				return printJSON(cmd.OutOrStdout(), map[string]any{
					"path": c.Path, "warnings": warnings, "database": database.Error(), "rules": c.Rules(), "next": next,
				})
			}
			out := a.sheet()
			if c.Path == "" {
				out.line(text.Text{"no configuration file: defaults", "nenhum arquivo de configuração: valem os padrões"})
			} else {
				out.line(text.Text{"%s is fine", "%s está em ordem"}, c.Path)
			}
			out.line(text.Text{"database %s", "banco %s"}, database)
			for _, name := range slices.Sorted(maps.Keys(c.Handlers())) {
				v := viewOf(c.Handlers()[name])
				out.line(text.Text{"handler %s: %s, by %s, state %s", "manipulador %s: %s, por %s, estado %s"}, v.Name,
					strings.Join(v.Events, ", "), v.way(), v.table())
			}
			rules := c.Rules()
			if len(rules) == 0 {
				out.line(text.Text{
					"no kind of effect is configured: all are suppressed",
					"nenhum tipo de efeito está configurado: todos são suprimidos",
				})
			}
			for _, kind := range slices.Sorted(maps.Keys(rules)) {
				r := rules[kind]
				if r.StoredAs != "" {
					out.line(text.Text{
						"effects %s: stored and listed as %s", "efeitos %s: guardados e listados como %s",
					}, kind, r.StoredAs)
					continue
				}
				out.line(text.Text{
					"effects %s: %s, %s, provider %s, on failure %s", "efeitos %s: %s, %s, provedor %s, em caso de falha %s",
				}, kind, message.Word(r.Mode), message.Word(r.When), r.Provider, r.OnFailure)
			}
			for _, n := range next {
				out.line(text.Text{"schedule %s (%s): next %s", "agendamento %s (%s): próximo disparo %s"}, n.Task, n.Spec, n.Next)
			}
			for _, omitted := range c.Unchecked(time.Now()) {
				out.line(text.Text{"schedule %s", "agendamento %s"}, omitted)
			}
			return nil
		},
	})
	return c
}

// checkHandlers refuses handlers that share effects, that a schedule cannot find, or whose processes do not start.
func checkHandlers(ctx context.Context, c *config.Config) error {
	if err := store.CheckEffects(c.Handlers(), c.Rules()); err != nil {
		return err
	}
	if err := c.CheckSchedules(); err != nil {
		return err
	}
	return c.CheckHandlers(ctx)
}
