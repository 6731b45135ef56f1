package planner

import (
	"bufio"
	"encoding/gob"
	"errors"
	"io"
	"math"
	"os"

	"reprise.dev/reprise/schema/bilingual"
)

// rowSpool keeps found rows in a temporary file. Reads may take hours, and neither memory nor a snapshot of the team's
// database should have to hold the rows for that long.
type rowSpool struct {
	file    *os.File
	encoder *gob.Encoder
}

func newRowSpool() (*rowSpool, error) {
	file, err := os.CreateTemp("", "reprise-rows-")
	if err != nil {
		return nil, explainSpool(err)
	}
	// The file loses its name at once, so that no personal data stays behind after a crash.
	return &rowSpool{file: file, encoder: gob.NewEncoder(file)}, explainSpool(os.Remove(file.Name()))
}

func (s *rowSpool) add(page []FoundRow) error { return explainSpool(s.encoder.Encode(page)) }

// each visits the pages as they were added.
func (s *rowSpool) each(visit func([]FoundRow) error) error {
	decoder := gob.NewDecoder(bufio.NewReader(io.NewSectionReader(s.file, 0, math.MaxInt64)))
	for {
		var page []FoundRow
		if err := decoder.Decode(&page); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return explainSpool(err)
		}
		if err := visit(page); err != nil {
			return err
		}
	}
}

func (s *rowSpool) close() { _ = s.file.Close() }

func explainSpool(err error) error {
	if err == nil {
		return nil
	}
	return bilingual.Errorf("the rows cannot be kept in a temporary file; set TMPDIR to a folder with room: %w",
		"as linhas não puderam ser guardadas em um arquivo temporário; aponte TMPDIR para uma pasta com espaço: %w", err)
}
