package main

// The sources that read a row just before its first step, and those that judge a repair by what it sends and writes.
const (
	readingGate      = "../batch/send/lastreading.go"
	readingInside    = "../batch/provider/statement/lastreading.go"
	readingWatched   = "../cmd/internal/repair/handler/watchedrow.go"
	readingAnswers   = "../cmd/internal/repair/handler/answers.go"
	readingAgain     = "../cmd/internal/repair/reads/again.go"
	readingOvertaken = "../cmd/internal/repair/handler/overtaken.go"
	readingOwnWrites = "../cmd/internal/repair/file/ownwrites.go"
	readingDoubts    = "../cmd/internal/repair/doubts/results.go"
	resultCommitted  = "../batch/provider/statement/committed.go"
	resultOtherRows  = "../batch/provider/statement/otherrows.go"
	resultStrangers  = "../batch/provider/statement/strangers.go"
	resultOutside    = "../batch/provider/statement/outside.go"
	resultOthers     = "../cmd/internal/repair/sent/others.go"
	resultRequests   = "../cmd/internal/repair/sent/requests.go"
	resultStillFound = "../cmd/internal/repair/proof/stillfound.go"
	resultOwnSteps   = "../cmd/internal/repair/proof/ownwrite.go"
	resultEdits      = "../cmd/internal/repair/doubts/past.go"
	resultApproval   = "../batch/store/approval/slips.go"
)

// lastReadingFiles are tested through the commands.
var lastReadingFiles = []string{
	readingGate, readingInside, readingWatched, readingAnswers, readingOwnWrites, readingDoubts,
	resultCommitted, resultStrangers, resultOutside, resultOthers, resultRequests, resultStillFound,
	resultOwnSteps, resultEdits, resultApproval, resultOtherRows, readingAgain,
	readingOvertaken,
}

var lastReadings = []mutant{
	{
		"last reading: a changed row gets no request", readingGate,
		"case verdict.IsLeft:\n\t\ttask.drop(outcomeSuperseded, message.WithdrawnSuperseded)", "case verdict.IsLeft:\n\t\treturn true, nil",
	},
	{
		"last reading: an old answer is replaced", readingAnswers,
		" && time.Now().Before(a.freshUntil)", "",
	},
	{
		"last reading: a statement asks in its transaction", readingInside,
		"s.judgeReading(ctx, work, replies[3])", "replies[3].Err",
	},
	{
		"last reading: a statement that has waited asks once more", readingInside,
		"return s.judgeReading(ctx, work, reply)", "return nil",
	},
	{
		"last reading: rows with one read take turns", readingWatched,
		"h.sharedReads.hold(ctx, w.requests())", "h.sharedReads.hold(ctx, nil)",
	},
	{
		"last reading: a retry is read again", fileRecheck,
		"retriedKey := e.RetriedFirstStep()", "retriedKey := \"\"",
	},
	{
		"last reading: a lost answer is retried unread", readingWatched,
		"return isLost && age+", "return isLost && false && age+",
	},
	{
		"last reading: an own write is named", fileVanished,
		"if len(used) == 0 ||", "if len(used) >= 0 ||",
	},
	{
		"last reading: an unused column leaves no row", readingOwnWrites,
		"if f.uses(column) {", "if true {",
	},
	{
		"last reading: an overtaken row is doubted", readingDoubts,
		"if file.OwnWrites().NeedsSequence && p.Tally", "if false && p.Tally",
	},
	{
		"by result: a request is computed under the file that sent it", resultRequests,
		"r.history.StepOf(key, found.Execution)", "r.history.StepOf(key, \"\")",
	},
	{
		"by result: an equal request is a repeat", resultOthers,
		"other.Host != \"\" && other.Host == step.Destination()", "false",
	},
	{
		"by result: an equal statement is a repeat", resultOthers,
		"isRelative = o.changes[other.Statement].Overlaps(o.changes[step.Provider.Statement])", "",
	},
	{
		"by result: an approval meets a newer repair", resultApproval,
		"if err != nil || other == nil {", "if true {",
	},
	{"by result: a redo meets the doubts of an edit", resultEdits, "if hasChangedID {", "if hasChangedID && false {"},
	{
		"by result: the canary reads after the triggers", resultCommitted,
		"image.After = now", "_ = now",
	},
	{
		"by result: the canary finds deleted rows", resultOtherRows,
		"if writes.Deleted == 0 ||", "if writes.Deleted >= 0 ||",
	},
	{
		"by result: a row beside the planned one is doubted", resultStrangers,
		"if !isPlanned && !slices", "if false && !isPlanned && !slices",
	},
	{
		"by result: a row that is still found is doubted", resultStillFound,
		"slices.Contains(leaving, steps) || steps == wasNamed", "steps == wasNamed",
	},
	{
		"by result: a row that leaves later shows nothing", resultStillFound,
		"if isJudged || s.isFound(row)", "if isJudged && false || s.isFound(row)",
	},
	{
		"by result: an unconfirmed restore names the rows", resultStillFound,
		"return isUndeclared ||", "return isUndeclared && false ||",
	},
	{
		"by result: a confirmed statement names its row", resultStillFound,
		"if isOfStatement && found.IsConfirmed {", "if isOfStatement && false {",
	},
	{
		"by result: no redo is advised for an own change", resultOwnSteps,
		"return !slices.ContainsFunc(differing,", "return false && !slices.ContainsFunc(differing,",
	},
	{
		"by result: what acts outside gets no trial", resultOutside,
		"return d.actsOutside || d.takesNumbers", "return false",
	},
	{
		"last reading: a late answer is asked for again", readingAgain,
		"result.IsWanted() && took > usual+file.FreshReading", "took > usual+file.FreshReading && false",
	},
	{
		"last reading: a row that joins later is doubted", readingDoubts,
		"if hasJoinedRows {", "if hasJoinedRows && false {",
	},
	{
		"by result: two rows with one id are doubted", resultStrangers,
		"twin >= 0 && !origin.mayGroupRows", "twin >= 0 && false",
	},
	{
		"by result: another key hides no repeat", resultOthers,
		"deeds = append(deeds, change.DeedsOnAnyRow(found.Content)...)", "_ = deeds",
	},
	{
		"by result: a refund makes a read skip its row", resultStillFound,
		"if withGuarded && isRequest(kind)", "if false && isRequest(kind)",
	},
	{
		"by result: a provider confirms no statement", resultStillFound,
		"if hasWritten && row.HasEnded(states)", "if hasWritten && false && row.HasEnded(states)",
	},
	{
		"by result: a mail takes no row out", resultStillFound,
		"steps = statements", "_ = statements",
	},
	{
		"by result: composed SQL may act outside", resultOutside,
		"has(\"execute\")", "false",
	},
	{
		"last reading: a runner leaves an overtaken row", readingOvertaken,
		"|| !writes.NeedsSequence {", "|| writes != nil {",
	},
}
