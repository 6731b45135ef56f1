package setup

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"reprise.dev/reprise/schema/lazy"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/events/importer"
	"reprise.dev/reprise/batch/handler"
	"reprise.dev/reprise/batch/replay"
	"reprise.dev/reprise/schema/bilingual"
)

// Limits of a sample.
const (
	sampleRows  = 10_000
	sampleBytes = 32 << 20
	mostFields  = 3
)

// Type is a type of event in a sample.
type Type struct {
	Name    string
	Events  int
	Example string   // the id of one
	Fields  []string // some members of its payload
}

// readRows returns the newest rows and a few of the oldest, which show where versions begin, in their order. Without an
// index it takes any rows, to spare the server a sort.
func (t *Table) readRows(ctx context.Context, tx pgx.Tx, by cursor) (documents [][]byte, err error) {
	statement := `select document from (select row_to_json(t.*)::text, %[2]s from %[1]s t limit $1) r(document, n) order by n`
	if by.Indexed {
		statement = `
			with newest(document, n) as (select row_to_json(t.*)::text, %[2]s from %[1]s t order by %[2]s desc limit $1)
			select document from (
				(select row_to_json(t.*)::text, %[2]s from %[1]s t
					where %[2]s < (select min(n) from newest) order by %[2]s limit $1 / 100)
				union all table newest) r(document, n)
			order by n`
	}
	rows, err := tx.Query(ctx, fmt.Sprintf(statement, t.Name, "t."+pgx.Identifier{by.Name}.Sanitize()), sampleRows)
	if err != nil {
		return nil, err
	}
	var row string
	size := 0
	_, err = pgx.ForEachRow(rows, []any{&row}, func() error {
		documents, size = append(documents, []byte(row)), size+len(row)
		for size > sampleBytes && len(documents) > 2 { // the oldest stays
			size -= len(documents[1])
			documents[1] = documents[0]
			documents = documents[1:]
		}
		return nil
	})
	return documents, err
}

// sample decodes some rows as a source would: by the user's mapping, as a known format, or by a new mapping.
func (t *Table) sample(ctx context.Context, tx pgx.Tx, by cursor, chosen map[string]string) error {
	documents, err := t.readRows(ctx, tx, by)
	if err != nil {
		return err
	}
	if len(documents) == 0 || t.Archive || t.Mapping != "" {
		return t.read(ctx, documents, t.Mapping)
	}
	if t.unique, err = uniqueIndexes(ctx, tx, t.Name); err != nil {
		return err
	}
	known := *t
	known.Known = true
	if t.Known = known.read(ctx, documents, "") == nil; t.Known && len(chosen) == 0 {
		*t = known
		return nil
	}
	return t.propose(ctx, tx, documents, chosen)
}

// read decodes rows, with the mapping in a file or without one.
func (t *Table) read(ctx context.Context, documents [][]byte, mapping string) error {
	decoded, err := t.decode(ctx, documents, mapping, nil)
	if err != nil {
		return err
	}
	zoned, err := t.decode(ctx, documents, mapping, time.UTC)
	if err == nil && len(zoned.Rejects) < len(decoded.Rejects) {
		decoded, t.Zoneless = zoned, true
	}
	t.Sampled, t.Types = len(documents), typesOf(decoded.Rows)
	t.Handled = t.Types
	var rejected error
	if len(decoded.Rejects) > 0 {
		rejected = bilingual.Errorf("%d of %d rows would be rejected, the first because: %w",
			"%d de %d linhas seriam rejeitadas, a primeira porque: %w",
			len(decoded.Rejects), t.Sampled, decoded.Rejects[0].Why)
		t.Notes = append(t.Notes, rejected)
	}
	if len(t.Types) == 0 {
		return cmp.Or[error](rejected, bilingual.New("it has no events yet", "ainda não tem eventos"))
	}
	first := decoded.Rows[0]
	event, err := handler.AppendEvent(nil, replay.Event{
		Position: cmp.Or(first.Position, 1), ID: string(first.ID), Type: string(first.Kind),
		OrderID: string(first.Order),
		Version: cmp.Or(first.Version, 1), OccurredAt: time.UnixMicro(first.At.Micros), Payload: first.Payload,
		Metadata: first.Metadata,
	})
	t.Event, t.Key, t.rows = string(event), string(first.Order), nil
	for _, r := range decoded.Rows {
		t.rows = append(t.rows, sampled{
			id: string(r.ID), key: string(r.Order), kind: string(r.Kind), version: r.Version, micros: r.At.Micros,
			payload: string(r.Payload), metadata: string(r.Metadata), document: string(documents[r.Line.Number]),
		})
	}
	return err
}

// sampled is an event of the sample.
type sampled struct {
	id, key, kind     string
	version           int64 // 0 where the archive counts it
	micros            int64 // its time
	payload, metadata string
	document          string // its whole row
}

func (t *Table) decode(ctx context.Context, documents [][]byte, mapping string, zone *time.Location) (
	importer.Decoded, error,
) {
	o := importer.Options{Mapping: mapping, Zone: zone, IgnoreExtras: true}
	if t.Rows != nil {
		o.Rows = t.Rows.Rows
	}
	stream, err := importer.NewStream(nil, t.Name, o)
	if err != nil {
		return importer.Decoded{}, err
	}
	return stream.Decode(ctx, documents, "")
}

// identifier matches the members that jq takes without quotes.
var identifier = lazy.Regexp(`^[A-Za-z][A-Za-z0-9_]{0,39}$`)

func typesOf(rows []decode.Row) (types []Type) {
	index := map[string]int{}
	for _, r := range rows {
		i, known := index[string(r.Kind)]
		if !known {
			t := Type{Name: string(r.Kind), Example: string(r.ID)}
			gjson.ParseBytes(r.Payload).ForEach(func(key, _ gjson.Result) bool {
				if identifier().MatchString(key.Str) {
					t.Fields = append(t.Fields, key.Str)
				}
				return len(t.Fields) < mostFields
			})
			i, index[t.Name] = len(types), len(types)
			types = append(types, t)
		}
		types[i].Events++
	}
	slices.SortFunc(types, func(a, b Type) int { return cmp.Or(b.Events-a.Events, strings.Compare(a.Name, b.Name)) })
	return types
}
