package secret

import (
	"os"
	"path/filepath"
	"testing"
)

func TestRead_ByteOrderMark(t *testing.T) {
	path := filepath.Join(t.TempDir(), "token")
	for text, want := range map[string]string{"\ufeffab\r\n": "ab", "\ufeff\n": "", "\xff\xfea\x00b\x00": ""} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := Ref("file:" + path).Read(); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
}
