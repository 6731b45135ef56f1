// Package secret reads values that are never printed. The configuration refers to them as env:NAME, file:PATH, or
// credential:NAME for a systemd credential.
package secret

import (
	"cmp"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/schema/bilingual"
)

// Ref is a reference, env:NAME, file:PATH or credential:NAME, or the value itself. It does not print itself.
type Ref string

const (
	environment = "env:"
	file        = "file:"
	credential  = "credential:"
	hidden      = "***"
)

// credentials is the variable with the folder of the unit's LoadCredential= files.
const credentials = "CREDENTIALS_DIRECTORY"

// noCredentials stands for that folder outside systemd: it does not exist, and appears in errors.
const noCredentials = "/$" + credentials

func (Ref) String() string               { return hidden }
func (Ref) GoString() string             { return hidden }
func (Ref) LogValue() slog.Value         { return slog.StringValue(hidden) }
func (Ref) MarshalText() ([]byte, error) { return []byte(hidden), nil }

// IsReference reports whether r is a reference, not the value itself.
func (r Ref) IsReference() bool {
	_, isFile := r.File()
	return isFile || strings.HasPrefix(string(r), environment)
}

// misspelt matches near-misses of a reference: other spellings, other secret stores, shell variables.
var misspelt = lazy.Regexp(`(?i)^\s*(\$[a-z_{(]|%[a-z_]+%$|` +
	`(envs?|evn|environ(ment)?|var|files?|fiel|flie|path|credentials?|creds?|secrets?|vault|op|sops|ssm|keyring|keychain)\s*:)`)

// Check refuses a text that looks like a misspelt reference: it would be used as the value itself. The error does not
// repeat it.
func (r Ref) Check() error {
	for _, prefix := range []string{environment, file, credential} {
		if name, ok := strings.CutPrefix(string(r), prefix); ok {
			if name == "" || strings.TrimSpace(name) != name {
				return bilingual.Errorf(
					"%s is followed by a name, without blanks",
					"%s é seguido de um nome, sem espaços",
					prefix,
				)
			}
			return nil
		}
	}
	if misspelt().MatchString(string(r)) {
		return bilingual.Errorf(
			"it looks like a reference and is none: write env:NAME, file:PATH or credential:NAME",
			"parece uma referência e não é: escreva env:NOME, file:CAMINHO ou credential:NOME",
		)
	}
	return nil
}

// File returns the path of a file: or credential: reference.
func (r Ref) File() (path string, ok bool) {
	if name, ok := strings.CutPrefix(string(r), credential); ok {
		return filepath.Join(cmp.Or(os.Getenv(credentials), noCredentials), name), true
	}
	return strings.CutPrefix(string(r), file)
}

// Read returns the value of the reference. No error repeats a value.
func (r Ref) Read() (string, error) {
	if name, ok := strings.CutPrefix(string(r), environment); ok {
		value, ok := os.LookupEnv(name)
		if !ok {
			return "", bilingual.Errorf(
				"environment variable %s is not set",
				"a variável de ambiente %s não está definida",
				name,
			)
		}
		if value == "" {
			return "", bilingual.Errorf("environment variable %s is empty", "a variável de ambiente %s está vazia", name)
		}
		return value, nil
	}
	path, ok := r.File()
	if !ok {
		return string(r), nil
	}
	text, err := readText(path)
	if err != nil {
		return "", err
	}
	value := strings.TrimSpace(text)
	if value == "" {
		return "", bilingual.Errorf("%s is empty", "%s está vazio", path)
	}
	return value, nil
}

// readText reads a file without the byte order mark that editors on Windows put before it.
func readText(path string) (string, error) {
	raw, err := os.ReadFile(path)
	text := string(raw)
	if strings.HasPrefix(text, "\xff\xfe") && strings.Contains(text, "\x00") || strings.HasPrefix(text, "\xfe\xff\x00") {
		return "", bilingual.Errorf("%s is in UTF-16: save it as UTF-8", "%s está em UTF-16: salve-o como UTF-8", path)
	}
	return strings.TrimPrefix(text, "\ufeff"), err
}

// Value is the value of a reference. It reads a changed file again, so that a rotated secret needs no restart. It is
// safe for concurrent use.
type Value struct {
	ref Ref

	mu   sync.Mutex
	read fs.FileInfo // the file that text came from
	text string
	err  error
}

// NewValue returns the value of a reference. It does not read it yet.
func NewValue(r Ref) *Value { return &Value{ref: r} }

// Secret reports whether the value comes from a reference, and so is a secret.
func (v *Value) Secret() bool { return v.ref.IsReference() }

// Text returns the current value.
func (v *Value) Text() (string, error) {
	path, ok := v.ref.File()
	if !ok {
		return v.ref.Read()
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	info, err := os.Stat(path)
	if err != nil {
		v.read = nil
		return "", err
	}
	if v.read == nil || !same(v.read, info) {
		v.text, v.err = v.ref.Read()
		v.read = info
	}
	return v.text, v.err
}

// same reports whether a file is unchanged.
func same(a, b fs.FileInfo) bool {
	return os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}
