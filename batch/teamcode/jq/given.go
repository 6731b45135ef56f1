package jq

import (
	"fmt"
	"strings"

	"github.com/itchyny/gojq"
)

// Internal names: of the given values and the function that reads one, and of the input beside them.
const given, input = "_given", "_input"

// CompileGiven is [Compile] for a program that may read named values beside its input; its inputs come from [Given].
// Each value is a function, so that the input keeps its form, and an absent value fails only the branch that reads it.
func CompileGiven(file, text string, names ...string) (*Program, error) {
	return compileGiven(file, text, names, nil)
}

// CompileRequest is [CompileGiven] for a program that must not take a null from those values: see [NullError].
func CompileRequest(file, text string, names ...string) (*Program, error) {
	return compileGiven(file, text, names, names)
}

func compileGiven(file, text string, names, withoutNulls []string) (*Program, error) {
	var functions strings.Builder
	for _, name := range names {
		fmt.Fprintf(&functions, "def %s: $%s | %[2]s(%[1]q);", name, given)
	}
	own, err := gojq.Parse(functions.String() + ".")
	if err != nil {
		return nil, err
	}
	return compileIn(file, text, func(query *gojq.Query) *gojq.Query {
		refuseNulls(query, withoutNulls)
		return bind(given, &gojq.Query{FuncDefs: own.FuncDefs, Left: member(input), Op: gojq.OpPipe, Right: query})
	})
}

// Given joins an input with the named values for it.
func Given(to any, values map[string]any) any { return map[string]any{input: to, given: values} }

// AbsentError is the error of a program that read a value that was not given.
type AbsentError struct{ Name string }

func (e *AbsentError) Error() string { return e.Name + " is missing" }

func givenValue(v any, args []any) any {
	values, _ := v.(map[string]any)
	name, _ := args[0].(string)
	if value := values[name]; value != nil {
		return value
	}
	return &AbsentError{name}
}
