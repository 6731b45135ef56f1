package config

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/store"
)

// TestSchedules_PickAHandler: a schedule that could not queue a replay is found before its first slot.
func TestSchedules_PickAHandler(t *testing.T) {
	const file = `
[handlers.invoices]
events = ["order.placed"]
program = "{}"
[handlers.mails]
events = ["order.placed", "order.paid"]
program = "{}"
[[schedule]]
name = "nightly"
spec = "@daily"
task = "queue"
`
	for key, want := range map[string]string{
		``:                         "",
		`mode = "apply"`:           "schedule 1 (nightly): handler: name one of the handlers: invoices, mails",
		`handler = "mails"`:        "",
		`handler = "mail"`:         `schedule 1 (nightly): handler: no handler "mail"; there are: invoices, mails`,
		`types = ["order.paid"]`:   "",
		`types = ["order.placed"]`: "",
		`types = ["order.sent"]`:   "schedule 1 (nightly): handler: no handler takes event types order.sent",
	} {
		c, err := Parse(file + key)
		if err != nil {
			t.Fatal(err)
		}
		if err := c.CheckSchedules(); err == nil && want != "" || err != nil && err.Error() != want {
			t.Errorf("%s: got %v\nwant %s", key, err, want)
		}
		if got := c.request(c.Schedules[0], time.Now()).Handler; got != c.Schedules[0].Handler {
			t.Errorf("%s: queued for %q", key, got)
		}
	}
}

// TestHandlers_SameEvents: several handlers can process the same events if each has its own kinds of effect. An effect
// of another handler makes its event a poison event, because it would have that handler's key.
func TestHandlers_SameEvents(t *testing.T) {
	const file = `
[effects.fix-mail]
[effects.invoice]
[effects.mail]
correction = "fix-mail"
[handlers.invoices]
events = ["order.placed"]
program = '{effects: [{kind: "mail", content: 1}]}'
%
[handlers.mails]
events = ["order.placed", "order.paid"]
program = '{effects: [{kind: "mail", content: 1}]}'
`
	for listed, kinds := range map[string][2]string{
		"":                      {"invoice mail", "invoice mail"},
		`effects = ["invoice"]`: {"invoice", "mail"},
		`effects = []`:          {"", "invoice mail"},
	} {
		c, err := Parse(strings.Replace(file, "%", listed, 1))
		if err == nil {
			err = c.Validate()
		}
		if err != nil {
			t.Fatal(err)
		}
		all := c.Handlers()
		if got := [2]string{strings.Join(all["invoices"].Kinds(), " "), strings.Join(all["mails"].Kinds(), " ")}; got != kinds {
			t.Errorf("%s: kinds %q, want %q", listed, got, kinds)
		}
		err = store.CheckEffects(all, c.Rules())
		if shared := listed == ""; errors.Is(err, record.ErrUsage) != shared {
			t.Errorf("%s: %v", listed, err)
		} else if shared {
			continue
		}
		event := replay.Event{ID: "e", Type: "order.placed", Payload: json.RawMessage(`{}`)}
		for name, h := range all {
			own := slices.Contains(h.Kinds(), "mail")
			results, err := h.Project(t.Context(), []replay.Event{event})
			if err != nil || (results[0].Err == nil) != own || (len(results[0].Effects) == 1) != own {
				t.Errorf("%s: %s: %v %+v", listed, name, err, results)
			}
		}
	}
}
