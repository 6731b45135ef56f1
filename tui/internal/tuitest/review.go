package tuitest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// ErrStale is the error of a decision on an outdated row.
var ErrStale = errors.New("the row changed since it was shown")

// ErrQuarantine is the error of an early decision.
var ErrQuarantine = errors.New("a call could still be in flight")

func (s *Store) makeUncertain(n int) {
	reasons := []string{"sem-resposta", "sem-resposta", "resposta-503", "abandonada", "sem-resposta", "sem-recibo"}
	for i := range n {
		kind := "notificar-vendedor"
		if i%7 == 3 {
			kind = "publicar-extrato"
		}
		event := fmt.Sprintf("ev-%d", 1042+i)
		at := s.now().Add(-26*time.Hour + time.Duration(i)*93*time.Second%(26*time.Hour))
		if n > 1000 {
			at = s.now().Add(-48*time.Hour + time.Duration(i)*time.Second)
		}
		e := ledger.UncertainEffect{
			Key: ledger.Key(s.text(event), kind), EventID: s.text(event), Kind: kind,
			Execution: s.text("aplicar-2026-10-14-v2"),
			Reason:    s.text(reasons[i%len(reasons)]), OnFailure: ledger.Keep, Attempts: 1 + i%3,
			Since: at, Version: at,
		}
		if kind == "publicar-extrato" {
			next := s.now().Add(17 * time.Minute)
			e.OnFailure, e.NextLookUp, e.LookUps = ledger.LookUp, &next, 2
		}
		if i%9 == 4 {
			e.Execution = s.text(ledger.Live)
		}
		s.uncertain = append(s.uncertain, e)
	}
	sort.SliceStable(s.uncertain, func(i, j int) bool {
		a, b := s.uncertain[i], s.uncertain[j]
		if !a.Version.Equal(b.Version) {
			return a.Version.Before(b.Version)
		}
		return a.Key < b.Key
	})
}

func (s *Store) full(e ledger.UncertainEffect) ledger.UncertainEffect {
	e.Order = s.text("P-" + strings.TrimPrefix(e.EventID, "ev-"))
	e.Amount = strconv.Itoa(4_375 + len(e.Key)*13)
	if left := e.Since.Add(6*time.Minute + 40*time.Second).Sub(s.now()); left > 0 {
		e.QuarantineLeft = left
	}
	if raw, ok := s.contents[e.Key]; ok {
		e.Content = raw
	} else {
		e.Content = json.RawMessage(s.text(fmt.Sprintf(`{"pedidoId":"P-%s","valorCentavos":%d,"vendedor":{"id":"V-207","canal":"push"},"assunto":"Comissão atualizada"}`, strings.TrimPrefix(e.EventID, "ev-"), 4_375+len(e.Key)*13)))
	}
	return e
}

func (s *Store) SetContent(key string, raw json.RawMessage) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.contents[key] = raw
}

func (s *Store) Uncertain(ctx context.Context, q ledger.UncertainQuery) ([]ledger.UncertainEffect, error) {
	if err := s.call(ctx); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	limit := q.Limit
	if limit == 0 {
		limit = 100
	}
	if q.Sort != ledger.ByAge {
		return s.inOrder(q, limit), nil
	}
	after := func(e ledger.UncertainEffect) bool {
		if q.After == nil {
			return true
		}
		if !e.Version.Equal(q.After.Version) {
			return e.Version.After(q.After.Version)
		}
		return e.Key > q.After.Key
	}
	start := sort.Search(len(s.uncertain), func(i int) bool { return after(s.uncertain[i]) })
	var out []ledger.UncertainEffect
	if q.Backwards {
		end := len(s.uncertain)
		if q.After != nil {
			end = sort.Search(len(s.uncertain), func(i int) bool {
				e := s.uncertain[i]
				return e.Key == q.After.Key && e.Version.Equal(q.After.Version) || after(e)
			})
		}
		for i := end - 1; i >= 0 && len(out) < limit; i-- {
			if matches(q, s.uncertain[i]) {
				out = append(out, s.full(s.uncertain[i]))
			}
		}
	} else {
		for i := start; i < len(s.uncertain) && len(out) < limit; i++ {
			if matches(q, s.uncertain[i]) {
				out = append(out, s.full(s.uncertain[i]))
			}
		}
	}
	s.returned(len(out))
	return out, nil
}

