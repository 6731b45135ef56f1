package console

import (
	"regexp"

	"reprise.dev/reprise/batch/base/shellword"
)

var plainWord = regexp.MustCompile(`^[\w./:@+,-]+$`)

// ShellWord quotes an argument of a command that the user may copy.
func ShellWord(s string) string {
	if plainWord.MatchString(s) {
		return s
	}
	return shellword.Quote(s)
}
