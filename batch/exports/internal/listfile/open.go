// Package listfile opens a provider's list, for a seed and for "review match" alike. It finds the lines in a page of
// JSON, and tells whether some files have all pages of their list.
package listfile

import (
	"context"
	"errors"
	"io"
	"strings"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/events/formats"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/batch/exports/internal/outcome"
)

// Options say what the file itself does not.
type Options struct {
	// Command is the one that a remedy for a file of another type names, such as "reprise ledger seed".
	Command  string
	Stdin    io.Reader
	Encoding string
	// Columns are those of a table without a header.
	Columns []string
	// List is the member of a page that holds the lines, if a person has named it.
	List string
	// IsOfLine reports whether a member shows that its object is a line, and no page. It may be nil.
	IsOfLine func(member string) bool
}

// File is a list that can be read once.
type File struct {
	*input.Source
	// IsEmptyPage says that the file only ends a list, so that there is nothing to read.
	IsEmptyPage bool
}

// Open takes "-" for standard input. The caller closes the file.
func Open(ctx context.Context, name string, o Options) (*File, error) {
	source, err := input.Open(ctx, name, o.Stdin, o.Encoding)
	if err != nil {
		return nil, o.explainForeign(name, err)
	}
	file := &File{Source: source}
	if err := file.findShape(o); err != nil {
		_ = source.Close() // Nothing was written.
		return nil, o.explainForeign(name, err)
	}
	return file, nil
}

func (f *File) findShape(o Options) error {
	f.IsProviderList = true
	f.Once()
	head, err := f.Head()
	if err != nil {
		return err
	}
	f.IsEmptyPage = isEmptyPage(head)
	if f.IsEmptyPage {
		return nil
	}
	if o.List == "" {
		o.List = o.soleList(head)
	}
	return formats.Shape(f.Source, o.List, o.Columns)
}

// soleList returns the member that holds the lines of a page in JSON, whatever its name is. It is empty for any other
// file. A line of its own would have a time beside its list.
func (o Options) soleList(head []byte) (name string) {
	page := gjson.ParseBytes(head)
	if !page.IsObject() {
		return ""
	}
	var lists int
	var isLine bool
	page.ForEach(func(member, inner gjson.Result) bool {
		isLine = isLine || outcome.IsTime(inner.String()) || (o.IsOfLine != nil && o.IsOfLine(member.Str))
		if inner.IsArray() && inner.Get("0").IsObject() {
			lists++
			name = gjson.Escape(member.Str)
		}
		return true
	})
	if lists != 1 || isLine {
		return ""
	}
	return name
}

// explainForeign words the remedy for a file of another type for the command. It returns other errors unchanged.
func (o Options) explainForeign(name string, err error) error {
	var found *input.ForeignError
	if !errors.As(err, &found) {
		return err
	}
	own := *found
	words := strings.NewReplacer("reprise import", o.Command, "import that", "use that", "importe ", "use ")
	for i, remedy := range own.Do {
		own.Do[i] = words.Replace(remedy)
	}
	return formats.Foreign(name, &own)
}
