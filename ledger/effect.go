package ledger

import (
	"encoding/json"
	"time"
)

// Live is the execution id of the live consumer; every other execution is a replay.
const Live = "ao-vivo"

// State is the stored state of an effect. There are exactly three.
type State string

// The states of an effect.
//
//	            reserve                       answer known
//	(no row) ────────────▶ Reserved ─────────────────────────────▶ Done
//	                        │    ▲ retake (stale or given back,     ▲
//	                        │    │  while that is safe)             │ confirm, discard,
//	      ambiguous, swept  ▼    │ resend (a person)                │ look-up
//	                       Uncertain ───────────────────────────────┘
//
// A person's resend also takes an effect that is Done as [Refused] back to Reserved. An export that shows a later
// failure takes one that was sent back to Uncertain.
const (
	Reserved  State = "reservado"
	Done      State = "concluido"
	Uncertain State = "incerto"
)

// Result is how a Done effect ended.
type Result string

// The results of an effect that is Done.
const (
	Applied   Result = "aplicado"   // the provider did it
	Refused   Result = "recusado"   // the provider definitely did not; only a person releases it again
	Confirmed Result = "confirmado" // a reviewer confirmed that it was sent
	Discarded Result = "descartado" // a reviewer decided not to send it
)

// OnFailure says what follows a failure that may have reached the provider. It depends on how the provider treats a
// repeated key.
type OnFailure string

// The policies on failure.
const (
	Release OnFailure = "liberar" // the provider deduplicates by key: retry while it still does
	Keep    OnFailure = "manter"  // the provider does not deduplicate: uncertain, for a person
	// no deduplication, but the provider answers look-ups by key: uncertain, look up, then a person
	LookUp OnFailure = "consultar"
)

// Policy says how effects of one kind are treated. It is stored with the reservation, so a later change of
// configuration does not affect attempts that are already made.
type Policy struct {
	OnFailure OnFailure
	// DedupWindow is how long after the first attempt the provider still deduplicates a key. Only for Release; 0 means
	// 24 hours.
	DedupWindow time.Duration
	// Deduplicator names the provider that deduplicates. Only for Release: an effect that may have been sent is retried
	// at the same provider only. "" is unknown, and counts as the same.
	Deduplicator string
	// CallTimeout bounds one call to the provider.
	CallTimeout time.Duration
	// Quarantine is how long a call may still be in flight after it timed out, or after an abandoned attempt began. A
	// person decides only afterwards. 0 means the sweep age.
	Quarantine time.Duration
	// MaxAttempts limits automatic attempts that may have left, over all executions. 0 means 5.
	MaxAttempts int
}

// Effect is one call to the outside world because of one event.
type Effect struct {
	EventID   string
	Kind      string
	Part      string          // distinguishes several effects of one kind; or ""
	Execution string          // Live or a replay's id
	Content   json.RawMessage // the content to send; stored, and compared in its canonical form
	Policy    Policy
	// Context is what the request needs beside the content, such as an address; or nil. It is never compared. Once a
	// request may have left, every later attempt gets the stored one.
	Context json.RawMessage

	checked json.RawMessage // canonical form of Content, once computed
}

// Key is the effect's key in the ledger and the provider's idempotency key.
func (e Effect) Key() string { return PartKey(e.EventID, e.Kind, e.Part) }

// Standing is the ledger's answer about an effect at this moment. Done, uncertain, in flight elsewhere and needing
// review are separate values.
type Standing string

// The standings.
const (
	Absent           Standing = "ausente" // no row, or one that may be reserved again: it would be sent
	Mine             Standing = "minha"   // the caller holds the reservation
	AlreadyDone      Standing = "ja-registrado"
	AlreadyUncertain Standing = "incerto"      // waits for a look-up or a person
	InFlight         Standing = "em-andamento" // a young attempt, or a retry that is not due: ask again later
	// stale, but a retry is not safe (window over, content differs, attempts used up)
	NeedsReview Standing = "a-revisar"
)

// Status is a Standing with the details that reports need.
type Status struct {
	Standing  Standing
	Execution string // the execution that reserved or finished it
	Result    Result // when AlreadyDone
	Reason    string // when AlreadyUncertain or NeedsReview
	// Differs reports that this key was sent with other content than the caller's. If the effect is not AlreadyDone, it
	// may have been sent.
	Differs bool
	// Unknown reports that this key was sent with a content that was not stored, and so cannot be compared.
	Unknown bool
	// Content is the content that was sent, when Differs.
	Content json.RawMessage
}
