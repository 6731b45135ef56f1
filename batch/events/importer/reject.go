package importer

import (
	"bufio"
	"os"
	"path/filepath"
	"unicode/utf8"

	"reprise.dev/reprise/batch/base/export"
	"reprise.dev/reprise/batch/events/input"
	"reprise.dev/reprise/schema/bilingual"
)

// Reject is one event that was not imported.
type Reject struct {
	File   string `json:"file"`
	Line   int64  `json:"line"`             // from 1
	Offset int64  `json:"offset"`           // of the line's first byte in the expanded file
	Column int    `json:"column,omitempty"` // byte in the line, from 1; 0 for the whole line
	Code   string `json:"code"`
	Reason string `json:"reason"`
	Why    error  `json:"-"` // the reason, for people
	Raw    string `json:"raw,omitempty"`
	RawB64 []byte `json:"raw_base64,omitempty"` // instead of Raw, if it is not UTF-8
	Cut    bool   `json:"cut,omitempty"`        // the raw line is truncated here
}

// setRaw copies the line.
func (r *Reject) setRaw(line []byte) {
	if r.Cut = len(line) > input.MaxRaw; r.Cut {
		line = line[:input.MaxRaw]
		// Do not cut inside a character.
		for i := 1; i < utf8.UTFMax && i < len(line); i++ {
			if c := line[len(line)-i]; utf8.RuneStart(c) {
				if c >= utf8.RuneSelf && !utf8.FullRune(line[len(line)-i:]) {
					line = line[:len(line)-i]
				}
				break
			}
		}
	}
	if utf8.Valid(line) {
		r.Raw = string(line)
	} else {
		r.RawB64 = append([]byte(nil), line...)
	}
}

// rejectFile collects rejects, one JSON object a line. It gets its final name when it is closed, and only if there are
// any.
type rejectFile struct {
	path string
	file *os.File
	out  *bufio.Writer
	json *export.JSON
}

func (f *rejectFile) write(r Reject) error {
	if f.file == nil {
		// CreateTemp uses mode 0600 and a name that others cannot predict.
		file, err := os.CreateTemp(filepath.Dir(f.path), filepath.Base(f.path)+".*")
		if err != nil {
			return bilingual.Errorf(
				"write rejects, or name another place for them (--rejects): %w",
				"gravar as rejeições, ou indique outro lugar para elas (--rejects): %w",
				err,
			)
		}
		f.file, f.out = file, bufio.NewWriter(file)
		f.json = export.NewJSON(f.out)
	}
	if err := f.json.Encode(r); err != nil {
		return bilingual.Errorf("write rejects to %s: %w", "gravar as rejeições em %s: %w", f.file.Name(), err)
	}
	return nil
}

// flush writes the rejects so far: an import from a pipe may run until it is killed.
func (f *rejectFile) flush() error {
	if f.file == nil {
		return nil
	}
	if err := f.out.Flush(); err != nil {
		return bilingual.Errorf("write rejects to %s: %w", "gravar as rejeições em %s: %w", f.file.Name(), err)
	}
	return nil
}

func (f *rejectFile) close() error {
	if f.file == nil {
		return nil
	}
	if err := f.flush(); err != nil {
		_ = f.file.Close()
		return err
	}
	if err := f.file.Close(); err != nil {
		return bilingual.Errorf("write rejects to %s: %w", "gravar as rejeições em %s: %w", f.file.Name(), err)
	}
	name := f.file.Name()
	f.file = nil // several inputs may share it
	return os.Rename(name, f.path)
}
