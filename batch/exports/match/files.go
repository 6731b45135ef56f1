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

	"reprise.dev/reprise/batch/exports/matcher"

	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/batch/exports/internal/listfile"
	"reprise.dev/reprise/schema/bilingual"
)

// A list may come in several files. They may overlap, but they show nothing of a time that lies between them.

type file struct {
	path string
	// name is what notes and messages call it. It is empty for the only file of a list.
	name  string
	lines []*matcher.Line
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
func (l *list) place(line *matcher.Line) error {
	number := strconv.FormatInt(line.Number, 10)
	if l.files[line.File].name == "" {
		return bilingual.New(number, number)
	}
	return bilingual.Errorf("%s of %s", "%s de %s", number, l.files[line.File].name)
}

// names returns those of all files, from which the absence of an effect follows.
func (l *list) names() string {
	var names []string
	for _, one := range l.files {
		if !slices.Contains(names, one.name) {
			names = append(names, one.name)
		}
	}
	return strings.Join(names, ", ")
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
func (f *file) read(ctx context.Context, o *Options, format *decode.Format,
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
		Format: format, File: filepath.Base(f.path), Zone: o.Zone, Dates: o.Dates,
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
func (l *list) checkFiles(found *fit) error {
	column := found.links[0].column
	for _, one := range l.files {
		if len(one.lines) > 0 && !slices.ContainsFunc(one.lines, func(line *matcher.Line) bool { return line.Text(column) != "" }) {
			return refuse(
				"%s has nothing in column %q, by which the list is searched; give files of one list, with the same columns",
				"%s não tem nada na coluna %q, pela qual a lista é pesquisada; informe arquivos de uma só lista, com as mesmas colunas",
				one.path, l.Columns[column])
		}
	}
	return l.checkTimes(found.timing)
}

// checkCompleteUntil refuses a time at which the list did not exist yet. After an outage nothing more may be sent for
// hours, so only a person knows that a list which ends early is whole. Among several files, the one with the newest
// line has to reach that time.
func (l *list) checkCompleteUntil() error {
	var newest string
	var savedAt time.Time
	end := l.Span().Until
	for i, span := range l.SpansOfFiles(len(l.files)) {
		if saved := l.files[i].savedAt(); span.Until == end && saved.After(savedAt) {
			newest = l.files[i].path
			savedAt = saved
		}
	}
	if !l.options.CompleteUntil.After(savedAt) {
		return nil
	}
	return refuse("%s was saved at %s, so it cannot be complete until %s; export it again",
		"%s foi salvo em %s, por isso não pode estar completo até %s; exporte de novo",
		newest, inUTC(savedAt), inUTC(l.options.CompleteUntil))
}

func (f *file) savedAt() time.Time {
	now := time.Now()
	if info, err := os.Stat(f.path); err == nil && f.path != "-" && info.Mode().IsRegular() && info.ModTime().Before(now) {
		return info.ModTime()
	}
	return now
}
