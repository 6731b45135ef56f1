package cmd

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/service"
	"reprise.dev/reprise/cmd/internal/sheet"
	"reprise.dev/reprise/schema/bilingual"
)

func newSource(a *app.App) *cobra.Command {
	c := &cobra.Command{
		Use: "source", Short: "Pull tables and topics into the archive, and compare them with it",
		Long: "A source is a table [sources.NAME] of the configuration. \"reprise run\" follows all sources, and " +
			"\"reprise run --once\" pulls them before it fires slots.",
		Example: "  reprise source pull\n  reprise source list",
	}
	c.AddCommand(newSourceList(a), newSourcePull(a), newSourceVerify(a), newSourceRejects(a), newSourceRetry(a),
		newSourceDismiss(a), newSourceAccept(a), newSourceForget(a), newSourceReset(a))
	return c
}

// openSources returns the configured sources with these names, or all of them.
func openSources(ctx context.Context, a *app.App, names ...string) ([]*source.Source, error) {
	pool, err := a.Migrated(ctx)
	if err != nil {
		return nil, err
	}
	known := slices.Sorted(maps.Keys(a.Config.Sources))
	if len(known) == 0 {
		return nil, exit.AsUsage(errNoSource)
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, exit.AsUsage(bilingual.Errorf("the configuration has no source %q; it has %s",
				"a configuração não tem a fonte %q; ela tem %s", name, strings.Join(known, ", ")))
		}
	}
	return slices.DeleteFunc(a.Config.OpenSources(pool, a.Log), func(s *source.Source) bool {
		return len(names) > 0 && !slices.Contains(names, s.Name)
	}), nil
}

var errNoSource = bilingual.New("the configuration has no [sources.NAME]; config.example.toml shows one",
	"a configuração não tem nenhuma [sources.NOME]; config.example.toml mostra uma")

// likeSource replaces the options of an import that make ids and keys by those of a source.
func likeSource(a *app.App, cmd *cobra.Command, name string, o *importer.Options) error {
	for flag := range strings.FieldsSeq("format mapping category key tenant type-map zone dates id-prefix") {
		if cmd.Flags().Changed(flag) {
			return exit.AsUsage(bilingual.Errorf("--source sets --%s; leave one of them out", "--source define --%s; tire um dos dois", flag))
		}
	}
	ctx := cmd.Context()
	list, err := openSources(ctx, a, name)
	if err != nil {
		return err
	}
	s, err := list[0].ImportOptions(ctx)
	o.Format, o.Mapping, o.Category, o.Key, o.Tenant = s.Format, s.Mapping, s.Category, s.Key, s.Tenant
	o.Types, o.Rows = s.Types, s.Rows
	o.Zone, o.Dates, o.IDPrefix, o.Renumber, o.IgnoreExtras = s.Zone, s.Dates, s.IDPrefix, s.Renumber, s.IgnoreExtras
	return service.OfSource(name, err)
}

func newSourceList(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the sources with their lag and their problems",
		Example: "  reprise source list --json", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			all, err := service.Status(cmd.Context(), a, "24h")
			if err != nil {
				return err
			}
			out := a.Sheet()
			if a.JSON {
				return console.PrintJSON(out.Writer, all.Sources)
			}
			if len(all.Sources) == 0 {
				out.Line(sheet.AsIs, errNoSource)
				return nil
			}
			var rows [][]any
			for _, s := range all.Sources {
				rows = append(rows,
					[]any{s.Name, s.Place, s.Format, s.Imported, s.Behind, s.Lag.Round(time.Second), s.Holder})
			}
			err = out.Table([]bilingual.Text{
				{"SOURCE", "FONTE"},
				{"READS", "LÊ"},
				{"FORMAT", "FORMATO"},
				{"IMPORTED", "IMPORTADOS"},
				{"LEFT", "FALTAM"},
				{"LAG", "ATRASO"},
				{"PROCESS", "PROCESSO"},
			}, rows)
			out.PrintFindings(all, slices.DeleteFunc(slices.Concat(all.Needs, all.Notes),
				func(f status.Finding) bool { return f.Kind != status.Source }))
			return err
		},
	}
}

func newSourcePull(a *app.App) *cobra.Command {
	var again bool
	c := &cobra.Command{
		Use: "pull [SOURCE…]", Short: "Archive what the sources have now",
		Long: "Pulls all sources, or the named ones, from their cursors. What a source holds at its first pull is history. " +
			"Exits with 3 if a message was rejected, rows may have been missed, or an open transaction keeps rows " +
			"back, and with 4 if a runner follows the source or it is stopped.",
		Example: "  reprise source pull\n  reprise source pull shop --again",
		RunE: func(cmd *cobra.Command, args []string) error {
			if again {
				return pullSources(a, cmd, args, (*source.Source).Repair)
			}
			return pullSources(a, cmd, args, (*source.Source).Pull)
		},
	}
	c.Flags().BoolVar(&again, "again", false, "read what lies before the cursor, and archive what is missing as history")
	return c
}

// pullSources has sources archive messages, all at once, and prints their reports.
func pullSources(a *app.App, cmd *cobra.Command, names []string,
	do func(*source.Source, context.Context, func(source.Report)) (source.Report, error),
) error {
	list, err := openSources(cmd.Context(), a, names...)
	if err != nil {
		return err
	}
	reports, errs := service.PullAll(cmd.Context(), a, list, do)
	partial := slices.ContainsFunc(reports, func(r source.Report) bool {
		return r.Rejected+r.Muted > 0 || !r.Waiting.IsZero() || !r.Missed.IsZero()
	})
	return endSources(a, cmd, reports, partial, errs)
}

func endSources(a *app.App, cmd *cobra.Command, results any, partial bool, errs []error) error {
	if a.JSON {
		errs = append(errs, console.PrintJSON(cmd.OutOrStdout(), results))
	}
	if err := errors.Join(errs...); err != nil || !partial {
		return err
	}
	return exit.Silent(exit.Partial)
}

func newSourceVerify(a *app.App) *cobra.Command {
	return &cobra.Command{
		Use: "verify [SOURCE…]", Short: "Compare the sources with the archive",
		Long: "Reads each source from its oldest message up to its cursor, and looks every event up in the archive. " +
			"It writes nothing. Exits with 3 if an event is missing, or archived with another content.",
		Example: "  reprise source verify shop",
		RunE: func(cmd *cobra.Command, args []string) error {
			list, err := openSources(cmd.Context(), a, args...)
			if err != nil {
				return err
			}
			out, partial, results := a.Sheet(), false, []source.Verification{}
			var errs []error
			for _, s := range list {
				line := a.StatusLine()
				v, err := s.Verify(cmd.Context(), func(v source.Verification) {
					out.ShowReading(line, s.Name, v.Read, v.Behind)
				})
				if line.Done(); err != nil {
					errs = append(errs, service.OfSource(s.Name, err))
					continue
				}
				if results, partial = append(results, v), partial || !v.Well(); !a.JSON {
					out.VerifiedSource(v)
				}
			}
			return endSources(a, cmd, results, partial, errs)
		},
	}
}
