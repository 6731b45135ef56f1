package record

// Unmet counts the approved effects that an apply has not met when it read their events. Those of failed events, and
// those that wait, are in the counters of their kinds instead.
type Unmet struct {
	Owed       int64 `json:",omitempty"` // the handler no longer returned them, or the approval of a repair left them out
	SentBefore int64 `json:",omitempty"` // the ledger has them, from a canary or from another run
	Erased     int64 `json:",omitempty"`
	Superseded int64 `json:",omitempty"` // by a newer version of their state, or by a mark of its deletion
	Discarded  int64 `json:",omitempty"` // by a person, behind a discarded effect, or a correction that an override ends
}
