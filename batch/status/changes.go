package status

import (
	"cmp"
	"context"
	"slices"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
)

// changes finds the new code that contradicts the past or does not start, and the overrides that wait. It notes how far
// comparisons are, and which code is in doubt.
func (r *reader) changes(ctx context.Context) error {
	current, err := query.CurrentChanges(ctx, r.tx)
	for _, c := range current {
		switch {
		case c.NeedsPerson():
			r.need(OfChange(c))
		case c.State == change.Comparing:
			r.note(OfChange(c))
		case c.Doubted:
			f := OfChange(c)
			f.What, f.Details, f.Count = message.StaysInDoubt(c.Handler), []message.Message{c.Doubt()}, 0
			r.note(f)
		default:
			continue
		}
		r.Changes = append(r.Changes, c)
	}
	if err != nil {
		return err
	}
	awaiting, err := query.AwaitingOverrides(ctx, r.tx)
	for _, o := range awaiting {
		r.need(Finding{
			Kind: Override, What: message.OverrideAwaits(o.Name(), o.DecidedBy), Count: o.Keys, Since: &o.DecidedAt,
			Command: "reprise override show " + o.Name(),
		})
	}
	return err
}

// ofChange reports whether a replay is the simulation of a finding, which then speaks for it.
func (r *reader) ofChange(id string) bool {
	return slices.ContainsFunc(r.Changes, func(c change.Change) bool { return c.Simulation == id })
}

// OfChange describes a change of code.
func OfChange(c change.Change) Finding {
	return Finding{
		Kind: Change, Subject: c.Name(), What: c.Headline(), Details: c.Details(), Count: c.Differences.Count(),
		Since: cmp.Or(c.OpenedAt, &c.SeenAt), Command: "reprise change show " + ShellWord(c.Handler),
	}
}
