package main

const (
	answerKeys      = "../batch/provider/sentkey/past.go"
	answerReceipts  = "../batch/send/failedreceipt.go"
	answerAmounts   = "../batch/exports/internal/amounts/columns.go"
	answerFailures  = "../batch/exports/seed/amounts.go"
	answerDoubts    = "../cmd/internal/repair/session/doubts.go"
	answerArrivals  = "../batch/exports/match/outcomes.go"
	answerCompounds = "../batch/exports/exportfile/member.go"
	answerPayments  = "../batch/exports/exportfile/outcomes.go"
	answerListed    = "../batch/exports/seed/listed.go"
	answerMatched   = "../batch/exports/match/failures.go"
)

// answerFiles are tested through the commands.
var answerFiles = []string{
	answerKeys, answerReceipts, answerAmounts, answerFailures, answerDoubts, answerArrivals, answerCompounds,
	answerPayments, answerListed, answerMatched,
}

var providersAnswers = []mutant{
	{"answer: only the own receipt spends a key", answerKeys, "laterFailure && one.IsOwnReceipt:", "laterFailure:"},
	{"answer: a failed receipt spends its key", answerKeys, "h.Failures++", ""},
	{"answer: a replayed refusal spends its key", answerKeys, "case one.Kind == replayedRefusal, ", "case "},
	{"answer: a refusal ends no doubt", answerKeys, "refusal && !h.MayHaveActed:", "refusal:"},
	{"answer: a failed receipt is not done", answerReceipts, "isOfOneMessage && has", "false && isOfOneMessage && has"},
	{"answer: a word is no receipt", answerReceipts, "isOfOneMessage && has", "(true || isOfOneMessage) && has"},
	{"answer: a listed receipt is not done", answerReceipts, "|| asListed ==", "|| false && asListed =="},
	{"answer: an amount has the usual unit", answerAmounts, "return len(lines) == 0 ||", "return true ||"},
	{"answer: an amount has its currency", answerAmounts, "if hasOtherCurrency ||", "if false && hasOtherCurrency ||"},
	{"answer: a price is no amount", answerAmounts, " && !name.isPrice", ""},
	{"answer: a failure has the amount", answerFailures, "set is_sure = false", "set is_sure = true"},
	{"answer: support may have made up for it", exportFailures, "and not` + otherSuccessSQL + `,\n\t\t\tgreatest", "`+`,\n\t\t\tgreatest"},
	{"answer: a new failure is asked about", exportFailures, "suspect.is_confirmed and` + wasAskedAboutSQL", "suspect.is_confirmed or` + wasAskedAboutSQL"},
	{"answer: an open outcome may have made up for it", exportFailures, "in ('sent', 'open', 'failed')", "in ('sent', 'failed')"},
	{"answer: a substitute may fail too", exportFailures, "\t\tsubstituteFailedSQL,\n", ""},
	{"answer: a seed doubts an older list", answerListed, "set causa = @open", "set causa = nullif(@open, @open)"},
	{"answer: a match doubts an older list", answerMatched, "return slices.Contains(e.failedReceipts", "return false && slices.Contains(e.failedReceipts"},
	{"answer: a match reopens what has failed", answerMatched, "&& j.provenLines[one] {", "&& false {"},
	{"answer: a match sees a substitute", answerMatched, "substitute != nil {", "false {"},
	{"answer: a payment is named", answerPayments, " || c.hasPayments()", ""},
	{"answer: an older export lifts no stop", answerDoubts, "ends[kind].Before(unreadEnd)", "false && ends[kind].Before(unreadEnd)"},
	{"answer: a word of failure is named", answerDoubts, "doubt(exportOutcome, export.Failing)", ""},
	{"answer: other amounts leave a step unclear", answerArrivals, `doubt != "" && v.of.isStep`, `false`},
	{"answer: Adyen's record type tells a failure", answerCompounds, "(m.stem == recordType || (", "(("},
}
