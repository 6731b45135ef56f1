package console

import (
	"regexp"
	"strings"
)

var plainWord = regexp.MustCompile(`^[\w./:@+,-]+$`)

// ShellWord quotes an argument of a command that the user may copy.
func ShellWord(s string) string {
	if plainWord.MatchString(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
