package jq

import (
	"reflect"
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// EachNode visits a pointer to each node of a tree, the parents first.
func EachNode(tree any, visit func(node any)) { eachNode(reflect.ValueOf(tree), visit) }

func eachNode(node reflect.Value, visit func(any)) {
	switch node.Kind() {
	case reflect.Pointer:
		if !node.IsNil() {
			eachNode(node.Elem(), visit)
		}
	case reflect.Slice:
		for i := range node.Len() {
			eachNode(node.Index(i), visit)
		}
	case reflect.Struct:
		visit(node.Addr().Interface())
		for i := range node.NumField() {
			eachNode(node.Field(i), visit)
		}
	}
}

// collectWords adds the names and texts of all nodes, also of those that the walk has not reached.
func (o *Outline) collectWords(program *gojq.Query) {
	isKey := map[*gojq.String]bool{}
	EachNode(program, func(node any) {
		switch node := node.(type) {
		case *gojq.Index:
			o.Names = append(o.Names, node.Name)
		case *gojq.Func:
			if !strings.HasPrefix(node.Name, "$") {
				o.Names = append(o.Names, node.Name)
			}
		case *gojq.ObjectKeyVal:
			isKey[node.KeyString] = true
		case *gojq.String:
			if !isKey[node] {
				o.Texts = append(o.Texts, node.Str)
			}
		}
	})
	for _, words := range []*[]string{&o.Names, &o.Keys, &o.Texts} {
		slices.Sort(*words)
		*words = slices.Clip(slices.DeleteFunc(slices.Compact(*words), func(word string) bool { return word == "" }))
	}
}

// WithoutChosenNulls returns a program that gives false wherever this one chooses null as a default, in a branch or
// after an error. A condition takes the two alike.
func WithoutChosenNulls(program string) string {
	tree, err := gojq.Parse(program)
	if err != nil {
		return program
	}
	EachNode(tree, func(node any) {
		switch node := node.(type) {
		case *gojq.Query:
			if node.Op == gojq.OpAlt {
				replaceNull(node.Right)
			}
		case *gojq.If:
			replaceNull(node.Then)
			replaceNull(node.Else)
		case *gojq.IfElif:
			replaceNull(node.Then)
		case *gojq.Try:
			replaceNull(node.Catch)
		}
	})
	return tree.String()
}

// WithoutNullDefaults returns a program that has "// false" wherever this one has "// null", or "" if it has none.
func WithoutNullDefaults(program string) string {
	tree, err := gojq.Parse(program)
	if err != nil {
		return ""
	}
	before := tree.String()
	EachNode(tree, func(node any) {
		if q, isQuery := node.(*gojq.Query); isQuery && q.Op == gojq.OpAlt {
			replaceNull(q.Right)
		}
	})
	if after := tree.String(); after != before {
		return after
	}
	return ""
}

func replaceNull(result *gojq.Query) {
	switch {
	case result == nil:
	case result.Op == gojq.OpComma:
		replaceNull(result.Left)
		replaceNull(result.Right)
	case result.Op == gojq.OpPipe:
		replaceNull(result.Right)
	case result.Term == nil || len(result.Term.SuffixList) > 0:
	case result.Term.Type == gojq.TermTypeNull:
		result.Term.Type = gojq.TermTypeFalse
	default:
		replaceNull(result.Term.Query)
	}
}
