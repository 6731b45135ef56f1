package match

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/importer/decode"
	"reprise.dev/reprise/batch/importer/formats"
	"reprise.dev/reprise/batch/importer/input"
	"reprise.dev/reprise/batch/importer/value"
	"reprise.dev/reprise/batch/internal/seeding/cell"
	"reprise.dev/reprise/batch/internal/seeding/outcome"
)

// mostLines bounds the memory, because a list is held whole.
const mostLines = 500_000

// list is a provider's export.
type list struct {
	// columns has the path of each column, or of each member of a list in JSON.
	columns []string
	lines   []*line
	// timings has one reading of the lines for each column that may hold the time of sending.
	timings []*timing
	// lacksPage says that the file itself tells of more lines.
	lacksPage bool

	options *Options
	// piped has a file that cannot be read twice.
	piped []byte
}

type line struct {
	index  int
	number int64
	// cells may be shorter than the list's columns.
	cells []string
	// fault says why the line cannot be read at all.
	fault error
}

// mutilatedValue matches what a spreadsheet makes of a long id, and what a provider has masked.
var mutilatedValue = regexp.MustCompile(`^\d([.,]\d+)?[Ee]\+\d+$|\*\*|•|^[+\d ()-]*[Xx]{3,}\d*$`)

// text returns a cell as it is written. It is empty for one that says nothing.
func (l *line) text(column int) string {
	if column < 0 || column >= len(l.cells) {
		return ""
	}
	return l.cells[column]
}

// value returns a cell in the spelling by which it is compared.
func (l *line) value(column int) string { return compared(l.text(column)) }

// compared drops what providers and spreadsheets change in a whole column: the case of an address, the channel and the
// plus sign of a phone number, and leading zeros. Two effects that differ only so then share their lines, and stay
// unclear.
func compared(text string) string {
	if channel, number, hasChannel := strings.Cut(text, ":+"); hasChannel && !strings.Contains(channel, " ") {
		text = "+" + number
	}
	text = cell.Standard(text)
	if digits := strings.TrimPrefix(text, "+"); isBareNumber(digits) {
		return cmp.Or(strings.TrimLeft(digits, "0"), "0")
	}
	if strings.Contains(text, "@") {
		return strings.ToLower(text)
	}
	return text
}

func readList(ctx context.Context, o *Options) (*list, error) {
	sheet := &list{options: o}
	if err := sheet.holdPipe(); err != nil {
		return nil, err
	}
	indexOf := map[string]int{}
	format := &decode.Format{Name: "effects", Closed: true, Decode: func(c *decode.Document, r *decode.Row) {
		r.Payload = []byte(c.Raw)
	}}
	page, err := sheet.read(ctx, format, nil, func(row decode.Row, fault *value.Fault) {
		read := &line{index: len(sheet.lines), number: row.Line.Number}
		sheet.lines = append(sheet.lines, read)
		if fault != nil {
			read.fault = fault.Reason
			return
		}
		eachMember(gjson.ParseBytes(row.Payload), "", func(path string, member gjson.Result) {
			if _, isKnown := indexOf[path]; !isKnown {
				indexOf[path] = len(sheet.columns)
				sheet.columns = append(sheet.columns, path)
			}
			read.set(indexOf[path], member)
		})
	})
	if err != nil {
		return nil, err
	}
	sheet.lacksPage = page.More || page.HasLink || page.Total > int64(len(sheet.lines))
	if len(sheet.columns) == 0 {
		return nil, sheet.errWithoutLines()
	}
	return sheet, sheet.readTimings(ctx)
}

func (l *list) errWithoutLines() error {
	if len(l.lines) > 0 && l.lines[0].fault != nil {
		return refuse("no line of %s can be read: %w", "nenhuma linha de %s pode ser lida: %w", l.options.File, l.lines[0].fault)
	}
	return refuse("%s has no lines", "%s não tem linhas", l.options.File)
}

func (l *line) set(column int, member gjson.Result) {
	text := cell.Text(member)
	saysNothing := outcome.IsPlaceholder(text) || strings.EqualFold(text, "null") || text == `\N`
	if saysNothing || mutilatedValue.MatchString(text) {
		return
	}
	l.cells = append(l.cells, make([]string, max(0, column+1-len(l.cells)))...)
	l.cells[column] = strings.Clone(text)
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

func (l *list) holdPipe() (err error) {
	file := l.options.File
	if file == "-" {
		l.piped, err = io.ReadAll(l.options.Stdin)
	} else if info, lacking := os.Stat(file); lacking == nil && info.Mode()&(os.ModeNamedPipe|os.ModeCharDevice) != 0 {
		l.piped, err = os.ReadFile(file)
	}
	return err
}

// read takes the whole file through a format, with the readers of a seed. It returns what the file says of its pages.
func (l *list) read(ctx context.Context, format *decode.Format, zone *time.Location, take func(decode.Row,
	*value.Fault),
) (*input.Values, error) {
	o := l.options
	name := o.File
	if l.piped != nil {
		name = "-"
	}
	source, err := input.Open(ctx, name, bytes.NewReader(l.piped))
	if err != nil {
		return nil, formats.Foreign(o.File, err)
	}
	defer source.Close()
	source.Once()
	if err := source.SetEncoding(o.Encoding); err != nil {
		return nil, err
	}
	if err := formats.Shape(source, soleList(source), nil); err != nil {
		return nil, err
	}
	decoder := &decode.Decoder{
		Format: format, File: filepath.Base(o.File), Zone: zone, Dates: o.Dates,
		Shared: &decode.Shared{Memory: map[string]string{}, Notes: map[string]int64{}, Said: map[string]error{}},
	}
	next, err := decoder.Events(source)
	var lines int64
	for err == nil && lines <= mostLines {
		err = next(func(row decode.Row, fault *value.Fault) {
			take(row, fault)
			lines++
			if lines%10_000 == 0 && o.Progress != nil {
				o.Progress(lines)
			}
		})
	}
	if err == nil {
		return nil, refuse("%s has more than %d lines; export only the days around the attempts",
			"%s tem mais de %d linhas; exporte só os dias em torno das tentativas", o.File, mostLines)
	}
	if !errors.Is(err, io.EOF) {
		return nil, err
	}
	return cmp.Or(source.Values, new(input.Values)), nil
}

// soleList returns the member that holds the lines of a page in JSON, whatever its name is. It is empty for any other
// file. A line of its own would have a time beside its list.
func soleList(source *input.Source) (name string) {
	head, err := source.Head()
	page := gjson.ParseBytes(head)
	if err != nil || !page.IsObject() {
		return ""
	}
	var lists int
	var hasTime bool
	page.ForEach(func(member, inner gjson.Result) bool {
		hasTime = hasTime || outcome.IsTime(inner.String())
		if inner.IsArray() && inner.Get("0").IsObject() {
			lists++
			name = gjson.Escape(member.Str)
		}
		return true
	})
	if lists != 1 || hasTime {
		return ""
	}
	return name
}
