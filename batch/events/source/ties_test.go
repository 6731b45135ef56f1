package source_test

import (
	"strings"
	"testing"
)

func TestPull_WarnsOfTies(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ cursor, change, want string }{
		"one key at one time": {"created_at", "type = type", "the same created_at as an earlier one of their key, so far: 2."},
		"a serial cursor":     {"seq", "type = type", ""},
		"different keys":      {"created_at", "aggregateid = id", ""},
		"different times":     {"created_at", "created_at = created_at - (9 - seq) * interval '1 ms'", ""},
		"versions":            {"created_at", "payload = jsonb_build_object('versao', seq)", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t)
			s.Cursor = c.cursor
			s.exec(rows("placed paid shipped") + "update outbox set " + c.change)
			warning := s.pull("placed paid shipped").Warning
			if warning.IsZero() != (c.want == "") || !strings.Contains(warning.String(), c.want) {
				t.Errorf("got the warning %q, want %q", warning, c.want)
			}
			if again := s.pull("placed paid shipped").Warning; !again.IsZero() {
				t.Errorf("the overlap gives the warning %q", again)
			}
		})
	}
}
