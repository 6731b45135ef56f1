package status

import (
	"context"
	"fmt"
	"slices"
	"time"

	"reprise.dev/reprise/batch/base/shellword"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/status/remedy"
	"reprise.dev/reprise/batch/store/recovery"
)

func (r *reader) continuity(ctx context.Context) error {
	var known bool
	var seen time.Time
	if err := r.from.QueryRow(ctx, recovery.ContinuitySQL).Scan(&known, &seen); err != nil {
		return fmt.Errorf("continuity of the ledger: %w", err)
	}
	if !known {
		f := Finding{Kind: Interrupted, What: message.Interrupted(), Since: &seen, Command: "reprise recover"}
		f.Decisions = remedy.OfRestore()
		r.Needs = slices.Insert(r.Needs, 0, f) // Nothing else helps until it is resolved.
	}
	return nil
}

// stops finds the emergency stops. Only a person ends one.
func (r *reader) stops(ctx context.Context) error {
	stops, err := query.ReadStops(ctx, r.from)
	for _, s := range stops {
		r.need(OfStop(s))
	}
	return err
}

// OfStop describes an emergency stop.
func OfStop(s query.Stop) Finding {
	f := Finding{
		Kind: Stopped, What: message.EmergencyStop(s.Kind), Since: &s.Since, Subject: s.Kind,
		Details: []message.Message{message.StoppedBy(s.By, s.Note)}, Command: "reprise lift --note WHY",
	}
	if s.Kind != "" {
		f.Command = "reprise lift --kind " + shellword.Quote(s.Kind) + " --note WHY"
	}
	return f
}
