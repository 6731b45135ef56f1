package jq

import "reprise.dev/reprise/batch/teamcode/jqtree"

// Outline tells what a program reads and gives, by its syntax tree. It serves Reprise's own commands, and what it
// returns may change with any release.
func Outline(program string) *jqtree.Outline { return jqtree.Of(program) }

// OutlinePath is a path that a program reads, as [Outline] finds it.
type OutlinePath = jqtree.Path
