package importer

import (
	"context"
	"io"
	"os"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/formats"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/events/number"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// Options configure an import. Only Files is required.
type Options struct {
	Files  []string // "-" is standard input; .gz and .zst are recognised by content
	Format string   // one of formats.Names(); "" is auto
	DryRun bool     // writes nothing, neither to the database nor to a file
	// Rejects is the file for rejected events. "" means FILE.rejects.ndjson for each file, stdin.rejects.ndjson for
	// standard input. It is created only if there are rejects, readable by its owner only.
	Rejects string
	// IgnoreExtras skips keys and columns that the native formats do not have.
	IgnoreExtras bool
	Types        map[string]string // renames event types; * matches any text; other types stay
	Mapping      string            // TOML file with the places of columns; see mapping.Mapping
	// Rows, in place of Mapping, takes each row of an ordinary table for an event.
	Rows mapping.Rows
	// Zone is the time zone of times without one. Nil rejects those, except in formats that define it.
	Zone *time.Location
	// Dates is the order of day and month in times like 14/10/2026 12:30. "" rejects them, unless their file shows it.
	Dates value.Dates
	// Encoding is that of files without a byte order mark; see [input.Open].
	Encoding string
	// FeedLive marks the events as new for live consumers, which then send their effects. Otherwise they are history:
	// live consumers skip them, and replays process them.
	FeedLive bool
	// Columns are the names for a table without a header.
	Columns []string
	// Tenant selects one of several tenants in a Marten table.
	Tenant string
	// Category imports a single category, and uses its ids as keys: 77 for stream pedido-77.
	Category string
	// Key overrides the format's rule for keys.
	Key decode.KeyBy
	// IDPrefix goes before each id, to keep the serial numbers or offsets of several logs apart.
	IDPrefix string
	// Renumber appends the events of a format with positions of its own after the archive's last.
	Renumber bool
	// OrderBy decides the order of events of one key if the source leaves it open.
	OrderBy  number.By
	Progress func(Progress) // called regularly, never concurrently
	Operator string         // who imports, recorded beside the database role; "" is that role
	Origin   string         // host of the operator, for the record
	Stdin    io.Reader      // the source for "-". Nil is os.Stdin
}

// check fills in defaults and refuses contradictory options.
func (o *Options) check() error {
	if len(o.Files) == 0 {
		return bilingual.Errorf("%w: no file to import", "%w: nenhum arquivo a importar", record.ErrUsage)
	}
	for i, name := range o.Files {
		if slices.Contains(o.Files[:i], name) {
			return bilingual.Errorf("%w: %s is named twice", "%w: %s foi citado duas vezes", record.ErrUsage, name)
		}
	}
	if o.Rejects != "" && slices.Contains(o.Files, o.Rejects) {
		return bilingual.Errorf(
			"%w: %s is a file to import; rejects need another",
			"%w: %s é um arquivo a importar; as rejeições precisam de outro",
			record.ErrUsage, o.Rejects,
		)
	}
	if o.Format != "" && o.Format != formats.FormatAuto {
		if _, err := formats.Named(o.Format); err != nil {
			return err
		}
	}
	if !slices.Contains([]number.By{number.ByNothing, number.ByTime, number.ByID, number.ByFile}, o.OrderBy) {
		return bilingual.Errorf(
			"%w: order by %q: it is time, id or file",
			"%w: ordenar por %q: use time, id ou file",
			record.ErrUsage, o.OrderBy,
		)
	}
	if !slices.Contains([]decode.KeyBy{decode.KeyDefault, decode.KeyID, decode.KeyCategory, decode.KeyRaw}, o.Key) {
		return bilingual.Errorf(
			"%w: key %q: it is id, category or raw",
			"%w: chave %q: use id, category ou raw",
			record.ErrUsage, o.Key,
		)
	}
	if !slices.Contains([]value.Dates{"", value.DayFirst, value.MonthFirst}, o.Dates) {
		return bilingual.Errorf(
			"%w: dates %q: it is day-first or month-first",
			"%w: datas %q: use day-first ou month-first",
			record.ErrUsage, o.Dates,
		)
	}
	if o.Stdin == nil {
		o.Stdin = os.Stdin
	}
	return nil
}

// apply refuses options that a format would ignore: the import would hold other events than a person meant.
func (o *Options) apply(f *decode.Format) error {
	var option string
	switch {
	case o.Category != "" && !f.Categories:
		option = "--category"
	case o.Key != decode.KeyDefault && !f.Categories:
		option = "--key"
	case o.Tenant != "" && !f.Tenants:
		option = "--tenant"
	default:
		return nil
	}
	return bilingual.Errorf(
		"%w %s: %s has no effect on it; leave the option out, or choose events with a program in a mapping (--mapping)",
		"%w %s: %s não tem efeito nele; tire a opção, ou escolha eventos com um programa em um mapeamento (--mapping)",
		decode.ErrFormat, f.Name, option,
	)
}

// Import imports the files one after the other. The report is valid even with an error: complete batches are in the
// archive, and importing the same files again adds the rest.
func Import(ctx context.Context, pool *pgxpool.Pool, o Options) (Report, error) {
	if err := o.check(); err != nil {
		return Report{}, err
	}
	r := newRun(pool, o)
	var err error
	if r.report.Live, err = readLive(ctx, pool, o.FeedLive); err != nil {
		return r.report, err
	}
	if err := r.readMapping(); err != nil {
		return r.report, err
	}
	if o.DryRun {
		rehearsal, end, err := rehearse(ctx, pool)
		if err != nil {
			return r.report, err
		}
		defer end()
		r.loader = rehearsal
	}
	if err := r.loader.readPrefixes(ctx, pool); err != nil {
		return r.report, err
	}
	err = r.files(ctx)
	if closing := r.closeRejects(); err == nil {
		err = closing
	}
	if err == nil {
		err = r.checkSelection(ctx)
	}
	if o.FeedLive && hasCode(err, "RP001") {
		err = bilingual.Errorf(
			"%w: what is sent needs two people here, and --feed-live has effects sent: import without it, "+
				"queue a simulation, and let another role approve it",
			"%w: aqui o que é enviado precisa de duas pessoas, e --feed-live faz enviar efeitos: importe sem essa opção, "+
				"ponha uma simulação na fila, e peça que outro usuário do banco a aprove",
			record.ErrNotAllowed,
		)
	}
	return r.report, err
}
