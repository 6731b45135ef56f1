package main

const (
	matchVerdicts = "../batch/exports/match/verdict.go"
	matchJudge    = "../batch/exports/match/judge.go"
	matchEffects  = "../batch/exports/match/effects.go"
	matchReceipts = "../batch/exports/match/receipts.go"
	matchComplete = "../batch/exports/match/complete.go"
)

var matchFiles = []string{matchVerdicts, matchJudge, matchEffects, matchReceipts, matchComplete}

// listMutants take away the guards by which a provider's list settles an effect.
var listMutants = []mutant{
	{"list: a line counts only in its time", matchEffects, " && !at.After(e.until.Add(skew))", ""},
	{"list: an older line is not the attempt's", matchEffects, " && !at.Before(e.from.Add(-skew))", ""},
	{"list: a later failure is no doubt of an answer", matchVerdicts, "case !isDoubtOfAnswer(e):", "case false:"},
	{"list: a shared line", matchVerdicts, "{ return j.isShared(v.of, one) }", "{ return false }"},
	{"list: a quoted receipt is its owner's", matchReceipts, "if len(proofs) == 0 {", "if false {"},
	{"list: a stranger may be its line", matchVerdicts, "stranger != nil {", "false {"},
	{"list: several lines", matchVerdicts, "case slices.ContainsFunc(inTime, isOfOtherMessage):", "case isOfOtherMessage == nil:"},
	{"list: a line has succeeded", matchVerdicts, "case !j.hasSucceeded(v.of, id),", "case false,"},
	{"list: a message from before", matchVerdicts, "case j.beganEarlier(v.of, id):", "case false:"},
	{"list: a needed receipt", matchVerdicts, "case unusable != nil && j.needsReceipt:", "case false:"},
	{"list: another step's", matchVerdicts, `other != "" {`, `other == "none" {`},
	{"list: its zone", matchVerdicts, "case !j.timing.hasZone:", "case false:"},
	{"list: a damaged line", matchVerdicts, "case j.damage != nil:", "case false:"},
	{"list: a further page", matchVerdicts, "case j.list.lacksPage:", "case false:"},
	{"list: the done effects", matchVerdicts, "case len(j.doneWithoutLine) > 0:", "case false:"},
	{"list: its beginning", matchVerdicts, "!j.coverage.BeginsBefore(e.firstAttempt.Add(-skew).UnixMicro())", "false"},
	{"list: the provider's clock is ahead", matchComplete, "e.until.Add(j.lateness)", "e.until"},
	{"list: rounded times", matchJudge, "lead += rounding + j.lateness", "lead = max(lead, rounding)"},
	{"list: another amount", matchJudge, " && !j.hasOtherAmount(e, one))", ")"},
	{"list: unknown ids", matchReceipts, "j.hasForeignIDs = len(candidates) > 0", ""},
}
