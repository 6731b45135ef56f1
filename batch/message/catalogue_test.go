package message

import "testing"

// A later topic would silently replace the sentence of an earlier one.
func TestTopics_ShareNoCode(t *testing.T) {
	isTaken := map[Code]bool{}
	for _, topic := range topics {
		for code := range topic {
			if isTaken[code] {
				t.Errorf("two topics have the code %s", code)
			}
			isTaken[code] = true
		}
	}
}
