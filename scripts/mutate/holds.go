package main

const (
	holdApproved = "../batch/send/approval.go"
	holdOrphans  = "../batch/send/orphans.go"
	holdImpure   = "../batch/engine/purity.go"
	holdResumed  = "../batch/store/lifecycle/commands.go"
	holdRenamed  = "../batch/handler/projection/renamed.go"
)

// holdFiles are tested in batch/engine.
var holdFiles = []string{holdApproved, holdOrphans, holdImpure, holdResumed, holdRenamed}

// An approval binds, and a rename repeats nothing.
var holds = []mutant{
	{"hold: a new effect", holdApproved, "case !wasShown:", "case !wasShown:\n\t\t\tcontinue\n\t\tcase false:"},
	{"hold: another content", holdApproved, "case !canonical.Equal(", "case false && canonical.Equal("},
	{
		"hold: also in the sweep", gateSweep,
		"return reservation.Content != nil", "return true || reservation.Content != nil",
	},
	{"hold: the simulation stays as approved", holdResumed, "if apply != nil {", "if false {"},
	{"hold: an impure handler", holdImpure, "if second.Err == nil &&", "if false &&"},
	{"hold: a renamed kind", holdOrphans, "return wasOwnKind\n", "return wasOwnKind && false\n"},
	{"hold: an accepted repeat is sent", holdOrphans, "if len(positions) == 0 {", "if true {"},
	{"hold: a row under a later name counts", holdRenamed, "reached[entry.Key] = 3", "reached[entry.Key] = 0"},
}
