package main

const (
	matcherFolder = "../batch/exports/matcher/"

	matchClaims   = matcherFolder + "claims.go"
	matchColumns  = matcherFolder + "columns.go"
	matchMessages = matcherFolder + "messages.go"
	matchNear     = matcherFolder + "near.go"
	matchSilence  = matcherFolder + "silence.go"
	matchFailures = matcherFolder + "failures.go"
	matchReading  = "../batch/exports/match/reading.go"
	matchReceipts = "../batch/exports/match/receipts.go"

	lookUpAsker  = "../batch/exports/lookup/lookup.go"
	lookUpFound  = "../batch/exports/lookup/found.go"
	lookUpSender = "../batch/send/search.go"
)

var matchFiles = []string{matchClaims, matchSilence, matchReading, matchReceipts}

// listMutants take away the guards by which a provider's list settles an effect.
var listMutants = []mutant{
	{"list: a later failure is no doubt of an answer", matchClaims, " || e.Entry.HasFailedLater) {", ") {"},
	{"list: a shared line", matchClaims, "case m.owners > 1:", "case false:"},
	{"list: a quoted receipt is its owner's", matchClaims, "if len(similar) == 1 && ", "if false && "},
	{"list: a stranger may be its line", matchSilence, "stranger != nil {", "false {"},
	{"list: several lines", matchClaims, "case first != nil:", "case false:"},
	{"list: a line has succeeded", matchClaims, "case j.mayNotStand(e, first):", "case false:"},
	{"list: a needed receipt", matchReceipts, "case unusable != nil && isNeeded:", "case false:"},
	{"list: another step's", matchReading, `other != "" && r.options.Kind == "" {`, `other == "none" {`},
	{"list: its zone", matchReading, "case r.timing.lacksZone:", "case false:"},
	{"list: a damaged line", matchReading, "case r.damage != nil:", "case false:"},
	{"list: a further page", matchReading, "case len(r.pages.Incomplete()) > 0:", "case false:"},
	{"list: the done effects", matchSilence, "case len(j.DoneWithoutLine) > 0:", "case false:"},
	{"list: its beginning", matchSilence, "!j.coverage.BeginsBefore(int64(needed.From))", "false"},
	{"list: the provider's clock is ahead", matchSilence, "e.Entry.QuietFrom + j.lateness", "e.Entry.QuietFrom"},
	{"list: another wording", matchClaims, `j.hasValues(c, m) && j.differenceOf(c.Effect, m).cause == ""`, "j.hasValues(c, m)"},
	{"list: unknown ids", matchReceipts, "layout.HasForeignIDs = len(candidates) > 0", ""},

	{"look-up: a part of a list", lookUpFound, "if f.listing.HasNextPage() {", "if false {"},
	{"look-up: a twin's line", lookUpFound, "effects = append(effects, rival)", ""},
	{"look-up: absent only after the quarantine", lookUpAsker, "case row.QuarantineLeft > 0, ", "case "},
	{"look-up: it has to find a done effect", lookUpAsker, "err = q.checkByDone(ctx, row)", "err = nil"},
	{"look-up: calls wait for it", lookUpSender, "call.resumeCalls = p.HoldCalls()", ""},
}
