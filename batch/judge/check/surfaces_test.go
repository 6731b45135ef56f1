package check_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/status/report"
)

type mailbox struct{ report.Letter }

func (m *mailbox) Send(_ context.Context, l report.Letter) error {
	m.Letter = l
	return nil
}

func TestP16_Verdict_InLetters(t *testing.T) {
	s := newShop(t)
	s.past(-30, 13)
	s.sell(14, 1, 3)
	s.night(14)
	s.Exec(`update verificacao set agenda = '<b>nightly'`)
	var box mailbox
	courier := report.Courier{Pool: s.Pool, Store: s.Store(), To: map[string]report.Target{"box": &box}}
	for _, id := range []string{"n14", ""} {
		s.must(courier.Deliver(t.Context(), id, time.Now().Add(time.Hour), "box"))
		for _, body := range []string{box.Brief, box.Text, box.HTML} {
			for _, want := range []string{"3 effects are missing, 3 orders have no state", "R$ 15.00", "00:00:03"} {
				if !strings.Contains(body, want) {
					t.Errorf("no %q in %s", want, body)
				}
			}
		}
		if !strings.HasSuffix(box.Subject, "Needs a person") {
			t.Error(box.Subject)
		}
		if n := strings.Count(box.HTML, "<g "); n != 30 || strings.Contains(box.HTML, "<b>nightly") {
			t.Errorf("%d nights in the chart of %s", n, box.HTML)
		}
		var data struct {
			Replay, Night struct{ Verdicts []record.Verdict }
		}
		s.must(json.Unmarshal(box.JSON, &data))
		verdicts := slices.Concat(data.Replay.Verdicts, data.Night.Verdicts)
		if len(verdicts) != 30 || verdicts[29].Left.Amount != "1500" {
			t.Errorf("verdicts: %+v", verdicts)
		}
	}
}

func TestReports_WithoutPreparedStatements(t *testing.T) {
	s := newShop(t)
	s.sell(14, 1, 1)
	s.night(14)
	settings := s.Pool.Config()
	settings.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeExec
	pool, err := pgxpool.NewWithConfig(t.Context(), settings)
	s.must(err)
	defer pool.Close()
	s.Pool = pool
	if n := s.reports(); n != 1 {
		t.Errorf("%d reports", n)
	}
}

func TestP16_Verdict_InMetrics(t *testing.T) {
	s := newShop(t)
	s.sell(14, 1, 3)
	s.checkpoint(2)
	s.night(14)
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(&status.Collector{Pool: s.Pool})
	expect := func(want map[string]int64) {
		t.Helper()
		families, err := registry.Gather()
		s.must(err)
		for _, family := range families {
			for _, m := range family.GetMetric() {
				name := strings.TrimPrefix(family.GetName(), "reprise_")
				for _, label := range m.GetLabel() {
					name += " " + label.GetValue()
				}
				if float64(want[name]) == m.GetGauge().GetValue() {
					delete(want, name)
				}
			}
		}
		if len(want) > 0 {
			t.Errorf("absent, or with another value: %v", want)
		}
	}
	expect(map[string]int64{
		"needs_person check": 4, "checks_open nightly": 1, "check_findings nightly missing": 2,
		"check_findings nightly wrong-state": 0, "check_amount  nightly": 10, "check_lag_events nightly": 1,
		"check_affected_timestamp_seconds first nightly": at(1).Unix(),
		"check_affected_timestamp_seconds last nightly":  at(2).Unix(),
	})
	s.must(s.Store().Acknowledge(t.Context(), "n14", "test orders", nil))
	expect(map[string]int64{"needs_person check": 0, "checks_open nightly": 0, "check_amount  nightly": 0})
}

// A daemon judges the cancelled checks, and the status does not list them all.
func TestP16_Verdict_ManyOpen(t *testing.T) {
	s := newShop(t)
	for on := range 7 {
		_, err := s.Store().Cancel(t.Context(), s.fire(fmt.Sprint("n", on), day(on)))
		s.must(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	daemon, ended := s.Runner(), make(chan error, 1)
	go func() { ended <- daemon.Daemon(ctx, nil) }()
	s.Until(`select count(*) = 7 from verificacao where estado = 'aberta'`)
	stop()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		s.must(err)
	}
	if got := s.needs(); len(got) != 6 || got[0].Subject != "n6" || !got[5].What.Equal(message.MoreFindings(2)) {
		t.Errorf("findings: %+v", got)
	}
}
