package cmd

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/importer"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/source"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

func newSource(a *app) *cobra.Command {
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

// sources returns the configured sources with these names, or all of them.
func (a *app) sources(ctx context.Context, names ...string) ([]*source.Source, error) {
	pool, err := a.migrated(ctx)
	if err != nil {
		return nil, err
	}
	known := slices.Sorted(maps.Keys(a.config.Sources))
	if len(known) == 0 {
		return nil, usageError{errNoSource}
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, usageError{bilingual.Errorf("the configuration has no source %q; it has %s",
				"a configuração não tem a fonte %q; ela tem %s", name, strings.Join(known, ", "))}
		}
	}
	return slices.DeleteFunc(a.config.OpenSources(pool, a.log), func(s *source.Source) bool {
		return len(names) > 0 && !slices.Contains(names, s.Name)
	}), nil
}

var errNoSource = bilingual.New("the configuration has no [sources.NAME]; config.example.toml shows one",
	"a configuração não tem nenhuma [sources.NOME]; config.example.toml mostra uma")

// ofSource names the source of an error.
func ofSource(name string, err error) error {
	if err == nil {
		return nil
	}
	named := bilingual.Errorf("source %s: %w", "fonte %s: %w", name, err)
	if errors.Is(err, source.ErrStopped) {
		return named.Because(replay.ErrState)
	}
	return named
}

// likeSource replaces the options of an import that make ids and keys by those of a source.
func (a *app) likeSource(cmd *cobra.Command, name string, o *importer.Options) error {
	for flag := range strings.FieldsSeq("format mapping category key tenant type-map zone dates id-prefix") {
		if cmd.Flags().Changed(flag) {
			return usageError{bilingual.Errorf("--source sets --%s; leave one of them out", "--source define --%s; tire um dos dois", flag)}
		}
	}
	ctx := cmd.Context()
	list, err := a.sources(ctx, name)
	if err != nil {
		return err
	}
	s, err := list[0].ImportOptions(ctx)
	o.Format, o.Mapping, o.Category, o.Key, o.Tenant = s.Format, s.Mapping, s.Category, s.Key, s.Tenant
	o.Types, o.Rows = s.Types, s.Rows
	o.Zone, o.Dates, o.IDPrefix, o.Renumber, o.IgnoreExtras = s.Zone, s.Dates, s.IDPrefix, s.Renumber, s.IgnoreExtras
	return ofSource(name, err)
}

func newSourceList(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the sources with their lag and their problems",
		Example: "  reprise source list --json", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			all, err := a.status(cmd.Context(), "24h")
			if err != nil {
				return err
			}
			out := a.sheet()
			if a.json {
				return printJSON(out.w, all.Sources)
			}
			if len(all.Sources) == 0 {
				out.line(asIs, errNoSource)
				return nil
			}
			var rows [][]any
			for _, s := range all.Sources {
				rows = append(rows,
					[]any{s.Name, s.Place, s.Format, s.Imported, s.Behind, s.Lag.Round(time.Second), s.Holder})
			}
			err = out.table([]text.Text{
				{"SOURCE", "FONTE"},
				{"READS", "LÊ"},
				{"FORMAT", "FORMATO"},
				{"IMPORTED", "IMPORTADOS"},
				{"LEFT", "FALTAM"},
				{"LAG", "ATRASO"},
				{"PROCESS", "PROCESSO"},
			}, rows)
			out.printFindings(all, slices.DeleteFunc(slices.Concat(all.Needs, all.Notes),
				func(f status.Finding) bool { return f.Kind != status.Source }))
			return err
		},
	}
}

func newSourcePull(a *app) *cobra.Command {
	var again bool
	c := &cobra.Command{
		Use: "pull [SOURCE…]", Short: "Archive what the sources have now",
		Long: "Pulls all sources, or the named ones, from their cursors. What a source holds at its first pull is history. " +
			"Exits with 3 if a message was rejected or an open transaction keeps rows back, and with 4 if a runner " +
			"follows the source or it is stopped.",
		Example: "  reprise source pull\n  reprise source pull shop --again",
		RunE: func(cmd *cobra.Command, args []string) error {
			if again {
				return a.pull(cmd, args, (*source.Source).Repair)
			}
			return a.pull(cmd, args, (*source.Source).Pull)
		},
	}
	c.Flags().BoolVar(&again, "again", false, "read what lies before the cursor, and archive what is missing as history")
	return c
}

// pull has sources archive messages, all at once, and prints their reports.
func (a *app) pull(cmd *cobra.Command, names []string,
	do func(*source.Source, context.Context, func(source.Report)) (source.Report, error),
) error {
	list, err := a.sources(cmd.Context(), names...)
	if err != nil {
		return err
	}
	reports, errs := a.pullAll(cmd.Context(), list, do)
	partial := slices.ContainsFunc(reports, func(r source.Report) bool {
		return r.Rejected+r.Muted > 0 || !r.Waiting.IsZero()
	})
	return a.endSources(cmd, reports, partial, errs)
}

