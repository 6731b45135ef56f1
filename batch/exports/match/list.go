package match

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/exports/internal/cell"
	"reprise.dev/reprise/batch/exports/internal/listfile"
	"reprise.dev/reprise/batch/exports/internal/outcome"
	"reprise.dev/reprise/batch/exports/internal/receipt"
)

// mostLines bounds the memory, because a list is held whole.
const mostLines = 500_000

// list is a provider's export.
type list struct {
	// columns has the path of each column, or of each member of a list in JSON.
	columns []string
	lines   []*line
	// filled has for each column the lines with a cell in it. A list may have as many columns as lines, so a loop over
	// the columns must not go through all lines.
	filled  [][]*line
	rounded map[int]*roundedColumn
	// timings has one reading of the lines for each column that may hold the time of sending.
	timings []*timing
	// lacksPage says that the files themselves tell of more lines.
	lacksPage bool
	// remarks say what was assumed or left out, for a person to check.
	remarks []error

	options *Options
	files   []*file
}

// listReader has what is needed only while the files are read for the first time.
type listReader struct {
	*list
	columnOf map[string]int
	// earlier has the lines of the files before the present one, by their texts.
	earlier map[string][]*line
	pages   listfile.Pages
	cells   []filledCell
}

// maskedValue matches what a provider has masked.
var maskedValue = regexp.MustCompile(`\*\*|•|^[+\d ()-]*[Xx]{3,}\d*$`)

func readList(ctx context.Context, o *Options) (*list, error) {
	sheet := &list{options: o, files: filesOf(o), rounded: map[int]*roundedColumn{}}
	reader := listReader{list: sheet, columnOf: map[string]int{}}
	for _, one := range sheet.files {
		if err := reader.readFile(ctx, one); err != nil {
			return nil, err
		}
	}
	if len(sheet.lines) == 0 {
		return nil, errWithoutLines(sheet.files[0])
	}
	sheet.lacksPage = len(reader.pages.Incomplete()) > 0 || reader.pages.Unended() != ""
	if reader.pages.Unproven() > 0 {
		sheet.remark(listfile.ErrUnprovenSequence)
	}
	return sheet, sheet.readTimings(ctx)
}

func (l *list) remark(what error) {
	if !slices.ContainsFunc(l.remarks, func(said error) bool { return said.Error() == what.Error() }) {
		l.remarks = append(l.remarks, what)
	}
}

func (r *listReader) readFile(ctx context.Context, from *file) error {
	if err := from.holdPipe(r.options.Stdin); err != nil {
		return err
	}
	before := len(r.lines)
	r.earlier = make(map[string][]*line, before)
	for _, one := range r.lines {
		r.earlier[one.texts] = append(r.earlier[one.texts], one)
	}
	format := &decode.Format{Name: "effects", Closed: true, Decode: func(c *decode.Document, row *decode.Row) {
		row.Payload = []byte(c.Raw)
	}}
	opened, err := from.read(ctx, r.options, format, nil, func(row decode.Row, fault *value.Fault) error {
		from.lines = append(from.lines, r.addLine(from, row, fault))
		if len(r.lines) > mostLines {
			return refuse("%s has more than %d lines; export only the days around the attempts",
				"%s tem mais de %d linhas; exporte só os dias em torno das tentativas", r.paths(), mostLines)
		}
		return nil
	})
	switch {
	case err != nil:
		return err
	case opened.IsEmptyPage:
		r.pages.AddEmpty()
		return nil
	case !slices.ContainsFunc(from.lines, func(one *line) bool { return one.fault == nil }):
		return errWithoutLines(from)
	}
	// Only its new lines count towards a total, so each file has an identity of its own.
	r.pages.Add(from.path, fmt.Sprint(before, len(r.lines)), opened.Values, int64(len(r.lines)-before))
	for _, assumed := range opened.Assumed() {
		r.remark(assumed)
	}
	return nil
}

func errWithoutLines(empty *file) error {
	if len(empty.lines) > 0 {
		return refuse("no line of %s can be read: %w", "nenhuma linha de %s pode ser lida: %w", empty.path, empty.lines[0].fault)
	}
	return refuse("%s has no lines", "%s não tem linhas", empty.path)
}

// addLine returns the line of a row, which is an earlier file's if that has the same cells.
func (r *listReader) addLine(from *file, row decode.Row, fault *value.Fault) *line {
	read := &line{index: len(r.lines), number: row.Line.Number, file: from}
	if fault != nil {
		read.fault = fault.Reason
		r.lines = append(r.lines, read)
		return read
	}
	r.cells = r.cells[:0]
	var rounded []filledCell
	eachMember(gjson.ParseBytes(row.Payload), "", func(path string, member gjson.Result) {
		found := filledCell{column: r.columnAt(path), text: receipt.AsAnswered(path, cell.Text(member))}
		if roundedNumber.MatchString(found.text) {
			rounded = append(rounded, found)
		} else if !saysNothing(found.text) {
			r.cells = append(r.cells, found)
		}
	})
	read.fill(r.cells)
	// Each earlier line stands for one only, so that two equal lines of a file stay two.
	if twins := r.earlier[read.texts]; len(twins) > 0 && slices.Equal(twins[0].ends, read.ends) {
		r.earlier[read.texts] = twins[1:]
		return twins[0]
	}
	r.lines = append(r.lines, read)
	for column := range read.cells {
		r.filled[column] = append(r.filled[column], read)
	}
	for _, found := range rounded {
		if r.rounded[found.column] == nil {
			r.rounded[found.column] = &roundedColumn{example: strings.Clone(found.text)}
		}
		r.rounded[found.column].lines = append(r.rounded[found.column].lines, read)
	}
	return read
}

func (r *listReader) columnAt(path string) int {
	column, isKnown := r.columnOf[path]
	if !isKnown {
		column = len(r.columns)
		path = strings.Clone(path)
		r.columnOf[path] = column
		r.columns = append(r.columns, path)
		r.filled = append(r.filled, nil)
	}
	return column
}

func saysNothing(text string) bool {
	isNull := text == "" || strings.EqualFold(text, "null") || text == `\N`
	return isNull || outcome.IsPlaceholder(text) || maskedValue.MatchString(text)
}

// eachMember visits the plain values of an object. Of a list it takes only the first items, since a group's rows may
// be thousands.
func eachMember(object gjson.Result, path string, visit func(path string, member gjson.Result)) {
	const mostItems = 3
	var items int
	object.ForEach(func(name, member gjson.Result) bool {
		inner := path + strings.ReplaceAll(name.String(), ".", `\.`)
		if member.IsObject() || member.IsArray() {
			eachMember(member, inner+".", visit)
		} else {
			visit(inner, member)
		}
		items++
		return object.IsObject() || items < mostItems
	})
}
