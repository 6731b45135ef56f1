package console

import (
	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/shellword"
)

var plainWord = lazy.Regexp(`^[\w./:@+,-]+$`)

// ShellWord quotes an argument of a command that the user may copy.
func ShellWord(s string) string {
	if plainWord().MatchString(s) {
		return s
	}
	return shellword.Quote(s)
}
