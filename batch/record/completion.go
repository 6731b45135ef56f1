package record

// Completion is the progress of a replay as one fraction. Every screen and command takes it from [CompletionOf].
type Completion struct {
	Part, Whole int64
	Known       bool  // false before the scope was planned
	Stage       Stage // the stage that is counted; an apply has three
	Early       bool  // an apply before its last stage: the fraction is of the stage, not of the whole
}

// CompletionOf computes the completion from one snapshot: a replay, and its progress if it was read (At is ignored). It
// ignores progress from before the replay was resumed: an ended replay is described by its state and summary.
func CompletionOf(r Replay, p *Progress) Completion {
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

// Left is the remaining amount.
func (d Completion) Left() int64 { return d.Whole - d.Part }