// inOrder returns a page of the queue by order or by amount.
func (s *Store) inOrder(q ledger.UncertainQuery, limit int) []ledger.UncertainEffect {
	compare := func(a, b ledger.UncertainEffect) int {
		c := cmp.Or(cmp.Compare(a.Order, b.Order), cmp.Compare(a.Key, b.Key))
		if q.Sort == ledger.ByAmount {
			c = cmp.Or(cmp.Compare(len(b.Amount), len(a.Amount)), cmp.Compare(b.Amount, a.Amount),
				cmp.Compare(b.Key, a.Key))
		}
		if q.Backwards {
			return -c
		}
		return c
	}
	var out []ledger.UncertainEffect
	for _, e := range s.uncertain {
		e = s.full(e)
		if matches(q, e) && (q.After == nil || compare(e,
			ledger.UncertainEffect{Key: q.After.Key, Order: q.After.Order, Amount: q.After.Amount}) > 0) {
			out = append(out, e)
		}
	}
	slices.SortFunc(out, compare)
	out = out[:min(limit, len(out))]
	s.returned(len(out))
	return out
}

func matches(q ledger.UncertainQuery, e ledger.UncertainEffect) bool {
	for _, term := range q.Search {
		isFound := slices.ContainsFunc(term.Texts, func(text string) bool { return strings.Contains(e.Key+"\n"+e.Reason, text) })
		if isFound == term.IsNegated {
			return false
		}
	}
	return (q.Kind == "" || e.Kind == q.Kind) && (q.Reason == "" || e.Reason == q.Reason) &&
		(q.Execution == "" || e.Execution == q.Execution) &&
		(strings.Contains(e.Key, strings.TrimPrefix(q.Text, "!")) || slices.Contains(q.Reasons, e.Reason)) !=
			strings.HasPrefix(q.Text, "!")
}

func (s *Store) UncertainCounts(ctx context.Context, q ledger.UncertainQuery) ([]ledger.UncertainCount, error) {
	if err := s.call(ctx); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []ledger.UncertainCount
	at := map[[2]string]int{}
	for _, e := range s.uncertain {
		if !matches(q, e) {
			continue
		}
		k := [2]string{e.Kind, e.Reason}
		if i, ok := at[k]; ok {
			out[i].Effects++
			continue
		}
		at[k] = len(out)
		out = append(out, ledger.UncertainCount{Kind: e.Kind, Reason: e.Reason, Effects: 1, Oldest: e.Since})
	}
	return out, nil
}

func (s *Store) index(key string) int {
	for i := range s.uncertain {
		if s.uncertain[i].Key == key {
			return i
		}
	}
	return -1
}

