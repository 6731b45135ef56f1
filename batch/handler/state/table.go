package state

import (
	"slices"

	"reprise.dev/reprise/batch/base/money"
	"reprise.dev/reprise/batch/message"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/batch/replay"
)

// Table is a handler's table with its statements. The projected states are in reprocessamento_projetado, by replay and
// shard: arrays of keys, versions and values, of which the newest version of each key counts.
//
// Values are passed as integers if the table has a single bigint, and as JSON arrays otherwise. In reprocessamento_diff
// "antes" and "depois" hold the measure in its smallest unit, and, if there are more values, the images hold all of
// them.
type Table struct {
	// Name and Schema are quoted for SQL.
	Name, Schema string
	Key, Version stateColumn
	// Touched is the column that gets the time of each write, quoted for SQL. It is empty if there is none.
	Touched string
	Columns []stateColumn
	// Children are the tables of the state's lists. Each is also one of the last Columns.
	Children []*Child
	// measure is the index of the measure in Columns, or -1.
	measure   int
	described replay.Table
	lacks     []message.Message
	// unmapped has the columns that the handler does not write, which belong to the team.
	unmapped   []catalogueColumn
	references []foreignKey
	// keyStart has the columns of a composite key that come before Key.
	keyStart []stateColumn
	// mark is nil unless the application keeps its deleted rows.
	mark       *deletionMark
	indexes    []tableIndex
	definition *tableDefinition

	// isApproved is set by [Table.Approved].
	isApproved bool
	// isAddressable is the result of [isAddressableSQL].
	isAddressable bool
	// hasHeirs says that other tables inherit from this one, and may hold some of its rows.
	hasHeirs bool
	// isTouchedInUTC says that the column Touched has no time zone.
	isTouchedInUTC bool

	// Snapshot is where a fold starts. If it is nil, a fold starts before the first event of each key.
	Snapshot *Snapshot

	// Diff ($1 execution id, $2 part) fills reprocessamento_diff from the projected and the stored states. It skips
	// keys whose stored state is newer.
	Diff string
	// Drift ($1 execution id) counts the rows of a diff whose state has changed since.
	Drift string
	// Astray ($1 a simulation, $2 its approved apply, $3 the first key or null, $4 the key after the last or null)
	// returns an event of each key whose row has not ended as the simulation showed: position, id, order.
	Astray string
	// Edited ($1 a simulation, $2 a number, $3 keys to ignore) counts the rows that somebody has edited since, and
	// returns the first of their keys.
	Edited string
	// Write ($1 execution id, $2 part, $3 whether the replay may have written the part before) writes the states unless
	// the stored version is newer, and stores the previous values in reprocessamento_diff. It returns [Written]. If
	// Sure is false, or after a unique violation, another writer or a trigger interfered: roll back. Write and Follow
	// know nothing of deletions.
	Write string
	// WriteSome ($1 keys, distinct, $2 values, $3 versions, $4 execution id, $5 as $3 of Write) is Write for the given
	// states. In place of positions it returns the numbers of the keys, from 1, and in created_at those of new rows.
	WriteSome string
	// Claim ($1 keys) locks the rows of keys with their child rows, and returns the keys of which another transaction
	// holds a row. Await ($1 a key) waits for the lock on one row.
	Claim, Await string
	// Follow ($1 keys, distinct, $2 values, $3 versions) writes the states unless the stored version is newer, and
	// returns the written keys. It is "" for a table that needs Put.
	Follow string
	// Versions reads the version of each key's row or tombstone ($1 keys): key, version.
	Versions string
	// States reads the state of each key ($1 keys): [Stored].
	States string
	// Wrong ($1 keys, $2 values, $3 versions) returns, as rows of a diff, the keys whose state is missing or different,
	// unless it is newer.
	Wrong string
	// Compare takes the same, and returns each row that lacks the given version or values, with the further columns
	// "differs" and "deleted_at".
	Compare string
	// Unlike ($1 keys, $2 values, $3 versions, $4 execution id) returns the keys that have other values in a diff.
	Unlike string
	// Revert ($1 execution id) restores the previous states where the written ones are still current, and returns the
	// keys.
	Revert string
	// RevertSome is Revert for the keys $2. Revertible ($1 execution id) locks and returns the keys that Revert tries.
	RevertSome, Revertible string
	// RevertibleSome is Revertible for the keys $2.
	RevertibleSome string
	// Put and Remove ($1 keys, distinct, $2 values, $3 versions, $4 execution id or null) write states in the given
	// order, or delete rows, unless the row or tombstone is newer. They return each key with "written", "same",
	// "newer", "rowless" if it cannot create the row, or "dropped", after which the caller must roll back.
	Put, Remove string
	// History ($1 keys, $2 their bases) returns [History].
	History string
	// Inherit ($1 keys, $2 versions, $3 images) keeps rows that may include events which the archive lacks.
	Inherit string
}

