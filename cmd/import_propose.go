package cmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"reprise.dev/reprise/batch/importer/formats"
	"reprise.dev/reprise/batch/importer/mapping"
	"reprise.dev/reprise/schema/bilingual"
	"reprise.dev/reprise/tui/text"
)

// proposeMapping prints sample events of an unknown format and a probable mapping, which it also writes to a path, if
// given.
func (s sheet) proposeMapping(unknown *formats.UnknownError, path string, err error) error {
	p := mapping.Propose(unknown.Events)
	if p.Refusal != nil {
		return usageError{fmt.Errorf("%s: %w", unknown.File, p.Refusal)}
	}
	if len(p.Columns) == 0 {
		return err
	}
	if path == "" {
		s.line(text.Text{"the first event of %s:", "o primeiro evento de %s:"}, unknown.File)
		s.line(text.Text{"  %s", "  %s"}, p.First)
		s.line(text.Text{"a mapping that seems to fit:", "um mapeamento que parece servir:"})
		for line := range strings.Lines(strings.TrimSpace(p.TOML())) {
			s.line(text.Text{"  %s", "  %s"}, strings.TrimSuffix(line, "\n"))
		}
		s.line(text.Text{
			"\nreprise import %s --propose writes it to mapping.toml", "\nreprise import %s --propose o grava em mapping.toml",
		}, unknown.File)
		return err
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, os.ErrExist) {
		return usageError{bilingual.Errorf(
			"%s is there already; name another file (--propose=FILE)",
			"%s já existe; indique outro arquivo (--propose=ARQUIVO)",
			path,
		)}
	}
	if err != nil {
		return err
	}
	_, err = io.WriteString(file, p.TOML())
	if closing := file.Close(); err == nil {
		err = closing
	}
	if err != nil {
		return err
	}
	s.line(text.Text{"%s is written: look at each line", "%s foi gravado: confira cada linha"}, path)
	if missing := p.Missing(); len(missing) > 0 {
		s.line(text.Text{"complete %s", "complete %s"}, strings.Join(missing, ", "))
	}
	s.line(text.Text{
		"then: reprise import %s --mapping %s --dry-run", "depois: reprise import %s --mapping %s --dry-run",
	}, unknown.File, path)
	return nil
}
