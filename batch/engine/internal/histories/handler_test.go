package histories_test

import (
	"context"
	"encoding/json"
	"fmt"

	"reprise.dev/reprise/batch/replay"
)

const (
	handlerName = "shop"
	eventType   = "order.paid"
	programs    = 4
)

// want is an effect that an event asks for.
type want struct {
	kind, part string
	amount     int
}

// wants is the team's program, and so the truth. value is the event's amount, or in a fold the key's sum so far.
func (c config) wants(version, value int) []want {
	parts, mails, odd := []string{""}, c.mails, version%2 == 1
	if c.parts {
		parts = []string{"x", "y"}
	}
	switch {
	case c.program == 1:
		value += 1000
	case c.program == 2 && odd:
		return nil
	case c.program == 3 && odd:
		value, parts = value+2000, parts[:1]
	case c.program == 3:
		mails = false
	}
	var all []want
	for _, part := range parts {
		all = append(all, want{pay, part, value})
	}
	if mails {
		all = append(all, want{mail, "", value})
	}
	return all
}

// amount is a payload, a state and a content.
type amount struct {
	N int `json:"n"`
}

func contentOf(n int) json.RawMessage { return fmt.Appendf(nil, `{"n":%d}`, n) }

// shop is the handler of a configuration.
type shop struct{ config }

func (shop) Name() string               { return handlerName }
func (shop) Types() []string            { return []string{eventType} }
func (shop) Meaning() map[string]string { return nil }
func (s shop) Ordered() bool            { return s.ordered }

func (s shop) Kinds() []string {
	if s.mails {
		return []string{pay, mail}
	}
	return []string{pay}
}

func (s shop) State() *replay.Table {
	if s.stateless && !s.fold {
		return nil
	}
	t := &replay.Table{Name: "account", Key: "id", Version: "version", Columns: []replay.Column{{Name: "n"}}}
	if s.lines {
		t.Children = []replay.Child{{
			Name: "digits", Table: "digit", Parent: "account", Key: []string{"place"},
			Columns: []replay.Column{{Name: "place"}, {Name: "value"}},
		}}
	}
	if s.marks {
		t.Deleted = "marked_as"
	}
	if s.hasTwoKeyColumns() {
		t.Key, t.KeyColumns = "", []string{"tenant", "number"}
	}
	if s.fold {
		t.Fold, t.Versions = true, replay.Sparse // so a late event changes what later ones have said
	}
	return t
}

func (c config) hasTwoKeyColumns() bool { return c.tenants && !c.lines }

// state gives an amount a child row for each of its binary digits that is 1.
func (s shop) state(n int) any {
	if !s.lines {
		return int64(n)
	}
	digits := []map[string]int{}
	for place := 0; n>>place > 0; place++ {
		if n>>place&1 == 1 {
			digits = append(digits, map[string]int{"place": place, "value": n})
		}
	}
	return map[string]any{"n": n, "digits": digits}
}

func (s shop) Project(_ context.Context, events []replay.Event) ([]replay.Result, error) {
	return replay.Each(events, func(e replay.Event) replay.Result {
		var paid, before amount
		err := json.Unmarshal(e.Payload, &paid)
		if err == nil && e.Before != nil {
			err = json.Unmarshal(e.Before, &before)
		}
		if err != nil {
			return replay.Result{Err: err}
		}
		var r replay.Result
		if s.State() != nil {
			r.State = s.state(before.N + paid.N)
		}
		for _, w := range s.wants(int(e.Version), before.N+paid.N) {
			r.Effects = append(r.Effects, replay.Wanted{Kind: w.kind, Part: w.part, Content: contentOf(w.amount)})
		}
		return r
	})
}
