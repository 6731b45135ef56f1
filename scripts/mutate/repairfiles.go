package main

const (
	fileRecheck   = "../cmd/internal/repair/handler/recheck.go"
	fileGroups    = "../cmd/internal/repair/proof/groups.go"
	fileSurvey    = "../cmd/internal/repair/proof/ledger.go"
	fileReturned  = "../cmd/internal/repair/proof/returned.go"
	fileVerdicts  = "../cmd/internal/repair/proof/earlierfile.go"
	fileRedo      = "../cmd/internal/repair/proof/redo.go"
	fileHistory   = "../cmd/internal/repair/history.go"
	fileStale     = "../cmd/internal/repair/edits/stale.go"
	fileUndecided = "../cmd/internal/repair/counts/undecided.go"
	fileEarlier   = "../cmd/internal/repair/edits/earlier.go"
	fileVanished  = "../cmd/internal/repair/planner/vanished.go"
	fileReader    = "../cmd/internal/repair/rowstore/reader.go"
	fileEvent     = "../cmd/internal/repair/rowstore/event.go"
	fileUndo      = "../cmd/internal/repair/planner/undo.go"
	fileExport    = "../cmd/internal/repair/session/seed.go"
	fileApprovals = "../batch/store/approval/guard.go"
	fileResends   = "../batch/send/unplanned.go"
	fileSequence  = "../batch/send/rowsequence.go"
	fileRewrites  = functionFolder + "repair/reparo_regrava.sql"
	fileRepeats   = functionFolder + "repair/reparo_repetidos.sql"

	slipWatch    = "../batch/provider/statement/watch.go"
	slipTrial    = "../batch/provider/statement/trial.go"
	slipTypes    = "../batch/provider/statement/types.go"
	slipShared   = "../batch/provider/statement/sharedrows.go"
	slipNulls    = "../batch/provider/internal/examine/nulls.go"
	slipReplaced = "../cmd/internal/repair/counts/frozen.go"
	slipWarnings = "../cmd/internal/repair/doubts/past.go"

	readSurvey   = "../cmd/internal/repair/proof/query.go"
	readShared   = "../cmd/internal/repair/planner/owndoing.go"
	readMembers  = "../cmd/internal/repair/reads/members.go"
	readPages    = "../cmd/internal/repair/reads/pages.go"
	readSubjects = "../cmd/internal/repair/reads/subjects.go"
	readDoubts   = "../cmd/internal/repair/counts/readdoubts.go"
	readResumed  = "../cmd/internal/repair/runfile/resume.go"

	shownPlan = "../cmd/internal/repair/runevents/simulation.go"

	likeKeyMark = "../cmd/internal/repair/planner/store.go"
	likeCopies  = "../cmd/internal/repair/doubts/copies.go"
	likeSentKey = "../batch/provider/sentkey/sentkey.go"
	likeRequest = "../batch/provider/request.go"

	fileActions    = "../cmd/internal/repair/runfile/action.go"
	fileShown      = "../cmd/internal/repair/runfile/shown.go"
	fileNeeds      = "../cmd/internal/repair/needs/judge.go"
	fileCompletion = "../batch/query/account/account.go"
)

// repairFileSources are tested through the commands.
var repairFileSources = []string{
	fileRecheck, fileGroups, fileSurvey, fileReturned, fileEarlier, fileVanished, fileUndo, fileExport, fileApprovals,
	fileReader, fileResends, fileSequence, fileRewrites, fileRepeats, fileStale, fileUndecided, fileVerdicts, fileRedo,
	slipWatch, slipTrial, slipTypes, slipShared, slipNulls, slipReplaced, slipWarnings,
	readSurvey, readShared, readMembers, readResumed, likeKeyMark, fileHistory, fileEvent,
	readPages, readSubjects, readDoubts, likeCopies, shownPlan,
}

