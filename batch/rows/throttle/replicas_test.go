package throttle

import (
	"strings"
	"testing"
	"time"
)

func TestReplicas_Compare(t *testing.T) {
	t.Parallel()
	streaming := func(name string, replayed int64, reported time.Duration) sender {
		return sender{Name: name, State: new("streaming"), Replayed: &replayed, Reported: reported}
	}
	// The primary had written 100 bytes ten seconds ago, and has written 200 now.
	for name, c := range map[string]struct {
		senders []sender
		want    string
	}{
		"a little behind":              {[]sender{streaming("a", 150, time.Second)}, ""},
		"it reports a long lag":        {[]sender{streaming("a", 150, time.Minute)}, "replica a is 1m behind"},
		"caught up since its report":   {[]sender{streaming("a", 200, time.Minute)}, ""},
		"silent since it was in time":  {[]sender{streaming("a", 50, 0)}, "replica a is 10s behind"},
		"the second is behind":         {[]sender{streaming("a", 200, 0), streaming("b", 50, 0)}, "replica b is 10s"},
		"none":                         {nil, "no replica is connected"},
		"only a receiver of the log":   {[]sender{{State: new("streaming")}}, "no replica is connected"},
		"hidden from this role":        {[]sender{{Name: "a"}}, "role runner cannot read"},
		"it has not received the rest": {[]sender{{Name: "a", State: new("catchup")}}, "is catching up"},
	} {
		now := mark{Written: 200, At: time.Now(), Role: "runner"}
		r := replicas{marks: []mark{{Written: 100, At: now.At.Add(-10 * time.Second)}}}
		got := r.compare(now, c.senders, 5*time.Second).String()
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
