package review

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	tea "charm.land/bubbletea/v2"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/ledger"
)

// evidence is everything known about an effect.
type evidence struct {
	Effect      ledger.UncertainEffect
	Found       bool // it still waits for a decision
	Until       time.Time
	Event       replay.Event
	NoEvent     bool // the archive does not have the event
	Occurrences []ledger.Occurrence
	Decisions   []ledger.DecisionRecord
	Thread      query.Thread
}

// ask reads the evidence of the selected row, unless it is being read.
func (m *Model) ask() tea.Cmd { return m.evidence.Select(m.table.Selected()) }

func (m *Model) evidenceOf(key string) func(context.Context) (evidence, error) {
	source, now := m.source, m.env.Now
	archived := new(atomic.Pointer[replay.Event])
	return func(ctx context.Context) (evidence, error) { return collect(ctx, source, key, now, archived) }
}

// collect reads the data that may have changed; the archived event is read only once.
func collect(ctx context.Context, source Source, key string, now func() time.Time,
	archived *atomic.Pointer[replay.Event],
) (evidence, error) {
	var v evidence
	var err error
	if v.Effect, v.Found, err = source.UncertainByKey(ctx, key); err != nil {
		return v, err
	}
	v.Effect.Key = key
	if v.Effect.QuarantineLeft > 0 {
		v.Until = now().Add(v.Effect.QuarantineLeft).Round(time.Second)
		v.Effect.QuarantineLeft = 0
	}
	if v.Occurrences, err = source.Occurrences(ctx, key); err != nil {
		return v, err
	}
	if v.Decisions, err = source.Decisions(ctx, key); err != nil {
		return v, err
	}
	if v.Thread, err = source.Thread(ctx, key); err != nil {
		return v, err
	}
	if event := archived.Load(); event != nil {
		v.Event = *event
		return v, nil
	}
	id := v.Effect.EventID
	if id == "" {
		id, _, _ = ledger.SplitKey(key)
	}
	v.Event, err = source.Event(ctx, id)
	if errors.Is(err, record.ErrNotFound) {
		v.NoEvent, err = true, nil
	} else if err == nil {
		event := v.Event
		archived.Store(&event)
	}
	return v, err
}

// ofLookUp reports whether an occurrence is a look-up or a request for one.
func ofLookUp(o ledger.Occurrence) bool {
	return o.Kind == ledger.LogLookUp || o.Kind == ledger.LogLookUpRequested
}

// lookUps returns the provider's answers, newest first: the newest counts.
func (v evidence) lookUps() []ledger.Occurrence {
	var out []ledger.Occurrence
	for _, o := range slices.Backward(v.Occurrences) {
		if ofLookUp(o) {
			out = append(out, o)
		}
	}
	return out
}

// happened returns all other occurrences.
func (v evidence) happened() []ledger.Occurrence {
	return slices.DeleteFunc(slices.Clone(v.Occurrences), ofLookUp)
}

// document returns the evidence as JSON, for the pager.
func (v evidence) document() []byte {
	var b bytes.Buffer
	part := func(name string, raw json.RawMessage) {
		if len(raw) == 0 {
			raw = json.RawMessage("null")
		}
		if b.Len() > 0 {
			b.WriteByte(',')
		}
		fmt.Fprintf(&b, "%q:", name)
		b.Write(raw)
	}
	part("chave", quote(v.Effect.Key))
	part("conteudo", v.Effect.Content)
	part("evento", v.Event.Payload)
	for _, o := range v.Occurrences {
		part(o.Kind+" "+o.At.UTC().Format(time.RFC3339), o.Answer)
	}
	return append(append([]byte("{"), b.Bytes()...), '}')
}

func quote(s string) json.RawMessage {
	raw, err := json.Marshal(s)
	if err != nil {
		return nil
	}
	return raw
}
