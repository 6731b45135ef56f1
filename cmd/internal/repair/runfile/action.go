package runfile

import (
	"context"
)

// action is what a run does next.
type action string

// goOn is the action that ends [follow], because the table has nothing more to do.
const goOn action = "go on"

// actions has the function for each action of a table.
type actions map[action]func(context.Context) error

// follow does what a table says, until that is to go on or an action stops the run. Each action adds to the facts.
func follow(ctx context.Context, next func() action, do actions) error {
	for step := next(); step != goOn; step = next() {
		if err := do[step](ctx); err != nil {
			return err
		}
	}
	return nil
}

// The actions for an apply that an earlier run has left.
const (
	stopAtEditedFile   action = "stop: the file has changed since the approval"
	stopAtOtherCommand action = "stop: another command has begun it"
	stopAtWiderApply   action = "stop: it has rows that the command line lacks"
	stopAtPause        action = "stop: it is paused"
	stopAtRestore      action = "stop: nobody has said what a restore has lost"
	stopAtOpenApply    action = "stop: nobody can agree to go on"
	checkApply         action = "look at what has happened since its approval"
)

// applyFacts is what a run knows of an apply that an earlier run has left.
type applyFacts struct {
	mayAct, isAsked, lacksSecret, awaitsRecovery      bool
	hasOtherFile, isOfOtherCommand, isWider, isPaused bool
	isChecked, hasDoubts                              bool
}

func actionForApply(f applyFacts) action {
	switch {
	case f.hasOtherFile:
		return stopAtEditedFile
	case f.isOfOtherCommand:
		return stopAtOtherCommand
	case f.isWider:
		return stopAtWiderApply
	case f.isPaused:
		return stopAtPause
	case !f.mayAct:
		return stopAtOpenApply
	case f.awaitsRecovery:
		return stopAtRestore
	case f.lacksSecret:
		return stopAtLackingSecret
	case !f.isChecked:
		return checkApply
	case f.isAsked && f.hasDoubts:
		return askAboutDoubts
	case f.hasDoubts:
		return stopAtDoubts
	}
	return goOn
}

// The actions for a redo, beside those of a list.
const (
	stopAtUnreadExport action = "stop: it may repeat what an export has shown"
	agreeToRedo        action = "ask, and add its rows to the plan"
)

// redoFacts is what a run knows of its redo.
type redoFacts struct {
	mayAct, saysYes, hasUnreadExport, lacksSecret bool
	isShown, addsRows, departs                    bool
}

func actionForRedo(f redoFacts) action {
	switch {
	case f.hasUnreadExport:
		return stopAtUnreadExport
	case !f.isShown:
		return showPlan
	case !f.addsRows:
		return goOn
	case !f.mayAct:
		return endAtPlan
	case f.saysYes && f.departs:
		return stopAtNewPlan
	case f.lacksSecret:
		return stopAtLackingSecret
	}
	return agreeToRedo
}

// The actions for an apply that somebody has agreed to.
const (
	stopForRunner        action = "stop: this role may not send"
	sendApply            action = "send it"
	stopAtRollback       action = "stop: a finding of a statement has ended it"
	askAboutRollback     action = "ask about that finding, and plan anew"
	stopAtUnlistedStatus action = "stop: equal answers without a meaning have ended it"
	stopAtEarlyEnd       action = "stop: it has failed, or somebody has halted it"
)

// workFacts is what a run knows of an apply that somebody has agreed to.
type workFacts struct {
	maySend, saysYes, isWorked, hasEnded      bool
	isRolledBack, hasFault, hasUnlistedStatus bool
}

func actionForWork(f workFacts) action {
	switch {
	case !f.maySend:
		return stopForRunner
	case !f.isWorked:
		return sendApply
	case f.isRolledBack && (f.hasFault || f.saysYes):
		return stopAtRollback
	case f.isRolledBack:
		return askAboutRollback
	case f.hasUnlistedStatus:
		return stopAtUnlistedStatus
	case !f.hasEnded:
		return stopAtEarlyEnd
	}
	return goOn
}

// The actions for a list.
const (
	storePlan              action = "store the plan, and count it"
	stopAtLackingColumn    action = "stop: a row has begun without a column"
	stopAtOpenSeed         action = "stop: an earlier run may have recorded only a part of its export"
	stopAtOpenUndo         action = "stop: its writes may hide a row whose undo is open"
	stopAtUnseenSteps      action = "stop: nobody has said what left before"
	showPlan               action = "simulate, and show the plan"
	stopAtFaults           action = "stop: the file cannot do what its plan says"
	stopAtRepeats          action = "stop: it may repeat steps under other names"
	stopAtSequence         action = "stop: its rows are out of sequence"
	stopAtFailedRows       action = "stop: some steps cannot be sent"
	stopAtRefusedHosts     action = "stop: every row would be refused for its URL or its key"
	stopAtNewPlan          action = "stop: it is not the plan that was shown"
	stopForApprover        action = "stop: a second person has to agree"
	endAtPlan              action = "end: nobody can agree"
	stopAtLackingSecret    action = "stop: this process could not send"
	askAboutDoubts         action = "ask about what the plan has warned of"
	stopAtDoubts           action = "stop: nobody has accepted a doubt"
	giveAgreement          action = "ask, and record the yes of one of two people"
	awaitSecondYes         action = "wait or stop: only one person has said yes"
	stopForSender          action = "stop: both have agreed, and the other has to send"
	stopAtBadCanary        action = "stop: the canary has not gone well"
	approveCanary          action = "ask, and send the canary that another role has asked for"
	sendRest               action = "ask, and send what the canary has left"
	prepareCanary          action = "simulate a canary, because the second person may only approve what the first has asked for"
	askForCanary           action = "ask, and simulate a canary"
	stopAtLeftCanary       action = "stop: all rows that a canary could take have changed"
	stopForCanarysApprover action = "stop: a second person has to agree to the canary"
	sendCanary             action = "send the canary"
	sendAll                action = "ask, and send all"
)

