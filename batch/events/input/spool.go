package input

import (
	"io"
	"os"

	"reprise.dev/reprise/schema/bilingual"
)

// spool keeps the data of standard input or a pipe for a second read: first in memory, then, if a second read is
// certain, in an unnamed file.
type spool struct {
	r    io.Reader
	head []byte
	file *os.File
	done bool // no more data is kept
}

func (s *spool) Read(p []byte) (int, error) {
	n, err := s.r.Read(p)
	switch {
	case s.done:
	case s.file == nil:
		s.head = append(s.head, p[:n]...)
	default:
		if _, err := s.file.Write(p[:n]); err != nil {
			return n, spoolError(err)
		}
	}
	return n, err
}

func (s *spool) close() {
	s.done, s.head = true, nil
	if s.file != nil {
		_ = s.file.Close()
	}
}

func (s *spool) keep() error {
	file, err := os.CreateTemp("", "reprise-stdin-*")
	if err != nil {
		return spoolError(err)
	}
	_ = os.Remove(file.Name()) // it exists while it is open
	if _, err := file.Write(s.head); err != nil {
		_ = file.Close()
		return spoolError(err)
	}
	s.file, s.head = file, nil
	return nil
}

func spoolError(err error) error {
	return bilingual.Errorf(
		"keep standard input, which this format needs twice; give files instead, or another TMPDIR: %w",
		"guardar a entrada padrão, que este formato precisa ler duas vezes; dê arquivos, ou outro TMPDIR: %w",
		err,
	)
}
