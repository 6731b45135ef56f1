package incident

import (
	"slices"
	"time"

	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// Review counts the decisions of one kind that one reviewer has made about the effects of an incident.
type Review struct {
	Verdict  ledger.Verdict
	Reviewer string
	Effects  int64
	// At is when the last of them was made.
	At time.Time
}

// Timeline returns the steps of a fault, given its replays and the reviews of its effects.
func (f Fault) Timeline(replays []record.Replay, reviews []Review) (steps []record.IncidentStep) {
	add := func(stage record.IncidentStage, at time.Time, who string, what message.Message) {
		steps = append(steps, record.IncidentStep{Stage: stage, At: at, Who: who, What: what})
	}
	var lastFound string
	for _, sighting := range f {
		// A repeat that finds the same again is no news.
		foundAt, wasReopened := sighting.FirstFoundAt(replays)
		if found := sighting.found(); found.String() != lastFound {
			add(record.StageFound, foundAt, sighting.Name, found)
			lastFound = found.String()
		}
		if wasReopened {
			add(record.StageFound, sighting.OpenedAt(), sighting.Name, say("faults are back", "as falhas voltaram"))
		}
		if who, at, what := sighting.decision(); at != nil {
			add(record.StageDecided, *at, who, what)
		}
	}
	for _, review := range reviews {
		add(record.StageDecided, review.At, review.Reviewer, reviewed(review))
	}
	for _, apply := range replays {
		if apply.Mode != record.Apply {
			continue
		}
		if apply.ApprovedBy != "" {
			add(record.StageApproved, apply.CreatedAt, apply.ApprovedBy, message.Text(apply.Simulation))
		} else {
			add(record.StageApproved, apply.CreatedAt, apply.RequestedBy,
				say("%s, without a simulation", "%s, sem simulação", apply.ID))
		}
		if apply.FinishedAt != nil && apply.StartedAt == nil {
			add(record.StageDecided, *apply.FinishedAt, apply.ID, say("ended before it began", "encerrada antes de começar"))
		} else if apply.FinishedAt != nil {
			add(record.StageSent, *apply.FinishedAt, apply.ID, doneBy(apply))
		}
		if apply.RevertedAt != nil {
			add(record.StageReverted, *apply.RevertedAt, apply.RevertedBy,
				say("rows restored: %d", "linhas restauradas: %d", apply.Reverted))
		}
	}
	if who, at := f.proof(replays); at != nil {
		// A comparison may see the last effect before its apply has recorded its own end.
		for _, step := range steps {
			if step.Stage == record.StageSent && step.At.After(*at) {
				at = &step.At
			}
		}
		add(record.StageProved, *at, who, proved(reviews))
	}
	slices.SortStableFunc(steps, func(a, b record.IncidentStep) int { return a.At.Compare(b.At) })
	return steps
}

func (s Sighting) found() message.Message {
	switch {
	case s.Verdict != nil:
		return message.Join(s.Verdict.Found.Counts())
	case s.Deploy.State == change.Broken:
		return say("the new code does not start", "o código novo não inicia")
	case s.IsOverruled():
		return say("new code, replaced since; results that differ: %d",
			"código novo, já substituído; resultados que diferem: %d", s.Faults())
	}
	return message.About(say("new code", "código novo"), message.Join(s.Deploy.Found.Counts()))
}

// decision returns the answer "keep" or "later" that a person has given. at is nil without one.
func (s Sighting) decision() (who string, at *time.Time, what message.Message) {
	var note string
	isKept := false
	switch {
	case s.Verdict != nil && s.Verdict.State == record.VerdictAcknowledged:
		who = s.Verdict.AcknowledgedBy
		at = s.Verdict.ClosedAt
		note = s.Verdict.Note
		isKept = s.Verdict.Conclusion().Kind == record.ConclusionAccepted
	case s.Deploy != nil:
		who = s.Deploy.DecidedBy
		at = s.Deploy.DecidedAt
		note = s.Deploy.Note
		isKept = s.Deploy.State == change.Accepted || s.Deploy.Trusted
	}
	if isKept {
		return who, at, say("keep: %s", "manter: %s", note)
	}
	return who, at, say("later: %s", "depois: %s", note)
}

func reviewed(review Review) message.Message {
	if review.Verdict == ledger.Confirm {
		return say("effects confirmed: %d", "efeitos confirmados: %d", review.Effects)
	}
	if review.Verdict == ledger.Resend {
		return say("effects to send again: %d", "efeitos a reenviar: %d", review.Effects)
	}
	return say("effects discarded: %d", "efeitos descartados: %d", review.Effects)
}

// proved does not hide the effects that a reviewer has given up, although they count as no fault.
func proved(reviews []Review) message.Message {
	if slices.ContainsFunc(reviews, func(review Review) bool { return review.Verdict == ledger.Discard }) {
		return say("no fault is left, but the discarded effects were never sent",
			"não resta falha, mas os efeitos descartados nunca saíram")
	}
	return say("no fault is left", "não resta falha")
}

// doneBy counts what an apply has done, and names its end unless that was the usual one.
func doneBy(apply record.Replay) message.Message {
	var said []message.Message
	if apply.Summary != nil {
		effects := apply.Summary.AllEffects()
		said = append(said, say("effects sent: %d", "efeitos enviados: %d", effects.Applied))
		if !apply.EffectsOnly() {
			said = append(said, say("rows written: %d", "linhas gravadas: %d", apply.Summary.Written))
		}
	}
	if apply.State != record.Done && apply.Conclusion().Kind != record.ConclusionSettled {
		said = append(said, say("it has not done all", "não fez tudo"))
	}
	return message.Join(said)
}

// proof names the last comparison that has found the faults gone. A fault has none while a finding is open or put off.
func (f Fault) proof(replays []record.Replay) (who string, at *time.Time) {
	prove := func(name string, when *time.Time) {
		if when != nil && (at == nil || when.After(*at)) {
			who = name
			at = when
		}
	}
	for _, sighting := range f {
		switch {
		case sighting.EndedAt == nil, sighting.isPutOff():
			return "", nil
		case sighting.Verdict != nil && sighting.Verdict.State == record.VerdictRepaired,
			sighting.Deploy != nil && sighting.Deploy.State == change.Repaired:
			prove(sighting.Name, sighting.EndedAt)
		}
	}
	for _, repeat := range replays {
		isClean := repeat.Verdict != nil && repeat.Verdict.Conclusion().Kind == record.ConclusionClean
		if isClean && repeat.Verdict.JudgedAt.After(f[0].OpenedAt()) && at == nil {
			prove(repeat.ID, &repeat.Verdict.JudgedAt)
		}
	}
	return who, at
}

func (s Sighting) isPutOff() bool {
	if s.Deploy != nil {
		return s.Deploy.State == change.Acknowledged && s.Deploy.ReplacedAt == nil
	}
	return s.Verdict.Conclusion().Kind == record.ConclusionPutOff
}

func say(english, portuguese string, args ...any) message.Message {
	return message.Of(bilingual.Errorf(english, portuguese, args...))
}
