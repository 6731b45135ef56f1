package record

// Restated describes the effects of one apply and kind that ran under another statement than their kind has now.
type Restated struct {
	Apply, Kind string
	Effects     int64
	Keys        []string // the first twenty
	Statement   string   // the earlier text; a long one ends with its digest
}
