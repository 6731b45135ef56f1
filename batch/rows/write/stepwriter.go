package write

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/projection"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// StepHistory passes each state that some keys go through to see.
type StepHistory func(keys map[string]bool, see func(projection.Event)) error

// StepWriter writes the final states of keys, within a transaction that [Begin] has prepared.
type StepWriter struct {
	Tx        pgx.Tx
	Table     *state.Table
	Execution *string // the apply whose diff keeps the previous values; nil: none
	History   StepHistory
	Most      int  // refused keys beyond which it returns [ErrTooManySteps]; 0: any number
	Refused   int  // keys that earlier writers were refused; they count towards Most
	Partial   bool // other keys are written later, and may lift a refusal

	// Dependent are the keys that a partial write has left alone, because other keys may matter to them.
	Dependent []string

	final   map[string]*projection.Event
	refused map[string]error // keys whose final state is refused
	changed map[string]bool  // keys of which some state was written
	alone   map[string]bool  // keys whose steps take a statement each

	contested bool // another row holds a value that a final state wants
}

// A deferrable constraint is checked after the statement, so a step could take a value that a later one frees, ahead
// of its rightful taker. Up to mostAlone steps are therefore written one by one.
const (
	deferrableSQL = `
		select exists (select from pg_constraint
			where conrelid = any($1::text[]::regclass[]) and condeferrable and contype <> 'f')`
	mostAlone = 20_000
)

// errUndo rolls back a pass whose result is not the one to keep.
var errUndo = errors.New("undo the pass")

// Write sets the fate of each final state: written, unchanged, newer, or poison with the reason. A key fails only if
// writing one event at a time would refuse its final state too.
func (w *StepWriter) Write(ctx context.Context, final map[string]*projection.Event) error {
	w.final = maps.Clone(final)
	suspects, err := w.direct(ctx)
	if !errors.Is(err, errUndo) {
		return err
	}
	if w.contested {
		if err := w.backwards(ctx); !errors.Is(err, errUndo) {
			return err
		}
	}
	steps, err := w.steps(ctx, suspects)
	if err != nil {
		return err
	}
	var deferrable bool
	if err := w.Tx.QueryRow(ctx, deferrableSQL, w.Table.Tables()).Scan(&deferrable); err != nil {
		return err
	}
	if deferrable && len(steps) <= mostAlone {
		w.alone = suspects
	}
	if err := w.inOrder(ctx, steps); err != nil {
		return err
	}
	for key, err := range w.refused {
		final[key].Fate, final[key].Reason = projection.Poison, message.StateRefused(message.Of(err))
	}
	return nil
}

// direct writes only the final states; deletions last, lest they cascade to a row that has moved away. If any is
// refused it returns errUndo, and the keys whose earlier states matter: the refused ones, or all if a value is
// contested.
func (w *StepWriter) direct(ctx context.Context) (suspects map[string]bool, err error) {
	var deletions, others []*projection.Event
	for _, p := range slices.SortedFunc(maps.Values(w.final), byPosition) {
		switch {
		case !p.Delete:
			others = append(others, p)
		case w.Partial && w.Table.CascadesWithin():
			w.leaveAlone(p.Order)
		default:
			deletions = append(deletions, p)
		}
	}
	suspects, w.changed = map[string]bool{}, map[string]bool{}
	refused := func(p *projection.Event, err error) error {
		if w.Partial && dependsOnOthers(err) {
			w.leaveAlone(p.Order)
			return nil
		}
		suspects[p.Order], w.contested = true, contested(err)
		if !w.contested && !w.tooMany(len(suspects)) {
			return nil
		}
		for key := range w.final {
			suspects[key] = true
		}
		return errUndo
	}
	return suspects, attempt(ctx, w.Tx, func() error {
		if err := w.run(ctx, append(others, deletions...), nil, refused); err != nil || len(suspects) == 0 {
			return err
		}
		if len(w.Dependent) == 0 {
			return errUndo
		}
		for key := range suspects { // a dependent key may need an earlier state of a refused one
			w.leaveAlone(key)
		}
		return nil
	})
}

// backwards writes the final states from the last to the first, or returns errUndo. Where each row takes the value of
// the next one, as in a renumbering, this needs one statement. In the order of the events each round would free one
// value.
func (w *StepWriter) backwards(ctx context.Context) error {
	finals := slices.SortedFunc(maps.Values(w.final), byPosition)
	if slices.ContainsFunc(finals, func(p *projection.Event) bool { return p.Delete }) {
		return errUndo
	}
	slices.Reverse(finals)
	w.changed = map[string]bool{}
	err := attempt(ctx, w.Tx, func() error { return w.put(ctx, finals) })
	if Refused(err) {
		return errUndo
	}
	return err
}

func (w *StepWriter) leaveAlone(key string) {
	delete(w.final, key)
	w.Dependent = append(w.Dependent, key)
}

func (w *StepWriter) tooMany(refused int) bool { return w.Most > 0 && w.Refused+refused > w.Most }

func byPosition(a, b *projection.Event) int { return cmp.Compare(a.Position, b.Position) }

