package send

// guards is all that stands between a wanted effect and its provider. Effects pass the guards from top to bottom,
// whether they come from a new chunk, a queue, a sweep or a reviewer's resend. Each function's comment has its rule.
//
// Before them, a sweep selects the reservations that this host may send; see permission.go and doubtedcode.go.
//
// There are two exceptions for an effect that was reserved before. It does not count a second time towards a canary's
// limit. It also skips the admission if a sweep retries it with its stored content, or if a reviewer has released it
// for a resend.
var guards guardTable

type guardTable struct {
	wanting   []chunkGuard     // These run once for a chunk.
	reading   []chunkGuard     // These, and the next two groups, run in each round over the chunk.
	admission []admissionGuard // These see each effect once.
	planning  []planGuard
	routing   []routeGuard // These run for each ready effect, under the dispatcher's lock.
	waiting   []startGuard // These run for each call, and may block.
	starting  []startGuard // These run for each call, under the dispatcher's lock.
	calling   []callGuard  // These run for each call, beside the other calls.
	reserving reservingGuard
}

// The table is filled here, because the search for earlier versions uses the table's first group, and Go allows no
// such circle in the value of a variable.
func init() {
	guards = guardTable{
		wanting: []chunkGuard{
			(*Sender).preferAcceptedValues,
			(*Sender).keepWhatRulesAllow,
			(*Sender).barForbiddenEffects,
			(*Sender).addUnwantedEffects,
		},
		reading: []chunkGuard{
			(*Sender).passOverWhatWasSent,
			(*Sender).barRepeatedBookings,
			(*Sender).holdJSONTexts,
			(*Sender).holdCorrectionsOfSettings,
			(*Sender).dropBrokenChains,
			(*Sender).holdStepsOutsidePlan,
		},
		admission: []admissionGuard{
			(*Sender).markFormerKeys,
			(*Sender).markRenamedEvents,
			inApply((*Sender).holdRepeats),
			inApply((*Sender).holdUnrecorded),
			inApply((*Sender).holdWhatWasNotShown),
		},
		planning: []planGuard{
			(*Sender).withdrawWhatIsDropped,
			(*Sender).findEarlierVersions,
			(*Sender).keepWhatNothingBlocks,
			(*Sender).keepNextRows,
			(*Sender).findTenants,
		},
		routing: []routeGuard{
			(*callDispatcher).obeyEmergencyStop,
			(*callDispatcher).refuseWhatIsOutdated,
			(*callDispatcher).requireProvider,
		},
		waiting: []startGuard{
			(*callDispatcher).awaitTenant,
			(*callDispatcher).obeyThrottle,
			(*callDispatcher).awaitProvider,
		},
		starting: []startGuard{
			(*callDispatcher).requireOpenProvider,
			(*callDispatcher).obeyEndOfRun,
			(*callDispatcher).obeyCanaryLimit,
		},
		calling: []callGuard{
			(*Sender).stopAtUnlistedStatuses,
			(*Sender).requireRecipient,
			(*Sender).leaveOvertakenInDoubt,
			(*Sender).confirmCredentials,
			(*Sender).requireRequest,
			(*Sender).confirmRow,
		},
		// The ledger must grant the reservation. This guard is the one that prevents a duplicate, because all that was
		// read above may be outdated by now. The database also refuses here after an emergency stop, a pause or a
		// restore, and if a repair file may have sent the effect under another key.
		reserving: (*Sender).reserveAndCall,
	}
}
