package remedy

import (
	"slices"
	"strings"
	"testing"

	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/replay"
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
	row := replay.Findings{Wrong: 1}
	inVain := replay.RepairOutlook{MendsNothing: true}
	for name, c := range map[string]struct {
		verdict replay.Verdict
		want    string
	}{
		"a row": {replay.Verdict{Left: row}, "approve n; acknowledge n --keep-rows"},
		"a row and a message": {
			replay.Verdict{Left: replay.Findings{Wrong: 1, Unwanted: 1}}, "approve n; acknowledge n --keep-rows --keep-messages",
		},
		"no correction":         {replay.Verdict{Left: replay.Findings{OtherValue: 1}, Repair: inVain}, "acknowledge n --keep-messages"},
		"a row that never came": {replay.Verdict{Left: replay.Findings{Absent: 1}}, "approve n"},
		"a row that went": {
			replay.Verdict{Left: replay.Findings{Absent: 1}, Schedule: "n/rows"}, "approve n; acknowledge n --keep-rows",
		},
		"a dead consumer":  {replay.Verdict{Left: row, Repair: replay.RepairOutlook{HasRowsBehind: true}}, "approve n"},
		"code in doubt":    {replay.Verdict{Left: row, Doubted: "h"}, ""},
		"under a fix":      {replay.Verdict{Left: row, Under: "change-3"}, ""},
		"of replaced code": {replay.Verdict{Left: row, Outdated: true}, ""},
		"unfinished":       {replay.Verdict{Left: replay.Findings{Unfinished: true}}, ""},
		"an empty day":     {replay.Verdict{Left: replay.Findings{Usual: 9}, Repair: inVain}, ""},
		"after a revert and a harmless deploy": {
			replay.Verdict{Left: replay.Findings{Missing: 1}, Repair: replay.RepairOutlook{HasOtherCode: true, ApplyID: "a.2"}},
			"approve n --again --id a.2",
		},
	} {
		c.verdict.Replay = "n"
		c.verdict.State = replay.VerdictOpen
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
