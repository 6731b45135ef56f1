package process

import (
	"context"
	"errors"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/schema/bilingual"
)

// A process may state the version of its code with a line among its answers. All processes of a [Program] must state
// the same one. Without a folder nothing else tells its code from another, so the version is then its identity.

// errOtherVersion is a failure of the whole program, and not of the events that met it.
var errOtherVersion = errors.New("the process runs another version")

// unknownVersion stands in the settings for the version of a program that did not start. No process can state it.
const unknownVersion = "(not known)"

const longestVersion = 64

// isElsewhere reports whether the code is not in a folder of this host.
func (p *Program) isElsewhere() bool { return p.o.Folder == "" }

// identify starts a process for the version of code that is elsewhere, once. A program that fails here never answers,
// because others may have taken note of its settings by then.
func (p *Program) identify() error {
	p.identifying.Do(func() {
		if !p.isElsewhere() {
			return
		}
		w, err := p.start(context.Background(), "/")
		if err == nil {
			w.End() // many callers want nothing else, and do not close the program
		}
		p.unidentified = err
	})
	return p.unidentified
}

// CheckIdentity returns why the program's code cannot be told from another.
func (p *Program) CheckIdentity() error { return p.identify() }

// StatedVersion returns the version that its processes have stated; "" if none has.
func (p *Program) StatedVersion() string {
	if p.identify() != nil {
		return ""
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.version
}

// statement returns the value of a line that states a version, and whether it is such a line.
func statement(line []byte) (version gjson.Result, is bool) {
	if !gjson.ValidBytes(line) {
		return version, false
	}
	members := gjson.ParseBytes(line).Map()
	version, is = members["version"]
	return version, is && len(members) == 1
}

func checkVersion(stated gjson.Result) error {
	isOdd := func(r rune) bool { return !unicode.IsGraphic(r) || unicode.IsSpace(r) }
	if stated.Str == "" || utf8.RuneCountInString(stated.Str) > longestVersion || strings.ContainsFunc(stated.Str, isOdd) {
		return bilingual.Errorf(
			"it states the version %s, which must be a text of 1 to %d characters without spaces",
			"ele declara a versão %s, que deve ser um texto de 1 a %d caracteres sem espaços",
			message.Excerpt(stated.Raw), longestVersion).Because(errOtherVersion)
	}
	return nil
}

// admit refuses a process that has stated another version than the program's first one.
func (p *Program) admit(version string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case version == "" && p.isElsewhere():
		return bilingual.Errorf(
			"%s states no version, and the handler has no folder: let it state one, or name the folder with its files",
			"%s não declara versão, e o manipulador não tem folder: faça-o declarar uma, ou indique a pasta com os "+
				"arquivos dele", strings.Join(p.o.Command, " "))
	case !p.hasStarted:
		p.version, p.hasStarted = version, true
	case version != p.version:
		return bilingual.Errorf(
			"the handler now has the version %q, and had %q when this program started: start it again",
			"o manipulador agora tem a versão %q, e tinha %q quando este programa começou: reinicie-o",
			version, p.version).Because(errOtherVersion)
	}
	return nil
}
