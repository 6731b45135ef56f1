package cmd

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/provider"
	"reprise.dev/reprise/batch/text"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/tui"
)

// parity maps every query and command of the dashboard to the equivalent command and flag. Both call the same function.
var parity = map[string]string{
	"Now":          "doctor",
	"Identity":     "doctor",
	"Status":       "status",
	"Effects":      "effects --outcome --kind --reason --replay --text",
	"Replays":      "replay list --text",
	"ReplayCount":  "replay list --limit",
	"FiringCount":  "schedule list --limit",
	"FailureCount": "replay show --failures",
	"Progress":     "replay show",
	"Failures":     "replay show --failures",
	"Events":       "replay events --outcome",
	"Handlers":     "replay queue --handler",
	"Preview":      "replay queue --dry-run",
	"Queue":        "replay queue",
	"Pause":        "replay pause",
	"Resume":       "replay resume --limit-effects",
	"Cancel":       "replay cancel",
	"Revert":       "replay revert",
	"PreviewOf":    "replay approve --dry-run",
	"ApproveAs":    "replay approve --id --limit-effects",
	"Diff":         "replay diff --sort",
	"DiffTotals":   "replay diff --totals",
	"ExportDiff":   "replay diff --export",

	"ExportDivergences": "replay diff --mismatched --export",
	"Divergences":       "replay diff --mismatched",
	"Compare":           "replay compare",
	"Explain":           "explain",
	"Event":             "review show",
	"About":             "review list",
	"Uncertain":         "review list --sort --kind --reason --replay --text",
	"UncertainCounts":   "review list --counts",
	"UncertainByKey":    "review show",
	"Occurrences":       "review show",
	"Decisions":         "review show",
	"Thread":            "review show",
	"DecisionLog":       "review log --limit",
	"Decide":            "review decide --note",
	"Undo":              "review undo --note",
	"AskProviders":      "review ask",
	"Firings":           "schedule list",
	"NextFirings":       "schedule list",
	"Hosts":             "schedule list",
	"RunNow":            "schedule run",

	"ApproveForPresentCode": "replay approve --again",
	"SetRates":              "replay throttle --calls-per-second",
	"Timeline":              "replay diff --totals",
	"RowHolders":            "replay diff",
	"Override":              "override add",
	"OverrideRepairedRows":  "override add --handler",
	"Acknowledge":           "replay acknowledge --note",
	"AcknowledgeKeeping":    "replay acknowledge --keep-rows --keep-messages",
	"AcceptChange":          "change accept",
	"AcceptMembers":         "change accept --member",
	"AcknowledgeChange":     "change acknowledge",
	"TrustChange":           "change acknowledge --trust",
	"Verdicts":              "schedule checks",
	"Repairs":               "repair --list",
	"Repair":                "repair --list",
	"RepairRows":            "repair",
	"Command":               "repair",
	"MatchList":             "review match",
	"NeedsReceipt":          "review decide --receipt",
	"Kinds":                 "stop",
	"StopSending":           "stop",
	"LiftStop":              "lift",
}

func TestParity_CommandsAndDashboard(t *testing.T) {
	data := reflect.TypeFor[tui.Data]()
	for i := range data.NumMethod() {
		if name := data.Method(i).Name; parity[name] == "" {
			t.Errorf("the dashboard has %s, no command does", name)
		}
	}
	for name, line := range parity {
		if _, ok := data.MethodByName(name); !ok {
			t.Errorf("the dashboard has no %s any more", name)
		}
		command, options, _ := strings.Cut(line, " --")
		words := strings.Fields(command)
		c, rest, err := newRoot().Find(words)
		if err != nil || len(rest) > 0 || !slices.Equal(strings.Fields(c.CommandPath())[1:], words) {
			t.Errorf("%s: no command %q", name, line)
			continue
		}
		for flag := range strings.FieldsSeq(options) {
			if flag = strings.TrimPrefix(flag, "--"); c.Flags().Lookup(flag) == nil {
				t.Errorf("%s: command %q has no flag --%s", name, line, flag)
			}
		}
	}
}

// TestParity_EveryOccurrenceExplained: a reviewer reads in words what happened to an effect.
func TestParity_EveryOccurrenceExplained(t *testing.T) {
	for _, kind := range []string{
		ledger.LogNotSent, ledger.LogAmbiguous, ledger.LogRefused, ledger.LogLate, ledger.LogSwept, ledger.LogLookUp,
		ledger.LogRefusedDecision,
	} {
		if !message.Word(kind).Known() {
			t.Errorf("%s is not explained", kind)
		}
	}
}

// TestParity_EveryReasonExplained: each reason of an uncertain effect, and each result of a look-up, has an
// explanation.
func TestParity_EveryReasonExplained(t *testing.T) {
	for _, reason := range []string{
		ledger.ReasonUnknown, ledger.ReasonPanic, ledger.ReasonAbandoned, ledger.ReasonWindow, ledger.ReasonAttempts,
		ledger.ReasonContent, ledger.ReasonProvider, ledger.ReasonRefusedRetry, ledger.ReasonOverlap,
		ledger.ReasonNotFound, ledger.ReasonNotSent, provider.ReasonNoAnswer, provider.ReasonInterrupted,
		provider.ReasonDropped,
		provider.ReasonGarbled, provider.ReasonIncomplete, provider.ReasonNoReceipt, provider.ReasonBadKey,
		string(ledger.Found), string(ledger.NotFound), string(ledger.Unreachable),
	} {
		for _, language := range []message.Language{message.English, message.Portuguese} {
			if name, means := text.NewPrinter(language, nil).Reason(reason); name == "" || means == "" {
				t.Errorf("%s is not explained", reason)
			}
		}
	}
}
