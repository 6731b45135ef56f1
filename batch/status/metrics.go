package status

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// metric is derived from a status.
type metric struct {
	desc   *prometheus.Desc
	values func(s Status, set func(v float64, labels ...string))
}

func newMetric(name, help string, labels []string, values func(Status, func(float64, ...string))) metric {
	return metric{prometheus.NewDesc("reprise_"+name, help, labels, nil), values}
}

// ofRunning returns a metric with one value for each running replay.
func ofRunning(name, help string, value func(a Activity) float64) metric {
	return newMetric(name, help, []string{"replay"}, func(s Status, set func(float64, ...string)) {
		for _, a := range s.Active[:min(len(s.Active), mostPaces)] {
			if a.Replay.State == record.Running {
				set(value(a), a.Replay.ID)
			}
		}
	})
}

// ofLive returns a metric with one value for each live consumer.
func ofLive(name, help string, value func(c Consumer) float64) metric {
	return newMetric(name, help, []string{"handler"}, func(s Status, set func(float64, ...string)) {
		for _, c := range s.Live {
			set(value(c), c.Handler)
		}
	})
}

var metrics = slices.Concat([]metric{
	newMetric("needs_person", "What needs a person, by kind: effects, slots, replays, processes.", []string{"kind"},
		func(s Status, set func(float64, ...string)) {
			found := map[Kind]float64{}
			for _, f := range s.Needs {
				found[f.Kind] += float64(max(f.Count, 1))
			}
			for _, k := range Kinds {
				set(found[k], string(k))
			}
		}),
	newMetric("effects_uncertain_oldest_seconds", "Age of the oldest effect that waits for a person.", nil,
		func(s Status, set func(float64, ...string)) {
			age := 0.0
			for _, f := range s.Needs {
				if f.Kind == Uncertain && f.Since != nil {
					age = s.At.Sub(*f.Since).Seconds()
				}
			}
			set(age)
		}),
	newMetric("replays_waiting", "Replays that wait, by the code of what they wait for.", []string{"reason"},
		func(s Status, set func(float64, ...string)) {
			waiting := map[string]float64{}
			for _, a := range s.Active {
				if !a.Replay.Waiting.IsZero() {
					waiting[string(a.Replay.Waiting.Code())]++
				}
			}
			for reason, n := range waiting {
				set(n, reason)
			}
		}),
	newMetric("replays_ended", "Replays that ended in the last 24 hours.", []string{"mode", "state"},
		func(s Status, set func(float64, ...string)) {
			for _, c := range s.Ended {
				set(float64(c.Replays), string(c.Mode), string(c.State))
			}
		}),
	newMetric("replays_ended_seconds", "Total duration of the replays that ended in the last 24 hours.", []string{"mode", "state"},
		func(s Status, set func(float64, ...string)) {
			for _, c := range s.Ended {
				set(c.Seconds, string(c.Mode), string(c.State))
			}
		}),
	newMetric("processes", "Running processes, by role.", []string{"role"},
		func(s Status, set func(float64, ...string)) {
			up := map[string]float64{roleRun: 0}
			for _, h := range s.Hosts {
				up[h.Role]++
			}
			for role, n := range up {
				set(n, role)
			}
		}),
	newMetric("archive_age_seconds", "Age of the archive's newest event.", nil,
		func(s Status, set func(float64, ...string)) {
			if s.NewestEvent != nil {
				set(s.At.Sub(*s.NewestEvent).Seconds())
			}
		}),
	ofLive("live_backlog_events", "Events that wait for a live consumer; large numbers are a lower bound.",
		func(c Consumer) float64 { return float64(c.Backlog) }),
	ofLive("live_lag_seconds", "How long a live consumer has been behind.",
		func(c Consumer) float64 { return c.Lag.Seconds() }),
	ofRunning("replay_done_ratio", "How much of its stage a running replay has done, 0 to 1.",
		func(a Activity) float64 {
			return float64(a.Completion.Part) / float64(max(a.Completion.Whole, 1))
		}),
	ofRunning("replay_events_per_second", "How fast a running replay goes.",
		func(a Activity) float64 { return a.Speed.PerSecond }),
	ofRunning("replay_left_seconds", "Time left in a replay's stage; 0 while nothing moves.",
		func(a Activity) float64 {
			return a.Speed.Left.Seconds()
		}),
}, checkMetrics, sourceMetrics)

var outcomesDesc = prometheus.NewDesc("reprise_effects_ended",
	"Effects of the applies that ended in the last 24 hours, by kind and outcome.", []string{"kind", "outcome"}, nil)

// outcomesSQL sums up the counters of applies. $1: since.
const outcomesSQL = `
	select k.key as kind, sum((k.value->>'Applied')::bigint)::float8 as applied,
		sum((k.value->>'Registered')::bigint)::float8 as registered,
		sum((k.value->>'Refused')::bigint)::float8 as refused,
		sum((k.value->>'Uncertain')::bigint)::float8 as uncertain,
		sum((k.value->>'Suppressed')::bigint)::float8 as suppressed
	from reprocessamento,
		jsonb_each(case jsonb_typeof(resumo->'Effects') when 'object' then resumo->'Effects' else '{}' end) k
	where modo = 'aplicar' and terminado_em >= $1 group by 1`

// Collector exports the status of the last 24 hours as metrics, read at each scrape.
type Collector struct {
	Pool *pgxpool.Pool
	Next func(time.Time) []record.NextFiring // the configured schedules

	Limits  Limits
	Sources []string // the configured ones
}

// Describe implements [prometheus.Collector].
func (c *Collector) Describe(ch chan<- *prometheus.Desc) {
	for _, m := range metrics {
		ch <- m.desc
	}
	ch <- outcomesDesc
}

// Collect implements [prometheus.Collector].
func (c *Collector) Collect(ch chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	s, err := Read(ctx, c.Pool, Query{Next: c.Next, Limits: c.Limits, Sources: c.Sources})
	if err != nil {
		ch <- prometheus.NewInvalidMetric(metrics[0].desc, err)
		return
	}
	for _, m := range metrics {
		m.values(s, func(v float64, labels ...string) {
			ch <- prometheus.MustNewConstMetric(m.desc, prometheus.GaugeValue, v, labels...)
		})
	}
	if err := c.outcomes(ctx, s.Since, ch); err != nil {
		ch <- prometheus.NewInvalidMetric(outcomesDesc, err)
	}
}

func (c *Collector) outcomes(ctx context.Context, since time.Time, ch chan<- prometheus.Metric) error {
	type outcomes struct {
		Kind                                                string
		Applied, Registered, Refused, Uncertain, Suppressed float64
	}
	kinds, err := db.Collect(ctx, c.Pool, pgx.RowToStructByName[outcomes], outcomesSQL, since)
	if err != nil {
		return fmt.Errorf("outcomes of effects: %w", err)
	}
	for _, k := range kinds {
		for outcome, n := range map[string]float64{
			"applied": k.Applied, "registered": k.Registered, "refused": k.Refused, "uncertain": k.Uncertain,
			"suppressed": k.Suppressed,
		} {
			ch <- prometheus.MustNewConstMetric(outcomesDesc, prometheus.GaugeValue, n, k.Kind, outcome)
		}
	}
	return nil
}
