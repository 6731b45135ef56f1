package forecast

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
)

// Request describes the apply.
type Request struct {
	Simulation string
	// Rules are those of the apply, so they suppress the kinds that its approver leaves out.
	Rules map[string]record.Rule
	// Table is nil if the handler has none.
	Table     *state.Table
	IsOrdered bool
	// SparedKeys are the keys that the apply leaves alone.
	SparedKeys []string
	// Held has the keys of the effects that wait for an answer of the approver.
	Held map[string]record.HoldReason
}

// Kind is the forecast for the effects of one kind.
type Kind struct {
	ToSend record.EffectsToSend
	Held   []record.HeldBack
	// Oldest is when the oldest event of those that leave or wait has occurred, and Age is by the database's clock.
	Oldest time.Time
	Age    time.Duration
	// FatesOfUnsent counts the effects that the simulation would have sent, and that are settled or uncertain now.
	FatesOfUnsent struct{ Settled, Uncertain int64 }
}

// HeldFor counts the effects that are held back for a reason.
func (k Kind) HeldFor(reason record.HoldReason) (count int64) {
	for _, held := range k.Held {
		if held.Reason == reason {
			count += held.Count
		}
	}
	return count
}

// forecaster is the state of one forecast.
type forecaster struct {
	Request
	now      time.Time
	isSpared map[string]bool
	// standings has what the ledger says of reserved effects, by key. unknownReservations has the others that were met.
	standings           map[string]ledger.Standing
	unknownReservations []listedEffect
	// stuck is the first effect of the present key that needs a person, or that becomes a failure.
	stuck listedEffect
}

// Read returns the forecast for each kind, sorted by name.
func Read(ctx context.Context, pool *pgxpool.Pool, request Request) ([]Kind, error) {
	f := &forecaster{Request: request, isSpared: map[string]bool{}, standings: map[string]ledger.Standing{}}
	for _, key := range request.SparedKeys {
		f.isSpared[key] = true
	}
	kinds, err := f.countFates(ctx, pool)
	// Few simulations have reserved effects, so the lists are read a second time only for those.
	if err == nil && len(f.unknownReservations) > 0 {
		effects := ledger.New(pool, optionsOfLook(request.Rules))
		defer effects.Close()
		err = f.lookAtReservations(ctx, effects)
		if err == nil {
			kinds, err = f.countFates(ctx, pool)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("effects that %s would send: %w", request.Simulation, err)
	}
	return kinds, nil
}

// optionsOfLook let a ledger that only reads accept the policies of any rules.
func optionsOfLook(rules map[string]record.Rule) ledger.Options {
	options := ledger.Options{Margin: time.Nanosecond, SweepAge: ledger.DefaultSweepAge}
	for _, rule := range rules {
		options.SweepAge = max(options.SweepAge, 2*rule.CallTimeout)
	}
	return options
}

func (f *forecaster) countFates(ctx context.Context, pool *pgxpool.Pool) (kinds []Kind, err error) {
	var tallies map[string]*kindTally
	err = db.LongTx(ctx, pool, func(tx pgx.Tx) error {
		tallies = map[string]*kindTally{}
		f.stuck = listedEffect{}
		if err := tx.QueryRow(ctx, `select now()`).Scan(&f.now); err != nil {
			return err
		}
		told, err := readTold(ctx, tx, f.Simulation)
		if err != nil {
			return err
		}
		return f.eachEvent(ctx, tx, func(ofEvent []listedEffect) {
			for _, effect := range ofEvent {
				fate := f.fateOf(effect, ofEvent)
				// An effect that lacks the one before it becomes a failure, and that holds the key's later events too.
				holdsKey := needsPerson(fate) || fate == record.HoldHeadless || fate == record.HoldUnrecorded
				if holdsKey && f.stuck.rowKey != effect.rowKey {
					f.stuck = effect
				}
				if tallies[effect.kind] == nil {
					tallies[effect.kind] = &kindTally{}
				}
				tallies[effect.kind].add(effect, fate, told[effect.key])
			}
		})
	})
	corrections := record.Corrections(f.Rules)
	for _, name := range slices.Sorted(maps.Keys(tallies)) {
		kind := tallies[name].result(name, corrections[name] != "")
		kind.ToSend.Provider = f.Rules[name].Provider
		kind.Age = f.now.Sub(kind.Oldest)
		kinds = append(kinds, kind)
	}
	return kinds, err
}
