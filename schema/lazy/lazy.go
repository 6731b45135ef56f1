// Package lazy puts off the compilation of regular expressions. The program has hundreds, a command needs few, and
// compiling all of them would take half of its start.
package lazy

import (
	"regexp"
	"sync"
)

// declared is filled while packages initialize, which happens on one goroutine.
var declared []func() *regexp.Regexp

// Regexp returns a function that compiles a pattern at its first call. It is for the value of a package's variable.
func Regexp(pattern string) func() *regexp.Regexp {
	compiled := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
	declared = append(declared, compiled)
	return compiled
}

// CompileAll panics at a faulty pattern, so that a test finds it before a user does. It returns their number.
func CompileAll() int {
	for _, compile := range declared {
		compile()
	}
	return len(declared)
}
