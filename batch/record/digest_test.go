package record

import "testing"

func TestP13_Meaning_DigestDiffersFromAnEarlierVersion(t *testing.T) {
	stored := Meaning{"providers.p.url": "u"}
	for value, want := range map[string]int{"false": 0, "true": 1} {
		if got := stored.Differences(Meaning{"providers.p.url": "u", "providers.p.key_digest": value}); len(got) != want {
			t.Errorf("key_digest = %s: %v", value, got)
		}
	}
}
