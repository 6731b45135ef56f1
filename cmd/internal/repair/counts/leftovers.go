package counts

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/cmd/internal/repair"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// Prospect says what a resend of a refused or uncertain step would do.
type Prospect string

// The prospects.
const (
	Leaves          Prospect = "leaves"
	LeavesAfterRedo Prospect = "leaves-after-redo"
	IsWithdrawn     Prospect = "is-withdrawn"
)

// Leftover is a group of refused or uncertain effects that a person can settle with one answer: those of one step,
// with the same answer of the provider.
type Leftover struct {
	Kind    string
	Outcome rowstore.Outcome
	// Reason is the ledger's word, and Cause has the provider's.
	Reason string
	Cause  string `json:",omitempty"`
	// HasSeveralCauses says that this group collects the refusals of all further causes, once there are mostCauses
	// groups.
	HasSeveralCauses bool `json:",omitempty"`
	Resend           Prospect
	Count            int64
	Sums             []*Sum `json:",omitempty"`
	// Rows has the first few.
	Rows []LeftoverRow
	// QuarantineEnd is the time after which no call of the group can still act.
	QuarantineEnd time.Time `json:",omitzero"`
	// RepeatsUntil is the time until which the provider may give a resend its stored answer, and do nothing.
	RepeatsUntil time.Time `json:",omitzero"`

	// Step is nil if the file no longer has it.
	Step    *file.Step       `json:"-"`
	IsUndo  bool             `json:"-"`
	Effects []LeftoverEffect `json:"-"`
	// IsOfSomeRows says that only a part of the list was counted, so that other rows may have failed alike.
	IsOfSomeRows bool `json:"-"`
}

// LeftoverRow names a row, or a group by its value.
type LeftoverRow struct {
	ID        string
	Recipient string `json:",omitempty"`
}

// LeftoverEffect is an effect with the version that it had when it was counted. A decision about it is refused if the
// effect has changed since.
type LeftoverEffect struct {
	Key, Row string
	Version  time.Time
}

const (
	rowsOfLeftover = 3
	// mostCauses bounds the groups of one step and reason, because some providers word each refusal differently.
	mostCauses = 6
)

// SharesReasonWith reports whether the filters for a step and a reason would select both groups.
func (l *Leftover) SharesReasonWith(other *Leftover) bool {
	return l.Kind == other.Kind && l.Outcome == other.Outcome && l.Reason == other.Reason
}

func (c *counter) addLeftover(e *rowstore.Event, kind string, states []rowstore.StepState, resend Prospect) {
	found := e.Entries[kind]
	wanted := &Leftover{
		Kind: kind, Outcome: found.Outcome, Reason: found.Reason, Cause: repair.CauseOf(found.Answer), Resend: resend,
		IsUndo: found.IsUndo, IsOfSomeRows: c.Only != nil,
	}
	if found.Outcome == rowstore.Refused {
		wanted.Reason = gjson.GetBytes(found.Answer, "motivo").Str
	}
	group := c.groupFor(wanted)
	group.Count++
	group.Effects = append(group.Effects, LeftoverEffect{e.KeyOf(kind), e.Label(), found.Version})
	if found.QuarantineEnd.After(group.QuarantineEnd) {
		group.QuarantineEnd = found.QuarantineEnd
	}
	if len(group.Rows) < rowsOfLeftover {
		group.Rows = append(group.Rows, LeftoverRow{e.Label(), recipientOf(e)})
	}
	if at := slices.IndexFunc(states, func(state rowstore.StepState) bool { return state.Step.Kind == kind }); at >= 0 {
		addContent(group.Sums, states[at])
	}
}

// noteStoredAnswers sets RepeatsUntil in each leftover. It looks only at the last effects of each, because the provider
// usually remembers their idempotency keys longest.
func (c *counter) noteStoredAnswers(ctx context.Context, events rowstore.Reader) (err error) {
	const askedEffects = 500
	for _, group := range c.tally.Leftovers {
		var keys []string
		for _, effect := range group.Effects[max(0, len(group.Effects)-askedEffects):] {
			keys = append(keys, effect.Key)
		}
		group.RepeatsUntil, err = query.RepeatsUntil(ctx, events.Tx, keys)
		if err != nil {
			return err
		}
	}
	return nil
}

// groupFor returns the leftover to which an effect belongs, and adds it if it is new. Refusals are told apart by their
// causes. Uncertain effects are not, because each is in doubt whatever its answer says.
func (c *counter) groupFor(wanted *Leftover) *Leftover {
	var causes int
	for _, group := range c.tally.Leftovers {
		if !group.SharesReasonWith(wanted) || group.Resend != wanted.Resend {
			continue
		}
		if group.Cause == wanted.Cause || group.HasSeveralCauses || group.Outcome == rowstore.Uncertain {
			return group
		}
		causes++
	}
	wanted.HasSeveralCauses = causes >= mostCauses
	if count := c.byKind[wanted.Kind]; count != nil {
		wanted.Step = count.Step
		wanted.Sums = c.sumsOf(count.Step)
	}
	c.tally.Leftovers = append(c.tally.Leftovers, wanted)
	return wanted
}

// recipientOf returns a value by which a person knows whom a row is about: a mail address, or else a column with a
// usual name. A group is named by its value anyway.
func recipientOf(e *rowstore.Event) (recipient string) {
	if e.Per != "" {
		return ""
	}
	values := gjson.ParseBytes(e.WithNewValues().Values)
	values.ForEach(func(column, value gjson.Result) bool {
		isAddress := strings.Contains(value.Str, "@") && !strings.ContainsAny(value.Str, " \n")
		if isAddress && !strings.Contains(strings.ToLower(column.Str), "from") {
			recipient = value.Str
		}
		return recipient == ""
	})
	for _, column := range []string{"recipient", "to", "email", "phone", "customer"} {
		if recipient == "" {
			recipient = values.Get(column).String()
		}
	}
	if recipient == e.Label() {
		return ""
	}
	return recipient
}

// IsOfChangedRows reports whether the group's rows had changed before a retry. The first attempt may have changed one of
// them and support another, so no answer fits them all.
func (l *Leftover) IsOfChangedRows() bool {
	return l.Outcome == rowstore.Uncertain && l.Reason == rowstore.ChangedReading
}
