package past

import (
	"fmt"
	"testing"

	"reprise.dev/reprise/batch/change"
	"reprise.dev/reprise/batch/projection"
	"reprise.dev/reprise/batch/replay"
)

// A difference that no code can have caused is not blamed on the deploy, however many other differences there are.
func TestP21_Causes_BeyondTheLimitOfGroups(t *testing.T) {
	var counts Counts
	event := &projection.Event{Position: 1}
	examples := []change.Example{{}}
	for i := range mostGroups {
		counts.addDifference(resultDifference{
			fault: replay.FaultWrong, event: event, examples: examples, members: []change.Member{{Name: fmt.Sprint(i)}},
		})
	}
	counts.addDifference(resultDifference{
		fault: replay.FaultUnexplained, event: event, examples: examples, isNotOfCode: true,
	})
	causes := counts.Causes(Evidence{}, Evidence{}, nil)
	if causes.Deploy.Count() != mostGroups || causes.Earlier.Count() != 1 {
		t.Errorf("the deploy has %d differences and the past has %d, want %d and 1",
			causes.Deploy.Count(), causes.Earlier.Count(), mostGroups)
	}
}
