package past

import (
	"testing"
	"time"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/replay"
)

// Two versions that both skip all events of a day have equal digests, and yet nothing shows that they agree.
func TestP21_Evidence_NeedsResults(t *testing.T) {
	day := time.Date(2026, 10, 14, 0, 0, 0, 0, time.UTC)
	probe := Probe{From: day, To: day.AddDate(0, 0, 1), UpTo: 1}
	for _, effects := range [][]replay.Wanted{nil, {{Kind: "mail", Content: []byte(`{"text":"thanks"}`)}}} {
		result := new(Comparer).newResult(Query{Probes: []Probe{probe}, ByMember: true})
		result.digests.addToWindows(&projection.Event{
			Position: 1, At: day, Fate: projection.Stateless, Effects: effects,
		})
		stored := []StoredDigest{{Version: 1, Probe: probe, Digest: result.Digest(probe)}}
		evidence := result.Evidence(Lineage{{Version: change.Version{Number: 1}}}, stored)

		want := len(effects) > 0
		if got := evidence.Clears(IDOf("mail", "text"), false); got != want {
			t.Errorf("with %d effects: got %t for whether the text is shown unchanged, want %t", len(effects), got, want)
		}
		if stance := stanceOf([]Likeness{result.Likeness(stored[0])}); (stance == change.Agrees) != want {
			t.Errorf("with %d effects: the earlier version's stance is %q", len(effects), stance)
		}
	}
}