// steps returns all final states and the earlier states of suspects, in the order of their events.
func (w *StepWriter) steps(ctx context.Context, suspects map[string]bool) ([]*projection.Event, error) {
	stored, err := db.Pairs[string, int64](ctx, w.Tx, w.Table.Versions, slices.Collect(maps.Keys(suspects)))
	if err != nil {
		return nil, err
	}
	var steps []*projection.Event
	last := maps.Clone(w.final)
	err = w.History(suspects, func(p projection.Event) {
		version, exists := stored[p.Order]
		switch final := *w.final[p.Order]; {
		case p.Version == final.Version: // the last event of a fold may lie outside the scope
			final.Position = p.Position
			last[p.Order] = &final
		case p.Version < final.Version && (!exists || version <= p.Version):
			steps = append(steps, &p)
		}
	})
	steps = slices.AppendSeq(steps, maps.Values(last))
	slices.SortFunc(steps, byPosition)
	return steps, err
}

// inOrder writes steps. Refused keys keep their rows, since an older state must not take the newest one's place;
// unless other keys need their earlier steps.
func (w *StepWriter) inOrder(ctx context.Context, steps []*projection.Event) error {
	err := w.pass(ctx, steps, func(key string) bool { return w.changed[key] })
	if !errors.Is(err, errUndo) {
		return err
	}
	refused := w.refused
	others := slices.DeleteFunc(slices.Clone(steps), func(p *projection.Event) bool { return refused[p.Order] != nil })
	if err = w.pass(ctx, others, func(string) bool { return true }); !errors.Is(err, errUndo) {
		w.refused = refused
		return err
	}
	return w.pass(ctx, steps, func(string) bool { return false })
}

// pass writes steps, then retries refused final states while that helps. It returns errUndo if undo holds for a key
// that stays refused.
func (w *StepWriter) pass(ctx context.Context, steps []*projection.Event, undo func(key string) bool) error {
	w.refused, w.changed = map[string]error{}, map[string]bool{}
	var again []*projection.Event
	refused := func(p *projection.Event, err error) error {
		if p.Version == w.final[p.Order].Version {
			w.refused[p.Order], again = err, append(again, p)
		}
		if w.tooMany(len(w.refused)) {
			return message.Refuse(message.ManyRefused(w.Most, message.Of(err)), ErrTooManySteps)
		}
		return nil
	}
	return attempt(ctx, w.Tx, func() error {
		for before, alone := 0, w.alone; ; before, steps, again, alone = len(again), again, nil, nil {
			if err := w.run(ctx, steps, alone, refused); err != nil {
				return err
			}
			if len(again) == before {
				break
			}
		}
		if slices.ContainsFunc(again, func(p *projection.Event) bool { return undo(p.Order) }) {
			return errUndo
		}
		return nil
	})
}

// run writes steps in order. One statement takes either deletions or states, of different keys.
func (w *StepWriter) run(ctx context.Context, steps []*projection.Event, alone map[string]bool,
	refused func(*projection.Event, error) error,
) error {
	put := func(some []*projection.Event) error { return w.put(ctx, some) }
	for len(steps) > 0 {
		n, seen := 0, map[string]bool{}
		for ; n < len(steps) && !seen[steps[n].Order] && steps[n].Delete == steps[0].Delete; n++ {
			if n > 0 && alone[steps[n-1].Order] {
				break
			}
			seen[steps[n].Order] = true
		}
		if err := bisect(ctx, w.Tx, steps[:n], put, refused); err != nil {
			return err
		}
		steps = steps[n:]
	}
	return nil
}

// put runs one statement, and notes its results if the database took all rows.
func (w *StepWriter) put(ctx context.Context, steps []*projection.Event) error {
	sql, lockChildren := w.Table.Put, w.Table.LockChildren
	if steps[0].Delete {
		sql, lockChildren = w.Table.Remove, w.Table.LockChildrenToDelete
	}
	keys, args := projection.Given(w.Table, steps)
	if lock := lockChildren(`select unnest($1::text[])`); lock != "" {
		if _, err := w.Tx.Exec(ctx, state.WithoutWaiting(lock), keys); err != nil {
			return err
		}
	}
	did, err := db.Pairs[string, string](ctx, teamsql.Writer(w.Tx), state.WithoutWaiting(sql),
		append(args, w.Execution)...)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(steps, func(p *projection.Event) bool { return did[p.Order] == "dropped" }) {
		return message.Refuse(message.RowDropped(strings.Join(w.Table.Tables(), ", ")), errDropped)
	}
	for _, p := range steps {
		if did[p.Order] == "written" {
			w.changed[p.Order] = true
		}
		final := w.final[p.Order]
		switch {
		case p.Version != final.Version:
			continue
		case did[p.Order] == "edited":
			final.Fate, final.Reason = projection.Poison, message.RowEdited()
		case did[p.Order] == "rowless":
			final.Fate, final.Reason = projection.Poison, message.RowNeeded(w.Table.Name, w.Table.Required())
		case w.changed[p.Order]:
			final.Fate = projection.Written
		case did[p.Order] == "newer":
			final.Fate = projection.Newer
		default:
			final.Fate = projection.Unchanged
		}
		delete(w.refused, p.Order)
	}
	return nil
}
