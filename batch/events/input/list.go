package input

import (
	"bytes"
	"errors"
	"io"
	"regexp"

	"reprise.dev/reprise/batch/base/value"
)

// A provider's list has often been through a spreadsheet. This file undoes what people add to it there. An archive of
// events is read as it is written, because its ids must never change.

// nextOfList returns the next record, unless that is the last one and has the totals.
func (t *Table) nextOfList() ([][]byte, Line, *value.Fault, error) {
	if ahead := t.afterTotals; ahead != nil {
		t.afterTotals = nil
		return t.unlessTotals(*ahead)
	}
	fields, line, fault, err := t.nextFilled()
	if err != nil {
		return nil, line, nil, err
	}
	return t.unlessTotals(tableRecord{fields, line, fault})
}

func (t *Table) unlessTotals(read tableRecord) ([][]byte, Line, *value.Fault, error) {
	if read.fault == nil && t.totals.areIn(read, t.Names) {
		fields, line, fault, err := t.nextFilled()
		if errors.Is(err, io.EOF) {
			t.totals.line = read.line.Number
		}
		if err != nil {
			return nil, line, nil, err
		}
		t.afterTotals = &tableRecord{fields, line, fault}
	}
	t.totals.add(read.fields)
	return read.fields, read.line, read.fault, nil
}

var (
	textFormula = regexp.MustCompile(`^="([^"]*)"$`)
	// markedID leaves their apostrophes to a quotation, and to a name such as 't Hart.
	markedID = regexp.MustCompile(`^'([^'\s]*[\d_@][^'\s]*)$`)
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
		for _, mark := range []*regexp.Regexp{textFormula, markedID} {
			if found := mark.FindSubmatch(field); found != nil {
				fields[i] = found[1]
			}
		}
	}
	return fields
}
