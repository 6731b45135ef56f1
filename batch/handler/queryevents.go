package handler

import (
	"context"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/batch/teamcode/teamsql"
)

// The forms of reprise_events. Each has the columns that [Query.over] names.
const (
	// archiveAlias marks the scans of reprise_events in a plan.
	archiveAlias = "reprise_archived"

	// archivedOfTypes needs a condition for the types.
	archivedOfTypes = `
		select posicao::bigint, id::text, tipo::text, pedido_id::text, versao::bigint, ocorrido_em, payload::jsonb,
			metadados_origem
		from evento_arquivado ` + archiveAlias + ` where tipo `

	// givenEvents are those of the caller, which need not be archived. Its parameters are those of [givenArgs].
	givenEvents = `
		select position, id, type, key, version, time, nullif(payload, '')::jsonb, nullif(metadata, '')::jsonb
		from unnest($1::bigint[], $2::text[], $3::text[], $4::text[], $5::bigint[], $6::timestamptz[],
				$7::text[], $8::text[])
			as given(position, id, type, key, version, time, payload, metadata)`

	// noEvents needs no archive, so that a query can be checked before the database is migrated.
	noEvents = `
		select null::bigint, null::text, null::text, null::text, null::bigint, null::timestamptz,
			null::jsonb, null::jsonb
		offset 0`
)

// inArchive makes a form of reprise_events read Reprise's archive, wherever the role's search_path leads.
func inArchive(session *teamsql.Session, events string) string {
	const archive = "evento_arquivado"
	return strings.Replace(events, archive, session.OwnTable(archive), 1)
}

// rowsOfQuery is the name of the team's query in what [Query.over] selects.
const rowsOfQuery = "reprise_effects"

// over returns SQL that selects from the query's rows, with a form of reprise_events.
func (q *Query) over(events, selected string) string { return wrap(q.sql, events, selected) }

func wrap(sql, events, selected string) string {
	// The subquery keeps the team's SQL from being a statement that writes, and from containing one.
	return `with reprise_events(position, id, type, key, version, time, payload, metadata) as not materialized (` + events +
		`), ` + rowsOfQuery + ` as not materialized (select * from (` + sql + "\n) query) " + selected
}

func givenArgs(events []replay.Event) []any {
	n := len(events)
	positions, versions, times := make([]int64, n), make([]int64, n), make([]time.Time, n)
	ids, types, keys := make([]string, n), make([]string, n), make([]string, n)
	// An empty text stands for null, which an array cannot hold if the role has array_nulls off.
	payloads, metadata := make([]string, n), make([]string, n)
	for i, e := range events {
		positions[i], versions[i], times[i] = e.Position, e.Version, e.OccurredAt
		ids[i], types[i], keys[i] = e.ID, e.Type, e.OrderID
		payloads[i], metadata[i] = string(e.Payload), string(e.Metadata)
	}
	return []any{positions, ids, types, keys, versions, times, payloads, metadata}
}

type archivedKey struct{}

// FromArchive returns a context in which a query reads the events of a call from the archive, by their positions. The
// caller then need not pass their payloads.
func FromArchive(ctx context.Context) context.Context {
	return context.WithValue(ctx, archivedKey{}, true)
}

type editsKey struct{}

// WithEdits returns a context in which a query that reads other events sees these in place of their archived forms,
// whichever events it is asked about.
func (*Query) WithEdits(ctx context.Context, edits []replay.Event) context.Context {
	return context.WithValue(ctx, editsKey{}, edits)
}

// joinedWithEdits adds the edits of a context to the events of a call.
func joinedWithEdits(ctx context.Context, events []replay.Event) []replay.Event {
	edits, _ := ctx.Value(editsKey{}).([]replay.Event)
	if len(edits) == 0 {
		return events
	}
	isAsked := make(map[string]bool, len(events))
	for _, event := range events {
		isAsked[event.ID] = true
	}
	joined := slices.Clone(events)
	for _, edit := range edits {
		if !isAsked[edit.ID] {
			joined = append(joined, edit)
		}
	}
	return joined
}

// selection is a form of reprise_events with its arguments.
type selection struct {
	sql  string
	args []any
}

// A range of positions costs the index far less than a list, as long as it has no more than so many for each event.
const widestRange = 4

// batchOnly returns reprise_events with these events, and perhaps some that lie between them.
func (q *Query) batchOnly(ctx context.Context, events []replay.Event) selection {
	if ctx.Value(archivedKey{}) == nil {
		return selection{givenEvents, givenArgs(events)}
	}
	positions := make([]int64, len(events))
	for i := range events {
		positions[i] = events[i].Position
	}
	if first, last := slices.Min(positions), slices.Max(positions); last-first < widestRange*int64(len(events)) {
		return selection{
			archivedOfTypes + `= any($1::text[]) and posicao between $2::bigint and $3::bigint`,
			[]any{q.types, first, last},
		}
	}
	return selection{archivedOfTypes + `= any($1::text[]) and posicao = any($2::bigint[])`, []any{q.types, positions}}
}

// wholeArchive returns reprise_events with all events, these among them.
func (q *Query) wholeArchive(ctx context.Context, events []replay.Event) selection {
	if ctx.Value(archivedKey{}) != nil {
		return selection{archivedOfTypes + `= any($1::text[])`, []any{q.types}}
	}
	return selection{
		givenEvents + " union all " + archivedOfTypes + `= any($9::text[]) and id <> all($2::text[])`,
		append(givenArgs(joinedWithEdits(ctx, events)), q.types),
	}
}
