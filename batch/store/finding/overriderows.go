package finding

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/handler/accepted"
	"reprise.dev/reprise/batch/handler/state"
	"reprise.dev/reprise/batch/judge/past"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/record/change"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/rows/repaired"
	"reprise.dev/reprise/schema/bilingual"
)

// rowsToOverride returns the values that an override of some keys would store, and why it cannot take the others.
// columns are those to keep; without any, those in which each row differs.
func (s Decider) rowsToOverride(ctx context.Context, handler replay.Handler, keys, columns []string) (
	rows []change.OverriddenRow, refusals []error, err error,
) {
	table, err := s.Table(ctx, handler)
	if err != nil {
		return nil, nil, err
	}
	if err := checkOverride(handler, table, keys, columns); err != nil {
		return nil, nil, err
	}
	for some := range slices.Chunk(slices.Compact(slices.Sorted(slices.Values(keys))), 1000) {
		found, err := s.compareKeys(ctx, handler, some)
		if err != nil {
			return nil, nil, err
		}
		stored, err := db.Collect(ctx, s.Pool, pgx.RowToStructByName[state.Stored], table.States, some)
		if err != nil {
			return nil, nil, fmt.Errorf("read the rows: %w", err)
		}
		versions, err := db.Pairs[string, int64](ctx, s.Pool, table.Versions, some)
		if err != nil {
			return nil, nil, fmt.Errorf("read the rows: %w", err)
		}
		isRepaired, err := repaired.Among(ctx, s.Pool, handler.Name(), some)
		if err != nil {
			return nil, nil, fmt.Errorf("read which rows a repair has written: %w", err)
		}
		for _, key := range some {
			facts := keyFactsOf(key, table, &found, stored)
			facts.isRepaired = isRepaired[key]
			row, refusal := facts.toOverride(columns)
			if versions[key] == state.MarkedVersion {
				why := message.About(message.Text(key), message.StateMarked(table.Name))
				refusal = agreementError{message.NewError(why)}
			}
			if refusal != nil {
				refusals = append(refusals, refusal)
			} else {
				rows = append(rows, row)
			}
		}
	}
	return rows, refusals, nil
}

// compareKeys lists all in which the rows and messages of some keys differ from the expected ones.
func (s Decider) compareKeys(ctx context.Context, handler replay.Handler, keys []string) (past.Result, error) {
	table, err := s.Table(ctx, handler)
	if err != nil {
		return past.Result{}, err
	}
	effects := past.NewLedger(s.Pool, s.Rules, nil)
	defer effects.Close()
	comparer := past.Comparer{
		Pool: s.Pool, Ledger: effects, Handler: handler, Handlers: s.Handlers, Table: table, Rules: s.Rules,
	}
	return comparer.Run(ctx, past.Query{Scope: record.Scope{Orders: keys}, ListsKeys: true})
}

// checkOverride refuses keys and columns that the handler's table cannot have.
func checkOverride(handler replay.Handler, table *state.Table, keys, columns []string) error {
	if table == nil {
		return bilingual.Errorf("the handler %s has no state, so it has no row to override: %w",
			"o manipulador %s não tem estado, logo não tem linha a fixar: %w", handler.Name(), record.ErrUsage)
	}
	if len(keys) == 0 {
		return bilingual.Errorf("name the keys to override: %w", "indique as chaves a fixar: %w", record.ErrUsage)
	}
	for _, key := range keys {
		if err := table.CheckKey(key); err != nil {
			return fmt.Errorf("%w: %w", err, record.ErrUsage)
		}
	}
	for _, column := range columns {
		if !table.HasColumn(column) {
			return bilingual.Errorf("%q is no column of the state of %s: %w", "%q não é coluna do estado de %s: %w",
				column, handler.Name(), record.ErrUsage)
		}
	}
	return nil
}

// keyFacts is what is known of a key that a person wants to override.
type keyFacts struct {
	key   string
	table *state.Table
	// stored is nil if the key has no row.
	stored *state.Stored
	// diff is nil if the row is the expected one, lags, or cannot be compared.
	diff *record.DiffRow
	lags bool
	// isRepaired says that a repair file has written the row.
	isRepaired bool
	// told has, by effect, the members that were sent with other values.
	told map[string][]string

	// lastTold is nil if all of the key's effects are as expected.
	lastTold *past.ToldOtherwise
}

