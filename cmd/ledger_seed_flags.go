package cmd

import (
	"encoding/csv"
	"strings"

	"github.com/spf13/cobra"

	"reprise.dev/reprise/batch/importer/mapping"
	"reprise.dev/reprise/batch/importer/value"
	"reprise.dev/reprise/batch/seed"
	"reprise.dev/reprise/schema/bilingual"
)

// exportFlags say how files of sent effects are read. "ledger seed" and "repair" share them, because they print the
// same advice.
type exportFlags struct {
	kind, mappingFile, header, encoding string
	dates                               value.Dates
	unknownFrom, unknownTo              string
	skipRejected, unarchived, unmatched bool
}

func (e *exportFlags) define(c *cobra.Command) {
	f := c.Flags()
	f.StringVar(&e.kind, "kind", "", "`kind` of the effects for which a file names none")
	f.StringVar(&e.mappingFile, "mapping", "", "TOML `file` that says where the columns are")
	f.StringVar(&e.header, "columns", "", "the `header` that a table lacks, as a line of CSV")
	textFlags(c, &e.dates, &e.encoding)
	f.BoolVar(&e.unmatched, "unmatched", false, "record also keys with another part than the handler's")
	f.StringVar(&e.unknownFrom, "unknown-from", "",
		"`start` of a window that the files do not cover, inclusive: date, local time, or timestamp with offset")
	f.StringVar(&e.unknownTo, "unknown-to", "", "`end` of that window, exclusive")
	f.BoolVar(&e.skipRejected, "skip-rejected", false, "record the rest although lines were rejected")
	f.BoolVar(&e.unarchived, "unarchived", false, "accept effects of events that are not in the archive, even if none is")
}

// applyTo checks the flags, and puts them into the options of a seed.
func (e exportFlags) applyTo(o *seed.Options, a *app) (err error) {
	o.Kind = e.kind
	o.Dates = e.dates
	o.Encoding = e.encoding
	o.SkipRejected = e.skipRejected
	o.Unarchived = e.unarchived
	o.Unmatched = e.unmatched
	if e.header != "" {
		o.Columns, err = csv.NewReader(strings.NewReader(e.header)).Read()
	}
	if err != nil {
		return usageError{bilingual.Errorf("--columns %q is no line of CSV: %w", "--columns %q não é uma linha de CSV: %w",
			e.header, err)}
	}
	if e.mappingFile != "" {
		o.Mapping, err = mapping.ReadEffects(e.mappingFile)
	}
	if err == nil {
		o.Unknown, err = a.window(e.unknownFrom, e.unknownTo)
	}
	return err
}
