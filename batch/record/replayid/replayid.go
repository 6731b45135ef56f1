// Package replayid finds ids that no replay has yet.
package replayid

import (
	"context"
	"strconv"
	"strings"

	"reprise.dev/reprise/schema/lazy"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/record"
)

var numbered = lazy.Regexp(`\.[0-9]+$`)

const (
	// An id also counts as taken while the rows of a removed simulation are being cleared.
	takenSQL = `
		select exists (select from reprocessamento where id = $1)
			or exists (select from reprocessamento_remocao where execucao_id = $1)`
	isOfOtherSQL = `select exists (select from reprocessamento where id = $1 and simulacao_id <> $2)`
	isUndoneSQL  = `
		select exists (select from reprocessamento where id = $1 and (estado = 'cancelado' or revertido_em is not null))`
)

// SeriesOf returns the name of the night or deploy to which a simulation belongs. A repeat has that name, and a number.
func SeriesOf(simulation string) string { return numbered().ReplaceAllString(simulation, "") }

// Free returns an id that no replay has: the given one, or one of those that follow it.
func Free(ctx context.Context, q db.Querier, id string) (string, error) {
	for ; ; id = After(id) {
		var isTaken bool
		if err := q.QueryRow(ctx, takenSQL, id).Scan(&isTaken); err != nil || !isTaken {
			return id, err
		}
	}
}

// After returns an id with the next number. A simulation that replaces another is named so, and never by a lower number
// that has become free, because somebody may be about to approve the one that they saw under that name.
func After(id string) string {
	number, err := strconv.ParseInt(strings.TrimPrefix(numbered().FindString(id), "."), 10, 32)
	if err != nil {
		number = 1
	}
	return WithNumber(numbered().ReplaceAllString(id, ""), int(number)+1)
}

// WithNumber appends a number to an id, and shortens the id if it would get too long.
func WithNumber(id string, number int) string {
	const longest = 100
	suffix := "." + strconv.Itoa(number)
	return id[:min(len(id), longest-len(suffix))] + suffix
}

// OfApply returns the default name of a simulation's apply, or that name with a number if the apply of another
// simulation has it. A second apply of the check "monday.2" is named like the first one of "monday.3", and an approval
// under that name would only return the other check's apply.
func OfApply(ctx context.Context, q db.Querier, simulation, id string) (string, error) {
	base := numbered().ReplaceAllString(id, "")
	for number := 2; ; number++ {
		var isOfOther bool
		if err := q.QueryRow(ctx, isOfOtherSQL, id, simulation).Scan(&isOfOther); err != nil || !isOfOther {
			return id, err
		}
		id = WithNumber(base, number)
	}
}

// OfNextApply returns a name for a further apply of a simulation, if the one with the default name is cancelled or
// reverted. Otherwise it returns "".
func OfNextApply(ctx context.Context, q db.Querier, simulation string) (string, error) {
	id, err := OfApply(ctx, q, simulation, record.NameOfApply(simulation, "apply"))
	if err != nil {
		return "", err
	}
	var isUndone bool
	if err := q.QueryRow(ctx, isUndoneSQL, id).Scan(&isUndone); err != nil || !isUndone {
		return "", err
	}
	return Free(ctx, q, id)
}
