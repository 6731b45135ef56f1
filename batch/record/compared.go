package record

import "reprise.dev/reprise/batch/message"

// RowCounts has each row of a comparison in exactly one count.
type RowCounts struct {
	// Agree and Differ were compared. A row that is missing differs.
	Agree, Differ int64
	// Lag wait for the live consumer, and are right as far as it has come.
	Lag int64 `json:",omitempty"`
	// Ahead have a version that no archived event has, and Failed an event without a result. Nothing shows that they
	// are right.
	Ahead, Failed int64 `json:",omitempty"`
	// Elsewhere have the state of an event outside the scope, with which they are compared.
	Elsewhere int64 `json:",omitempty"`
	// The others have nothing to be compared with: their data is purged, they are marked as deleted, or none of their
	// events gives a state.
	Purged, Marked, Stateless int64 `json:",omitempty"`
}

// Add adds the counts of other rows.
func (c *RowCounts) Add(more RowCounts) {
	c.Agree += more.Agree
	c.Differ += more.Differ
	c.Lag += more.Lag
	c.Ahead += more.Ahead
	c.Failed += more.Failed
	c.Elsewhere += more.Elsewhere
	c.Purged += more.Purged
	c.Marked += more.Marked
	c.Stateless += more.Stateless
}

// Compared counts the rows that were compared with a result.
func (c RowCounts) Compared() int64 { return c.Agree + c.Differ + c.Lag }

// Unproven counts the rows that should have been compared, and could not be.
func (c RowCounts) Unproven() int64 { return c.Ahead + c.Failed }

// Omissions describes the rows that were not compared.
func (c RowCounts) Omissions() (said []message.Message) {
	for _, omitted := range []struct {
		rows int64
		say  func(int64) message.Message
	}{
		{c.Ahead, message.RowsAheadOfArchive},
		{c.Failed, message.RowsWithFailure},
		{c.Elsewhere, message.RowsOfOtherEvents},
		{c.Purged, message.RowsPurged},
		{c.Marked, message.RowsMarked},
		{c.Stateless, message.RowsStateless},
	} {
		if omitted.rows > 0 {
			said = append(said, omitted.say(omitted.rows))
		}
	}
	return said
}

// Compared says what a check has compared.
type Compared struct {
	Rows    RowCounts
	Effects int64
	// IsIdle says that the handler has taken events, and has given neither a state nor an effect that is sent.
	IsIdle bool `json:",omitempty"`
}

// Message names the rows and effects that were compared.
func (c Compared) Message() message.Message {
	if c.IsIdle {
		return message.NothingToJudge()
	}
	return message.Compared(c.Rows.Compared(), c.Effects)
}

// Agreed is the part of a check's day that its comparison has found right, and that its simulation therefore leaves out.
type Agreed struct {
	// Counters and Orders are what the simulation would have counted for that part.
	Counters Counters
	Orders   int64
	// UpTo is the last position that was compared.
	UpTo int64
	// Rows are those of the whole day.
	Rows RowCounts
}
