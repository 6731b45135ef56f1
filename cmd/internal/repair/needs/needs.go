// Package needs says what a repair leaves to a person, and so with which exit code it ends. It reads and prints
// nothing.
//
// A run that stops early has the needs of its stop. A repair file that reaches its proof gets them from [Judge], and is
// complete if that finds none. Package show words the advice afterwards.
package needs

import (
	"slices"

	"reprise.dev/reprise/cmd/internal/exit"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/counts"
)

// Need is something that a repair leaves to a person.
type Need struct {
	Kind  Kind
	Count int64    `json:",omitempty"`
	Keys  []string `json:",omitempty"` // of the first twenty effects
	Next  string   `json:",omitempty"` // the command for it
	// Step and Earlier are set for a need about two equal steps: the kind of this file's step, and that of the one
	// which has run.
	Step    string `json:",omitempty"`
	Earlier string `json:",omitempty"`
	// Ways are the answers among which a person chooses. Next is then the last of their commands.
	Ways []Way `json:",omitempty"`
	// Leftovers has the groups of a need that is about refused or uncertain steps.
	Leftovers []*counts.Leftover `json:",omitempty"`
	// Subjects are what the advice names beside the keys, such as their rows or their apply. Said is that advice.
	Subjects []string `json:"-"`
	Said     string   `json:"-"`
	// Lines are printed in the place of Said and of the commands, unless they are nil.
	Lines []Way `json:"-"`
}

// Way is one answer to a need.
type Way struct{ What, Command string }

// List has the needs of a run, in the sequence in which it prints them.
type List []Need

// Has reports whether any need has the name of a kind.
func (l List) Has(kind Kind) bool {
	return slices.ContainsFunc(l, func(need Need) bool { return need.Kind.Name() == kind.Name() })
}

// ExitCode returns the exit code of a run that ends with these needs.
func (l List) ExitCode() int {
	if len(l) == 0 {
		return exit.Done
	}
	for _, need := range l {
		if code, hasOwnCode := exitCodes[need.Kind]; hasOwnCode {
			return code
		}
	}
	return exit.Partial
}

// add notes some rows or effects, if there are any.
func (l *List) add(kind Kind, keys repair.Keys, subjects ...string) {
	if keys.Count > 0 {
		*l = append(*l, Need{Kind: kind, Count: keys.Count, Keys: keys.First, Subjects: subjects})
	}
}
