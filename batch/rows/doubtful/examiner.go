package doubtful

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
)

// Doubt says why a key's row may hold more than its fold gives.
type Doubt struct {
	// Types are those of the key's unlisted types that are suspected. Without any, the history lacks its beginning.
	Types []string
	// FirstVersion is that of the key's first archived event, and UsualVersion the one at which other keys begin.
	FirstVersion, UsualVersion int64
	// IsWeak says that the evidence against the types may well be chance. An apply leaves the row all the same, but its
	// approver is asked.
	IsWeak bool
}

// Reason says why an apply has left the row, and how a person answers.
func (d Doubt) Reason() message.Message {
	if len(d.Types) > 0 {
		return message.HasUnlistedType(d.Types)
	}
	return message.LacksBeginning(d.FirstVersion, d.UsualVersion)
}

// Examiner judges the keys of one handler. It remembers its samples, so it should not outlive one piece of work.
type Examiner struct {
	events *projection.Reader
	// apply names the replay that is writing, or is empty. The rows that it has repaired count as they were before.
	apply string

	standings map[string]standing
	// agreements says for each sampled key whether its row agrees. It has nil for a row that cannot be compared.
	agreements map[string]*bool
	beginnings *beginnings
}

// NewExaminer returns an examiner for the handler of a reader. Pass the id of an apply that is writing, or else "".
func NewExaminer(events *projection.Reader, apply string) *Examiner {
	return &Examiner{events: events, apply: apply, standings: map[string]standing{}, agreements: map[string]*bool{}}
}

// Examine returns the doubts about those of some keys that have a row.
func (e *Examiner) Examine(ctx context.Context, q db.Querier, keys []string) (map[string]Doubt, error) {
	if table := e.events.Table; table == nil || !table.Folds() || len(keys) == 0 {
		return nil, nil
	}
	doubts, err := e.examine(ctx, q, keys)
	if err != nil {
		return nil, fmt.Errorf("look for doubtful histories: %w", err)
	}
	return doubts, nil
}

func (e *Examiner) examine(ctx context.Context, q db.Querier, keys []string) (map[string]Doubt, error) {
	histories, err := e.readHistories(ctx, q, keys)
	if err != nil {
		return nil, err
	}
	if err := e.judgeTypes(ctx, q, histories); err != nil {
		return nil, err
	}
	doubts := map[string]Doubt{}
	for key, history := range histories {
		lacked, err := e.lackedVersion(ctx, q, history)
		if err != nil {
			return nil, err
		}
		suspected := e.typesOf(history, matters)
		unproven := e.typesOf(history, mayMatter)
		switch {
		case len(suspected) > 0:
			doubts[key] = Doubt{Types: suspected}
		case lacked != nil:
			doubts[key] = Doubt{FirstVersion: history.firstVersion, UsualVersion: *lacked}
		case len(unproven) > 0:
			doubts[key] = Doubt{Types: unproven, IsWeak: true}
		}
	}
	return doubts, e.acquit(ctx, q, doubts)
}

// acquit removes the doubts about keys without a row, and about rows that their folds give exactly. A type that matters
// stays in doubt even then: its events may have cancelled each other out, and the messages between them are right as
// they were sent.
func (e *Examiner) acquit(ctx context.Context, q db.Querier, doubts map[string]Doubt) error {
	if len(doubts) == 0 {
		return nil
	}
	keys := slices.Collect(maps.Keys(doubts))
	rows, err := db.Collect(ctx, q, pgx.RowToStructByName[state.Stored], e.events.Table.States, keys)
	if err != nil {
		return err
	}
	hasRow := map[string]bool{}
	var unproven []neighbour
	for _, row := range rows {
		hasRow[row.Key] = true
		if doubt := doubts[row.Key]; doubt.IsWeak || len(doubt.Types) == 0 {
			unproven = append(unproven, neighbour{Key: row.Key})
		}
	}
	maps.DeleteFunc(doubts, func(key string, _ Doubt) bool { return !hasRow[key] })
	if _, err := e.compareNeighbours(ctx, q, unproven); err != nil {
		return err
	}
	for _, one := range unproven {
		if agrees := e.agreements[one.Key]; agrees != nil && *agrees {
			delete(doubts, one.Key)
		}
	}
	return nil
}

