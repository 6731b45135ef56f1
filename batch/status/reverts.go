package status

import (
	"context"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
)

// revertSilent is how long a revert may give no sign before it counts as interrupted. One that waits gives signs too.
const revertSilent = time.Minute

const revertingSQL = query.SelectReplaysSQL + ` where revertendo order by revertido_em limit $1`

// reverts finds the reverts that have not ended. No runner takes one up, so an interrupted one needs a person.
func (r *reader) reverts(ctx context.Context) error {
	list, err := query.SelectReplays(ctx, r.from, revertingSQL, mostEnded)
	for _, one := range list {
		f := Finding{
			Kind: Replay, Subject: one.ID, Since: one.RevertedAt, What: message.RevertUnfinished(one.ID, one.Reverted),
			Command: "reprise replay show " + one.ID,
		}
		switch {
		case r.At.Sub(*one.UpdatedAt) > revertSilent:
			f.Command = "reprise replay revert " + one.ID + " --confirm " + one.ID
			r.need(f)
		case one.Waiting.IsZero():
			r.note(f)
		default:
			f.Details = []message.Message{one.Waiting}
			r.note(f)
		}
	}
	return err
}
