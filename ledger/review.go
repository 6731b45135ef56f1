package ledger

import (
	"encoding/json"
	"time"
)

// Verdict is a person's decision about an uncertain effect.
type Verdict string

// The verdicts.
const (
	Confirm Verdict = "confirmar" // it was sent: Done
	Resend  Verdict = "reenviar"  // it was not sent: the runner sends it once more
	Discard Verdict = "descartar" // it must not be sent: Done

	// Undo marks the record that takes a decision back; see [Ledger.Undo].
	Undo Verdict = "desfazer"
)

// Decision is a verdict on the version of the row that the reviewer saw.
type Decision struct {
	Key     string
	Verdict Verdict
	Note    string    // why; required
	Seen    time.Time // UncertainEffect.Version of the row that was shown
	Force   bool      // decide although a call could still be in flight; recorded
	Origin  string    // host, operating-system user and program version; free text
	// Receipt goes with Confirm: the provider's id for the effect, or its answer as a JSON object. With a zero Seen it
	// is added to an effect that is already known to have been sent.
	Receipt string
}

// UncertainEffect is an uncertain effect as the review queue shows it.
type UncertainEffect struct {
	Key, EventID, Kind, Execution string
	Reason                        string // machine-readable, e.g. "sem-resposta"
	OnFailure                     OnFailure
	Attempts                      int
	Since                         time.Time     // when it became uncertain
	Version                       time.Time     // identifies this version of the row; goes into Decision.Seen
	QuarantineLeft                time.Duration // 0: ready for a decision; by the database's clock
	NextLookUp                    *time.Time
	LookUps                       int
	Content                       json.RawMessage // the content that was, or was about to be, sent
	Order, Amount                 string          // sort keys; see [Ledger.Uncertain]

	// IsRefused is only ever set for a query with another [QueueSet]. Reason is then that of the refusal.
	IsRefused bool `json:",omitempty"`
	// Answer is the gist of the provider's answer or of the stored error, if the query has asked for it.
	Answer string `json:"-"`
}

// Occurrence is a log line about an effect, written for everything but plain success.
type Occurrence struct {
	ID                         int64
	Key, Execution, Kind, Text string // Kind: such as "falha-ambigua"
	Answer                     json.RawMessage
	At                         time.Time
}

// DecisionRecord is a recorded decision.
type DecisionRecord struct {
	ID             int64
	Key            string
	Verdict        Verdict
	Reviewer       string // the database role
	Origin, Note   string
	Forced         bool
	Requested      bool   // the first of two decisions that are needed: no effect yet
	Undone         bool   // a later record took it back
	Undoes         int64  // ID of the record that this one takes back
	Reason         string // why the effect had been uncertain
	At             time.Time
	Hash, PrevHash []byte
}

// Sort is a sort order of the review queue.
type Sort string

// The orders.
const (
	ByAge    Sort = ""       // oldest first
	ByOrder  Sort = "order"  // by the order that the effects belong to
	ByAmount Sort = "amount" // largest first
)

// UncertainQuery selects a page of the review queue.
type UncertainQuery struct {
	Sort                    Sort
	Measure                 string // name of the amount's field in contents
	Kind, Execution, Reason string // "" matches all
	// Text is part of the key, the execution, the reason or the order id. A "!" before it selects what does not match.
	Text      string
	Reasons   []string // match in addition, because their translated names contain Text
	After     *Cursor
	Limit     int // 0: 100
	Backwards bool

	Set QueueSet
	// Search has the terms that must all hold. They are looked for in Text's places, and in the content, the request's
	// context, the provider's answer and the stored error. Case does not matter.
	Search []SearchTerm
	// Tenants selects the effects of some tenants, unless it is nil. "" stands for those without one.
	Tenants []string
	// CountsAnswers parts the counts by their answers and tenants. Answer, if set, selects the effects with one.
	CountsAnswers bool
	Answer        *string
	// ReadsAnswers sets [UncertainEffect.Answer] in a page.
	ReadsAnswers bool
}

// QueueSet says which effects a query of the review queue is about.
type QueueSet string

// The sets. A refused effect that nothing wants any more is in none.
const (
	OnlyUncertain       QueueSet = ""
	OnlyRefused         QueueSet = "refused"
	UncertainAndRefused QueueSet = "both"
)

// SearchTerm holds for an effect that has any of its texts, or, if it is negated, none of them.
type SearchTerm struct {
	Texts     []string
	IsNegated bool
}

// UncertainCount is the size of one group of the review queue.
type UncertainCount struct {
	Kind, Reason string
	Effects      int64
	Oldest       time.Time // when the oldest of them became uncertain

	IsRefused bool `json:",omitempty"`
	// Answer is the code of the provider's answer, or else its text or the stored error, without ids. It is set only on
	// request.
	Answer string `json:",omitempty"`
	// Tenant is set on the same request.
	Tenant string `json:",omitempty"`
}

// Cursor is a position in the review queue.
type Cursor struct {
	Version       time.Time
	Order, Amount string // if the queue is sorted by them
	Key           string
}
