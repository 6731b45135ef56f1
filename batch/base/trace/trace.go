// Package trace exports the durations of replays, slices and provider calls to an OpenTelemetry collector. It is off
// unless the configuration or the standard variables (OTEL_EXPORTER_OTLP_ENDPOINT) name a collector. Spans wait in a
// bounded queue: if the collector is down or hangs, spans are dropped and counted, and work is never delayed.
//
// A span names replays, partitions, effects and providers. It holds no content, no answer and no secret.
package trace

import (
	"context"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"

	"reprise.dev/reprise/batch/base/secret"
	"reprise.dev/reprise/schema/bilingual"
)

// Config configures the collector.
type Config struct {
	// URL of a collector for OTLP over HTTP; "": from the standard variables, or none
	Endpoint string                `toml:"endpoint"`
	Headers  map[string]secret.Ref `toml:"headers"`
}

// Problems lists invalid settings, with their key.
func (c Config) Problems() (list []error) {
	if u, err := url.Parse(c.Endpoint); c.Endpoint != "" && (err != nil || u.Hostname() == "" || u.User != nil ||
		u.Scheme != "http" && u.Scheme != "https") {
		list = append(list, bilingual.Errorf(
			"telemetry.endpoint: write it like http://127.0.0.1:4318; a password belongs into headers",
			"telemetry.endpoint: escreva como http://127.0.0.1:4318; uma senha vai em headers",
		))
	}
	if c.Endpoint == "" && len(c.Headers) > 0 {
		list = append(list, bilingual.Errorf(
			"telemetry.headers need telemetry.endpoint",
			"telemetry.headers precisa de telemetry.endpoint",
		))
	}
	return list
}

// Doubts lists the standard variables that ask for what the exporter does not do.
func (c Config) Doubts() []error {
	name := "OTEL_EXPORTER_OTLP_TRACES_PROTOCOL"
	if os.Getenv(name) == "" {
		name = "OTEL_EXPORTER_OTLP_PROTOCOL"
	}
	if !c.wanted() || os.Getenv(name) != "grpc" {
		return nil
	}
	return []error{bilingual.Errorf(
		"%s=grpc is ignored: traces go over HTTP, so name the collector's port for that (usually 4318)",
		"%s=grpc é ignorado: os traces vão por HTTP, então indique a porta do coletor para isso (em geral 4318)", name)}
}

// wanted reports whether a collector is configured.
func (c Config) wanted() bool {
	if strings.EqualFold(os.Getenv("OTEL_SDK_DISABLED"), "true") || os.Getenv("OTEL_TRACES_EXPORTER") == "none" {
		return false
	}
	return c.Endpoint != "" || os.Getenv("OTEL_EXPORTER_OTLP_ENDPOINT") != "" ||
		os.Getenv("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT") != ""
}

var (
	on              atomic.Bool
	ended, exported atomic.Int64
)

// Counts returns metrics of ended and of exported spans.
func Counts() (all []prometheus.Collector) {
	for name, n := range map[string]*atomic.Int64{"ended": &ended, "exported": &exported} {
		all = append(all, prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "reprise_spans_" + name + "_total",
			Help: "Spans of traces that were " + name + "; those that are not exported wait for the collector or are lost.",
		}, func() float64 { return float64(n.Load()) }))
	}
	return all
}

const (
	exportTimeout = 5 * time.Second
	lastWords     = 2 * time.Second // maximum delay of the program's end for the last spans
)

// Open starts the export, if a collector is configured; stop sends the last spans.
func (c Config) Open(version string, log *slog.Logger) (stop func(), err error) {
	if !c.wanted() {
		return func() {}, nil
	}
	options := []otlptracehttp.Option{otlptracehttp.WithTimeout(exportTimeout)}
	if c.Endpoint != "" {
		headers := make(map[string]string, len(c.Headers))
		for name, ref := range c.Headers {
			if headers[name], err = ref.Read(); err != nil {
				return nil, fmt.Errorf("telemetry.headers.%s: %w", name, err)
			}
		}
		const path = "/v1/traces"
		base := strings.TrimSuffix(strings.TrimSuffix(c.Endpoint, "/"), path)
		options = append(options, otlptracehttp.WithEndpointURL(base+path), otlptracehttp.WithHeaders(headers))
	}
	ctx := context.Background()
	exporter, err := otlptracehttp.New(ctx, options...)
	if err != nil {
		return nil, fmt.Errorf("telemetry: %w", err)
	}
	about, err := resource.New(ctx, resource.WithHost(), resource.WithAttributes(
		attribute.String("service.name", "reprise"), attribute.String("service.version", version)), resource.WithFromEnv())
	if err != nil {
		log.Warn("telemetry: OTEL_RESOURCE_ATTRIBUTES", "error", err)
	}
	var said atomic.Int64 // time of the last logged failure
	otel.SetErrorHandler(otel.ErrorHandlerFunc(func(err error) {
		if now, last := time.Now().Unix(), said.Load(); now-last >= 60 && said.CompareAndSwap(last, now) {
			log.Warn("traces are not sent; work goes on", "error", err)
		}
	}))
	provider := sdk.NewTracerProvider(sdk.WithResource(about), sdk.WithIDGenerator(ids{}),
		sdk.WithSpanProcessor(counted{sdk.NewBatchSpanProcessor(counting{exporter})}))
	otel.SetTracerProvider(provider)
	on.Store(true)
	return func() {
		on.Store(false)
		ctx, cancel := context.WithTimeout(ctx, lastWords)
		defer cancel()
		_ = provider.Shutdown(ctx) // unsent spans are counted
		if lost := ended.Load() - exported.Load(); lost > 0 {
			log.Warn("some spans of traces were lost", "spans", lost)
		}
	}, nil
}

// counted counts ended spans.
type counted struct{ sdk.SpanProcessor }

func (p counted) OnEnd(s sdk.ReadOnlySpan) {
	if s.SpanContext().IsSampled() {
		ended.Add(1)
	}
	p.SpanProcessor.OnEnd(s)
}

// counting counts exported spans.
type counting struct{ sdk.SpanExporter }

func (e counting) ExportSpans(ctx context.Context, spans []sdk.ReadOnlySpan) error {
	err := e.SpanExporter.ExportSpans(ctx, spans)
	if err == nil {
		exported.Add(int64(len(spans)))
	}
	return err
}
