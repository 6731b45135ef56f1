package status_test

import (
	"fmt"
	"testing"
	"time"

	"reprise.dev/reprise/batch/config"
	"reprise.dev/reprise/batch/engine/batchtest"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
)

// TestP16_ArchiveAndSchedules: an archive without new events, a schedule that nothing fires, a replay that no pass
// can work.
func TestP16_ArchiveAndSchedules(t *testing.T) {
	t.Parallel()
	const (
		nightly = "[[schedule]]\nname = 'nightly'\nspec = '@every 24h'\ntask = 'queue'\n"
		event   = `insert into evento_arquivado values (%d, '%[1]d', 'x', 'P', %[1]d, '{}', now() - interval '%s')`
	)
	closed := message.Provider("p", message.ClosedHours("08:00-20:00", time.UTC))
	b := batchtest.New(t)
	b.Exec(runnerUp)
	for _, c := range []struct{ name, sql, config, needs string }{
		{"empty, for one repair", "", "", ""},
		{"empty", "", nightly, "archive"},
		{"old", fmt.Sprintf(event, 1, "49 hours"), nightly, "archive"},
		{"old, with a wrong date", fmt.Sprintf(event, 2, "-1 year"), nightly, "archive"},
		{"old, for one repair", "", "", ""},
		{"old, as the schedule expects", "", nightly + "days_ago = 3", ""},
		{"current", fmt.Sprintf(event, 3, "47 hours"), nightly, ""},
		{"too old for its limit", "", "[status]\narchive_age = '2h'", "archive"},
		{"the daemon lacks it", `update executor set iniciado_em = now() - interval '2 days'`, nightly, "slots"},
		{"about to fire", fmt.Sprintf(slot, "nightly", "24 hours 10 minutes", "concluido"), nightly, ""},
		{"the next pass will fire", `delete from executor;
			insert into passada (executor, inicios, dispara, terminada_em)
			values ('a', array[now() - interval '1 hour'], true, now())`, nightly, ""},
		{"the pass lacks the schedule", `update passada set inicios = array[now()]`, nightly, "slots"},
		{"a pass outside sending hours", open(record.Running, closed), "", ""},
		{"every pass outside them", `update reprocessamento set criado_em = now() - interval '30 hours';
			update passada set inicios[2] = now() - interval '1 day'`, "", "waits"},
		{"frequent passes will meet them", `update passada set intervalo = '10 minutes'`, "", ""},
	} {
		b.Exec(`update executor set visto_em = now();` + c.sql)
		settings, err := config.Parse(c.config)
		if err != nil {
			t.Fatal(err)
		}
		s, err := status.Read(t.Context(), b.Pool, settings.StatusQuery(time.Time{}))
		if err != nil || kinds(s.Needs) != c.needs {
			t.Errorf("%s: %+v, want %q, %v", c.name, s.Needs, c.needs, err)
		}
	}
}
