package provider

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"reprise.dev/reprise/batch/base/trace"
	"reprise.dev/reprise/ledger"
)

// CallSeconds records the duration of this process's calls.
var CallSeconds = prometheus.NewHistogramVec(prometheus.HistogramOpts{
	Name:    "reprise_provider_call_seconds",
	Help:    "Durations of this process's calls at providers, by what came of them: done, refused, not sent or uncertain.",
	Buckets: []float64{0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60},
}, []string{"provider", "outcome"})

// observe starts a span for a call. The returned function ends it and records the duration.
func (p *Provider) observe(ctx context.Context, kind string, a ledger.Attempt) (context.Context, func(error)) {
	began := time.Now()
	ctx, span := trace.Start(ctx, "call "+kind,
		"effect", a.Key, "provider", p.Name, "attempt", strconv.Itoa(a.Number))
	return ctx, func(err error) {
		outcome, reason := outcomeOf(err)
		CallSeconds.WithLabelValues(p.Name, outcome).Observe(time.Since(began).Seconds())
		span.End(reason, "outcome", outcome)
	}
}

// outcomeOf returns the result of a call, and the reason of a failure, both without the provider's answer.
func outcomeOf(err error) (outcome, reason string) {
	var refused *ledger.RefusedError
	var uncertain *ledger.AmbiguousError
	switch {
	case err == nil:
		return "done", ""
	case errors.As(err, &uncertain):
		return "uncertain", uncertain.Reason
	case errors.As(err, &refused):
		return "refused", refused.Reason
	}
	return "not sent", "not sent"
}