// listFacts is what a pass knows of its list. Each action adds to it.
type listFacts struct {
	// saysYes is set by --yes, and isAsked says that a person answers at a terminal instead.
	saysYes, isAsked bool
	lacksSecret      bool
	awaitsRecovery   bool

	// needsAgreements says that two people each have to say yes, and hasAgreed that this run has done its part.
	needsAgreements, hasAgreed           bool
	lacksSecondYes, leavesSendingToOther bool
	// waivesCanary says that this command line has --canary 0, whatever the other person has asked for.
	waivesCanary bool

	// These are known once the plan is stored.
	isCounted, hasWork, lacksColumn, lacksExport, awaitsUndo, mayLackSeed bool

	// These are known once the plan is shown.
	isShown, mayRepeat, isOutOfSequence, hasUnseenSteps  bool
	isIncomplete, departs, needsSecondPerson, refusesAll bool
	// hasColleaguesCanary says that another role has asked for a canary of this plan, and for no more rows than this
	// run would send first.
	hasColleaguesCanary bool

	// hasFaults and hasDoubts count only what nobody has accepted.
	hasFaults, hasDoubts bool

	// wantsCanary is false under --canary 0. A canary of an earlier run may be good, bad, or neither.
	wantsCanary, exceedsCanary, hasGoodCanary, hasBadCanary bool
	// These are known once this run has chosen a canary.
	isCanaryPlanned, isCanaryLeft, canaryNeedsSecondPerson bool

	isSent bool
}

// takesColleaguesCanary reports whether the next approval is that of the canary which another role has asked for. Even
// the author of the plan gives it, whatever --canary says, because each of the two would otherwise wait for the other.
func (f listFacts) takesColleaguesCanary() bool {
	isCanaryOpen := !f.hasGoodCanary && !f.hasBadCanary
	return f.hasColleaguesCanary && isCanaryOpen && (f.needsSecondPerson || (f.wantsCanary && f.exceedsCanary))
}

// actionForList returns the next action for a list, by the first case that holds. Some cases stop only a run with
// --yes. A person at a terminal may go on there, because that person has just read the plan.
func actionForList(f listFacts) action {
	awaitsApprover := f.needsSecondPerson && !f.takesColleaguesCanary()
	lacksCanary := f.wantsCanary && f.exceedsCanary && !f.hasGoodCanary && !f.isCanaryPlanned
	switch {
	case !f.isCounted:
		return storePlan
	case f.mayLackSeed:
		return stopAtOpenSeed
	case f.lacksColumn:
		return stopAtLackingColumn
	case !f.hasWork || f.isSent:
		return goOn
	case f.awaitsRecovery && (f.saysYes || f.isAsked):
		return stopAtRestore
	case f.awaitsUndo:
		return stopAtOpenUndo
	case f.lacksExport: // No simulation is made, because somebody could approve it by hand.
		return stopAtUnseenSteps
	case !f.isShown:
		return showPlan
	case f.mayRepeat:
		return stopAtRepeats
	case f.hasFaults:
		return stopAtFaults
	case f.refusesAll:
		return stopAtRefusedHosts
	case f.isOutOfSequence:
		return stopAtSequence
	case f.hasUnseenSteps:
		return stopAtUnseenSteps
	case f.isIncomplete && !f.isAsked:
		return stopAtFailedRows
	case f.departs && f.saysYes:
		return stopAtNewPlan
	case f.isCanaryLeft:
		return stopAtLeftCanary
	case awaitsApprover && lacksCanary:
		return prepareCanary
	case awaitsApprover:
		return stopForApprover
	case !f.saysYes && !f.isAsked:
		return endAtPlan
	case f.lacksSecret:
		return stopAtLackingSecret
	case f.hasDoubts && f.isAsked:
		return askAboutDoubts
	case f.hasDoubts:
		return stopAtDoubts
	case f.needsAgreements && !f.hasAgreed && (!f.hasBadCanary || f.waivesCanary):
		return giveAgreement
	case f.lacksSecondYes && f.hasAgreed:
		return awaitSecondYes
	case f.leavesSendingToOther:
		return stopForSender
	case f.takesColleaguesCanary():
		return approveCanary
	case !f.wantsCanary:
		return sendAll
	case f.hasBadCanary:
		return stopAtBadCanary
	case f.hasGoodCanary:
		return sendRest
	case lacksCanary:
		return askForCanary
	case f.canaryNeedsSecondPerson:
		return stopForCanarysApprover
	case f.isCanaryPlanned:
		return sendCanary
	}
	return sendAll
}
