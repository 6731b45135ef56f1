package report

import (
	"context"
	"path/filepath"

	"github.com/google/renameio/v2"

	"reprise.dev/reprise/schema/bilingual"
)

// Folder stores each letter as an HTML and a JSON file, written atomically.
type Folder string

// Send implements [Target].
func (f Folder) Send(_ context.Context, l Letter) error {
	for ending, text := range map[string][]byte{".html": []byte(l.HTML), ".json": l.JSON} {
		if err := renameio.WriteFile(filepath.Join(string(f), l.Name+ending), text, 0o644); err != nil {
			return bilingual.Errorf("report to the folder: %w", "relatório para a pasta: %w", err)
		}
	}
	return nil
}
