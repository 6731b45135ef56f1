package record

// Completion is the progress of a replay as one fraction. Every screen and command takes it from [CompletionOf].
type Completion struct {
	Part, Whole int64
	Known       bool  // false before the scope was planned
	Stage       Stage // the stage that is counted; an apply has three
	Early       bool  // an apply before its last stage: the fraction is of the stage, not of the whole
	// Sending is set while an apply is in its last stage. If it has a goal, the fraction counts effects.
	Sending Sending `json:",omitzero"`

	eventsLeft int64 // is set only while the fraction counts effects
}

// CompletionOf computes the completion from one snapshot: a replay, and its progress if it was read (At is ignored). It
// ignores progress from before the replay was resumed: an ended replay is described by its state and summary.
func CompletionOf(r Replay, p *Progress) Completion {
	d := completionOfEvents(r, p)
	if p == nil || !r.IsSendingAt(d.Stage) || !d.Known {
		return d
	}
	d.Sending = sendingOf(r, p, d)
	if goal := d.Sending.Goal(); goal > 0 {
		d.Part, d.Whole, d.eventsLeft = goal-d.Sending.Open, goal, d.Whole-d.Part
	}
	return d
}

// IsSendingAt reports whether a replay at this stage is an apply that has come to its effects and has not ended.
func (r Replay) IsSendingAt(stage Stage) bool {
	isUnderWay := r.Summary == nil && (r.State == Running || r.State == Paused)
	return r.Mode == Apply && isUnderWay && stage == Working
}

// completionOfEvents counts the events of the present stage, or its shards.
func completionOfEvents(r Replay, p *Progress) Completion {
	d := Completion{Stage: Working}
	switch {
	case r.Summary != nil:
		d.Whole, d.Known = r.Summary.Events, true
	case r.Events != nil:
		d.Whole, d.Known = *r.Events, true
	}
	switch {
	case r.State == Done:
		d.Part = d.Whole
	case r.State == Partial && r.Mode == Simulate && r.Summary != nil:
		d.Part = r.Summary.Read
	case p == nil:
		d.Known = d.Known && r.State == Queued && r.StartedAt == nil
	case r.Summary == nil && p.StateEvents > 0: // under a throttle, one shard may take hours
		d = Completion{Part: p.StateEventsDone, Whole: p.StateEvents, Known: true, Stage: p.Stage, Early: true}
	case r.Summary == nil && (p.Stage == Projecting || p.Stage == Writing):
		d = Completion{Part: p.StageDone, Whole: p.StageAll, Known: true, Stage: p.Stage, Early: true}
	default:
		d.Part = p.Settled
		if !d.Known && len(p.Partitions) > 0 {
			d.Known = true
			for _, part := range p.Partitions {
				d.Whole += part.Events
			}
		}
	}
	d.Part = max(0, min(d.Part, d.Whole))
	return d
}

// CountsEffects reports whether the fraction is of effects, and not of events or shards.
func (d Completion) CountsEffects() bool { return d.Sending.Goal() > 0 }

// IsAtEnd reports whether nothing of the stage is left. After its last effect an apply may still have events to pass.
func (d Completion) IsAtEnd() bool { return d.Part == d.Whole && d.eventsLeft == 0 }
