package trust

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestP28_Doubt_Table(t *testing.T) {
	for name, c := range map[string]struct {
		facts     Facts
		reason    Reason
		isDoubted bool
	}{
		"a harmless deploy":             {Facts{IsBacked: true}, Backed, false},
		"a deploy without events":       {Facts{}, Unopposed, false},
		"a deploy just seen":            {Facts{IsComparing: true, IsBacked: true}, Comparing, true},
		"a new bug":                     {Facts{HasUndecidedResults: true}, Unbacked, true},
		"its fix":                       {Facts{HasUndecidedResults: true, IsBacked: true, KeepsDoubtedResults: true}, Backed, false},
		"a change accepted in part":     {Facts{HasUndecidedResults: true, IsChosen: true}, Unbacked, true},
		"an accepted change":            {Facts{IsChosen: true}, Unopposed, false},
		"a wording accepted over a bug": {Facts{IsChosen: true, KeepsDoubtedResults: true}, Inherited, true},
		"agreement after an erasure":    {Facts{IsBacked: true, IsChosen: true, HasLostEvidence: true}, LostEvidence, true},
		"trust after an erasure":        {Facts{IsVouchedFor: true, HasLostEvidence: true}, VouchedFor, false},
		"a rollback to a repaired bug":  {Facts{IsOverruled: true}, Overruled, true},
		"a rollback accepted in part":   {Facts{IsOverruled: true, IsChosen: true, HasUndecidedResults: true}, Overruled, true},
		"an accepted rollback":          {Facts{IsOverruled: true, IsChosen: true}, Unopposed, false},
		"another rate in a table":       {Facts{ReadsChangedData: true, HasUndecidedResults: true}, ChangedData, true},
		"that rate accepted":            {Facts{ReadsChangedData: true, IsChosen: true}, Unopposed, false},
	} {
		if got := Decide(c.facts); got.Reason != c.reason || got.IsDoubted() != c.isDoubted {
			t.Errorf("%s: %s, in doubt: %t", name, got.Reason, got.IsDoubted())
		}
	}
}

// A decision is a way out exactly if it ends the doubt, whatever the other facts are.
func TestP28_Doubt_WaysEndIt(t *testing.T) {
	for bits := range 1 << 9 {
		has := func(bit int) bool { return bits>>bit&1 == 1 }
		facts := Facts{has(0), has(1), has(2), has(3), has(4), has(5), has(6), has(7), has(8)}
		trusted := facts
		trusted.IsVouchedFor = true
		decided := facts
		decided.IsChosen = true
		decided.HasUndecidedResults = false
		ruling := Decide(facts)
		for way, after := range map[Way]Facts{Trust: trusted, Accept: decided, Repair: decided} {
			if ruling.IsDoubted() && ruling.Reason.IsEndedBy(way) == Decide(after).IsDoubted() {
				t.Errorf("%+v is %s, and after %q it is %s", facts, ruling.Reason, way, Decide(after).Reason)
			}
		}
	}
}

func TestP28_Doubt_ManualHasTheTable(t *testing.T) {
	page, err := os.ReadFile("../../../cmd/manual/deploys.md")
	if err != nil {
		t.Fatal(err)
	}
	pattern := `-\|\n`
	for _, line := range Table {
		ending := "no |"
		if line.IsDoubted() {
			ending = "yes |"
		}
		for _, way := range line.Ways {
			ending += " " + string(way) + ","
		}
		pattern += "\\| `" + string(line.Reason) + "` .* " + regexp.QuoteMeta(strings.TrimSuffix(ending, ",")+" |") + `\n`
	}
	if !regexp.MustCompile(pattern + `\n`).Match(page) {
		t.Errorf("the manual has no table that matches %s", pattern)
	}
}
