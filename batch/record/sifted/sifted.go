// Package sifted stores which keys a check has simulated. A check compares its day first, and its simulation leaves out
// the keys that agree. It counts their events all the same, so its figures are those of the whole day.
//
// For example, a day has 100 orders, of which 2 are wrong. The simulation's diff has 2 rows, and its summary says that
// 100 were looked at. Its apply writes no other row, unless that has an event which the check has not seen.
package sifted

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

// Check is what a check's comparison has left to its simulation.
type Check struct {
	Keys   []string
	Agreed record.Agreed
}

const (
	readSQL = `
		select pedidos_simulados as keys, concordes as agreed from reprocessamento where id = $1 and concordes is not null`
	agreedSQL = `select coalesce((select concordes from reprocessamento where id = $1), '{}')`
	storeSQL  = `update reprocessamento set pedidos_simulados = coalesce($2::text[], '{}'), concordes = $3 where id = $1`
	forgetSQL = `update reprocessamento set pedidos_simulados = null, concordes = null where id = $1 and concordes is not null`
)

// Read returns nil for a replay that goes through all keys of its scope.
func Read(ctx context.Context, q db.Querier, id string) (*Check, error) {
	check, err := db.One[Check](ctx, q, readSQL, id)
	if db.IsNoRows(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("keys of %s: %w", id, err)
	}
	return &check, nil
}

// ReadAgreed returns the part of a replay that is only counted. That is nothing for most replays.
func ReadAgreed(ctx context.Context, q db.Querier, id string) (agreed record.Agreed, err error) {
	if err := q.QueryRow(ctx, agreedSQL, id).Scan(&agreed); err != nil {
		return agreed, fmt.Errorf("agreeing part of %s: %w", id, err)
	}
	return agreed, nil
}

// Store records the result of a check's comparison.
func (c *Check) Store(ctx context.Context, tx pgx.Tx, id string) error {
	_, err := tx.Exec(ctx, storeSQL, id, c.Keys, db.JSON(c.Agreed))
	return err
}

// Forget lets a simulation go through all keys from now on. It reports whether it has left any out so far.
func Forget(ctx context.Context, tx pgx.Tx, id string) (wasSifted bool, err error) {
	tag, err := tx.Exec(ctx, forgetSQL, id)
	return tag.RowsAffected() > 0, err
}

// Narrow returns the part of a scope that is simulated, and false if that is nothing. c may be nil.
func (c *Check) Narrow(scope record.Scope) (_ record.Scope, hasKeys bool) {
	if c == nil {
		return scope, true
	}
	scope.Orders = c.Keys
	return scope, len(c.Keys) > 0
}

// HasFoundRight reports whether the check has compared a key's event at some position, and left the key out. c may be
// nil.
func (c *Check) HasFoundRight(key string, position int64) bool {
	if c == nil || position > c.Agreed.UpTo {
		return false
	}
	_, isSimulated := slices.BinarySearch(c.Keys, key)
	return !isSimulated
}
