package status

import (
	"context"
	"slices"

	"reprise.dev/reprise/batch/query"
	"reprise.dev/reprise/batch/record"
)

// incidents makes the findings of one fault one thing. It follows all looks that find some.
func (r *reader) incidents(ctx context.Context) (err error) {
	mayBeOfIncident := func(f Finding) bool { return f.Kind == Check || f.Kind == Change || isOfOutdated(f) }
	if !slices.ContainsFunc(r.Needs, mayBeOfIncident) && r.nightsAsked == 0 {
		return nil
	}
	r.Incidents, err = query.ReadIncidents(ctx, r.from, r.Since)
	for _, incident := range r.Incidents {
		// The approved apply of an incident sends its outdated effects with today's content.
		if slices.ContainsFunc(r.Notes, func(note Finding) bool { return note.Apply != "" && incident.Has(note.Apply) }) {
			needs := slices.Clone(r.Needs)
			r.Needs = slices.DeleteFunc(r.Needs, func(f Finding) bool {
				return isOfOutdated(f) && belongsTo(incident, f, needs)
			})
		}
	}
	r.Needs = gather(r.Needs, r.Incidents)
	return err
}

// gather moves the findings of each incident together, to the place of its most urgent one. The finding of its deploy
// or check comes first, because that says what has happened.
func gather(needs []Finding, incidents []record.Incident) []Finding {
	// The newest incident goes first, because an older one may have met the same uncertain effects.
	for _, incident := range slices.Backward(incidents) {
		var own, others []Finding
		place := -1
		for _, f := range needs {
			if f.Incident != "" || f.Follows || !belongsTo(incident, f, needs) {
				others = append(others, f)
				continue
			}
			if place < 0 {
				place = len(others)
			}
			f.Incident = incident.Name
			own = append(own, f)
		}
		lead := slices.IndexFunc(own, func(f Finding) bool { return f.Subject != "" && incident.Has(f.Subject) })
		for _, kind := range []Kind{Check, Change} {
			if at := slices.IndexFunc(own, func(f Finding) bool { return f.Kind == kind }); at >= 0 {
				lead = at
			}
		}
		if lead >= 0 {
			needs = slices.Concat(others[:place], own[lead:lead+1], own[:lead], own[lead+1:], others[place:])
		}
	}
	return needs
}

// belongsTo gives an incident the finding of uncertain, refused or outdated effects only if all of them are its own.
func belongsTo(incident record.Incident, f Finding, needs []Finding) bool {
	var ofKind int64
	for _, other := range needs {
		if other.Kind == f.Kind && isOfOutdated(other) == isOfOutdated(f) {
			ofKind += other.Count
		}
	}
	if isOfOutdated(f) {
		return ofKind <= incident.Outdated
	}
	switch f.Kind { //nolint:exhaustive // No other kind is about the fault of a check or a deploy.
	case Uncertain:
		return ofKind <= incident.Uncertain
	case Refused:
		return ofKind <= incident.Refused
	case Check, Change, Replay, Paused, Waits, Stalled, Owed:
		return incident.Has(f.Subject)
	}
	return false
}

// IsFurtherOfIncident reports whether a finding of a list belongs to the same incident as the one before it.
func IsFurtherOfIncident(list []Finding, at int) bool {
	return at > 0 && list[at].Incident != "" && list[at].Incident == list[at-1].Incident
}
