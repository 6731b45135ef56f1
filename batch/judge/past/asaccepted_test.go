package past

import (
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/replay"
)

// Version 2 has a wrong total, which nobody has accepted. Version 3 mends it, and may have other changes too.
func TestP22_AsAccepted_WholeKinds(t *testing.T) {
	day := time.Date(2026, 10, 14, 0, 0, 0, 0, time.UTC)
	probe := Probe{From: day, To: day.AddDate(0, 0, 1), UpTo: 1}
	resultOf := func(effects string) *Result {
		event := projection.Event{Position: 1, At: day, Fate: projection.Stateless}
		for effect := range strings.FieldsSeq(effects) {
			kind, content, _ := strings.Cut(effect, "=")
			event.Effects = append(event.Effects, replay.Wanted{Kind: kind, Content: []byte(content)})
		}
		result := new(Comparer).newResult(Query{Probes: []Probe{probe}, ByMember: true})
		result.digests.addToWindows(&event)
		return &result
	}
	const (
		trusted = `mail={"text":"old","total":1}`
		broken  = `mail={"text":"new","total":9}`
		mended  = `mail={"text":"new","total":1}`
		sms     = ` sms={"total":1}`
		payout  = ` payout={"total":1}`
	)
	for name, c := range map[string]struct {
		accepted, third string
		agrees          bool
	}{
		"added":                       {change.New, mended + payout + sms, true},
		"added, and a kind is lost":   {change.New, mended + sms, false},
		"added, and so is another":    {change.New, mended + payout + sms + ` push={}`, false},
		"added, and a member is lost": {change.New, `mail={"text":"new"}` + payout + sms, false},
		"removed":                     {change.Whole, mended + payout, true},
		"removed, and a member lost":  {change.Whole, `mail={"text":"new"}` + payout, false},
		"added, and a member added":   {change.New, `mail={"text":"new","total":1,"tip":1}` + payout + sms, false},
		"both with one deploy":        {change.Whole, `mail={"text":"new"}` + payout, false},
		"removed, and so is another":  {change.Whole, mended, false},
		"removed, and a member added": {change.Whole, `mail={"text":"new","total":1,"tip":1}` + payout, false},
	} {
		first := trusted + payout
		second := broken + payout + sms
		if c.accepted == change.Whole {
			first = trusted + payout + sms
			second = broken + payout
		}
		versions := Lineage{{Version: change.Version{Number: 1}}, {Version: change.Version{Number: 2}}}
		versions[0].Settled = true
		versions[1].Accepted = map[string][]string{"mail": {"text"}, "sms": {c.accepted}}
		if name == "both with one deploy" {
			second = c.third + ` push={}`
			versions[1].DoubtedFor.Members = []change.Member{{Kind: "mail", Name: "total"}}
		}
		known := []StoredDigest{
			{Version: 1, Probe: probe, Digest: resultOf(first).Digest(probe)},
			{Version: 2, Probe: probe, Digest: resultOf(second).Digest(probe)},
		}
		if got := resultOf(c.third).Towards(known[1], versions, known); (got == asAccepted) != c.agrees {
			t.Errorf("%s: the likeness is %v, want agreement: %t", name, got, c.agrees)
		}
	}
}
