package setup

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"text/template"
	"unicode"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/schema/bilingual"
)

// Plan is the content of a first configuration.
type Plan struct {
	Table
	Database, Source  string // URLs; Source is "" for a table of Database
	Environment, Zone string
	SourceZone        string // of the table's times, if they have none
	State             *State // nil: the handler has effects only
	Repair            bool   // the handler is a query, and nothing is scheduled
	Schema            string // of Reprise's tables; "" leaves it to the search_path
}

//go:embed *.toml.tmpl
var layouts embed.FS

// Query returns the skeleton of a repair's handler. It wants no effect until somebody says which rows need one.
func (p Plan) Query() string {
	id, from := "e.key", "reprise_events e  -- e.payload is JSON; join any table"
	if p.Rows != nil && p.Source == "" { // in another database the table's type is out of reach
		id = "r." + p.Rows.QuotedID
		from = "reprise_events e  -- r is the row as it was first read; join any table\n" +
			"  cross join jsonb_populate_record(null::" + p.Name + ", e.payload) r"
	}
	return "  select e.id as event_id, 'fix' as kind, jsonb_build_object('id', " + id + ") as content\n" +
		"  from " + from + "\n  where false  -- say which rows need the effect\n"
}

// Write creates the configuration at an absolute path, and files for its URLs beside it, and returns their names. It
// overwrites nothing, and leaves no file behind unless the result loads.
func (p Plan) Write(path string) (created []string, err error) {
	secrets := filepath.Join(filepath.Dir(path), "credentials")
	made := files{isForService: shared(secrets)}
	defer func() {
		if err != nil {
			made.remove()
		}
	}()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}
	if p.Database, err = made.secret(secrets, "database", p.Database); err != nil {
		return nil, err
	}
	if p.Source != "" {
		if p.Source, err = made.secret(secrets, "source", p.Source); err != nil {
			return nil, err
		}
	}
	if p.proposal != "" {
		p.Mapping = name(p.Bare) + ".mapping.toml"
		if err := made.create(filepath.Join(filepath.Dir(path), p.Mapping), p.proposal, 0o644); err != nil {
			return nil, err
		}
	}
	var text strings.Builder
	functions := template.FuncMap{
		"quote": quote, "lines": lines, "name": name, "join": strings.Join, "key": key, "each": each,
	}
	layout := "reprise.toml.tmpl"
	if p.Repair {
		layout = "repair.toml.tmpl"
	}
	all := template.Must(template.New("").Funcs(functions).ParseFS(layouts, "*"))
	if err := all.ExecuteTemplate(&text, layout, &p); err != nil {
		return nil, err
	}
	if err := made.create(path, text.String(), 0o644); err != nil {
		return nil, err
	}
	if _, err := config.Load(path); err != nil {
		return nil, err
	}
	return made.paths, nil
}

// Exists is the error for a file that is in the way.
func Exists(path string) error {
	return bilingual.Errorf(
		"%s exists, and init overwrites nothing: move it, or name a file in another folder with --config",
		"%s existe, e init não sobrescreve nada: mova-o, ou indique um arquivo em outra pasta com --config", path)
}

// files are those that were created.
type files struct {
	paths        []string
	isForService bool
}

func (f *files) create(path, text string, mode fs.FileMode) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if errors.Is(err, fs.ErrExist) {
		return Exists(path)
	}
	if err != nil {
		return err
	}
	f.paths = append(f.paths, path)
	_, err = file.WriteString(text)
	if f.isForService { // Root's umask must not shut the service user out.
		err = errors.Join(err, file.Chmod(mode))
	}
	return errors.Join(err, file.Close())
}

// secret keeps a URL in a file, and returns the reference to it.
func (f *files) secret(folder, name, url string) (string, error) {
	path := filepath.Join(folder, name)
	if there, err := os.ReadFile(path); err == nil && strings.TrimSpace(string(there)) == url {
		return "file:" + path, nil
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return "", err
	}
	mode := fs.FileMode(0o600)
	if f.isForService {
		mode = 0o640
	}
	return "file:" + path, f.create(path, url+"\n", mode)
}

func (f *files) remove() {
	for _, path := range f.paths {
		_ = os.Remove(path) // the error that led here says more
	}
}

// SystemFile is the configuration of all users of a host.
const SystemFile = "/etc/reprise/reprise.toml"

// ForService reports whether a configuration is that of the packages' service user.
func ForService(path string) bool {
	return path == SystemFile && shared(filepath.Join(filepath.Dir(path), "credentials"))
}

// shared reports whether a folder is as the packages make it: it gives new files its group, and only that may look in.
func shared(folder string) bool {
	info, err := os.Stat(folder)
	return err == nil && info.Mode() == fs.ModeDir|fs.ModeSetgid|0o750
}

// quote writes a string for both TOML and jq. An apostrophe could end the TOML string around a program.
func quote(s string) string {
	var b strings.Builder
	for _, r := range s {
		switch {
		case r == '"' || r == '\\':
			b.WriteString(`\` + string(r))
		case r == '\'' || r <= 0xffff && !unicode.IsPrint(r):
			fmt.Fprintf(&b, `\u%04x`, r)
		default:
			b.WriteRune(r)
		}
	}
	return `"` + b.String() + `"`
}

// lines writes a text of several lines for TOML: as it is, unless a name in it would end the string or be refused.
func lines(s string) string {
	if strings.Contains(s, "'''") || strings.ContainsFunc(s, func(r rune) bool { return r != '\n' && unicode.IsControl(r) }) {
		return quote(s)
	}
	return "'''\n" + s + "'''"
}

// key writes a name as a key of TOML, or of an object in jq.
func key(name string) string {
	if identifier().MatchString(name) {
		return name
	}
	return quote(name)
}

// each joins a text for each name, which takes the place of its %s: as a key, or with %q as a string.
func each(format string, names []string) string {
	parts := make([]string, len(names))
	for i, name := range names {
		parts[i] = strings.NewReplacer("%s", key(name), "%q", quote(name)).Replace(format)
	}
	return strings.Join(parts, ", ")
}

var word = lazy.Regexp(`[a-z0-9]+`)

// name makes the name of a source and a handler from that of a table.
func name(table string) string {
	return cmp.Or(strings.Join(word().FindAllString(strings.ToLower(table), -1), "-"), "events")
}