func (e *Examiner) typesOf(history *keyHistory, wanted standing) []string {
	hasOtherStanding := func(name string) bool { return e.standings[name] != wanted }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(history.unlisted)), hasOtherStanding)
}

// keyHistory is the outline of a key's archived events.
type keyHistory struct {
	events                      int64
	firstVersion, newestVersion int64
	// isDecided says that a person has fixed the row's values at some version.
	isDecided bool
	// unlisted has the types that the handler neither lists nor ignores, unless a decision follows their events.
	unlisted map[string]typeOfKey
}

// typeOfKey sums up the events of one type and one key.
type typeOfKey struct {
	Key, Type                   string
	Events                      int64
	FirstVersion, NewestVersion int64
	FirstPosition               int64
}

const typesOfKeysSQL = `
	select asked.key, own.* from unnest(@keys::text[]) asked(key), lateral (
		select tipo as type, count(*) as events, min(versao) as first_version, max(versao) as newest_version,
			min(posicao) as first_position
		from evento_arquivado where pedido_id = asked.key group by tipo) own`

// readHistories leaves out the keys that have a snapshot.
func (e *Examiner) readHistories(ctx context.Context, q db.Querier, keys []string) (map[string]*keyHistory, error) {
	table := e.events.Table
	handler := e.events.Handler
	keys = slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return table.CheckKey(key) != nil })
	types, err := db.Collect(ctx, q, pgx.RowToStructByName[typeOfKey], typesOfKeysSQL, pgx.StrictNamedArgs{"keys": keys})
	if err != nil {
		return nil, err
	}
	decidedVersions, err := e.readDecidedVersions(ctx, q, keys)
	if err != nil {
		return nil, err
	}
	knownTypes := slices.Concat(handler.Types(), record.IgnoredTypes(handler))
	histories := make(map[string]*keyHistory, len(keys))
	for _, own := range types {
		decidedVersion, isDecided := decidedVersions[own.Key]
		history := histories[own.Key]
		if history == nil {
			history = &keyHistory{firstVersion: math.MaxInt64, newestVersion: math.MinInt64, isDecided: isDecided}
			histories[own.Key] = history
		}
		history.add(own)
		isBeforeDecision := isDecided && own.NewestVersion <= decidedVersion
		if !isBeforeDecision && !slices.Contains(knownTypes, own.Type) {
			history.addUnlisted(own)
		}
	}
	if table.Snapshot == nil {
		return histories, nil
	}
	snapshots, err := db.Collect(ctx, q, pgx.RowToStructByName[state.Stored], table.Snapshot.States, keys)
	for _, snapshot := range snapshots {
		delete(histories, snapshot.Key)
	}
	return histories, err
}

func (h *keyHistory) add(own typeOfKey) {
	h.events += own.Events
	h.firstVersion = min(h.firstVersion, own.FirstVersion)
	h.newestVersion = max(h.newestVersion, own.NewestVersion)
}

func (h *keyHistory) addUnlisted(own typeOfKey) {
	if h.unlisted == nil {
		h.unlisted = map[string]typeOfKey{}
	}
	h.unlisted[own.Type] = own
}

// readDecidedVersions returns, by key, the last version at which a person has fixed values of its row.
func (e *Examiner) readDecidedVersions(ctx context.Context, q db.Querier, keys []string) (map[string]int64, error) {
	decisions, err := e.events.Accepted.Read(ctx, q, e.events.Handler.Name(), e.events.Table,
		func() []string { return keys })
	versions := map[string]int64{}
	for key, overrides := range decisions.Overrides {
		for _, override := range overrides {
			if !override.KeepsNoColumn() {
				versions[key] = max(versions[key], override.Version)
			}
		}
	}
	return versions, err
}
