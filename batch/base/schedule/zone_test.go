package schedule_test

import (
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/base/schedule"
)

// TestZone_SameOnEveryHost: a zone name that depends on the host, such as "Local", is refused.
func TestZone_SameOnEveryHost(t *testing.T) {
	for _, name := range []string{"Local", "localtime", "posixrules", "Mars", "BRT", "../etc"} {
		if zone, err := schedule.Zone(name); err == nil {
			t.Errorf("%q is %s", name, zone)
		}
	}
	for _, name := range []string{"", "UTC", "America/Sao_Paulo", "Brazil/East"} {
		if _, err := schedule.Zone(name); err != nil {
			t.Error(err)
		}
	}
}

// TestRules_OfOlderData: a host whose zone data is from before Brazil gave up summer time has other days.
func TestRules_OfOlderData(t *testing.T) {
	now, err := schedule.Zone("America/Sao_Paulo")
	if err != nil {
		t.Fatal(err)
	}
	old := time.FixedZone("America/Sao_Paulo", -2*60*60)
	if a, b := schedule.Rules(now), schedule.Rules(old); a == b || !strings.HasPrefix(b, "America/Sao_Paulo (tzdata ") {
		t.Errorf("%s and %s", a, b)
	}
}

// TestParse_NoZoneInTheSpec: a crontab may have it there; the schedule would fire by another one.
func TestParse_NoZoneInTheSpec(t *testing.T) {
	for _, spec := range []string{"TZ=Asia/Tokyo 0 3 * * *", "CRON_TZ=UTC 0 3 * * *", "CRON_TZ=UTC @daily"} {
		if _, err := schedule.Parse(spec); err == nil || !strings.Contains(err.Error(), "set zone") {
			t.Errorf("%s: %v", spec, err)
		}
	}
}
