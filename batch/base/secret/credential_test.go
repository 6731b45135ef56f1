package secret_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/base/secret"
)

func TestCredential_Read(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("CREDENTIALS_DIRECTORY", dir)
	if err := os.WriteFile(filepath.Join(dir, "database"), []byte("postgres://db\n"), 0o400); err != nil {
		t.Fatal(err)
	}
	ref := secret.Ref("credential:database")
	if !ref.IsReference() {
		t.Error("it is taken for the secret itself")
	}
	if got, err := ref.Read(); got != "postgres://db" || err != nil {
		t.Errorf("%q, %v", got, err)
	}
	if got, err := secret.NewValue(ref).Text(); got != "postgres://db" || err != nil {
		t.Errorf("%q, %v", got, err)
	}
}

// TestCredential_OutsideOfAService: the error names the variable that systemd would have set.
func TestCredential_OutsideOfAService(t *testing.T) {
	t.Setenv("CREDENTIALS_DIRECTORY", "")
	ref := secret.Ref("credential:database")
	_, read := ref.Read()
	_, text := secret.NewValue(ref).Text()
	for _, err := range []error{read, text} {
		if err == nil || !strings.Contains(err.Error(), "$CREDENTIALS_DIRECTORY/database") {
			t.Errorf("%v", err)
		}
	}
}