var repairFiles = []mutant{
	{"file: a changed row is left", readingWatched, "case !rowstore.IsAsPlanned(w.handler.File, row.ofQuery, today):", "case false:"},
	{"file: an undecided row holds its group", fileGroups, "s.IsLeft(row) || !row.HasEnded(states) ||", "s.IsLeft(row) ||"},
	{"file: a redone round gets no step", fileRecheck, "case e.IsClosed():", "case e.IsTakenBack():"},
	{"file: a step that a redone round lacks is named", fileEarlier, "found = stepsLostToRedo(e, states)", ""},
	{"file: an erased row goes by the others of its file", fileSurvey, "departingFiles[file] = true", "_ = file"},
	{"file: a left-out row outlasts the approval of others", fileHistory, "len(scope.Orders) == 0 ||", "true ||"},
	{"file: a left-out row is redone only by name", fileRedo, "if slices.Contains(leftOut, row.Key) {", "if false {"},
	{"file: an uncertain follower hides no change from a resend", fileEvent, "hasDeniedStep && found", "false && hasDeniedStep && found"},
	{"file: no approval passes an unread export", fileApprovals, "len(kinds) == 0", "true"},
	{"file: a late row is named", fileGroups, "if !isMember[row.Position] {", "if false {"},
	{"file: a row that is undone in part is named", fileSurvey, "isPartlyUndone := row.IsTakenBack() &&", "isPartlyUndone := false &&"},
	{"file: an undo waits for open steps", fileUndo, "(isWanted || mayBeWanted) && !e.HasEnded(states)", "mayBeWanted && false"},
	{"file: a begun row keeps its values", fileRewrites, "where efeito.iniciou)", "where false)"},
	{"file: a doubt about its export stops it", fileExport, "var mayGoOn bool", "mayGoOn := true"},
	{"account: another request is named", fileEarlier, "|| !canonical.Equal(then, now)", "|| canonical.Equal(then[:0], now)"},
	{"account: a row that is back is named", fileReturned, "isBack[row.Position] || isFound || !hasAnswer", "isFound && !hasAnswer"},
	{"account: the query of its repair is asked", fileReturned, "range line.ranUnder {", "range line.ranUnder[:0] {"},
	{"account: no redo sends stale values", fileStale, "return len(changed) > 0 ||", "return len(changed) < 0 ||"},
	{"account: an edit ends a stale redo", fileStale, "if len(stale) > 0 {", "if len(stale) < 0 {"},
	{"account: no futile resend is advised", fileUndecided, "isWanted && !c.wouldBeLeft(e, found):", "isWanted:"},
	{"account: an answer holds for one request", fileVerdicts, "found.Column, found.Today)", "found.Column, found.Today[:0])"},
	{"account: an answer holds for one query", fileVerdicts, "err != nil || len(changed) == 0", "err != nil || len(changed) >= 0"},
	{"account: a further redo is shown first", fileRedo, " || redo.RedoneBefore.Count > 0", ""},
	{"account: a row that went before is not hidden", fileVanished, "r.MayHideRows && writes != last.Writes", "r.MayHideRows && writes >= 0"},
	{"account: a group waits for earlier groups", fileGroups, "waits = waits || !s.groups.ended[earlier].Has(row.Position)", "waits = false"},
	{"account: an approval looks for repeats", fileApprovals, "if !slices.ContainsFunc(shown, coversRepeat) {", "if coversRepeat == nil {"},
	{"account: an export contradicts a plan", fileApprovals, "case lacksExport:", "case lacksExport && false:"},
	{"account: a former file sends nothing", fileResends, "if refusal != nil {", "if refusal != nil && work.swept == nil {"},
	{"account: a resend without the file waits", fileResends, "reservation.Resend && reservation.WasRefused", "false"},
	{"account: a resend looks for repeats", fileResends, "case reservation.Resend && slices", "case false && slices"},
	{"account: a waiting row holds the later ones", fileSequence, "if earlier != nil && step.outcome", "if false && step.outcome"},
	{"account: an earlier round stands", fileReader, "if round.HasBegun() && !round.IsWhollyUndone() {", "if false {"},
	{"lost evidence: an erasure answers nothing", fileSurvey, "(isOpen && !isReplacedByRedo)", "(isOpen && isReplacedByRedo)"},
	{"lost evidence: an undo names erased steps", fileUndo, "if e.IsErased && only.Has(e.Key) {", "if false {"},
	{"lost evidence: an erased group lacks later rows", fileGroups, ", row.BeganAt().After(erased.BeganAt()):", ":"},
	{"lost evidence: no redo passes an export", fileRedo, " || s.repair.HasHadExport()", ""},
	{"lost evidence: no sweep passes an export", fileResends, ", mayBeInExport,", ", mayBeInExport && false,"},
	{"account: a later group is owed", fileRecheck, "!row.IsOwed() && !planned.IsOwed", "!row.IsOwed()"},
	{"account: an open apply counts as sent", fileRepeats, "in ('enfileirado', 'executando', 'pausado') and", "is null and"},
}

