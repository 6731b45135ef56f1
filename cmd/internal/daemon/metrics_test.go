package daemon

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

// slowMetrics say when they are asked for, and wait to be told to answer.
type slowMetrics struct{ asked, answer chan bool }

func (slowMetrics) Describe(chan<- *prometheus.Desc) {}

func (m slowMetrics) Collect(chan<- prometheus.Metric) {
	m.asked <- true
	<-m.answer
}

// TestMetrics_FewAtATime: who may ask for metrics cannot take the database's connections from the work by asking often.
func TestMetrics_FewAtATime(t *testing.T) {
	t.Parallel()
	m := slowMetrics{make(chan bool), make(chan bool)}
	registry := prometheus.NewRegistry()
	registry.MustRegister(m)
	handler, codes := metricsOf(registry), make(chan int)
	ask := func() {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/metrics", http.NoBody))
		codes <- w.Code
	}
	for range 2 {
		go ask()
		<-m.asked
	}
	go ask()
	select {
	case <-m.asked:
		t.Fatal("a third one is answered beside two")
	case code := <-codes:
		if code != http.StatusServiceUnavailable {
			t.Errorf("a third one beside two: %d", code)
		}
	}
	for range 2 {
		m.answer <- true
		if code := <-codes; code != http.StatusOK {
			t.Errorf("answered %d", code)
		}
	}
}
