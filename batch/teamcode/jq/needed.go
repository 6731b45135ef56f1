package jq

import (
	"slices"

	"github.com/itchyny/gojq"
)

// A null that a request takes from a given value, such as "recipient.email", would leave in the place of an address or
// an id. So it is an error, unless the program allows for it by testing that value somewhere.

// needed is the internal function that refuses a null.
const needed = "_needed"

// NullError is the error of a program that took a null from a given value.
type NullError struct{ Path string }

func (e *NullError) Error() string { return e.Path + " is null" }

func neededValue(v any, args []any) any {
	if path, _ := args[0].(string); v == nil {
		return &NullError{path}
	}
	return v
}

// pathsInto returns the terms that take a member of one of the named values.
func pathsInto(tree any, names []string) []*gojq.Term {
	return slices.DeleteFunc(nodesOf[gojq.Term](tree), func(term *gojq.Term) bool {
		isOpen := func(suffix *gojq.Suffix) bool { return suffix.Optional || suffix.Iter }
		return term.Func == nil || !slices.Contains(names, term.Func.Name) || len(term.SuffixList) == 0 ||
			slices.ContainsFunc(term.SuffixList, isOpen)
	})
}

// nullableParts returns the parts of a program in which a null is expected.
func nullableParts(tree any) (parts []*gojq.Query) {
	EachNode(tree, func(node any) {
		switch node := node.(type) {
		case *gojq.If:
			parts = append(parts, node.Cond)
		case *gojq.IfElif:
			parts = append(parts, node.Cond)
		case *gojq.Try:
			parts = append(parts, node.Body)
		case *gojq.ObjectKeyVal:
			// A mail reaches somebody who has no name.
			if node.Key == "name" && node.Val != nil && node.Val.Term != nil && node.Val.Term.Func != nil {
				parts = append(parts, node.Val)
			}
		case *gojq.Query:
			switch node.Op {
			case gojq.OpAlt:
				parts = append(parts, node.Left)
			case gojq.OpEq, gojq.OpNe, gojq.OpAnd, gojq.OpOr:
				parts = append(parts, node.Left, node.Right)
			case gojq.OpPipe:
				// The right side may test what the left gives, or drop the nulls of a whole object.
				if isTest(node.Right) {
					parts = append(parts, node.Left)
				}
			}
		}
	})
	return parts
}

func isTest(query *gojq.Query) (isFound bool) {
	EachNode(query, func(node any) {
		switch node := node.(type) {
		case *gojq.If:
			isFound = true
		case *gojq.Func:
			isFound = isFound || slices.Contains([]string{"select", "values", "nulls", "not"}, node.Name)
		case *gojq.Query:
			isFound = isFound || node.Op == gojq.OpAlt || node.Op == gojq.OpEq || node.Op == gojq.OpNe
		}
	})
	return isFound
}

// refuseNulls makes each untested path into one of the named values fail at a null.
func refuseNulls(query *gojq.Query, names []string) {
	isTested := map[string]bool{}
	for _, part := range nullableParts(query) {
		for _, term := range pathsInto(part, names) {
			isTested[term.String()] = true
		}
	}
	for _, term := range pathsInto(query, names) {
		if path := term.String(); !isTested[path] {
			text := &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeString, Str: &gojq.String{Str: path}}}
			*term = *grouped(pipe(&gojq.Query{Term: new(*term)}, call(needed, text))).Term
		}
	}
}