// repairTables are those of the functions that decide without a database.
var repairTables = []mutant{
	{"table: an outdated account is not complete", fileCompletion, "a.IsOutdated || len", "len"},
	{"table: an account with needs is not complete", fileCompletion, " || len(a.Needs) > 0", ""},
	{"table: an undo ends a repair", fileCompletion, "if a.IsTakenBack {", "if false {"},
	{"table: a wrong step outlasts an undo", fileCompletion, "return a.Rows[EarlierFile] == 0", "return true"},
	{"table: an open row is not complete", fileCompletion, "rows > 0 && !standing.IsSettled()", "rows < 0 && !standing.IsSettled()"},
	{"table: an empty standing is not open", fileCompletion, "if rows > 0 && ", "if "},
	{"table: an account needs rows", fileCompletion, "return settledRows > 0", "return settledRows >= 0"},
	{"table: a hidden row is not settled", fileCompletion, "Redone, CalledRight:", "Redone, CalledRight, Hidden:"},
	{"table: an apply keeps its file", fileActions, "case f.hasOtherFile:", "case false:"},
	{"table: an apply keeps its command", fileActions, "case f.isOfOtherCommand:", "case false:"},
	{"table: no wider apply is resumed", fileActions, "case f.isWider:", "case false:"},
	{"table: a pause holds", fileActions, "case f.isPaused:", "case false:"},
	{"table: a look resumes nothing", fileActions, "return stopAtOpenApply", "return goOn"},
	{"table: a list is counted first", fileActions, "case !f.isCounted:", "case false:"},
	{"table: a lacking column stops", fileActions, "case f.lacksColumn:", "case false:"},
	{"table: a list without work ends", fileActions, "!f.hasWork || f.isSent", "f.isSent"},
	{"table: a list is sent once", fileActions, "!f.hasWork || f.isSent", "!f.hasWork"},
	{"table: a lacking export stops", fileActions, "case f.lacksExport:", "case false:"},
	{"table: a plan is shown", fileActions, "return stopAtUnseenSteps\n\tcase !f.isShown:", "return stopAtUnseenSteps\n\tcase false:"},
	{"table: a repeat stops", fileActions, "case f.mayRepeat:", "case false:"},
	{"table: another sequence stops", fileActions, "case f.isOutOfSequence:", "case false:"},
	{"table: an unseen step stops", fileActions, "case f.hasUnseenSteps:", "case false:"},
	{"table: failed rows stop a script", fileActions, "f.isIncomplete && !f.isAsked", "false"},
	{"table: failed rows stop no terminal", fileActions, "f.isIncomplete && !f.isAsked", "f.isIncomplete"},
	{"table: a new plan stops --yes", fileActions, "f.departs && f.saysYes", "false"},
	{"table: a new plan stops only --yes", fileActions, "f.departs && f.saysYes", "f.departs"},
	{"table: two people are needed", fileActions, ":= f.needsSecondPerson && ", ":= false && "},
	{"table: an author approves a canary", fileActions, " && !f.takesColleaguesCanary()", ""},
	{"table: a colleague's canary goes once", fileActions, " && isCanaryOpen && ", " && (true || isCanaryOpen) && "},
	{"table: an author approves no own canary", fileActions, "return f.hasColleaguesCanary && ", "return "},
	{"table: a colleague's canary is taken as it is", fileActions, "case f.takesColleaguesCanary():", "case false:"},
	{"table: a look sends nothing", fileActions, "!f.saysYes && !f.isAsked", "false"},
	{"table: a terminal asks about doubts", fileActions, "f.hasDoubts && f.isAsked", "false"},
	{"table: --yes is only warned of doubts", fileActions, "f.hasDoubts && f.isAsked", "f.hasDoubts"},
	{"slip: shared rows are tried", slipWatch, "if !s.needsTrial(largest) {", "if true {"},
	{"slip: own rows are not shared", slipTrial, "return isPresent != keepsPresent", "return isPresent && false"},
	{"slip: the first row stands for a canary", slipWatch, "s.ShowChanges != nil || !w.hasPassed", "s.ShowChanges != nil"},
	{"slip: a parameter keeps its type beside an untyped one", slipTypes, "tryCast(at, cast)\n", "_, _ = at, cast\n"},
	{
		"slip: a member of JSON may be optional", slipNulls,
		"return slips.AbsentMember", "return slips.MissingMember",
	},
	{"slip: an old repair stays untyped", slipTypes, "!prefersUntyped || !server", "true || !server"},
	{"slip: equal values hide no lost condition", slipShared, `return shared != "", err`, `return shared == "-", err`},
	{"slip: a column is compared with itself", slipShared, " && s.comparesColumnWithItself()", " && false"},
	{"slip: a refused value shows no condition", slipShared, "return true, err", "return false, err"},
	{"slip: an approval meets the doubts", fileApprovals, "err = acceptSlips(ctx, tx, apply, accepted)", ""},
	{
		"slip: a doubted resend awaits its plan", fileResends,
		"reservation.Resend && len(records[kinds[i]].Stopping()) > 0", "false",
	},
	{
		"table: an open undo stops", fileActions,
		"case f.awaitsUndo:", "case false:",
	},
	{
		"table: a lacking secret stops", fileActions,
		"return endAtPlan\n\tcase f.lacksSecret:", "return endAtPlan\n\tcase false:",
	},
	{
		"read: a row is asked for at its turn", readingWatched,
		"len(w.handler.File.Reads) > 0 && time.Since(w.readAt) > file.FreshReading", "file.FreshReading < 0",
	},
	{
		"read: a failure is named", readSurvey,
		"s.nameUnread(row, found[i])", "",
	},
	{
		"read: an own step may hide a row", readShared,
		"hasBegun[request] || isActedOn", "false && isActedOn",
	},
	{
		"read: an edit names the past", "../cmd/internal/repair/edits/earlier.go",
		"if reads == today {", "if true {",
	},
	{
		"like: a step that has sent keeps its keys", likeKeyMark,
		" || (wasPlanned && !earlier.IsStatement)", " || (wasPlanned && earlier.IsStatement)",
	},
	{"yes: a left-out plan is made anew", shownPlan, "return !isEmpty, err", "return !isEmpty || true, err"},
	{"read: a first page is no evidence", readPages, `sign != "" {`, `sign == "-" {`},
	{"read: a later request is doubted", readDoubts, "late >= 0 {", "late >= 99 {"},
	{"read: several columns in its request are doubted", readSubjects, "len(asked) < 2 {", "len(asked) < 99 {"},
	{"like: the keys of a copy are doubted", likeCopies, "if mark != todaysMark {", "if todaysMark == \"\" {"},
	{
		"like: a doubt keeps the key", likeSentKey,
		"if h.MayHaveActed {", "if false {",
	},
	{
		"like: a request is held to its route", likeRequest,
		"err = s.checkRoute(r)", "",
	},
	{
		"read: a foreign answer is none", readMembers,
		"if len(expected) == 0 {", "if true {",
	},
	{"read: a partial answer is none", readMembers, "if len(lacked) > 0 {", "if len(lacked) > 99 {"},
	{"read: a program must insist on a member", readMembers, `.Reads("body") &&`, `.Reads("body") && false &&`},
	{
		"read: a resumed retry is asked for", readResumed,
		"hasReads := list == rowstore.Rows && len(r.file.Reads) > 0", "hasReads := false",
	},
	{
		"slip: a group may replace a step", slipReplaced,
		"if c.list == rowstore.Groups {", "if false {",
	},
	{
		"slip: the id may have changed", slipWarnings,
		"if hasChangedID {", "if hasChangedID && false {",
	},
	{"table: a fault stops", fileActions, "case f.hasFaults:", "case false:"},
	{"table: a doubt stops a strict file", fileActions, "return stopAtDoubts\n\tcase f.needs", "return sendAll\n\tcase f.needs"},
	{"table: no canary is forced", fileActions, "case !f.wantsCanary:", "case false:"},
	{"table: a bad canary stops", fileActions, "case f.hasBadCanary:", "case false:"},
	{"table: a good canary is not repeated", fileActions, "case f.hasGoodCanary:", "case false:"},
	{"table: a large plan gets a canary", fileActions, "case lacksCanary:", "case false:"},
	{"table: an open seed stops", fileActions, "case f.mayLackSeed:", "case false:"},
	{"table: a canary that has left stops", fileActions, "case f.isCanaryLeft:", "case false:"},
	{"table: a canary needs two people", fileActions, "case f.canaryNeedsSecondPerson:", "case false:"},
	{"table: a resumed apply is checked", fileActions, "case !f.isChecked:", "case false:"},
	{"table: an unread export stops a redo", fileActions, "case f.hasUnreadExport:", "case false:"},
	{"table: a new redo stops --yes", fileActions, "f.saysYes && f.departs", "false"},
	{"table: a fault is not asked about", fileActions, "(f.hasFault || f.saysYes)", "f.saysYes"},
	{"table: an early end stops", fileActions, "case !f.hasEnded:", "case false:"},
	{"table: an approved plan is not taken again", fileShown, "f.isOpen && ", ""},
	{"table: a bad canary reads the query anew", fileShown, "return !f.hasUnsettledCanary", "return true"},
	{"table: a plan of some rows announces no others", fileShown, " || (f.wasLimited && !f.isLimited)", ""},
	{"table: an unended line is a need", fileNeeds, "len(open) == 0 && !stored.IsComplete()", "false"},
	{"table: an undo of some rows ends no repair", fileNeeds, "undo.IsOfSomeRows && !areOthersSettled", "areOthersSettled && false"},
	{"table: an open undo is a need", fileNeeds, "OfOpenUndos(f.Undos)...", "OfOpenUndos(nil)..."},
}
