package query

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"reprise.dev/reprise/batch/base/clock"
	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/logrange"
)

// NewCollector returns the runner's metrics. Each scrape reads them from the database, so every host reports the same.
// Without a reader it reports that the database could not be asked.
func NewCollector(s *Reader) prometheus.Collector {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc("reprise_"+name, help, labels, nil)
	}
	return &collector{
		reader:   s,
		replays:  desc("replays", "Replays that are not finished, by state.", "state"),
		reserved: desc("effects_reserved", "Effects that are reserved (counted up to 100,000)."),
		oldest:   desc("effects_reserved_oldest_seconds", "Age of the oldest reservation."),
		abandoned: desc("effects_abandoned", "Effects that stay reserved without a process working on them, by kind.",
			"kind"),
		waiting: desc("effects_abandoned_oldest_seconds", "Age of the oldest abandoned effect, by kind.",
			"kind"),
		uncertain: desc("effects_uncertain", "Effects that wait for review (counted up to 100,000)."),
		position:  desc("live_position", "Checkpoint of a live consumer.", "consumer"),
		archive:   desc("archive_position", "Last position of the archive."),
		clock: desc("clock_difference_seconds",
			"How far this host's clock is ahead of the database's (negative: behind)."),
		failed: desc("scrape_failed", "1 if the database could not be asked."),
		stamp:  desc("scrape_timestamp_seconds", "When these metrics were read; it stands still in a file that nobody renews."),
	}
}

type collector struct {
	reader                                                                 *Reader
	replays, reserved, oldest, uncertain, position, archive, clock, failed *prometheus.Desc
	abandoned, waiting, stamp                                              *prometheus.Desc
}

// Describe implements [prometheus.Collector].
func (c *collector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		c.replays, c.reserved, c.oldest, c.uncertain, c.position, c.archive, c.clock,
		c.failed, c.abandoned, c.waiting, c.stamp,
	} {
		ch <- d
	}
}

const metricsSQL = `
	select (select count(*) from (select 1 from efeito_aplicado where estado = 'reservado' limit 100000) r) as reserved,
		(select coalesce(extract(epoch from clock_timestamp() - min(atualizado_em)), 0)::float8 from (
			select atualizado_em from efeito_aplicado where estado = 'reservado' order by atualizado_em,
				chave limit 1) o) as oldest,
		(select count(*) from (select 1 from efeito_aplicado where estado = 'incerto' limit 100000) u) as uncertain,
		coalesce((select max(posicao) from` + logrange.View + `), 0) as archive`

const (
	livePositionsSQL = `select execucao_id, ultima_posicao from reprocessamento_checkpoint where execucao_id = any($1)`
	unfinishedSQL    = `
	select estado, count(*) from reprocessamento where estado in ('enfileirado', 'executando', 'pausado') group by estado`
)

// measured holds the values of one scrape.
type measured struct {
	Reserved, Uncertain, Archive int64
	Oldest                       float64

	live    map[string]int64       // checkpoints of the live consumers
	replays map[record.State]int64 // unfinished ones
	left    []Abandoned
	now     time.Time     // by the database's clock
	ahead   time.Duration // how far this host's clock is ahead
}

func (s *Reader) measure(ctx context.Context) (m measured, err error) {
	if m, err = db.One[measured](ctx, s.pool, metricsSQL); err != nil {
		return m, err
	}
	consumers := make([]string, 0, len(s.handlers))
	for name := range s.handlers {
		consumers = append(consumers, record.LiveCheckpoint(name))
	}
	if m.live, err = db.Pairs[string, int64](ctx, s.pool, livePositionsSQL, consumers); err != nil {
		return m, err
	}
	if m.replays, err = db.Pairs[record.State, int64](ctx, s.pool, unfinishedSQL); err != nil {
		return m, err
	}
	if m.left, err = s.Abandoned(ctx); err != nil {
		return m, err
	}
	var clock clock.Clock
	m.ahead, err = clock.Read(ctx, s.pool)
	m.now = clock.Now()
	return m, err
}

// Collect implements [prometheus.Collector].
func (c *collector) Collect(ch chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	gauge(c.stamp, float64(time.Now().Unix()))
	if c.reader == nil {
		gauge(c.failed, 1)
		return
	}
	m, err := c.reader.measure(ctx)
	if err != nil {
		gauge(c.failed, 1)
		return
	}
	gauge(c.failed, 0)
	for _, state := range []record.State{record.Queued, record.Running, record.Paused} {
		gauge(c.replays, float64(m.replays[state]), string(state))
	}
	gauge(c.reserved, float64(m.Reserved))
	gauge(c.oldest, m.Oldest)
	gauge(c.uncertain, float64(m.Uncertain))
	for consumer, position := range m.live {
		gauge(c.position, float64(position), consumer)
	}
	gauge(c.archive, float64(m.Archive))
	gauge(c.clock, m.ahead.Seconds())
	for _, a := range m.left {
		gauge(c.abandoned, float64(a.Effects), a.Kind)
		gauge(c.waiting, m.now.Sub(a.Since).Seconds(), a.Kind)
	}
}
