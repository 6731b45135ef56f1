package importer_test

import (
	"os"
	"path/filepath"
	"testing"

	"reprise.dev/reprise/batch/events/importer"
	mappings "reprise.dev/reprise/batch/events/mapping"
)

// Earlier releases have pinned the digest of the text, under which a corrected program may give other ids now.
func TestStream_ACorrectedProgramIsAnotherMapping(t *testing.T) {
	t.Parallel()
	for program, isSame := range map[string]bool{"{id: .ids[.type]?}": false, "{id: .ids[.type]}": true} {
		path := filepath.Join(t.TempDir(), "mapping.toml")
		if err := os.WriteFile(path, []byte("program = '"+program+"'"), 0o600); err != nil {
			t.Fatal(err)
		}
		read, err := mappings.Read(path)
		if err != nil {
			t.Fatal(err)
		}
		stream, err := importer.NewStream(nil, "shop", importer.Options{Mapping: path})
		if err != nil {
			t.Fatal(err)
		}
		if (stream.Mapping() == read.Digest()) != isSame {
			t.Errorf("%s is pinned as %s, and was pinned as %s", program, stream.Mapping(), read.Digest())
		}
	}
}
