package remedy

import (
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
)

// outline requires the three answers in their order, and returns the commands of the decisions.
func outline(t *testing.T, name string, ways Ways) string {
	t.Helper()
	var answers []Answer
	var decisions []string
	for _, way := range ways {
		answers = append(answers, way.Answer)
		if way.Action != "" && way.Answer != Later {
			decisions = append(decisions, strings.SplitN(strings.TrimSuffix(way.Command, withNote), " ", 3)[2])
		}
		if way.IsFinal != (way.Action == Accept || way.Action == Trust) {
			t.Errorf("%s: %+v", name, way)
		}
	}
	if !slices.Equal(slices.Compact(answers), []Answer{Repair, Right, Later}) {
		t.Errorf("%s has the answers %v", name, answers)
	}
	return strings.Join(decisions, "; ")
}

func TestP28_Ways_OfVerdicts(t *testing.T) {
	row := record.Findings{Wrong: 1}
	inVain := record.RepairOutlook{MendsNothing: true}
	for name, c := range map[string]struct {
		verdict record.Verdict
		want    string
	}{
		"a row": {record.Verdict{Left: row}, "approve n; acknowledge n --keep-rows"},
		"a row and a message": {
			record.Verdict{Left: record.Findings{Wrong: 1, Unwanted: 1}}, "approve n; acknowledge n --keep-rows --keep-messages",
		},
		"no correction":         {record.Verdict{Left: record.Findings{OtherValue: 1}, Repair: inVain}, "acknowledge n --keep-messages"},
		"a row that never came": {record.Verdict{Left: record.Findings{Absent: 1}}, "approve n"},
		"a row that went": {
			record.Verdict{Left: record.Findings{Absent: 1}, Schedule: "n/rows"}, "approve n; acknowledge n --keep-rows",
		},
		"a dead consumer":  {record.Verdict{Left: row, Repair: record.RepairOutlook{HasRowsBehind: true}}, "approve n"},
		"code in doubt":    {record.Verdict{Left: row, Doubted: "h"}, ""},
		"under a fix":      {record.Verdict{Left: row, Under: "change-3"}, ""},
		"of replaced code": {record.Verdict{Left: row, Outdated: true}, ""},
		"unfinished":       {record.Verdict{Left: record.Findings{Unfinished: true}}, ""},
		"an empty day":     {record.Verdict{Left: record.Findings{Usual: 9}, Repair: inVain}, ""},
		"after a revert and a harmless deploy": {
			record.Verdict{Left: record.Findings{Missing: 1}, Repair: record.RepairOutlook{HasOtherCode: true, ApplyID: "a.2"}},
			"approve n --again --id a.2",
		},
	} {
		c.verdict.Replay = "n"
		c.verdict.State = record.VerdictOpen
		if got := outline(t, name, ForVerdict(c.verdict)); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestP28_Ways_OfChanges(t *testing.T) {
	for want, vary := range map[string]func(*change.Change){
		"approve s; accept h":                 func(*change.Change) {},
		"approve s --accept change; accept h": func(c *change.Change) { c.Doubted = true },
		"accept h":                            func(c *change.Change) { c.Repair.MendsNothing = true },
		"approve s; accept 'a b'":             func(c *change.Change) { c.Handler = "a b" },
		"approve s; accept h --member fee":    func(c *change.Change) { c.Differences.Members[0].Unproven = true },
		"approve s":                           func(c *change.Change) { c.Differences = change.Tally{Missing: 1} },
		"":                                    func(c *change.Change) { c.State = change.Broken },
		"approve s --accept change; accept h; acknowledge h --trust": func(c *change.Change) {
			c.Doubted = true
			c.DoubtReason = "inherited"
		},
	} {
		c := change.Change{Handler: "h", State: change.Open, Simulation: "s"}
		c.Differences = change.Tally{Wrong: 1, Members: []change.Member{{Name: "fee", Count: 1}}}
		vary(&c)
		if got := outline(t, want, ForChange(c)); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
	outline(t, "silence", ForSilence("h"))
}
