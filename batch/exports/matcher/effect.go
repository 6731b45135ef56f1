package matcher

import (
	"slices"
	"time"

	"github.com/tidwall/gjson"
)

// Effect is one that a list may tell of. [Judge] gives it its verdict.
type Effect struct {
	Key string
	// Values identify it, in the order of [Layout.Values]. They are nil if the handler fails on its event.
	Values, Told []gjson.Result
	// Aliases are its further values that the list has, such as its key.
	Aliases []string
	Content []byte
	// Event is the time from which anybody may have sent it. It is zero if only Reprise's own attempt counts.
	Event Instant
	// IsInScope says that it is about to be sent, so that a line of any later time matters.
	IsInScope bool
	// OtherKind is empty unless it is of another kind than the list. It may then own a line, but gets no verdict.
	OtherKind string
	// Entry is nil if the ledger does not have it.
	Entry *Entry

	Verdict Verdict
	Cause   Cause
	// Message is the one that is, or may be, its own. For an absent effect it is the next stray one to its recipient.
	Message *Message
	// Difference shows the cell and the member, if the cause is [OtherAmount] or [OtherValue].
	Difference string

	claims []*claim
	// own is the message that has its receipt, or that stands for its attempt.
	own     *Message
	members *members
}

// Standing says what the ledger knows of an effect.
type Standing string

// The standings.
const (
	Uncertain Standing = "uncertain"
	// Resent was uncertain or refused, and its resend has not left. A fresher list may still stop that.
	Resent Standing = "resent"
	// GivenBack is a reservation that nobody holds.
	GivenBack Standing = "given-back"
	InFlight  Standing = "in-flight"
	Done      Standing = "done"
	// Confirmed was uncertain once.
	Confirmed Standing = "confirmed"
	// Closed is refused, discarded or purged.
	Closed Standing = "closed"
)

// Entry is what the ledger has of an effect.
type Entry struct {
	Standing Standing
	Reason   string
	Version  time.Time
	// SentTo has the values of its attempt, if those of today may be others.
	SentTo []gjson.Result
	// FirstAttempt is zero if the ledger knows of none. No call can act after QuietFrom.
	FirstAttempt, LastAttempt, QuietFrom Instant
	// IsSeeded says that only a seed or a reviewer has called it sent. Its attempt may then be the time of a line.
	IsSeeded bool
	// Receipts has what may be the provider's id in its stored answer.
	Receipts []string
	// HasFailedLater says that a list has shown its failure, and that nothing was tried since.
	HasFailedLater bool
	Failures       []KnownFailure
}

// KnownFailure is a failed message that an earlier list has shown.
type KnownFailure struct {
	// Receipt is nil in the notes of an earlier release, which stand for all failures that were known by then.
	Receipt *string
	// WasAsked says that a reviewer has had it before them, with the messages until a time.
	WasAsked bool
	Until    time.Time
}

// IsDone reports whether the ledger has the effect as sent. Like the other methods, it takes nil.
func (e *Entry) IsDone() bool { return e != nil && (e.Standing == Done || e.Standing == Confirmed) }

// IsOpen reports whether the effect is in review, or has just left it for a resend.
func (e *Entry) IsOpen() bool { return e != nil && (e.Standing == Uncertain || e.Standing == Resent) }

// WasTried reports whether the ledger has a time at which the effect may have left.
func (e *Entry) WasTried() bool { return e != nil && e.FirstAttempt != 0 }

// WasReopened reports whether a list has ever put the effect before a reviewer again.
func (e *Entry) WasReopened() bool {
	return e != nil && slices.ContainsFunc(e.Failures, func(known KnownFailure) bool { return known.WasAsked })
}

// AwaitsResend is true for an effect that has failed for sure, or that a reviewer has released after a failure.
func (e *Entry) AwaitsResend() bool {
	return e.IsOpen() && (e.Reason == "falhou-depois" || (e.Standing == Resent && e.WasReopened()))
}

// KnownUntil returns the time of the newest message about which a reviewer was asked, or zero.
func (e *Entry) KnownUntil() (until Instant) {
	for _, known := range e.Failures {
		if known.WasAsked {
			until = max(until, At(known.Until))
		}
	}
	return until
}

func (e *Entry) knowsFailureOf(receipt string) bool {
	hasReceipt := func(known KnownFailure) bool { return known.Receipt != nil && *known.Receipt == receipt }
	return e != nil && receipt != "" && slices.ContainsFunc(e.Failures, hasReceipt)
}

// Attempts returns the time in which a line of its last attempts lies. Retries follow each other closely, but an
// attempt of long ago was followed by a person's resend.
func (e *Entry) Attempts() Span {
	if !e.WasTried() {
		return Span{}
	}
	return Span{max(e.FirstAttempt, e.LastAttempt.Add(-Nearby)).Add(-Skew), e.QuietFrom.Add(Skew)}
}

// asksForAttempt reports whether only Reprise's own request counts.
func (e *Effect) asksForAttempt() bool { return e.Event == 0 }

// isJudged is false for an effect that is only there to explain lines.
func (e *Effect) isJudged() bool { return e.OtherKind == "" && (e.Event != 0 || e.Entry.IsOpen()) }

// Verdict is what a list shows of an effect.
type Verdict string

// The verdicts.
const (
	Sent    Verdict = "sent"
	Failed  Verdict = "failed"
	Absent  Verdict = "absent"
	Unclear Verdict = "unclear"
)

// Cause says why an effect is unclear. Scripts meet these names.
type Cause string

// The causes that lie in an effect, or in its lines.
const (
	NoAttempt    Cause = "no-attempt"
	NoValue      Cause = "no-value"
	Unchecked    Cause = "unchecked"
	SharedLine   Cause = "shared-line"
	SeveralLines Cause = "several-lines"
	OpenOutcome  Cause = "open-outcome"
	OnlyOpened   Cause = "only-opened"
	OtherTime    Cause = "other-time"
	SimilarLine  Cause = "similar-line"
	OtherAmount  Cause = "other-amount"
	OtherValue   Cause = "other-value"
	CutID        Cause = "cut-id"
)

// The causes for which a list cannot show that an attempt has not arrived.
const (
	NoZone       Cause = "no-zone"
	DamagedLine  Cause = "damaged-line"
	LacksPage    Cause = "lacks-page"
	LacksDone    Cause = "lacks-done"
	BeginsLate   Cause = "begins-late"
	EndsEarly    Cause = "ends-early"
	BetweenFiles Cause = "between-files"
)

// Doubt makes an effect unclear. about may be nil.
func (e *Effect) Doubt(cause Cause, about *Message) {
	e.Verdict = Unclear
	e.Cause = cause
	e.Message = about
	if about != nil {
		about.isCited = true
	}
}