func (s *Store) UncertainByKey(ctx context.Context, key string) (ledger.UncertainEffect, bool, error) {
	if err := s.call(ctx); err != nil {
		return ledger.UncertainEffect{}, false, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := s.index(key); i >= 0 {
		return s.full(s.uncertain[i]), true, nil
	}
	return ledger.UncertainEffect{}, false, nil
}

func (s *Store) Occurrences(ctx context.Context, key string) ([]ledger.Occurrence, error) {
	if err := s.call(ctx); err != nil {
		return nil, err
	}
	at := s.now().Add(-25 * time.Hour)
	return []ledger.Occurrence{
		{
			ID: 1, Key: key, Execution: s.text("aplicar-2026-10-14-v2"), Kind: s.text("nao-enviado"),
			Text: s.text("not sent: dial tcp 10.20.0.7:443: connect: connection refused"), At: at,
		},
		{
			ID: 2, Key: key, Execution: s.text("aplicar-2026-10-14-v2"), Kind: s.text("falha-ambigua"),
			Text: s.text("sem-resposta: context deadline exceeded"), At: at.Add(64 * time.Second),
		},
		{
			ID: 3, Key: key, Execution: s.text("aplicar-2026-10-14-v2"), Kind: s.text("consulta"),
			Text:   s.text("inacessivel: status 200 OK"),
			Answer: json.RawMessage(s.text(`{"status":"unknown","checkedAt":"2026-10-14T16:31:12Z"}`)),
			At:     at.Add(31 * time.Minute),
		},
	}, nil
}

// Thread returns the thread that [Store.Tell] has set.
func (s *Store) Thread(ctx context.Context, key string) (query.Thread, error) {
	if err := s.call(ctx); err != nil {
		return query.Thread{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.threads[key], nil
}

// Tell sets the corrections of an effect, and its correct content.
func (s *Store) Tell(key string, t query.Thread) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.threads == nil {
		s.threads = map[string]query.Thread{}
	}
	s.threads[key] = t
}

func (s *Store) Decisions(ctx context.Context, key string) ([]ledger.DecisionRecord, error) {
	if err := s.call(ctx); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]ledger.DecisionRecord(nil), s.decisions[key]...), nil
}

func (s *Store) AskProviders(ctx context.Context, keys []string) (asked int64, err error) {
	if err := s.call(ctx); err != nil {
		return 0, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, key := range keys {
		if i := s.index(key); i >= 0 && s.uncertain[i].OnFailure == ledger.LookUp {
			now := s.now()
			s.uncertain[i].NextLookUp = &now
			asked++
		}
	}
	return asked, nil
}

func (s *Store) Event(ctx context.Context, id string) (replay.Event, error) {
	if err := s.call(ctx); err != nil {
		return replay.Event{}, err
	}
	n := int64(1042)
	_, _ = fmt.Sscanf(id, "ev-%d", &n)
	ev := s.event(n)
	ev.ID = id
	return ev, nil
}

func (s *Store) event(n int64) replay.Event {
	return replay.Event{
		Position: 1_204_000 + n, ID: s.text(fmt.Sprintf("ev-%d", n)), Type: s.text("pedido.pago"),
		OrderID: s.text(fmt.Sprintf("P-%d", n)), Version: 1 + n%3,
		OccurredAt: Noon.Add(-25*time.Hour + time.Duration(n)*time.Second),
		Payload: json.RawMessage(s.text(fmt.Sprintf(`{"pedidoId":"P-%d","valorCentavos":%d,"percentual":5,"vendedor":{"id":"V-207","regiao":"sul"},"itens":[{"sku":"CAD-11","quantidade":2},{"sku":"MES-04","quantidade":1}],"pagamento":{"forma":"pix","confirmadoEm":"2026-10-14T12:%02d:07-03:00"}}`,
			n, 87_500+n*13%90_000, n%60))),
	}
}

// About returns the effects' orders. Every fourth effect has ten times its value now.
func (s *Store) About(ctx context.Context, keys []string) ([]query.About, error) {
	if err := s.call(ctx); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	out := make([]query.About, len(keys))
	for i, key := range keys {
		event, _, _ := ledger.SplitKey(key)
		out[i] = query.About{Key: key, Order: s.text("P-" + strings.TrimPrefix(event, "ev-")), Measure: commissions.Measure}
		if j := s.index(key); j >= 0 && j%4 == 0 {
			content := strings.Replace(string(s.full(s.uncertain[j]).Content), `,"vendedor"`, `0,"vendedor"`, 1)
			out[i].Now = &query.Outdated{Replay: "simular-2026-10-14", At: s.now(), Content: json.RawMessage(content)}
		}
	}
	return out, nil
}
