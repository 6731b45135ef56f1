package runfile

import "testing"

func TestP29_GoesByShownPlan(t *testing.T) {
	t.Parallel()
	for facts, want := range map[shownFacts]bool{
		{isOpen: true, isCurrent: true, fitsRun: true}:                         false,
		{isOpen: true, isCurrent: true, fitsRun: true, saysYes: true}:          true,
		{isOpen: true, isCurrent: true, fitsRun: true, isSecondPerson: true}:   true,
		{isOpen: true, isCurrent: true, fitsRun: true, hasResumedCanary: true}: true,
		{isOpen: true, isCurrent: true, fitsRun: true, cannotPlan: true}:       true,
		{isCurrent: true, fitsRun: true, saysYes: true}:                        false,
		{isOpen: true, fitsRun: true, saysYes: true}:                           false,
		{isOpen: true, isCurrent: true, saysYes: true}:                         false,
	} {
		if got := facts.goesByShownPlan(); got != want {
			t.Errorf("%+v: got %t, want %t", facts, got, want)
		}
	}
}

func TestP29_KeepsStoredRows(t *testing.T) {
	t.Parallel()
	for facts, want := range map[storedRowsFacts]bool{
		{}:                 false,
		{isRedo: true}:     true,
		{goesByRows: true}: true,
		{goesByRows: true, hasUnsettledCanary: true}:                          false,
		{goesByGroups: true}:                                                  false,
		{hasOnlyGroupSteps: true}:                                             false,
		{goesByGroups: true, hasOnlyGroupSteps: true}:                         true,
		{goesByGroups: true, hasOnlyGroupSteps: true, groupsHaveCanary: true}: false,
		{cannotPlan: true}:                                                    false,
		{cannotPlan: true, goesByGroups: true, groupsHaveCanary: true}:        true,
	} {
		if got := facts.keepsStoredRows(); got != want {
			t.Errorf("%+v: got %t, want %t", facts, got, want)
		}
	}
}

func TestP29_Departs(t *testing.T) {
	t.Parallel()
	for facts, want := range map[departureFacts]bool{
		{}:                                     false,
		{wasAnyShown: true}:                    true,
		{wasAnyShown: true, isAnnounced: true}: false,
		{isAnnounced: true, hasUnshownValues: true}:                                  true,
		{wasAnyShown: true, isShownCurrent: true}:                                    false,
		{wasAnyShown: true, isShownCurrent: true, wasLimited: true}:                  true,
		{wasAnyShown: true, isShownCurrent: true, wasLimited: true, isLimited: true}: false,
	} {
		if got := facts.departs(); got != want {
			t.Errorf("%+v: got %t, want %t", facts, got, want)
		}
	}
}
