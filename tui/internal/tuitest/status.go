package tuitest

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui/internal/screen"
)

func (s *Store) Status(ctx context.Context) (status.Status, error) {
	if err := s.call(ctx); err != nil {
		return status.Status{}, err
	}
	now := s.now()
	out := status.Status{At: now, Since: now.Add(-24 * time.Hour), Next: s.NextFirings()}
	for _, h := range s.hosts() {
		if now.Sub(h.SeenAt) <= screen.HostSilent {
			out.Hosts = append(out.Hosts, h)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range s.firings {
		if f.Task == s.text("reprocessar-ontem") && len(out.Fired) == 0 {
			out.Fired = []status.Outcome{{Name: f.Task, At: f.Slot, State: message.Word(f.State)}}
		}
	}
	s.active(&out)
	s.found(&out)
	return out, nil
}

func (s *Store) active(out *status.Status) {
	for _, r := range s.replays {
		switch r.State {
		case record.Queued, record.Running, record.Paused:
		case record.Done, record.Partial, record.Failed, record.Cancelled:
			if r.FinishedAt != nil && r.FinishedAt.After(out.Since) {
				out.Ended = append(out.Ended, status.Count{Mode: r.Mode, State: r.State, Replays: 1})
				out.Newest = append(out.Newest, status.Outcome{
					Name: r.ID, At: *r.FinishedAt, State: message.Word(r.State),
				})
			}
			continue
		}
		p, _ := s.progress(r.ID)
		out.Active = append(out.Active, status.Activity{
			Replay: r, Completion: record.CompletionOf(r, &p), Speed: p.Speed, Does: record.ActivityOf(r, p.Signs()),
		})
	}
	slices.SortStableFunc(out.Active, func(a, b status.Activity) int {
		return cmp.Compare(order[a.Replay.State], order[b.Replay.State])
	})
}

// order is the order in which replays are worked.
var order = map[record.State]int{record.Running: 0, record.Queued: 1, record.Paused: 2}

// found adds the findings of this world.
func (s *Store) found(out *status.Status) {
	need := func(f status.Finding) { out.Needs = append(out.Needs, f) }
	for _, a := range out.Active {
		if r := a.Replay; r.State == record.Paused {
			need(status.Finding{
				Kind: status.Paused, Subject: r.ID, Since: r.UpdatedAt, What: s.said(message.Paused(r.ID)),
				Command: "reprise replay resume " + r.ID,
			})
		}
	}
	reasons := map[string]int64{}
	var decide, asked int64
	for _, e := range s.uncertain {
		if e.NextLookUp != nil {
			asked++
			continue
		}
		decide++
		reasons[e.Reason]++
	}
	if decide > 0 {
		f := status.Finding{
			Kind: status.Uncertain, Count: decide, Since: at(s.uncertain[0].Since), What: message.Uncertain(decide),
			Command: "reprise review list",
		}
		for reason, n := range reasons {
			f.Details = append(f.Details, message.Counted(n, message.Word(reason)))
		}
		slices.SortFunc(f.Details, func(a, b message.Message) int { return cmp.Compare(a.String(), b.String()) })
		need(f)
	}
	if asked > 0 {
		out.Notes = append(out.Notes, status.Finding{
			Kind: status.Uncertain, Count: asked, Since: at(s.uncertain[0].Since), What: message.Asked(asked),
			Command: "reprise review list",
		})
	}
	for _, r := range s.replays {
		if r.State != record.Partial || r.Summary == nil || !r.FinishedAt.After(out.Since) {
			continue
		}
		need(status.Finding{
			Kind: status.Refused, Count: 3, Since: r.FinishedAt, What: message.Refused(3),
			Command: "reprise effects --outcome refused",
		})
		why, poison := message.PoisonOf(r.Summary.Missing[0], r.Summary.Events)
		need(status.Finding{
			Kind: status.Replay, Subject: r.ID, Since: r.FinishedAt, Command: "reprise replay show " + r.ID,
			What: message.EndedBut(r.ID, why), Poison: poison,
		})
	}
}

// Effects returns the uncertain effects of the review queue, a few refused ones, and those of a replay.
func (s *Store) Effects(ctx context.Context, q query.Effects) ([]query.Effect, error) {
	if err := s.call(ctx); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []query.Effect
	add := func(e query.Effect) {
		_, kind, _ := ledger.SplitKey(e.Key)
		after := q.After == nil || e.At.Before(q.After.At) || e.At.Equal(q.After.At) && e.Key < q.After.Key
		if q.After != nil && slices.Contains(query.OfReplay, q.Outcome) { // in archive order
			after = e.Key > q.After.Key
		}
		if after && len(out) < q.Limit && (q.Kind == "" || q.Kind == kind) && (q.Reason == "" || q.Reason == string(e.Reason)) &&
			(q.Execution == "" || q.Execution == e.Execution) && strings.Contains(e.Key+" "+e.Order, q.Text) {
			out = append(out, e)
		}
	}
	switch q.Outcome {
	case "refused":
		for i := 3; i > 0; i-- {
			event := s.event(int64(1_100 + i))
			add(query.Effect{
				Key: ledger.Key(event.ID, "notificar-vendedor"), Order: event.OrderID, Execution: s.text("aplicar-2026-10-14-v1"),
				Reason: message.Word(s.text("resposta-422")), At: s.now().Add(-20*time.Hour + time.Duration(i)*time.Minute),
				Content: json.RawMessage(s.text(`{"pedidoId":"P-1101","valorCentavos":4375}`)),
			})
		}
	case "uncertain":
		for _, e := range slices.Backward(s.uncertain) {
			add(query.Effect{
				Key: e.Key, Order: s.text("P-" + strings.TrimPrefix(e.EventID, "ev-")), Execution: e.Execution,
				Reason: message.Word(e.Reason), At: e.Version, Content: s.full(e).Content,
			})
		}
	case "applied", "registered", "suppressed":
		kind, at := "notificar-vendedor", s.now().Add(-21*time.Hour)
		if q.Outcome == "suppressed" {
			kind, at = "publicar-extrato", time.Time{}
		}
		for i := range 400 {
			event := s.event(int64(2_000 + i))
			add(query.Effect{
				Key: ledger.Key(event.ID, kind), Order: event.OrderID, Execution: q.Execution, At: at,
				Content: json.RawMessage(s.text(`{"valorCentavos":4375}`)),
			})
		}
	}
	s.returned(len(out))
	return out, nil
}
