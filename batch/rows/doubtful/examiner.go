package doubtful

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/lag"
)

// Doubt says why a key's row may hold more than the handler gives. The first field that is set counts.
type Doubt struct {
	// RejectedBy names a source that has rejected a message of the key.
	RejectedBy string
	// LaterTypes are the unlisted types of the events that a row holds after its last state.
	LaterTypes []string
	// Groups name the groups of a fold's events that may matter, or the types that may have deleted a missing row.
	Groups []string
	// FirstVersion is that of a fold's first archived event, and UsualVersion the one at which other keys begin.
	FirstVersion, UsualVersion int64
}

// MayBeAccepted reports whether an approver can have the row overwritten all the same.
func (d Doubt) MayBeAccepted() bool { return d.RejectedBy == "" && len(d.LaterTypes) == 0 }

// Reason says why an apply has left the row, and how a person answers.
func (d Doubt) Reason() message.Message {
	switch {
	case d.RejectedBy != "":
		return message.SourceRejectedKey(d.RejectedBy)
	case len(d.LaterTypes) > 0:
		return message.HasLaterType(d.LaterTypes)
	case len(d.Groups) > 0:
		return message.HasUnlistedType(d.Groups)
	}
	return message.LacksBeginning(d.FirstVersion, d.UsualVersion)
}

// Subject is a key for which an apply would write or send something.
type Subject struct {
	Key string
	// Changes says that the apply would change, create or delete the row.
	Changes bool
	// StateVersion is that of the event whose state the row would get. IsRaised says that the row is known to hold only
	// events without a state after that one.
	StateVersion int64
	IsRaised     bool
}

// Examiner judges the keys of one handler. It remembers its samples, so it should not outlive one piece of work.
type Examiner struct {
	events *projection.Reader
	// apply names the replay that is writing, or is empty. The rows that it has repaired count as they were before.
	apply string
	// named has the types that the handler lists, and all that it ignores.
	named  []string
	excuse lag.Excuse

	standings map[eventGroup]standing
	// sampledRows has each sampled key. It has nil for a row that cannot be compared.
	sampledRows map[string]*sampledRow
	// usualMembers has them by type of event.
	usualMembers map[string][]string
	beginnings   *beginnings
	// deletingTypes says of each sampled type whether it seems to delete rows.
	deletingTypes map[string]bool
}

// NewExaminer returns an examiner for the handler of a reader. Pass the id of an apply that is writing, or else "".
func NewExaminer(events *projection.Reader, apply string) *Examiner {
	return &Examiner{
		events: events, apply: apply, named: slices.Concat(events.Types, record.IgnoredTypes(events.Handler)),
		standings: map[eventGroup]standing{}, sampledRows: map[string]*sampledRow{},
		usualMembers: map[string][]string{}, deletingTypes: map[string]bool{},
	}
}

// Examine returns the doubts about some keys.
func (e *Examiner) Examine(ctx context.Context, q db.Querier, subjects []Subject) (doubts Doubts, err error) {
	if e.events.Table.Folds() {
		doubts, err = e.examineFolds(ctx, q, subjects)
	} else {
		subjects = slices.DeleteFunc(slices.Clone(subjects), func(s Subject) bool { return !s.Changes })
		doubts, err = e.findLaterTypes(ctx, q, subjects)
	}
	if err == nil {
		err = e.addDeletions(ctx, q, subjects, doubts)
	}
	if err == nil {
		err = addRejects(ctx, q, subjects, doubts)
	}
	if err != nil {
		return nil, fmt.Errorf("look for doubtful histories: %w", err)
	}
	return doubts, nil
}

func keysOf(subjects []Subject) []string {
	keys := make([]string, len(subjects))
	for i, subject := range subjects {
		keys[i] = subject.Key
	}
	return keys
}

const rejectedKeysSQL = `
	select pedido_id, min(fonte) from fonte_mensagem
	where documento is not null and pedido_id = any(@keys::text[]) group by 1`

