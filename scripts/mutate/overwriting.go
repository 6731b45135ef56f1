package main

// The sources that keep a step from overwriting another's write, from storing a credential, and from counting a
// rehearsal as paid.
const (
	overwritingRefusal = "../batch/provider/statement/overwriting.go"
	overwritingUndo    = "../batch/provider/statement/undo.go"
	overwritingKeys    = "../batch/provider/statement/foreignkeys.go"
	credentialLookup   = "../batch/send/recipient.go"
	rehearsedSteps     = "../cmd/internal/repair/edits/rehearsal.go"
)

// overwritingFiles are tested through the commands.
var overwritingFiles = []string{overwritingRefusal, overwritingUndo, overwritingKeys, credentialLookup, rehearsedSteps}

var overwriting = []mutant{
	{
		"old reading: a retry reads after ten seconds", readingWatched,
		"FreshFor() < oldestReading", "FreshFor() < oldestReading*100",
	},
	{
		"overwriting: a changed value is refused", overwritingRefusal,
		"if len(changes) == 0 {", "if len(changes) >= 0 {",
	},
	{"overwriting: a resend covers what it has seen", overwritingRefusal, "if err != nil || wasSeen {", "if err != nil {"},
	{"overwriting: an undo is tried", overwritingUndo, "changes = append(changes, found...)", "_ = found"},
	{"overwriting: a deleted row is compared", overwritingUndo, "append(changes, unrestored...)", "append(changes, unrestored[:0]...)"},
	{"overwriting: a cascade is doubted", overwritingKeys, "case !key.IsNamed:", "case false:"},
	{
		"credential: only a digest is stored", credentialLookup,
		"recipient.Conceal(task.effect.Key(), revealed)", "revealed",
	},
	{
		"credential: another one needs a person", credentialLookup,
		"case call.takesOtherCredential && task.recipient != nil:", "case true:",
	},
	{"test key: it has paid nobody", rehearsedSteps, "if kinds == nil {", "if kinds != nil {"},
}
