package cmd

import (
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/base/schedule"
	"reprise.dev/reprise/batch/events/formats"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/console"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/flags"
	"reprise.dev/reprise/schema/bilingual"
)

func newImport(a *app.App) *cobra.Command {
	var (
		o     importer.Options
		types []string

		zone, header, propose, like string
	)
	c := &cobra.Command{
		Use:   "import FILE…",
		Short: "Import events into the archive from files or standard input (-); idempotent",
		Long: "Imports archives of events, and detects their format: JSON lines, arrays or indented JSON, tables " +
			"with any separator, Avro, exports of event stores, Kafka, Debezium, queues and services; plain or " +
			"compressed with gz, zst, bz2 or zip. Importing a file again changes nothing: known events are " +
			"skipped, never overwritten. Rejected lines go to a file with line and reason; the rest is imported, " +
			"and the exit code is 3.\n\n" +
			"Imported events are history: replays process them, and \"reprise live\" skips them, even if its " +
			"source appends the same events later. A consumer of your own sees them in the archive with historico " +
			"= true. With --feed-live the live consumer processes the events too. The option does not change " +
			"events that are archived already.\n\n" +
			"Formats: {formats}.",
		Annotations: map[string]string{"formats": strings.Join(formats.Names(), ", ")},
		Example:     "  reprise import day.ndjson.gz --dry-run\n  reprise import day.ndjson.gz\n  zcat *.gz | reprise import - --type-map OrderPaid=pedido.pago",
		Args:        cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			app.TuneMemory(100) // batches of megabytes are in memory
			o.Files, o.Origin = args, app.Origin(a.Version)
			if zone != "" {
				loc, err := schedule.Zone(zone)
				if err != nil {
					return exit.AsUsage(bilingual.Errorf("--zone %q is not a time zone, such as America/Sao_Paulo",
						"--zone %q não é um fuso horário, como America/Sao_Paulo", zone))
				}
				o.Zone = loc
			}
			if header != "" {
				columns, err := csv.NewReader(strings.NewReader(header)).Read()
				if err != nil {
					return exit.AsUsage(bilingual.Errorf(
						"--columns %q is no line of CSV: %w",
						"--columns %q não é uma linha de CSV: %w",
						header, err,
					))
				}
				o.Columns = columns
			}
			var err error
			if o.Types, err = flags.ParseTypeMap(types); err != nil {
				return exit.AsUsage(err)
			}
			pool, err := a.Migrated(cmd.Context())
			if err != nil {
				return err
			}
			if like != "" {
				if err := likeSource(a, cmd, like, &o); err != nil {
					return err
				}
			}
			line, out := a.StatusLine(), a.Sheet()
			began := time.Now()
			o.Progress = func(p importer.Progress) { line.Show(out.ImportLine(p, time.Since(began))) }
			o.DryRun = o.DryRun || propose != ""
			if i := slices.IndexFunc(args, func(name string) bool { return strings.HasSuffix(name, ".toml") }); propose != "" && i >= 0 {
				return exit.AsUsage(bilingual.Errorf("write --propose=%s", "escreva --propose=%s", args[i]))
			}
			report, err := importer.Import(cmd.Context(), pool, o)
			line.Done()
			if unknown := (*formats.UnknownError)(nil); errors.As(err, &unknown) {
				out.Writer = cmd.ErrOrStderr()
				return out.ProposeMapping(unknown, propose, err)
			}
			if err == nil && propose != "" {
				for _, f := range report.Files {
					out.Line(bilingual.Text{
						"%s is of format %s and needs no mapping; nothing was imported",
						"%s é do formato %s e não precisa de mapeamento; nada foi importado",
					}, f.Name, f.Format)
				}
				return nil
			}
			if err != nil {
				if report.Read > 0 && !a.JSON {
					out.Imported(report, time.Since(began))
				}
				if !o.DryRun && cmd.Context().Err() != nil {
					fmt.Fprintln(cmd.ErrOrStderr(), out.Say(bilingual.Text{
						"interrupted after %s {event was|events were} imported; the same command imports the rest",
						"interrompido após importar %s {evento|eventos}; o mesmo comando importa o resto",
					}, report.Read))
				}
				return err
			}
			if a.JSON {
				err = console.PrintJSON(cmd.OutOrStdout(), report)
			} else {
				out.Imported(report, time.Since(began))
			}
			if err == nil && report.Partial() {
				return exit.Silent(exit.Partial)
			}
			return err
		},
	}
	f := c.Flags()
	f.BoolVar(&o.DryRun, "dry-run", false, "print counts, samples and rejects; write nothing")
	f.StringVar(&o.Format, "format", "", "`format` of the files (default: detected)")
	f.StringVar(&o.Rejects, "rejects", "", "`file` for rejected lines (default: FILE.rejects.ndjson)")
	f.BoolVar(&o.IgnoreExtras, "ignore-extras", false, "ignore unknown keys in native formats")
	f.StringVar(&o.Mapping, "mapping", "",
		"TOML `file` that says where columns are, in a format of your own or over a known one")
	f.StringVar(&header, "columns", "", "the `header` that a table lacks, as a line of CSV")
	f.StringVar(&o.Category, "category", "",
		"import only the streams of this `category`, and name orders without it (pedido-77 becomes 77)")
	f.StringVar((*string)(&o.Key), "key", "",
		"`part` of a stream's name that names an order: id, category for both parts, or raw for the id with "+
			"a message's key as written (default: as usual for the format)")
	f.StringVar((*string)(&o.OrderBy), "order-by", "",
		"`rule` for which event of an order came first, if only times tell: time, id or file")
	flags.DefineText(c, &o.Dates, &o.Encoding)
	f.BoolVar(&o.FeedLive, "feed-live", false,
		"have the live consumer process the events and send their effects (default: history, for replays alone)")
	f.StringVar(&propose, "propose", "",
		"for up to 10000 columns, write a mapping for a file of unknown format to this `file` (mapping.toml if none is named)")
	f.Lookup("propose").NoOptDefVal = "mapping.toml"
	f.StringVar(&o.Tenant, "tenant", "", "`tenant` to import, of a Marten archive with several")
	f.StringVar(&o.Operator, "operator", "", "your `name`, recorded beside the database role (default: that role)")
	f.StringVar(&zone, "zone", "", "time `zone` of times without one (default: reject them)")
	f.StringArrayVar(&types, "type-map", nil,
		"translate a type of event: `FROM=TO`, where * in FROM is any text (repeat the flag for more)")
	f.StringVar(&like, "source", "", "read the files as exports of this `source`, with its settings")
	f.StringVar(&o.IDPrefix, "id-prefix", "", "`text` before each id, to keep the serial numbers or offsets of two logs apart")
	return c
}