func addRejects(ctx context.Context, q db.Querier, subjects []Subject, doubts Doubts) error {
	if len(subjects) == 0 {
		return nil
	}
	sources, err := db.Pairs[string, string](ctx, q, rejectedKeysSQL, pgx.StrictNamedArgs{"keys": keysOf(subjects)})
	for key, source := range sources {
		doubts[key] = Doubt{RejectedBy: source}
	}
	return err
}

// laterTypesSQL passes over a row that holds a later handled event, unless that is known to give no state.
const laterTypesSQL = `
	select asked.key, later.types
	from unnest(@keys::text[], @above::bigint[], @versions::bigint[], @are_raised::boolean[])
		asked(key, above, version, is_raised),
	lateral (
		select array_agg(distinct tipo) filter (where tipo <> all(@named::text[])) as types,
			bool_or(tipo = any(@types::text[])) as has_handled
		from evento_arquivado where pedido_id = asked.key and versao > asked.above and versao <= asked.version) later
	where later.types is not null and (asked.is_raised or not later.has_handled)`

func (e *Examiner) findLaterTypes(ctx context.Context, q db.Querier, subjects []Subject) (Doubts, error) {
	doubts := Doubts{}
	if len(subjects) == 0 {
		return doubts, nil
	}
	rowVersions, err := e.readVersions(ctx, q, keysOf(subjects))
	var keys []string
	var above, versions []int64
	var areRaised []bool
	for _, subject := range subjects {
		if version := rowVersions[subject.Key]; version > subject.StateVersion && version != state.MarkedVersion {
			keys = append(keys, subject.Key)
			above = append(above, subject.StateVersion)
			versions = append(versions, version)
			areRaised = append(areRaised, subject.IsRaised)
		}
	}
	if err != nil || len(keys) == 0 {
		return doubts, err
	}
	types, err := db.Pairs[string, []string](ctx, q, laterTypesSQL, pgx.StrictNamedArgs{
		"keys": keys, "above": above, "versions": versions, "are_raised": areRaised, "named": e.named,
		"types": e.events.Types,
	})
	for key, later := range types {
		doubts[key] = Doubt{LaterTypes: later}
	}
	return doubts, err
}

func (e *Examiner) examineFolds(ctx context.Context, q db.Querier, subjects []Subject) (_ Doubts, err error) {
	doubts := Doubts{}
	if len(subjects) == 0 {
		return doubts, nil
	}
	e.excuse, err = lag.Read(ctx, q, e.events.Handler.Name(), 0, "")
	if err != nil {
		return nil, err
	}
	histories, err := e.readHistories(ctx, q, keysOf(subjects))
	if err != nil {
		return nil, err
	}
	changing := map[string]*keyHistory{}
	for _, subject := range subjects {
		if history := histories[subject.Key]; subject.Changes && history != nil {
			changing[subject.Key] = history
		}
	}
	if err := e.addMemberGroups(ctx, q, changing); err != nil {
		return nil, err
	}
	if err := e.judgeGroups(ctx, q, histories); err != nil {
		return nil, err
	}
	// These keys are in doubt only if their rows are missing, or differ at their own versions.
	unproven := Doubts{}
	for key, history := range histories {
		lacked, err := e.lackedVersion(ctx, q, history)
		if err != nil {
			return nil, err
		}
		switch groups, matter := e.suspectedGroups(history); {
		case matter:
			doubts[key] = Doubt{Groups: groups}
		case lacked != nil:
			unproven[key] = Doubt{FirstVersion: history.firstVersion, UsualVersion: *lacked}
		case len(groups) > 0:
			unproven[key] = Doubt{Groups: groups}
		}
	}
	if err := e.compareRows(ctx, q, slices.Collect(maps.Keys(unproven)), histories); err != nil {
		return nil, err
	}
	for key, doubt := range unproven {
		if row := e.sampledRows[key]; row == nil || !row.agrees {
			doubts[key] = doubt
		}
	}
	return doubts, nil
}
