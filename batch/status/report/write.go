package report

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"reprise.dev/reprise/batch/base/export"
	"reprise.dev/reprise/schema/bilingual"
)

// Format is a file format.
type Format string

// The formats.
const (
	Text Format = "text"
	JSON Format = "json"
	HTML Format = "html" // self-contained
)

//go:embed report.html
var page string

var pages = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("report").Funcs(template.FuncMap{
		"labelRight": func(b bar) bool { return b.X > plane/2 }, // labels go to the side with more room
		"shares":     func() []string { return []string{"100%", "50%"} },
		"share":      func(i, height int) int { return height / 2 * i },
		"add":        func(a, b float64) float64 { return a + b },
	}).Parse(page))
})

// Write writes the report.
func (r Report) Write(to io.Writer, f Format) error {
	switch f {
	case JSON:
		return export.NewIndented(to).Encode(r)
	case HTML:
		return pages().Execute(to, r.document())
	case Text:
		_, err := io.WriteString(to, r.document().text())
		return err
	}
	return bilingual.Errorf("format %q: use text, json or html", "formato %q: use text, json ou html", f)
}

// Subject returns the report in one line.
func (r Report) Subject() string {
	d := r.document()
	return d.Title + ": " + d.Verdict
}

// Brief returns the report without its tables, for a chat.
func (r Report) Brief() string {
	d := r.document()
	for i := range d.Sections {
		d.Sections[i].Rows = nil
	}
	d.Sections = slices.DeleteFunc(d.Sections, section.empty)
	return d.text()
}

// text renders the document as plain text.
func (d document) text() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s\n", d.Title, d.Verdict)
	for _, f := range d.Facts {
		if f != "" {
			fmt.Fprintf(&b, "  %s\n", f)
		}
	}
	for _, t := range d.Tiles {
		fmt.Fprintf(&b, "%12s  %s\n", t.Value, t.Label)
	}
	for _, s := range d.Sections {
		fmt.Fprintf(&b, "\n%s\n", s.Title)
		for _, one := range s.Items {
			fmt.Fprintf(&b, "- %s\n", one.Text)
			if one.Detail != "" {
				fmt.Fprintf(&b, "  %s\n", one.Detail)
			}
			fmt.Fprintf(&b, "  $ %s\n", one.Command)
			for _, way := range one.Ways {
				fmt.Fprintf(&b, "  %s\n", way.Text)
				if way.Command != "" {
					fmt.Fprintf(&b, "    $ %s\n", way.Command)
				}
			}
		}
		s.table(&b)
	}
	fmt.Fprintf(&b, "\n%s\n", d.Foot)
	return b.String()
}

// Narrow reports whether a table has few columns, which are easier to read close together.
func (s section) Narrow() bool { return len(s.Head) <= 4 && s.Left <= 2 }

// table aligns texts to the left, and numbers to the right.
func (s section) table(b *strings.Builder) {
	if len(s.Rows) == 0 {
		return
	}
	all := append([][]string{s.Head}, s.Rows...)
	width := make([]int, len(s.Head))
	for _, row := range all {
		for i, cell := range row {
			width[i] = max(width[i], utf8.RuneCountInString(cell))
		}
	}
	for _, row := range all {
		var line strings.Builder
		for i, cell := range row {
			space := strings.Repeat(" ", width[i]-utf8.RuneCountInString(cell))
			if i < s.Left {
				line.WriteString("  " + cell + space)
			} else {
				line.WriteString("  " + space + cell)
			}
		}
		b.WriteString(strings.TrimRight(line.String(), " ") + "\n")
	}
}
