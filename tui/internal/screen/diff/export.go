package diff

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/tui/internal/component/form"
	"reprise.dev/reprise/tui/internal/component/toast"
	"reprise.dev/reprise/tui/internal/layout"
	"reprise.dev/reprise/tui/internal/screen"
)

// shownIn exports the visible list: the diff, or the effects that were sent with another value.
type shownIn struct {
	name  string // default file name without extension
	write func(ctx context.Context, format string, w io.Writer) error
}

func (m *Model) exported() shownIn {
	source, id, q := m.source, m.id, m.query()
	if m.differing != nil {
		return shownIn{"sent-otherwise-" + id, func(ctx context.Context, format string, w io.Writer) error {
			return source.ExportDivergences(ctx, id, format, w)
		}}
	}
	return shownIn{"diff-" + id, func(ctx context.Context, format string, w io.Writer) error {
		return source.ExportDiff(ctx, q, format, w)
	}}
}

// export asks for a format and a file.
func (m *Model) export() tea.Cmd {
	e, list := m.env, m.exported()
	return e.Form(form.Spec{
		Title: e.S(text.ExportTitle, text.Clean(m.id)),
		Body:  func(_ form.Values, w int) layout.Block { return e.Paragraph(e.S(text.ExportWhat), e.Theme.Muted, w) },
		Fields: []form.Field{
			{
				Name: "format", Label: e.S(text.ExportFormat), Value: "csv",
				Options: []form.Option{{Value: "csv", Label: "CSV"}, {Value: "json", Label: "JSON"}},
			},
			{Name: "file", Label: e.S(text.ExportFile), Hint: list.name + ".csv"},
		},
		Submit: e.S(text.ExportButton),
		Do: func(v form.Values) (func() (tea.Msg, error), string) {
			file := v["file"]
			if file == "" {
				file = list.name + "." + v["format"]
			}
			return func() (tea.Msg, error) { return m.writeFile(list, v["format"], file) }, ""
		},
	})
}

func (m *Model) write(format, file string) tea.Cmd {
	if format != "csv" && format != "json" {
		return m.env.Tell(toast.Warn, text.ExportBadFormat)
	}
	list := m.exported()
	return m.env.Call(screen.Long, func(context.Context) (tea.Msg, error) { return m.writeFile(list, format, file) })
}

// writeFile writes to a new private file, and removes it after an error.
func (m *Model) writeFile(list shownIn, format, file string) (tea.Msg, error) {
	if rest, ok := strings.CutPrefix(file, "~/"); ok {
		if home, err := os.UserHomeDir(); err == nil {
			file = filepath.Join(home, rest)
		}
	}
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return nil, errors.New(m.env.S(text.ExportExists, text.Clean(file)))
	}
	if err != nil {
		return nil, fmt.Errorf("export: %w", err)
	}
	ctx, cancel := context.WithTimeout(m.env.Ctx, 10*screen.Long) // millions of rows take long
	defer cancel()
	buffered := bufio.NewWriterSize(f, 1<<18)
	err = list.write(ctx, format, buffered)
	if err == nil {
		err = buffered.Flush()
	}
	if closing := f.Close(); err == nil {
		err = closing
	}
	if err != nil {
		_ = os.Remove(file)
		return nil, fmt.Errorf("export: %w", err)
	}
	size := 0
	if info, err := os.Stat(file); err == nil {
		size = int(info.Size())
	}
	return screen.Toast{Kind: toast.Good, Text: m.env.S(text.ExportDone, text.Clean(file), m.env.Bytes(size))}, nil
}
