package explain

import (
	"slices"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// outcomes determines the result of each event in each replay that processed it.
func (r *reader) outcomes() {
	for i := range r.Events {
		e := &r.Events[i]
		failed := r.failed[e.Position]
		for _, run := range r.Runs {
			isOf := func(o Outcome) bool { return o.Run == run.ID }
			if run.State == record.Queued || !slices.Contains(run.Positions, e.Position) ||
				slices.ContainsFunc(failed, isOf) {
				continue
			}
			o := Outcome{Run: run.ID, Did: NoState}
			if d := run.Diff; d != nil && d.AfterVersion != nil && *d.AfterVersion >= e.Version {
				o.Did = Newer
				if *d.AfterVersion == e.Version {
					o.Did = Stood
				}
			}
			e.Outcomes = append(e.Outcomes, o)
		}
		e.Outcomes = append(e.Outcomes, failed...)
	}
}

// why describes the current state and its causes: the state of each handler, the last message, and open problems.
func (r *reader) why() (said []message.Message) {
	for _, s := range r.States {
		for _, run := range r.Runs {
			if s.At == nil && run.ID == s.By { // the table keeps no time
				s.At = &run.At
				if s.Reverted {
					s.At = run.Reverted
				}
			}
		}
		switch {
		case s.Reverted:
			said = append(said, message.StateRestored(s.Version, s.By, s.At))
		case s.Repair != "":
			said = append(said, message.Of(bilingual.Errorf("the state is version %d, as repair %s has written it",
				"vale a versão %d, como o reparo %s a gravou", s.Version, s.Repair)))
		default:
			said = append(said, message.StateStands(s.Version, s.By, s.At))
		}
		if newest := r.newest(s.Handler); newest != nil && newest.Version > s.Version {
			said = append(said, message.NewerWaits(newest.Version, r.reason(newest)))
		}
	}
	if said = append(said, r.deleted...); len(said) == 0 {
		said = append(said, message.NoStateYet())
	}
	said = append(said, r.told(r.threads()))
	var open int64
	for _, e := range r.each() {
		if e.State == ledger.Uncertain {
			open++
		}
	}
	if open > 0 {
		said = append(said, message.Uncertain(open))
	}
	return said
}

// newest returns the newest event that a handler takes.
func (r *reader) newest(handler string) *Event {
	for i := len(r.Events) - 1; i >= 0; i-- {
		if slices.Contains(r.handlers[handler].Types(), r.Events[i].Type) {
			return &r.Events[i]
		}
	}
	return nil
}

// reason returns why an event last failed; empty if it was never tried.
func (r *reader) reason(e *Event) message.Message {
	if failed := r.failed[e.Position]; len(failed) > 0 {
		return failed[len(failed)-1].Reason
	}
	return message.Message{}
}
