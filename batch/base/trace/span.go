package trace

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"math/rand/v2"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
)

var tracer = otel.Tracer("reprise.dev/reprise")

// On reports whether spans are exported.
func On() bool { return on.Load() }

// Span is a running piece of work. The zero value does nothing.
type Span struct{ span trace.Span }

// Start starts a span within that of the context. facts are alternating names and values.
func Start(ctx context.Context, name string, facts ...string) (context.Context, Span) {
	if !On() {
		return ctx, Span{}
	}
	ctx, span := tracer.Start(ctx, name, trace.WithAttributes(attributes(facts)...))
	return ctx, Span{span}
}

// End ends the span. failure is the reason as a word without any content; "" is success.
func (s Span) End(failure string, facts ...string) {
	if s.span == nil {
		return
	}
	s.span.SetAttributes(attributes(facts)...)
	if failure != "" {
		s.span.SetStatus(codes.Error, failure)
	}
	s.span.End()
}

func attributes(facts []string) []attribute.KeyValue {
	all := make([]attribute.KeyValue, 0, len(facts)/2)
	for i := 0; i+1 < len(facts); i += 2 {
		all = append(all, attribute.String("reprise."+facts[i], facts[i+1]))
	}
	return all
}

// Replay identifies a replay. All hosts derive the same ids for its spans, without communication.
type Replay struct {
	ID      string
	Created time.Time
}

// id returns the span context of the replay, or of the slot before it.
func (r Replay) id(of string) trace.SpanContext {
	sum := sha256.Sum256([]byte(r.ID + "\x00" + r.Created.UTC().Format(time.RFC3339Nano)))
	span := sha256.Sum256([]byte(r.ID + "\x00" + of))
	return trace.NewSpanContext(trace.SpanContextConfig{
		TraceID: trace.TraceID(sum[:16]), SpanID: trace.SpanID(span[:8]), TraceFlags: trace.FlagsSampled, Remote: true,
	})
}

const (
	theReplay = "replay"
	theSlot   = "slot"
)

// Within returns a context whose spans belong to the replay.
func (r Replay) Within(ctx context.Context) context.Context {
	if !On() {
		return ctx
	}
	return trace.ContextWithRemoteSpanContext(ctx, r.id(theReplay))
}

// Planned emits the span of the replay from its request until now, and that of its slot; schedule "" is none.
func (r Replay) Planned(ctx context.Context, schedule string, slot time.Time) {
	if !On() {
		return
	}
	ctx = trace.ContextWithSpanContext(ctx, trace.SpanContext{})
	if schedule != "" {
		of := r.id(theSlot)
		tell(ctx, of, "slot "+schedule, slot, r.Created, "schedule", schedule, "slot", slot.UTC().Format(time.RFC3339))
		ctx = trace.ContextWithRemoteSpanContext(ctx, of)
	}
	tell(ctx, r.id(theReplay), "replay "+r.ID, r.Created, time.Now(), "replay", r.ID)
}

// tell emits a finished span with a given id.
func tell(ctx context.Context, id trace.SpanContext, name string, from, to time.Time, facts ...string) {
	_, span := tracer.Start(context.WithValue(ctx, known{}, id), name, trace.WithTimestamp(from),
		trace.WithAttributes(attributes(facts)...))
	span.End(trace.WithTimestamp(to))
}

// known is the context key of the next span's id.
type known struct{}

// ids generates random ids, unless the context has one.
type ids struct{}

// NewIDs implements [go.opentelemetry.io/otel/sdk/trace.IDGenerator].
func (ids) NewIDs(ctx context.Context) (t trace.TraceID, s trace.SpanID) {
	if id, ok := ctx.Value(known{}).(trace.SpanContext); ok {
		return id.TraceID(), id.SpanID()
	}
	binary.NativeEndian.PutUint64(t[:8], rand.Uint64())
	binary.NativeEndian.PutUint64(t[8:], rand.Uint64()|1) // all zeros would be invalid
	return t, randomSpan()
}

// NewSpanID implements [go.opentelemetry.io/otel/sdk/trace.IDGenerator].
func (ids) NewSpanID(ctx context.Context, _ trace.TraceID) trace.SpanID {
	if id, ok := ctx.Value(known{}).(trace.SpanContext); ok {
		return id.SpanID()
	}
	return randomSpan()
}

func randomSpan() (s trace.SpanID) {
	binary.NativeEndian.PutUint64(s[:], rand.Uint64()|1)
	return s
}
