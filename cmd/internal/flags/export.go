package flags

import (
	"encoding/csv"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/mapping"
	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/schema/bilingual"
)

// Export say how files of sent effects are read. "ledger seed" and "repair" share them, because they print the
// same advice.
type Export struct {
	Kind, mappingFile, header, encoding string
	dates                               value.Dates
	unknownFrom, unknownTo              string
	skipRejected, unarchived, unmatched bool
}

func (e *Export) Define(c *cobra.Command) {
	f := c.Flags()
	f.StringVar(&e.Kind, "kind", "", "`kind` of the effects for which a file names none")
	f.StringVar(&e.mappingFile, "mapping", "", "TOML `file` that says where the columns are")
	f.StringVar(&e.header, "columns", "", "the `header` that a table lacks, as a line of CSV")
	DefineText(c, &e.dates, &e.encoding)
	f.BoolVar(&e.unmatched, "unmatched", false, "record also keys with another part than the handler's")
	f.StringVar(&e.unknownFrom, "unknown-from", "",
		"`start` of a window that the files do not cover, inclusive: date, local time, or timestamp with offset")
	f.StringVar(&e.unknownTo, "unknown-to", "", "`end` of that window, exclusive")
	f.BoolVar(&e.skipRejected, "skip-rejected", false, "record the rest although lines were rejected")
	f.BoolVar(&e.unarchived, "unarchived", false, "accept effects of events that are not in the archive, even if none is")
}

// ApplyTo checks the flags, and puts them into the options of a seed.
func (e Export) ApplyTo(o *seed.Options, a *app.App) (err error) {
	o.Kind = e.Kind
	o.Dates = e.dates
	o.Encoding = e.encoding
	o.SkipRejected = e.skipRejected
	o.Unarchived = e.unarchived
	o.Unmatched = e.unmatched
	if e.header != "" {
		o.Columns, err = csv.NewReader(strings.NewReader(e.header)).Read()
	}
	if err != nil {
		return exit.AsUsage(bilingual.Errorf("--columns %q is no line of CSV: %w", "--columns %q não é uma linha de CSV: %w",
			e.header, err))
	}
	if e.mappingFile != "" {
		o.Mapping, err = mapping.ReadEffects(e.mappingFile)
	}
	if err == nil {
		o.Unknown, err = unknownWindow(a, e.unknownFrom, e.unknownTo)
	}
	return err
}

// DefineText adds the flags for what a file may leave open.
func DefineText(c *cobra.Command, dates *value.Dates, encoding *string) {
	c.Flags().StringVar((*string)(dates), "dates", "",
		"`form` of dates like 03/10/2026: day-first or month-first (default: as the file shows it, else reject them)")
	DefineEncoding(c, encoding)
}

// DefineEncoding adds the flag that every message about a file's encoding names.
func DefineEncoding(c *cobra.Command, encoding *string) {
	c.Flags().StringVar(encoding, "encoding", "",
		"`name` of the encoding, such as windows-1252; utf-8 rejects only bad lines (default: UTF-8, and a bad line stops the file)")
}

// unknownWindow returns the window of two flags; nil without them.
func unknownWindow(a *app.App, from, to string) (*seed.Window, error) {
	if from == "" && to == "" {
		return nil, nil
	}
	if from == "" || to == "" {
		return nil, exit.AsUsage(bilingual.Errorf(
			"--unknown-from and --unknown-to go together",
			"--unknown-from e --unknown-to só valem juntos",
		))
	}
	begin, _, err := a.Times().Instant(from)
	if err != nil {
		return nil, exit.AsUsage(fmt.Errorf("--unknown-from: %w", err))
	}
	end, _, err := a.Times().Instant(to)
	if err != nil {
		return nil, exit.AsUsage(fmt.Errorf("--unknown-to: %w", err))
	}
	return &seed.Window{From: begin, To: end}, nil
}

// CheckMeanings refuses a value of these flags that is not COLUMN=VALUE.
func CheckMeanings(said exportfile.Meanings, sentFlag string) error {
	for _, pair := range slices.Concat(said.Sent, said.NotSent) {
		if strings.Index(pair, "=") < 1 {
			return exit.AsUsage(bilingual.Errorf("%s and --not-sent take COLUMN=VALUE, not %q",
				"%s e --not-sent recebem COLUNA=VALOR, e não %q", sentFlag, pair))
		}
	}
	return nil
}