// Written is the result of [Table.Write] for one part.
type Written struct {
	// Events counts the events of the shard.
	Events int64
	// Wrote counts the keys whose rows were written.
	Wrote int64
	// Same counts the keys that had the right state already.
	Same int64
	// WroteAt and SameAt have the positions of the newest events of these keys, where known.
	WroteAt, SameAt []int64
	// Sure says that no other writer has interfered.
	Sure bool
}

// Stored is a row of a handler's table.
type Stored struct {
	Key     string
	Version int64
	// Image has all values of the row, as a JSON object.
	Image []byte
}

// Integer reports whether the table has a single value, a bigint.
func (t *Table) Integer() bool {
	return len(t.Columns) == 1 && t.Columns[0].Type == "bigint" && t.Columns[0].holdsNoNull()
}

// Tables returns the names of the table and its children, quoted for SQL.
func (t *Table) Tables() []string {
	names := []string{t.Name}
	for _, c := range t.Children {
		names = append(names, c.Name)
	}
	return names
}

// UsedColumns returns the names of the columns on which a comparison of a row depends, also in its child tables.
func (t *Table) UsedColumns() []string {
	names, _ := t.KeyParts()
	for _, column := range t.Columns[:len(t.Columns)-len(t.Children)] {
		names = append(names, column.Name)
	}
	for _, child := range t.Children {
		names = append(names, child.UsedColumns()...)
	}
	return append(names, t.Version.Name, t.described.Deleted)
}

// HasColumn reports whether the handler's state has a column or a list of child rows with this name.
func (t *Table) HasColumn(name string) bool {
	return slices.ContainsFunc(t.Columns, func(c stateColumn) bool { return c.Name == name })
}

// Required returns the columns that a new row needs, and the handler does not have. With any, Reprise creates no row.
func (t *Table) Required() (names []string) {
	for _, a := range t.unmapped {
		if a.NotNull && !a.Default {
			names = append(names, a.Name)
		}
	}
	return names
}

// AvoidsUpserts reports whether existing rows must be written by plain updates. An upsert first builds a new row
// without the team's values, which their constraints may refuse, and it knows nothing of marked rows. Nor
// does it find a row in a table that inherits from this one.
func (t *Table) AvoidsUpserts() bool {
	isChecked := func(a catalogueColumn) bool { return a.Checked }
	return len(t.Required()) > 0 || t.MarksDeletions() || t.hasHeirs || slices.ContainsFunc(t.unmapped, isChecked)
}

// Folds reports whether the state is a fold over all events of a key.
func (t *Table) Folds() bool { return t.described.Fold }

// Shape describes the columns of a diff.
func (t *Table) Shape() record.Shape {
	shape := record.Shape{Word: t.described.Word}
	shape.Currency = t.CurrencyColumn()
	if t.measure >= 0 {
		m := t.Columns[t.measure]
		shape.Measure = record.Measure{Column: m.Name, Unit: t.described.Unit, ColumnPlaces: m.kind.measurePlaces()}
		// One number of places cannot be right for both euros and yen, so each row's currency goes before the setting.
		if shape.Currency == "" || !money.NamesMinorUnits(m.Name) {
			shape.Measure.Places = t.described.Places
		}
		shape.Measure.Places += shape.Measure.ColumnPlaces
	}
	if !t.Integer() {
		shape.Columns = columnNames(t.described)
	}
	for _, c := range t.described.Children {
		shape.Columns = append(shape.Columns, c.Name)
		shape.Lists = append(shape.Lists, record.List{Name: c.Name, Key: c.Key})
	}
	return shape
}
