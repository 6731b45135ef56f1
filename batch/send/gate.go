package send

import (
	"container/heap"
	"context"
	"errors"
	"fmt"
	"sync"

	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// This file is the gate: the only way to send an effect. Effects pass the numbered guards below from top to bottom,
// whether they come from a new chunk, a queue, a sweep or a reviewer's resend. The other files hold the details.
//
// Before the gate, a sweep selects the reservations that this host may send; see permission.go and doubtedcode.go.
//
// There are two exceptions for an effect that was reserved before. It does not count a second time towards a canary's
// limit (guard 15). It also skips the checks for repeats and for approval (guards 6 and 7) if a sweep retries it with
// its stored content, or if a reviewer has released it for a resend.

// newChunkWork lists the effects that the chunk's events want. It also lists the effects that were sent for those
// events before, but are not wanted any more.
func (s *Sender) newChunkWork(ctx context.Context, run *Run, chunk []projection.Event) (*chunkWork, error) {
	// Guard 1: Values that a person has accepted or overridden take precedence over the handler's.
	if err := run.Events.ExpectEffects(ctx, s.Pool, s.Ledger, run.Rules, chunk); err != nil {
		return nil, err
	}

	// Guard 2: A kind's rule may suppress an effect, or treat it as superseded. Such an effect gets no task.
	tasks := wantedTasks(run.Execution, run.Rules, chunk)

	// Guard 3: A handler may not return a correction itself, nor an effect that would contradict accepted numbers.
	barDirectCorrections(run, tasks)
	barContradictions(run, chunk, tasks)

	unwanted, maybeSent, err := s.findUnwanted(ctx, run, chunk)
	return &chunkWork{Run: run, chunk: chunk, tasks: mergeTasks(tasks, maybeSent), toCorrect: unwanted}, err
}

// passGate repeats three steps until nothing more can be sent: it reads the ledger, works out which effects are ready,
// and calls their providers. The last round runs only the first two steps, so that the blocker of each remaining effect
// is up to date.
func (s *Sender) passGate(ctx context.Context, work *chunkWork) error {
	if err := s.addPrerequisites(ctx, work); err != nil {
		return err
	}
	if err := s.noteDestinations(ctx, work); err != nil {
		return err
	}
	defer s.collectWrittenRows(ctx, work)
	for round := 0; ; round++ {
		if err := s.readTasks(ctx, work); err != nil {
			return err
		}
		ready, err := s.planTasks(ctx, work)
		if err != nil {
			return err
		}
		// Guard 10a: The rows of a repair file that keeps a sequence go one after the other.
		ready = s.keepSequenceOfRows(work, ready)
		nothingMoreToCall := round > 0 && len(ready) == 0
		if work.hasEnded() || nothingMoreToCall {
			return nil
		}
		if work.Mode == record.Apply {
			err = s.noteAndDispatch(ctx, work, ready)
		} else {
			err = s.predictCalls(ctx, work)
		}
		if err != nil {
			return err
		}
	}
}

// readTasks compares the wanted effects with the ledger and with the approval.
func (s *Sender) readTasks(ctx context.Context, work *chunkWork) error {
	// Guard 4: An effect that the ledger shows as done or uncertain is not sent again. If it was sent with another
	// value, it gets a correction. The correction has a kind of its own, whose rule may suppress or supersede it.
	readLedger := s.readLedgerForSimulation
	if work.Mode == record.Apply {
		readLedger = s.readLedgerForApply
	}
	if err := s.findOwedEffects(ctx, work, readLedger); err != nil {
		return err
	}
	// A correction that is a statement must not book the whole amount on top of the first one.
	if err := s.barRepeatedBookings(ctx, work); err != nil {
		return err
	}
	// Nor may a statement read a value in another way than the release that queued its apply.
	if err := s.holdJSONTexts(ctx, work); err != nil {
		return err
	}
	// Nor may a correction leave unseen that an upgrade alone may have caused.
	if err := s.holdCorrectionsOfSettings(ctx, work); err != nil {
		return err
	}

	// Guard 5: An effect is dropped or barred if the effect before it in its chain will never be sent. This comes
	// before the approval, because a dropped effect needs none.
	planChains(work.Rules, work.chunk, work.tasks)

	// Guard 5a: A step of a repair file leaves only under the file of the newest plan, and a resend only where no plan
	// would have stopped it.
	if err := s.holdUnplannedSteps(ctx, work); err != nil {
		return fmt.Errorf("compare with the newest plan: %w", err)
	}

	candidates := work.takeUnadmitted()
	if len(candidates) == 0 {
		return nil
	}

	// Guard 6: An effect is held if it seems to have been sent under a former key, or may have left without the ledger.
	// A simulation lists it all the same, so that an approver can answer for it.
	if err := s.findOrphans(ctx, work.Run, work.chunk, candidates); err != nil {
		return fmt.Errorf("look for effects under former keys: %w", err)
	}
	if err := s.findUnderOwnIDs(ctx, work, candidates); err != nil {
		return fmt.Errorf("look for effects of renamed events: %w", err)
	}

	if work.Mode != record.Apply {
		return nil
	}
	if err := s.holdRepeats(ctx, work, candidates); err != nil {
		return err
	}
	if err := s.holdUnrecorded(ctx, work, candidates); err != nil {
		return err
	}

	// Guard 7: An approved apply sends only what its simulation showed.
	if work.Simulation == "" {
		return nil
	}
	if err := s.holdUnapproved(ctx, work.Run, work.chunk, candidates); err != nil {
		return fmt.Errorf("compare with simulation %s: %w", work.Simulation, err)
	}
	return nil
}

// planTasks returns the tasks that can be called now, and gives a blocker to each one that must wait for another.
func (s *Sender) planTasks(ctx context.Context, work *chunkWork) ([]*effectTask, error) {
	// Guard 8: An effect that must not be sent any more may still have a reservation or a row in the queue. Such an
	// effect is withdrawn, so that it blocks no other effect.
	if _, err := s.withdrawDropped(ctx, work); err != nil {
		return nil, err
	}

	// Guard 9: An effect waits for those of its key's earlier versions that this run has for the same provider. With an
	// ordered handler it waits for all of them, whoever has to send them. A simulation only reports the latter.
	readSequence := s.forecastSequence
	if work.Mode == record.Apply {
		readSequence = s.findDelays
		if record.IsOrdered(work.Handler) {
			readSequence = s.findOutsideBlockers
		}
	}
	if unsent := work.takeUnplanned(); len(unsent) > 0 {
		if err := readSequence(ctx, work, unsent); err != nil {
			return nil, err
		}
	}

	// Guard 10: An effect waits for its prerequisites, and for earlier versions of its key in the same chunk.
	//
	// planChunk may decide that a follower is not to be sent. withdrawDropped then tries to withdraw the follower, but
	// may find that it is already uncertain or in flight. Later effects must wait for such a follower, so the loop
	// plans the chunk again.
	for {
		ready := planChunk(work.Rules, work.chunk, work.tasks, work.sequences)
		stillBlocks, err := s.withdrawDropped(ctx, work)
		if err != nil || !stillBlocks {
			return ready, err
		}
	}
}

// assignLanes puts ready tasks into the lanes of their providers. The caller holds the dispatcher's lock.
func (d *callDispatcher) assignLanes(ready []*effectTask) {
	for _, task := range ready {
		// Guard 11: An effect is not sent while its kind is under an emergency stop. If all kinds are stopped,
		// [Sender.dispatch] returns before this point.
		if _, isStopped := d.stoppedKinds[task.effect.Kind]; isStopped {
			task.stage = stageProviderClosed
			continue
		}

		// Guard 12: An effect that is too old or overtaken goes to a stand-in for its provider, which refuses it
		// without a request.
		name := task.rule.Provider
		provider, isConfigured := d.Providers[name]
		if len(d.refusals) > 0 && d.refusals[task.effect.Key()] != "" {
			name = refusalLane
			provider = refuser{reasons: d.refusals, places: d.refusalPlaces}
			task.effect.Policy = withoutRetry(task.effect.Policy)
		} else if !isConfigured {
			d.endDispatch(nil, message.NewError(message.NoProvider(task.effect.Kind, name)))
			return
		}
		d.addToLane(name, provider, task)
	}
}

// startNextCall waits until the provider has room, and starts the call for the first task of its lane. It returns
// nil if it has started none.
func (d *callDispatcher) startNextCall(lane *providerLane, provider Provider) (started *effectCall) {
	work := d.work
	d.awaitOtherProviders(lane)

	// Guard 13: The apply's throttle must allow the statement or the request. The provider's concurrency, rate,
	// sending hours and circuit breaker must allow a call.
	admission, mayStart := d.awaitThrottle(lane)
	if !mayStart {
		return nil
	}
	release, err := provider.Acquire(d.acquireCtx, work.Holder)
	d.mu.Lock()
	defer d.mu.Unlock()
	if err != nil {
		d.closeLane(lane, err)
		return nil
	}
	isFirstCall := lane.inFlight+lane.ended == 0
	if isFirstCall {
		d.closures.Delete(lane.name)
	}

	// Guard 14: No call starts after the run was stopped or its time is up.
	if work.hasEnded() || work.isTooLateForGrantedCall(isFirstCall) {
		release()
		return nil
	}

	// Guard 15: A canary sends no more effects than its limit.
	next := heap.Pop(lane).(readyTask)
	call := newEffectCall(work, next, provider)
	call.admission = admission
	if allowed, err := d.takePermit(d.callCtx, work.Run, call); !allowed {
		release()
		d.endDispatch(&Blocked{Why: message.Limit(work.Limits.Effects), Limited: true}, err)
		return nil
	}
	if work.Limits.Effects > 0 {
		d.canaryShares.Store(d.shareOf(lane), shareTaken{})
	}
	d.callInBackground(lane, next.task, call, release)
	return call
}

// makeCall reserves one effect, calls its provider and stores the answer. It returns only database errors. A provider's
// error becomes the call's outcome.
//
// The release callback lets the next call to this provider start, and reports whether such a call is waiting.
//
// A crash between reserving an effect and storing its answer can make the effect uncertain. To limit the damage, the
// ledger stores this call's answer no later than the next call's reservation. For example, if a provider allows 8
// concurrent calls, a crash leaves at most 8 of its effects uncertain.
func (s *Sender) makeCall(ctx context.Context, run *Run, call *effectCall, release func() bool) error {
	release = sync.OnceValue(release)
	defer release()
	if call.row != nil {
		defer call.row.Release()
		defer call.noteTurn()
	}
	task := &call.task

	// A step ends its apply once unlisted statuses have left several effects in a row to a person.
	stepProvider, isOfStep := s.providerOfStep(task)
	countsStatuses := isOfStep && run.Queue != nil
	if countsStatuses {
		if stop := stepProvider.StopOf(run.Execution); stop != nil {
			return errors.Join(stop, s.returnPermit(ctx, run, call))
		}
	}

	// Guard 16: The effect's recipient must exist, and have the credential of any attempt that may have arrived. The
	// provider's client must be able to build the request.
	if err := s.loadRequestContext(ctx, task, record.Apply); err != nil || task.outcome == outcomeBarred {
		return errors.Join(err, s.returnPermit(ctx, run, call))
	}
	if isKept, err := s.keepOvertakenInDoubt(ctx, run, call); isKept || err != nil {
		return errors.Join(err, s.returnPermit(ctx, run, call))
	}
	if mayGoOn, err := s.confirmCredentials(ctx, run, call); !mayGoOn {
		return errors.Join(err, s.returnPermit(ctx, run, call))
	}
	if err := call.provider.Check(ctx, task.requestEffect()); err != nil {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		task.bar(err)
		return s.returnPermit(ctx, run, call)
	}

	// Guard 16a: The row of a repair file must be as planned at its first step, and at a retry of that step.
	if mayGoOn, err := s.confirmRow(ctx, run, call); !mayGoOn {
		return errors.Join(err, s.returnPermit(ctx, run, call))
	}

	// Guard 17: The ledger must grant the reservation. This guard is the one that prevents a duplicate, because all
	// that was read above may be outdated by now. The database also refuses here after an emergency stop, a pause or a
	// restore, and if a repair file may have sent the effect under another key.
	result, err := s.reserveAndCall(ctx, call, release)
	if err != nil {
		return s.handleLedgerError(ctx, run, call, result, err)
	}
	if countsStatuses {
		stepProvider.NoteOutcome(run.Execution, result)
	}
	return s.handleLedgerResult(ctx, run, call, result)
}
