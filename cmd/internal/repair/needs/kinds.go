package needs

import (
	"strings"

	"reprise.dev/reprise/batch/query/account"
	"reprise.dev/reprise/cmd/internal/exit"
)

// Kind says what a repair leaves to a person. Its first word is the name that scripts and the database get. Further
// words tell causes apart that have another advice or another exit code. A fault or a doubt that stops a run is a kind
// too.
type Kind string

// The kinds that both forms of a repair have.
const (
	UnseenKind       Kind = "unseen-kind"
	NoEffects        Kind = "no-effects"
	Simulation       Kind = "simulation"
	NewPlan          Kind = "new-plan"
	SecondPerson     Kind = "second-person"
	Runner           Kind = "runner"
	Canary           Kind = "canary"
	Unfinished       Kind = "unfinished"
	Replay           Kind = "replay"
	FailedReplay     Kind = "replay that has failed"
	HaltedReplay     Kind = "replay that was halted during the run"
	Uncertain        Kind = "uncertain"
	Refused          Kind = "refused"
	Owed             Kind = "owed"
	LeftOut          Kind = "left-out"
	OtherStatement   Kind = "other-statement"
	Proof            Kind = "proof"
	InterruptedSeed  Kind = "interrupted-seed"
	RecordedAsSent   Kind = "recorded-as-sent"
	UnclearColumn    Kind = "unclear-column"
	ExportDoubt      Kind = "export-doubt"
	FlawedExport     Kind = "flawed-export"
	FailedLater      Kind = "failed-later"
	UnrecordedExport Kind = "unrecorded-export"
	Restore          Kind = "restore"
)

// The kinds of a repair of events.
const (
	DoubtedCode      Kind = "doubted-code"
	Reversal         Kind = "reversal"
	DriftingHandler  Kind = "drifting-handler"
	FailedEvents     Kind = "failed-events"
	RejectedMessages Kind = "rejected-messages"
	Uncorrected      Kind = "uncorrected"
	Resend           Kind = "resend"
	SkippedRows      Kind = "skipped-rows"
	StaleRows        Kind = "stale-rows"
	OutdatedRows     Kind = "outdated-rows"
	UnarchivedRows   Kind = "unarchived-rows"
	RenamedSource    Kind = "renamed-source"
	PurgedEvents     Kind = "purged-events"
	MovedEffects     Kind = "moved-effects"
	UnreadSource     Kind = "unread-source"
)

// The kinds of a repair file.
const (
	EqualStep          Kind = "equal-step"
	RenamedStep        Kind = "renamed-step"
	OutOfSequence      Kind = "out-of-sequence"
	LackingColumn      Kind = "lacking-column"
	OpenUndo           Kind = "open-undo"
	UnlistedStatus     Kind = "unlisted-status"
	UnseenKindOfRedo   Kind = "unseen-kind of a redo"
	UnseenTime         Kind = "unseen-kind at some time"
	NoEffectsOfReads   Kind = "no-effects after the reads"
	FutileRefusal      Kind = "refused and not resendable"
	HiddenRefusal      Kind = "refused for a hidden row"
	RedoBeforeResend   Kind = "redo-before-resend"
	OvertakenRows      Kind = "overtaken-rows"
	LeftRows           Kind = "left-rows"
	NewRows            Kind = "new-rows"
	UnendedLines       Kind = "unfinished in the account"
	UntoldGroups       Kind = "unfinished for groups"
	HeldGroups         Kind = "held-groups"
	HeldGroupsOfChange Kind = "held-groups until the next plan"
	LackingReceipt     Kind = "lacking-receipt"
	UnendedRows        Kind = "unended-rows"
	UnfinishedUndo     Kind = "unfinished-undo"
	ErasedSteps        Kind = "erased-steps"
	EarlierFile        Kind = "earlier-file"
	HiddenRows         Kind = "hidden-rows"
	ErasedRows         Kind = "erased-rows"
	ReturnedRows       Kind = "returned-rows"
	OtherValues        Kind = "other-values"
	PartlyUndone       Kind = "partly-undone"
	LateRows           Kind = "late-rows"
	UnreadRows         Kind = "unread-rows"
	LostWrites         Kind = "lost-writes"
	OwnWrites          Kind = "doubt:own-write"
	StillFound         Kind = "doubt:still-found"
)

// namedStandings has the standing of the rows that a need names.
var namedStandings = map[Kind]account.Standing{
	EarlierFile: account.EarlierFile, HiddenRows: account.Hidden, ErasedRows: account.Erased,
	ReturnedRows: account.Returned, OtherValues: account.OtherValues, PartlyUndone: account.PartlyUndone,
	LateRows: account.Late, OwnWrites: account.OwnWrite, LostWrites: account.LostWrite, StillFound: account.StillFound,
	UnreadRows: account.Unread,
}

// Standing returns the standing of the rows that a need of this kind names. isNamed is false if the kind is not about
// named rows.
func (k Kind) Standing() (standing account.Standing, isNamed bool) {
	standing, isNamed = namedStandings[k]
	return standing, isNamed
}

// exitCodes has the kinds that do not end a run with [exit.Partial].
var exitCodes = map[Kind]int{
	UnseenKind: exit.Usage, InterruptedSeed: exit.Usage, NoEffects: exit.Usage, NoEffectsOfReads: exit.Usage,
	FailedReplay: exit.Error, HaltedReplay: exit.Refused,
}

// Name returns the kind as scripts know it.
func (k Kind) Name() string {
	name, _, _ := strings.Cut(string(k), " ")
	return name
}

// MarshalText writes the name.
func (k Kind) MarshalText() ([]byte, error) { return []byte(k.Name()), nil }
