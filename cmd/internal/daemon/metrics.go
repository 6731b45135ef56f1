package daemon

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"

	"reprise.dev/reprise/batch/base/trace"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/cmd/internal/app"
	"reprise.dev/reprise/cmd/internal/exit"
)

// databaseMetrics returns the metrics that any process can read from the database.
func databaseMetrics(a *app.App) *prometheus.Registry {
	registry := prometheus.NewRegistry()
	q := a.Config.StatusQuery(time.Time{})
	registry.MustRegister(query.NewCollector(a.Opened.Reader),
		&status.Collector{Pool: a.Pool, Next: q.Next, Limits: q.Limits, Sources: q.Sources})
	return registry
}

// PrintMetrics prints the metrics once: under cron no process is up to serve them. If the status has failed, they say
// so, because a collector would keep serving the last good ones.
func PrintMetrics(a *app.App, w io.Writer, failure error) error {
	if failure == nil {
		families, err := databaseMetrics(a).Gather()
		if err == nil {
			return printFamilies(w, families)
		}
		failure = err
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(query.NewCollector(nil))
	families, err := registry.Gather()
	return cmp.Or(err, printFamilies(w, families), failure)
}

func printFamilies(w io.Writer, families []*dto.MetricFamily) error {
	for _, family := range families {
		if _, err := expfmt.MetricFamilyToText(w, family); err != nil {
			return err
		}
	}
	return nil
}

// serveMetrics serves the metrics at the configured address, if any.
func serveMetrics(a *app.App) (stop func(), err error) {
	address := a.Config.Metrics.Listen
	if address == "" {
		return func() {}, nil
	}
	registry := databaseMetrics(a)
	registry.MustRegister(provider.CallSeconds)
	registry.MustRegister(trace.Counts()...)
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, exit.AsUsage(fmt.Errorf("metrics.listen: %w", err))
	}
	mux := http.NewServeMux()
	mux.Handle("/metrics", metricsOf(registry))
	server := &http.Server{Handler: mux, ReadHeaderTimeout: 5 * time.Second}
	go func() {
		if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			a.Log.Error("metrics", "error", err)
		}
	}()
	a.Log.Info("metrics", "address", "http://"+listener.Addr().String()+"/metrics")
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		defer cancel()
		_ = server.Shutdown(ctx)
	}, nil
}

// metricsOf answers few at a time: each answer asks the database, on connections that the work needs.
func metricsOf(registry prometheus.Gatherer) http.Handler {
	return promhttp.HandlerFor(registry, promhttp.HandlerOpts{
		ErrorHandling: promhttp.ContinueOnError, MaxRequestsInFlight: 2,
	})
}
