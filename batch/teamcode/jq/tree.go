package jq

import "github.com/itchyny/gojq"

// nodesOf returns the nodes of one type, the parents first. A rewrite that loops over them never meets its own nodes.
func nodesOf[Node any](tree any) (nodes []*Node) {
	EachNode(tree, func(node any) {
		if found, isWanted := node.(*Node); isWanted {
			nodes = append(nodes, found)
		}
	})
	return nodes
}

func call(name string, args ...*gojq.Query) *gojq.Query {
	return &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeFunc, Func: &gojq.Func{Name: name, Args: args}}}
}

func pipe(left, right *gojq.Query) *gojq.Query {
	return &gojq.Query{Left: left, Op: gojq.OpPipe, Right: right}
}

// grouped returns "(query)".
func grouped(query *gojq.Query) *gojq.Query {
	return &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeQuery, Query: query}}
}

// bindTo returns "source as $variable | body".
func bindTo(variable string, source, body *gojq.Query) *gojq.Query {
	return &gojq.Query{Left: source, Patterns: []*gojq.Pattern{{Name: variable}}, Op: gojq.OpPipe, Right: body}
}