func (a *app) pullAll(ctx context.Context, list []*source.Source,
	do func(*source.Source, context.Context, func(source.Report)) (source.Report, error),
) ([]source.Report, []error) {
	tuneMemory(100) // batches of megabytes are in memory
	out, line := a.sheet(), newStatusLine()
	reports, errs := make([]source.Report, len(list)), make([]error, len(list))
	var all sync.WaitGroup
	var showing sync.Mutex
	for i, s := range source.Together(list) {
		all.Go(func() {
			reports[i], errs[i] = do(s, ctx, func(r source.Report) {
				showing.Lock()
				defer showing.Unlock()
				out.showReading(line, s.Name, r.Read, r.Behind)
			})
		})
	}
	all.Wait()
	line.done()
	for i, r := range reports {
		if errs[i] = ofSource(r.Source, errs[i]); !a.json && (errs[i] == nil || r.Read > 0) {
			out.pulled(r)
		}
	}
	return reports, errs
}

func (a *app) endSources(cmd *cobra.Command, results any, partial bool, errs []error) error {
	if a.json {
		errs = append(errs, printJSON(cmd.OutOrStdout(), results))
	}
	if err := errors.Join(errs...); err != nil || !partial {
		return err
	}
	return silent(exitPartial)
}

func (s sheet) showReading(line *statusLine, name string, read, left int64) {
	if left > 0 {
		line.show(s.say(text.Text{
			"source %s: %s%%, %s {message|messages} read, about %s left", "fonte %s: %s%%, %s {mensagem lida|mensagens lidas}, faltam cerca de %s",
		}, name, 100*read/(read+left), read, left))
	}
}

func (s sheet) pulled(r source.Report) {
	s.line(text.Text{
		"source %s: %s read, %s imported, %s known already, %s ignored, %s rejected",
		"fonte %s: %s lidas, %s importadas, %s já conhecidas, %s ignoradas, %s rejeitadas",
	}, r.Source, r.Read, r.Imported, r.Known, r.Ignored, r.Rejected)
	if r.Held > 0 {
		s.line(text.Text{
			"  of the rejected, %s only {waits|wait} for an earlier message of the same key",
			"  das rejeitadas, %s só {espera|esperam} por uma mensagem anterior da mesma chave",
		}, r.Held)
	}
	if r.RejectedBefore > 0 {
		s.line(text.Text{
			"  %s {was|were} rejected before, and still cannot be archived",
			"  %s já {foi rejeitada|foram rejeitadas}, e ainda não {pode ser arquivada|podem ser arquivadas}",
		}, r.RejectedBefore)
	}
	if r.Rejected+r.RejectedBefore > 0 {
		s.line(text.Text{"  see why: %s", "  veja por quê: %s"}, "reprise source rejects "+r.Source)
	}
	if r.Muted > 0 {
		s.line(text.Text{
			"  archived as history, which live consumers skip: %s; replay them: %s",
			"  arquivadas como histórico, que o consumidor ao vivo pula: %s; faça um replay: %s",
		}, r.Muted, r.Replay())
	}
	if !r.Waiting.IsZero() {
		s.line(text.Text{"  %s", "  %s"}, r.Waiting)
	}
}

func newSourceVerify(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "verify [SOURCE…]", Short: "Compare the sources with the archive",
		Long: "Reads each source from its oldest message up to its cursor, and looks every event up in the archive. " +
			"It writes nothing. Exits with 3 if an event is missing, or archived with another content.",
		Example: "  reprise source verify shop",
		RunE: func(cmd *cobra.Command, args []string) error {
			list, err := a.sources(cmd.Context(), args...)
			if err != nil {
				return err
			}
			out, partial, results := a.sheet(), false, []source.Verification{}
			var errs []error
			for _, s := range list {
				line := newStatusLine()
				v, err := s.Verify(cmd.Context(), func(v source.Verification) {
					out.showReading(line, s.Name, v.Read, v.Behind)
				})
				if line.done(); err != nil {
					errs = append(errs, ofSource(s.Name, err))
					continue
				}
				if results, partial = append(results, v), partial || !v.Well(); !a.json {
					out.verifiedSource(v)
				}
			}
			return a.endSources(cmd, results, partial, errs)
		},
	}
}

func (s sheet) verifiedSource(v source.Verification) {
	s.line(text.Text{
		"source %s: %s read, %s missing, %s archived with another content, %s rejected before",
		"fonte %s: %s lidas, %s faltando, %s arquivadas com outro conteúdo, %s rejeitadas antes",
	}, v.Source, v.Read, v.Missing, v.Different, v.Rejected)
	for _, e := range v.Examples {
		s.line(text.Text{"  at %s: %s", "  em %s: %s"}, e.Offset, e.Reason)
	}
	if v.Missing > 0 {
		s.line(text.Text{"  archive them: %s", "  para arquivá-las: %s"}, "reprise source pull --again "+v.Source)
	}
}
