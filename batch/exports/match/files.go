package match

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/batch/exports/internal/listfile"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// A list may come in several files. They may overlap, but they show nothing of a time that lies between them.

type file struct {
	path string
	// name is what notes and messages call it. It is empty for the only file of a list.
	name string
	// lines has one item for each line of the file. One that an earlier file has too is that file's.
	lines []*line
	// piped has a file that cannot be read twice.
	piped []byte
}

func filesOf(o *Options) (files []*file) {
	paths := slices.Concat([]string{o.File}, o.MoreFiles)
	for _, path := range paths {
		one := &file{path: path}
		isNamesake := func(other string) bool { return other != path && filepath.Base(other) == filepath.Base(path) }
		if slices.ContainsFunc(paths, isNamesake) {
			one.name = path
		} else if len(paths) > 1 {
			one.name = filepath.Base(path)
		}
		files = append(files, one)
	}
	return files
}

// paths names the whole list in a message.
func (l *list) paths() string {
	return strings.Join(slices.Concat([]string{l.options.File}, l.options.MoreFiles), ", ")
}

// place names a line in a message, after the word "line".
func (l *line) place() error {
	number := strconv.FormatInt(l.number, 10)
	if l.file.name == "" {
		return bilingual.New(number, number)
	}
	return bilingual.Errorf("%s of %s", "%s de %s", number, l.file.name)
}

// cite makes a line the one that is, or may be, an effect's.
func (v *verdict) cite(one *line) {
	v.Line = one.number
	v.File = one.file.name
}

// nameFiles gives each effect without a line all files as its source, since its absence follows from all of them.
func (l *list) nameFiles(verdicts []*verdict) {
	var names []string
	for _, one := range l.files {
		if !slices.Contains(names, one.name) {
			names = append(names, one.name)
		}
	}
	all := strings.Join(names, ", ")
	for _, v := range verdicts {
		v.allFiles = all
	}
}

func (f *file) holdPipe(stdin io.Reader) (err error) {
	const readOnce = os.ModeNamedPipe | os.ModeCharDevice
	if f.path == "-" {
		f.piped, err = io.ReadAll(stdin)
	} else if info, lacking := os.Stat(f.path); lacking == nil && info.Mode()&readOnce != 0 {
		f.piped, err = os.ReadFile(f.path)
	}
	return err
}

// read takes the whole file through a format, with the readers of a seed. It returns the closed file, which knows what
// it has said of its pages.
func (f *file) read(ctx context.Context, o *Options, format *decode.Format, zone *time.Location,
	take func(decode.Row, *value.Fault) error,
) (*listfile.File, error) {
	name := f.path
	if f.piped != nil {
		name = "-"
	}
	how := listfile.Options{Command: "reprise review match", Stdin: bytes.NewReader(f.piped), Encoding: o.Encoding}
	opened, err := listfile.Open(ctx, name, how)
	if err != nil {
		return nil, err
	}
	defer opened.Close()
	if opened.IsEmptyPage {
		return opened, nil
	}
	decoder := &decode.Decoder{
		Format: format, File: filepath.Base(f.path), Zone: zone, Dates: o.Dates,
		Shared: &decode.Shared{Memory: map[string]string{}, Notes: map[string]int64{}, Said: map[string]error{}},
	}
	next, err := decoder.Events(opened.Source)
	var lines int64
	var refusal error
	for err == nil && refusal == nil {
		err = next(func(row decode.Row, fault *value.Fault) {
			refusal = cmp.Or(refusal, take(row, fault))
			lines++
			if lines%10_000 == 0 && o.Progress != nil {
				o.Progress(lines)
			}
		})
	}
	if refusal != nil || !errors.Is(err, io.EOF) {
		return nil, cmp.Or(refusal, err)
	}
	opened.Values = cmp.Or(opened.Values, new(input.Values))
	return opened, nil
}

// checkFiles refuses a file that is not of the same list. Its times would make the others seem to cover more.
func (j *judge) checkFiles() error {
	column := j.links[0].column
	for _, one := range j.list.files {
		if len(one.lines) > 0 && !one.hasColumn(column) {
			return cmp.Or(j.list.errRounded(column), refuse(
				"%s has nothing in column %q, by which the list is searched; give files of one list, with the same columns",
				"%s não tem nada na coluna %q, pela qual a lista é pesquisada; informe arquivos de uma só lista, com as mesmas colunas",
				one.path, j.list.columns[column]))
		}
	}
	return j.list.checkTimes(j.timing)
}

func (f *file) hasColumn(column int) bool {
	return slices.ContainsFunc(f.lines, func(one *line) bool { return one.text(column) != "" })
}

// spanOf returns a timing that has only the first and the last time of a file.
func (t *timing) spanOf(one *file) (span timing) {
	for _, read := range one.lines {
		if at := t.of(read); !at.IsZero() {
			span.widen(at)
		}
	}
	return span
}

// doubtBetweenFiles leaves an absent effect to a person if its line would be of a time that no file covers.
func (j *judge) doubtBetweenFiles(verdicts []*verdict) {
	var spans []timing
	for _, one := range j.list.files {
		if span := j.timing.spanOf(one); !span.first.IsZero() {
			spans = append(spans, span)
		}
	}
	slices.SortFunc(spans, func(a, b timing) int { return a.first.Compare(b.first) })
	covered := spans[0].last
	for _, next := range spans[1:] {
		for _, v := range verdicts {
			mayBeBetween := v.of.firstAttempt.Add(-skew).Before(next.first) && j.neededUntil(v.of).After(covered)
			if v.Verdict == ledger.Resend && mayBeBetween && next.first.Sub(covered) >= shortestGap {
				v.doubt(BetweenFiles, nil)
			}
		}
		if next.last.After(covered) {
			covered = next.last
		}
	}
}
