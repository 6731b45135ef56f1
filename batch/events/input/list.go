package input

import (
	"bytes"
	"errors"
	"io"
	"regexp"
	"slices"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/value"
)

// A provider's list has often been through a spreadsheet. This file undoes what people add to it there. An archive of
// events is read as it is written, because its ids must never change.

// nextOfList returns the next record, unless it and all that follow are totals or remarks.
func (t *Table) nextOfList() ([][]byte, Line, *value.Fault, error) {
	for isFooter := len(t.ahead) == 0; isFooter; {
		fields, line, fault, err := t.nextFilled()
		for i := 0; errors.Is(err, io.EOF) && i < len(t.ahead); i++ {
			t.totals.skipped = append(t.totals.skipped, t.ahead[i].line.Number)
		}
		if err != nil {
			t.ahead = nil
			return nil, line, nil, err
		}
		read := tableRecord{fields, line, fault}
		isFooter = fault == nil && t.totals.areIn(read, t.Names, len(t.ahead) > 0)
		if isFooter {
			read.fields = slices.Clone(fields)
		}
		t.ahead = append(t.ahead, read)
	}
	read := t.ahead[0]
	t.ahead = slices.Delete(t.ahead, 0, 1)
	t.totals.add(read.fields)
	return read.fields, read.line, read.fault, nil
}

var (
	textFormula = lazy.Regexp(`^="([^"]*)"$`)
	// markedID leaves their apostrophes to a quotation, and to a name such as 't Hart.
	markedID = lazy.Regexp(`^'([^'\s]*[\d_@][^'\s]*)$`)
)

// unmarked removes the marks with which people keep a spreadsheet from taking an id for a number: ="007" and '007.
func (c *Records) unmarked(fields [][]byte) [][]byte {
	if !c.Source.IsProviderList {
		return fields
	}
	for i, field := range fields {
		field = bytes.TrimSpace(field)
		if len(field) == 0 || (field[0] != '=' && field[0] != '\'') {
			continue
		}
		for _, mark := range []*regexp.Regexp{textFormula(), markedID()} {
			if found := mark.FindSubmatch(field); found != nil {
				fields[i] = found[1]
			}
		}
	}
	return fields
}
