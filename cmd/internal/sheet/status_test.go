package sheet

import (
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/batch/text"
)

// TestStatus_ReasonOnce: a replay's reason for waiting is among the tasks for a person, and is not repeated below.
func TestStatus_ReasonOnce(t *testing.T) {
	t.Parallel()
	r := record.Replay{ID: "fix-14", State: record.Running, Waiting: message.NoHostMeans(nil)}
	waits := status.Finding{Kind: status.Waits, Subject: r.ID, What: message.About(message.Text(r.ID), r.Waiting)}
	for _, needs := range [][]status.Finding{nil, {waits}} {
		var out strings.Builder
		Sheet{Printer: text.NewPrinter(message.English, time.UTC), Writer: &out}.
			PrintStatus(status.Status{Needs: needs, Active: []status.Activity{{Replay: r}}})
		if strings.Count(out.String(), "no running host") != 1 {
			t.Errorf("\n%s", &out)
		}
	}
}

func TestCommand_NamesItsReasonAsListsDo(t *testing.T) {
	t.Parallel()
	out := Sheet{Printer: text.NewPrinter(message.English, time.UTC)}
	for stored, want := range map[string]string{
		"reprise effects --reason excluido --all": "reprise effects --reason 'left out' --all",
		"reprise effects --reason no-such-seller": "reprise effects --reason no-such-seller",
	} {
		if got := out.command(stored); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
