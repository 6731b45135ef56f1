package decode

import (
	"bytes"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/value"
)

// doubledEscape is an escape of JSON, or of bytes in it, that was escaped once more.
var doubledEscape = lazy.Regexp(`^(\\\\)+([bfnrt/]|u[0-9a-fA-F]{4})|^(\\\\){2}x`)

// doubled finds JSON whose backslashes COPY doubled in its text format: \n became \\n, which is valid JSON and another
// text. A single backslash shows that a file was not written so.
func (d *Decoder) doubled(line []byte, wrong *value.Fault) *value.Fault {
	found := false
	for i := bytes.IndexByte(line, '\\'); i >= 0 && i < len(line) && !d.single; i++ {
		if line[i] != '\\' {
			continue
		}
		from := i
		for i < len(line) && line[i] == '\\' {
			i++
		}
		d.single = (i-from)%2 == 1
		found = found || doubledEscape().Match(line[from:])
	}
	if d.single || !found && (wrong == nil || wrong.Code != value.CodeBadJSON || !bytes.Contains(line, []byte(`\\"`)) ||
		d.inner.Scan(bytes.ReplaceAll(line, []byte(`\\`), []byte(`\`))) != nil) {
		return wrong
	}
	return value.Faultf(value.CodeBadJSON,
		`its backslashes are doubled, as COPY writes them: sed 's/\\\\/\\/g' FILE | reprise import -; if they are meant so: --format ndjson`,
		`as barras invertidas estão duplicadas, como o COPY as grava: sed 's/\\\\/\\/g' ARQUIVO | reprise import -; se é isso mesmo: --format ndjson`,
	)
}
