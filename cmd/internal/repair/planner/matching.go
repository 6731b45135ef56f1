package planner

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/cmd/internal/repair/file"
	"reprise.dev/reprise/cmd/internal/repair/rowstore"
)

// The ledger records only those lines of a provider's export that were matched with an event. So if a later plan adds a
// row or group, the export has to be given again.

const noteMatchSQL = `
	update reparo set passos = jsonb_set(jsonb_set(passos, array[@kind::text, 'MatchedAt'], @matched_at::jsonb),
		array[@kind::text, 'UnreadUntil'], @unread_until::jsonb)
	where nome = @name and (@has_met::boolean or not passos -> @kind::text ? 'MatchedAt')`

func listOf(step *file.Step) rowstore.List {
	if step.Per != "" {
		return rowstore.Groups
	}
	return rowstore.Rows
}

// NoteExport records that an export was given for the file's logs, and was matched with the present events of a list.
func (r *Repair) NoteExport(ctx context.Context, list rowstore.List) error {
	return r.noteMatch(ctx, func(step *file.Step) bool { return listOf(step) == list }, r.GrownAt(list), nil)
}

// NoteUnreadExport records that an export has messages of the file's steps, of which the ledger has nothing. ends has
// the time of its last message for each kind.
func (r *Repair) NoteUnreadExport(ctx context.Context, ends map[string]time.Time) error {
	for kind, earlierEnd := range r.EndsOfUnreadExports() {
		if earlierEnd.After(ends[kind]) {
			ends[kind] = earlierEnd
		}
	}
	return r.noteMatch(ctx, func(*file.Step) bool { return true }, time.Time{}, ends)
}

// EndsOfUnreadExports returns, for each kind, how far the exports reach that have shown steps as sent in vain.
func (r *Repair) EndsOfUnreadExports() map[string]time.Time {
	ends := map[string]time.Time{}
	for _, step := range r.File.Steps {
		recorded := r.Record.Steps[step.Kind]
		isUnread := recorded.MatchedAt != nil && recorded.MatchedAt.IsZero()
		if isUnread && step.Effect.Log != nil && !recorded.UnreadUntil.IsZero() {
			ends[step.Kind] = recorded.UnreadUntil
		}
	}
	return ends
}

func (r *Repair) noteMatch(ctx context.Context, meets func(*file.Step) bool, grownAt time.Time,
	unreadEnds map[string]time.Time,
) error {
	for _, step := range r.File.Steps {
		if step.Effect.Log == nil {
			continue
		}
		hasMet := meets(step)
		var matchedAt time.Time
		if hasMet {
			matchedAt = grownAt
		}
		_, err := r.Pool.Exec(ctx, noteMatchSQL, pgx.StrictNamedArgs{
			"name": r.File.Name, "kind": step.Kind, "has_met": hasMet, "matched_at": db.JSON(matchedAt),
			"unread_until": db.JSON(unreadEnds[step.Kind]),
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// HasHadExport reports whether any run was given an export for the steps of rows.
func (r *Repair) HasHadExport() bool {
	return slices.ContainsFunc(r.File.Steps, func(step *file.Step) bool {
		return listOf(step) == rowstore.Rows && r.Record.Steps[step.Kind].MatchedAt != nil
	})
}

// HasUnreadExport reports whether an export has shown steps of rows as sent, and no run has recorded it since.
func (r *Repair) HasUnreadExport() bool {
	return slices.ContainsFunc(r.File.Steps, func(step *file.Step) bool {
		matchedAt := r.Record.Steps[step.Kind].MatchedAt
		return listOf(step) == rowstore.Rows && matchedAt != nil && matchedAt.IsZero()
	})
}

// NeedsExportAgain reports whether an export was given for a step, and was not matched with all that the plan of a list
// now has for it. A step that has not run may be a renamed one, so the export for a step that the file has lost counts
// for it too.
func (r *Repair) NeedsExportAgain(step *file.Step, list rowstore.List) bool {
	for kind, recorded := range r.Record.Steps {
		isGone := !slices.ContainsFunc(r.File.Steps, func(other *file.Step) bool { return other.Kind == kind })
		mayBeRenamed := isGone && !r.HasRun(step) && (recorded.Per == "") == (step.Per == "")
		if recorded.MatchedAt == nil || (kind != step.Kind && !mayBeRenamed) {
			continue
		}
		if listOf(step) != list || !recorded.MatchedAt.Equal(r.GrownAt(list)) {
			return true
		}
	}
	return false
}
