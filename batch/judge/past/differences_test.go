package past

import (
	"fmt"
	"testing"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
)

// A difference that no code can have caused is not blamed on the deploy, however many other differences there are.
func TestP21_Causes_BeyondTheLimitOfGroups(t *testing.T) {
	var counts Counts
	event := &projection.Event{Position: 1}
	examples := []change.Example{{}}
	for i := range mostGroups {
		counts.addDifference(resultDifference{
			fault: record.FaultWrong, event: event, examples: examples, members: []change.Member{{Name: fmt.Sprint(i)}},
		})
	}
	counts.addDifference(resultDifference{
		fault: record.FaultUnexplained, event: event, examples: examples, isNotOfCode: true,
	})
	causes := counts.Causes(Evidence{}, Evidence{}, nil, nil, false)
	if causes.Deploy.Count() != mostGroups || causes.Earlier.Count() != 1 {
		t.Errorf("the deploy has %d differences and the past has %d, want %d and 1",
			causes.Deploy.Count(), causes.Earlier.Count(), mostGroups)
	}
}

// The values of a fold's row may come from any day, so one void digest leaves open whether the deploy changed them.
func TestP21_Causes_AnotherDayIsVoid(t *testing.T) {
	counts := Counts{digestedUpTo: 1}
	counts.addDifference(resultDifference{
		fault: record.FaultWrong, event: &projection.Event{Position: 1}, examples: []change.Example{{}},
		members: []change.Member{{Name: "total"}}, isOfAnyDay: true,
	})
	var ofAllDays Evidence
	ofAllDays = ofAllDays.With(Evidence{Void: true})
	ofAllDays = ofAllDays.With(Evidence{})
	causes := counts.Causes(Evidence{}, ofAllDays, nil, nil, false)
	if causes.Deploy.Count() != 1 || causes.Earlier.Count() != 0 {
		t.Errorf("got %+v, want the row among the differences of the deploy", causes)
	}
}
