package main

const (
	holdApproved = "../batch/send/approved.go"
	holdOrphans  = "../batch/send/orphans.go"
	holdImpure   = "../batch/engine/pure.go"
	holdResumed  = "../batch/store/binding.go"
	holdRenamed  = "../batch/projection/renamed.go"
)

// holdFiles are tested in batch/engine.
var holdFiles = []string{holdApproved, holdOrphans, holdImpure, holdResumed, holdRenamed}

// An approval binds, and a rename repeats nothing.
var holds = []mutant{
	{"hold: a new effect", holdApproved, "reasons[t] = message.HeldNew(", "_ = message.HeldNew("},
	{"hold: another content", holdApproved, "reasons[t] = message.HeldChanged(", "_ = message.HeldChanged("},
	{"hold: only simulated events", holdApproved, "if !covered[chunk[t.event].Position] {", "if false {"},
	{"hold: also events without effects", holdApproved, "if len(quiet) == 0 {", "if true {"},
	{"hold: also in the sweep", gateLeft, "t.screened || l.Content != nil", "true || l.Content != nil"},
	{"hold: the simulation stays as approved", holdResumed, "if apply != nil {", "if false {"},
	{"hold: an impure handler", holdImpure, "if twice[i].Err == nil &&", "if false &&"},
	{"hold: a renamed kind", holdOrphans, "return own\n", "return own && false\n"},
	{"hold: an approved repeat is sent", holdOrphans, ` && r.Simulation == "" {`, " {"},
	{"hold: a row under a later name counts", holdRenamed, "reached[e.Key] = 3", "reached[e.Key] = 0"},
}
