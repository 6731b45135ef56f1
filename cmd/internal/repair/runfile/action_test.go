package runfile

import "testing"

func TestP29_ActionForApply(t *testing.T) {
	t.Parallel()
	// Each row takes one obstacle away, so the rows also state which of them is told first.
	facts := applyFacts{hasOtherFile: true, isOfOtherCommand: true, isWider: true, isPaused: true, lacksSecret: true}
	for _, row := range []struct {
		change func()
		want   action
	}{
		{func() {}, stopAtEditedFile},
		{func() { facts.hasOtherFile = false }, stopAtOtherCommand},
		{func() { facts.isOfOtherCommand = false }, stopAtWiderApply},
		{func() { facts.isWider = false }, stopAtPause},
		{func() { facts.isPaused = false }, stopAtOpenApply},
		{func() { facts.mayAct = true }, stopAtLackingSecret},
		{func() { facts.awaitsRecovery = true }, stopAtRestore},
		{func() { facts.awaitsRecovery = false }, stopAtLackingSecret},
		{func() { facts.lacksSecret = false }, checkApply},
		{func() { facts.isChecked = true }, goOn},
		{func() { facts.hasDoubts = true }, stopAtDoubts},
		{func() { facts.isAsked = true }, askAboutDoubts},
	} {
		row.change()
		if got := actionForApply(facts); got != row.want {
			t.Errorf("%+v: got %q, want %q", facts, got, row.want)
		}
	}
}

func TestP29_ActionForRedo(t *testing.T) {
	t.Parallel()
	for facts, want := range map[redoFacts]action{
		{hasUnreadExport: true}:         stopAtUnreadExport,
		{}:                              showPlan,
		{isShown: true, mayAct: true}:   goOn,
		{isShown: true, addsRows: true}: endAtPlan,
		{isShown: true, addsRows: true, mayAct: true, lacksSecret: true}:            stopAtLackingSecret,
		{isShown: true, addsRows: true, mayAct: true, departs: true}:                agreeToRedo,
		{isShown: true, addsRows: true, mayAct: true, saysYes: true}:                agreeToRedo,
		{isShown: true, addsRows: true, mayAct: true, saysYes: true, departs: true}: stopAtNewPlan,
	} {
		if got := actionForRedo(facts); got != want {
			t.Errorf("%+v: got %q, want %q", facts, got, want)
		}
	}
}

func TestP29_ActionForWork(t *testing.T) {
	t.Parallel()
	for facts, want := range map[workFacts]action{
		{}:                              stopForRunner,
		{maySend: true}:                 sendApply,
		{maySend: true, isWorked: true}: stopAtEarlyEnd,
		{maySend: true, isWorked: true, hasEnded: true}:                              goOn,
		{maySend: true, isWorked: true, hasUnlistedStatus: true}:                     stopAtUnlistedStatus,
		{maySend: true, isWorked: true, isRolledBack: true, hasUnlistedStatus: true}: askAboutRollback,
		{maySend: true, isWorked: true, isRolledBack: true, hasFault: true}:          stopAtRollback,
		{maySend: true, isWorked: true, isRolledBack: true, saysYes: true}:           stopAtRollback,
	} {
		if got := actionForWork(facts); got != want {
			t.Errorf("%+v: got %q, want %q", facts, got, want)
		}
	}
}

