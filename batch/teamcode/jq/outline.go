package jq

import (
	"slices"
	"strings"
	"sync"

	"github.com/itchyny/gojq"
)

// Outline is what the tree of a program tells. Callers share it, and must not change it.
type Outline struct {
	// Paths has all that the results may depend on.
	Paths []Path
	// Names has the members that the program takes from any value, and the functions that it calls.
	Names []string
	// Keys has the members that it writes into any object, and Texts its other constant texts.
	Keys, Texts []string
	// Results are the objects that it may give. If IsResultOpen, the walk cannot tell, and they are all that it builds.
	Results      []Object
	IsResultOpen bool
	// HasComputedKeys says that it may also write members that are not among Keys.
	HasComputedKeys bool
}

// Object has the text of each member that a program writes out. [Computed] stands for each part that is not constant.
type Object map[string]string

// Computed is a letter that no path or method of a request has.
const Computed = "\x00"

// Path leads to a value that a program looks at.
type Path struct {
	// Root is [Input], [Untraced], or the name of a given value such as "refund_answer".
	Root  string
	Steps []Step
	// IsWhole says that all inside the value matters. Otherwise at most its type, its keys and a scalar's value do.
	IsWhole bool
	// IsTried says that it is read inside an expression that ends with a question mark.
	IsTried bool
}

// The roots that have no name.
const (
	Input = "."
	// Untraced is any value that the program has computed. What went into it is read by other paths.
	Untraced = "?"
)

// Step leads to a member, or to any item or member if IsAny.
type Step struct {
	Name  string
	IsAny bool
	// HasDefault says that "//" or a question mark expects the value to be missing. IsOptional is for the latter.
	HasDefault, IsOptional bool
	// IsDotted says that it is spelt ".name", "[]" or "[0]", and not after a pipe inside a text. IsChained says that it
	// also stands right behind such a step. Guards that may not stop more files than they once did go by these.
	IsDotted, IsChained bool
	// IsShorthand says that an object or a pattern takes it, as in "{name}".
	IsShorthand bool
}

// outlines has the outline of each text, because a sender asks for every effect.
var outlines sync.Map

// OutlineOf returns the outline of a program. One that does not parse, such as an empty one, reads all of its input.
func OutlineOf(program string) *Outline {
	if known, isKnown := outlines.Load(program); isKnown {
		return known.(*Outline)
	}
	query, err := gojq.Parse(program)
	if err != nil {
		query = &gojq.Query{}
	}
	outline := walkProgram(query)
	outlines.Store(program, outline)
	return outline
}

// Reads reports whether the results may depend on the value at a place of the input. "[]" stands for any item.
func (o *Outline) Reads(place ...string) bool {
	return slices.ContainsFunc(o.Paths, func(path Path) bool {
		for i, step := range path.Steps[:min(len(path.Steps), len(place))] {
			if !step.IsAny && step.Name != place[i] {
				return false
			}
		}
		return path.Root == Input && (path.IsWhole || len(path.Steps) >= len(place))
	})
}

// HasWord reports whether the program may read or write a member under a name.
func (o *Outline) HasWord(name string) bool {
	return slices.Contains(o.Names, name) || slices.Contains(o.Keys, name) || slices.Contains(o.Texts, name)
}

// IsOfInput reports whether the path begins at a member of the input.
func (p Path) IsOfInput(member string) bool {
	return p.Root == Input && len(p.Steps) > 0 && p.Steps[0].Name == member
}

// IsUntraced reports whether the walk cannot tell where the path begins.
func (p Path) IsUntraced() bool { return p.Root == Untraced }

// String spells the steps, as in ".body.data[].amount".
func (p Path) String() string {
	var text strings.Builder
	for _, step := range p.Steps {
		if step.IsAny {
			text.WriteString("[]")
		} else {
			text.WriteString("." + step.Name)
		}
	}
	return text.String()
}
