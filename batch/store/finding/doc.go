// Package finding records what a person decides about a finding, other than to repair it.
//
//	acknowledge  The finding is closed, and no value is kept (verdict.go, change.go).
//	accept       A change of code is meant from now on, so earlier results keep their values (accept.go).
//	override     Some rows or messages are right as they are (override.go).
//
// # Rules
//
//   - Each of these decisions needs a note that says why.
//   - A decision is refused if more was found than the person was shown.
//   - Values are not kept while an apply may still overwrite them.
//   - An acceptance must not keep a value that was wrong before the deploy.
//
// # An example
//
// A deploy raises a fee from 4% to 5%, so every earlier row differs from what the new code gives. [Decider.Accept]
// stores the fees that those rows have, and later checks expect these. If a check had found one of them wrong before
// the deploy, Accept refuses until that is dealt with.
package finding
