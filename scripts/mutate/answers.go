package main

const (
	answerKeys      = "../batch/provider/sentkey/past.go"
	answerReceipts  = "../batch/send/failedreceipt.go"
	answerDoubts    = "../cmd/internal/repair/session/doubts.go"
	answerCompounds = "../batch/exports/exportfile/member.go"
	answerPayments  = "../batch/exports/exportfile/outcomes.go"
)

// answerFiles are tested through the commands.
var answerFiles = []string{
	answerKeys, answerReceipts, answerDoubts, answerCompounds, answerPayments, matchColumns, lookUpAsker, lookUpFound,
	lookUpSender,
}

var providersAnswers = []mutant{
	{"answer: only the own receipt spends a key", answerKeys, "laterFailure && one.IsOwnReceipt:", "laterFailure:"},
	{"answer: a failed receipt spends its key", answerKeys, "one.IsOwnReceipt:\n", "one.IsOwnReceipt && false:\n"},
	{"answer: a replayed refusal spends its key", answerKeys, "case one.Kind == replayedRefusal, ", "case "},
	{"answer: a refusal ends no doubt", answerKeys, "refusal && !h.MayHaveActed:", "refusal:"},
	{"answer: a failed receipt is not done", answerReceipts, "isOfOneMessage && has", "false && isOfOneMessage && has"},
	{"answer: a word is no receipt", answerReceipts, "isOfOneMessage && has", "(true || isOfOneMessage) && has"},
	{"answer: a listed receipt is not done", answerReceipts, "|| asListed ==", "|| false && asListed =="},
	{"answer: an amount has the usual unit", matchColumns, "return len(lines) == 0 ||", "return true ||"},
	{"answer: an amount has its currency", matchColumns, "if !hasOtherCurrency &&", "if (true || hasOtherCurrency) &&"},
	{"answer: a price is no amount", matchColumns, "if name.isPrice || ", "if "},
	{"answer: a failure has the amount", matchFailures, ` && j.differenceOf(e, failure).cause == ""`, ""},
	{"answer: support may have made up for it", matchFailures, "isSure := !j.hasLaterSuccess(e, k) && !j.hasOtherSuccess(e, k)", "isSure := true"},
	{"answer: a new failure is asked about", matchFailures, "== Confirmed && j.wasAskedAbout(e, m))", "== Confirmed)"},
	{"answer: a substitute may fail too", matchFailures, "|| hasOwnSuccess ||", "|| hasOwnSuccess || true ||"},
	{"answer: a seed doubts an older list", matchClaims, "(!e.Entry.IsDone() && e.Entry.knowsFailureOf(j.ReceiptOf(m)))", "false"},
	{"answer: a payment is named", answerPayments, " || c.hasPayments()", ""},
	{"answer: an older export lifts no stop", answerDoubts, "ends[kind].Before(unreadEnd)", "false && ends[kind].Before(unreadEnd)"},
	{"answer: a word of failure is named", answerDoubts, "doubt(exportOutcome, export.Failing)", ""},
	{"answer: Adyen's record type tells a failure", answerCompounds, "(m.stem == recordType || (", "(("},
}