// keyFactsOf picks the facts about one key from the comparison of many.
func keyFactsOf(key string, table *state.Table, found *past.Result, stored []state.Stored) keyFacts {
	facts := keyFacts{key: key, table: table, lags: slices.Contains(found.Lagging, key), told: map[string][]string{}}
	if at := slices.IndexFunc(stored, func(s state.Stored) bool { return s.Key == key }); at >= 0 {
		facts.stored = &stored[at]
	}
	if at := slices.IndexFunc(found.Rows, func(d record.DiffRow) bool { return d.OrderID == key }); at >= 0 {
		facts.diff = &found.Rows[at]
	}
	for _, told := range found.Told {
		if told.Key != key {
			continue
		}
		facts.lastTold = &told
		// An unwanted effect does not follow from the values of a row.
		if !slices.Contains(told.Members, change.Whole) {
			facts.told[told.Effect] = told.Members
		}
	}
	return facts
}

// agreementError refuses a key whose row needs no override.
type agreementError struct{ error }

func (e agreementError) Unwrap() error { return e.error }

func isAgreement(err error) bool { return errors.As(err, new(agreementError)) }

// toOverride returns the values to store for the key, or why there are none.
func (f keyFacts) toOverride(columns []string) (row change.OverriddenRow, err error) {
	// A row of version 0 is from before its consumer wrote versions. The person says that it holds all archived events.
	// So they do of a repair's row, unless a fold has yet to add an event to it.
	isBehind := f.diff != nil && f.stored != nil && f.stored.Version < *f.diff.AfterVersion
	standsForAll := f.stored == nil || f.stored.Version == 0 || (isBehind && f.isRepaired && !f.table.Folds())
	holdsNewestEvent := f.diff != nil && (standsForAll || f.stored.Version == *f.diff.AfterVersion)
	row.Key = f.key
	switch {
	case holdsNewestEvent:
		row.Version = *f.diff.AfterVersion
	case f.stored != nil && f.stored.Version > 0 && len(columns) > 0:
		row.Version = f.stored.Version
	case f.lags || f.diff != nil:
		err := bilingual.Errorf(
			"%s: its row is not at its newest event; wait for the consumer, or name the columns with override add --member",
			"%s: sua linha não está no evento mais novo; espere o consumidor, ou indique as colunas com override add --member",
			f.key)
		if onlyLags := f.diff == nil; onlyLags {
			return row, agreementError{err}
		}
		return row, err
	case f.stored == nil:
		return row, agreementError{bilingual.Errorf("%s: it has no row, and no event gives it one",
			"%s: não tem linha, e nenhum evento lhe dá uma", f.key)}
	case f.lastTold != nil:
		return row, agreementError{bilingual.Errorf(
			"%s: nothing is known to differ in its row, but the message %s differs; --member %s keeps such messages",
			"%s: não se sabe de diferença na sua linha, mas a mensagem %s difere; --member %s mantém tais mensagens",
			f.key, f.lastTold.Effect, change.Member{Kind: f.lastTold.Kind, Name: f.lastTold.Members[0]}.Path())}
	default:
		return row, agreementError{bilingual.Errorf(
			"%s: nothing is known to differ in its row; --member keeps columns all the same",
			"%s: não se sabe de diferença na sua linha; --member fixa colunas mesmo assim", f.key)}
	}
	differing := f.differingColumns()
	if len(columns) == 0 {
		columns = differing
	}
	keepsAll := !slices.ContainsFunc(differing, func(column string) bool { return !slices.Contains(columns, column) })
	if f.table.Folds() && holdsNewestEvent && keepsAll {
		// A consumer that went on from the edited row has sent that row's values.
		row.Effects = f.told
	}
	if f.stored == nil {
		row.Values = json.RawMessage("null")
		return row, nil
	}
	row.Values, err = accepted.Pick(f.stored.Image, columns)
	return row, err
}

// differingColumns returns the columns in which the key's row differs from the expected state.
func (f keyFacts) differingColumns() (columns []string) {
	if f.diff == nil || f.stored == nil {
		return nil
	}
	if f.diff.Deleted() {
		return []string{change.Any}
	}
	for _, d := range accepted.OfRow(f.table, *f.diff) {
		columns = append(columns, d.Member)
	}
	return columns
}