func TestP29_ActionForList(t *testing.T) {
	t.Parallel()
	type change = func(*listFacts)
	// The actions of each row are those for --yes, for a terminal, and for a script that only looks.
	always := func(want action) [3]action { return [3]action{want, want, want} }
	once := func(want action) [3]action { return [3]action{want, want, endAtPlan} }
	for name, row := range map[string]struct {
		change change
		want   [3]action
	}{
		"nothing is known":    {func(f *listFacts) { *f = listFacts{} }, always(storePlan)},
		"a column is lacking": {func(f *listFacts) { f.lacksColumn = true }, always(stopAtLackingColumn)},
		"an undo is open":     {func(f *listFacts) { f.awaitsUndo = true }, always(stopAtOpenUndo)},
		"a restore is open": {
			func(f *listFacts) { f.awaitsRecovery = true }, once(stopAtRestore),
		},
		"two people have to agree": {func(f *listFacts) { f.needsAgreements = true }, once(giveAgreement)},
		"only one has agreed": {
			func(f *listFacts) {
				f.hasAgreed = true
				f.lacksSecondYes = true
			}, once(awaitSecondYes),
		},
		"the other has to send":         {func(f *listFacts) { f.leavesSendingToOther = true }, once(stopForSender)},
		"a secret is lacking":           {func(f *listFacts) { f.lacksSecret = true }, once(stopAtLackingSecret)},
		"there is no work":              {func(f *listFacts) { f.hasWork = false }, always(goOn)},
		"all is sent":                   {func(f *listFacts) { f.isSent = true }, always(goOn)},
		"it is not shown":               {func(f *listFacts) { f.isShown = false }, always(showPlan)},
		"it may repeat":                 {func(f *listFacts) { f.mayRepeat = true }, always(stopAtRepeats)},
		"it is out of sequence":         {func(f *listFacts) { f.isOutOfSequence = true }, always(stopAtSequence)},
		"a step is unseen":              {func(f *listFacts) { f.hasUnseenSteps = true }, always(stopAtUnseenSteps)},
		"it needs two people":           {func(f *listFacts) { f.needsSecondPerson = true }, always(prepareCanary)},
		"a seed is open":                {func(f *listFacts) { f.mayLackSeed = true }, always(stopAtOpenSeed)},
		"its canary has left the query": {func(f *listFacts) { f.isCanaryLeft = true }, always(stopAtLeftCanary)},
		"its canary is planned":         {func(f *listFacts) { f.isCanaryPlanned = true }, once(sendCanary)},
		"its canary is planned for two people": {
			func(f *listFacts) {
				f.isCanaryPlanned = true
				f.needsSecondPerson = true
			}, always(stopForApprover),
		},
		"only its canary needs two people": {
			func(f *listFacts) {
				f.isCanaryPlanned = true
				f.canaryNeedsSecondPerson = true
			}, once(stopForCanarysApprover),
		},
		"a colleague has asked for its canary": {
			func(f *listFacts) {
				f.needsSecondPerson = true
				f.hasColleaguesCanary = true
				f.wantsCanary = false
			}, once(approveCanary),
		},
		"its author has asked for a canary": {func(f *listFacts) { f.hasColleaguesCanary = true }, once(approveCanary)},
		"only its author wants a canary": {
			func(f *listFacts) {
				f.hasColleaguesCanary = true
				f.wantsCanary = false
			}, once(sendAll),
		},
		"a colleague's canary was good": {
			func(f *listFacts) {
				f.needsSecondPerson = true
				f.hasColleaguesCanary = true
				f.hasGoodCanary = true
			}, always(stopForApprover),
		},
		"an export is lacking": {
			func(f *listFacts) {
				f.lacksExport = true
				f.isShown = false
			}, always(stopAtUnseenSteps),
		},
		"some rows fail": {
			func(f *listFacts) { f.isIncomplete = true }, [3]action{stopAtFailedRows, askForCanary, stopAtFailedRows},
		},
		"it was not shown before": {
			func(f *listFacts) { f.departs = true }, [3]action{stopAtNewPlan, askForCanary, endAtPlan},
		},
		"it has doubts": {
			func(f *listFacts) { f.hasDoubts = true }, [3]action{stopAtDoubts, askAboutDoubts, endAtPlan},
		},
		"it has a fault":        {func(f *listFacts) { f.hasFaults = true }, always(stopAtFaults)},
		"nothing is in the way": {func(*listFacts) {}, once(askForCanary)},
		"it is small":           {func(f *listFacts) { f.exceedsCanary = false }, once(sendAll)},
		"its canary was good":   {func(f *listFacts) { f.hasGoodCanary = true }, once(sendRest)},
		"its canary has a refusal": {
			func(f *listFacts) {
				f.hasBadCanary = true
				f.hasGoodCanary = true
			}, once(stopAtBadCanary),
		},
		"nobody wants a canary": {
			func(f *listFacts) {
				f.wantsCanary = false
				f.hasBadCanary = true
			}, once(sendAll),
		},
	} {
		for i, want := range row.want {
			facts := listFacts{isCounted: true, hasWork: true, isShown: true, wantsCanary: true, exceedsCanary: true}
			row.change(&facts)
			facts.saysYes = i == 0
			facts.isAsked = i == 1
			if got := actionForList(facts); got != want {
				t.Errorf("%s, with %+v: got %q, want %q", name, facts, got, want)
			}
		}
	}
}
