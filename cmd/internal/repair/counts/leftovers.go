package counts

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/query"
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

// Leftover is a group of refused, uncertain or put-off effects that a person can settle with one answer: those of one
// step, with the same answer of the provider.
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

	// Tenants has those of its effects, the one with the most first. HeldCount counts the untried rows that wait
	// behind them, in a sequence or because the tenant fails.
	Tenants   []string `json:",omitempty"`
	HeldCount int64    `json:",omitempty"`

	Held []LeftoverEffect `json:"-"`
	// HasAllWaitingOfTenants says that a filter for its tenants selects just its waiting effects.
	HasAllWaitingOfTenants bool `json:"-"`
	// Blanked is the cause without any number, which might be personal data.
	Blanked string `json:"-"`
	// Step is nil if the file no longer has it.
	Step    *file.Step       `json:"-"`
	IsUndo  bool             `json:"-"`
	Effects []LeftoverEffect `json:"-"`
	// IsOfSomeRows says that only a part of the list was counted, so that other rows may have failed alike.
	IsOfSomeRows bool `json:"-"`

	parts    []*Leftover
	byTenant map[string]int64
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

// CountOf returns how many of the group's effects are those of some tenants.
func (l *Leftover) CountOf(tenants []string) (effects int64) {
	for _, tenant := range tenants {
		effects += l.byTenant[tenant]
	}
	return effects
}

// SharesReasonWith reports whether the filters for a step and a reason would select both groups.
func (l *Leftover) SharesReasonWith(other *Leftover) bool {
	return l.Kind == other.Kind && l.Outcome == other.Outcome && l.Reason == other.Reason
}

// addLeftover adds an effect to the group of its blanked cause, and to that group's part for its exact cause.
func (c *counter) addLeftover(e *rowstore.Event, kind string, states []rowstore.StepState, resend Prospect) {
	found := e.Entries[kind]
	reason, cause := found.Failure()
	group := c.groupFor(&Leftover{
		Kind: kind, Outcome: found.Outcome, Reason: reason, Cause: cause.Blanked, Blanked: cause.Blanked,
		Resend: resend, IsUndo: found.IsUndo, IsOfSomeRows: c.Only != nil,
	})
	for _, one := range append(c.partFor(group, cause.Exact), group) {
		one.Count++
		one.Effects = append(one.Effects, LeftoverEffect{e.KeyOf(kind), e.Label(), found.Version})
		if found.QuarantineEnd.After(one.QuarantineEnd) {
			one.QuarantineEnd = found.QuarantineEnd
		}
		if len(one.Rows) < rowsOfLeftover {
			one.Rows = append(one.Rows, LeftoverRow{e.Label(), recipientOf(e)})
		}
		at := slices.IndexFunc(states, func(state rowstore.StepState) bool { return state.Step.Kind == kind })
		if at >= 0 {
			addContent(one.Sums, states[at])
		}
		if found.Tenant != "" {
			one.byTenant[found.Tenant]++
		}
	}
}

// partFor returns the part of a group for an exact cause, or none once the group has too many.
func (c *counter) partFor(group *Leftover, cause string) []*Leftover {
	if at := slices.IndexFunc(group.parts, func(part *Leftover) bool { return part.Cause == cause }); at >= 0 {
		return []*Leftover{group.parts[at]}
	}
	if len(group.parts) > mostCauses {
		return nil
	}
	part := c.opened(&Leftover{
		Kind: group.Kind, Outcome: group.Outcome, Reason: group.Reason, Cause: cause, Blanked: group.Blanked,
		Resend: group.Resend, IsUndo: group.IsUndo, IsOfSomeRows: group.IsOfSomeRows,
	})
	group.parts = append(group.parts, part)
	return []*Leftover{part}
}

func (c *counter) opened(group *Leftover) *Leftover {
	group.byTenant = map[string]int64{}
	if count := c.byKind[group.Kind]; count != nil {
		group.Step = count.Step
		group.Sums = c.sumsOf(count.Step)
	}
	return group
}

// byExactCauses returns the parts of a group in its place, unless those are too many, or each has a single row. The
// words beside an uncertain answer count only if the team's own program has chosen them.
func (l *Leftover) byExactCauses() []*Leftover {
	isOfProvider := l.Outcome == rowstore.Uncertain && l.Reason != provider.ReasonPending
	isScattered := len(l.parts) > mostCauses || int64(len(l.parts)) == l.Count
	if l.HasSeveralCauses || (len(l.parts) > 1 && (isOfProvider || isScattered)) {
		return []*Leftover{l}
	}
	return l.parts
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

// groupFor returns the leftover to which an effect belongs, and adds it if it is new. Effects are told apart by their
// causes, except for uncertain ones, which are in doubt whatever the provider's words are.
func (c *counter) groupFor(wanted *Leftover) *Leftover {
	var causes int
	for _, group := range c.tally.Leftovers {
		if !group.SharesReasonWith(wanted) || group.Resend != wanted.Resend {
			continue
		}
		isInDoubtAnyway := group.Outcome == rowstore.Uncertain && group.Reason != provider.ReasonPending
		if group.Cause == wanted.Cause || group.HasSeveralCauses || isInDoubtAnyway {
			return group
		}
		causes++
	}
	wanted.HasSeveralCauses = causes >= mostCauses
	c.tally.Leftovers = append(c.tally.Leftovers, c.opened(wanted))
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
