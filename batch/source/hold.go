package source

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/tidwall/gjson"

	"reprise.dev/reprise/batch/importer/decode"
	"reprise.dev/reprise/batch/importer/value"
	"reprise.dev/reprise/batch/internal/archive"
)

// Where versions are counted, a rejected message holds back the later ones of its key. They would take its version,
// and their effects would leave before its own.

// blocker is a rejected message that holds others back.
type blocker struct {
	offset string
	rank   int64
}

// blockers has the first blocker of each key. One whose key is illegible is under each of its values: see [valuesOf].
// Those of other sources are ranked by time.
type blockers struct{ byKey, byValue, elsewhere map[string]blocker }

func newBlockers() blockers {
	return blockers{map[string]blocker{}, map[string]blocker{}, map[string]blocker{}}
}

// $3 and $4: a retry leaves out its own messages, and those after them.
const blockersSQL = `
	with aberta as not materialized (
		select * from fonte_mensagem
		where fonte = $1 and documento is not null and retem and (ordem, numero) < ($3::bigint, $4::bigint))
	select m.* from unnest($2::text[]) k(pedido) cross join lateral (
		select lugar, ordem, pedido_id, null::bytea from aberta where pedido_id = k.pedido
		order by ordem, numero limit 1) m
	union all
	(select lugar, ordem, '', documento from aberta where pedido_id is null order by ordem, numero limit 1000)`

const (
	elsewhereSQL = `
		select m.* from unnest($2::text[]) k(pedido) cross join lateral (
			select fonte || ' ' || lugar, passado, pedido_id from fonte_mensagem
			where pedido_id = k.pedido and fonte <> $1 and documento is not null and retem order by passado limit 1) m`

	anyBlockerSQL = `select exists (select from fonte_mensagem where documento is not null and retem)`
)

func (n *session) readBlockers(ctx context.Context, tx pgx.Tx, b batch) (blockers, error) {
	all := newBlockers()
	var some bool
	if err := tx.QueryRow(ctx, anyBlockerSQL).Scan(&some); err != nil || !some {
		return all, err
	}
	var keys []string
	for i := range b.Rows {
		keys = append(keys, string(b.Rows[i].Order))
	}
	keys = slices.Compact(slices.Sorted(slices.Values(keys)))
	end := Reject{rank: math.MaxInt64, number: math.MaxInt64}
	if b.kept != nil {
		end = b.kept[0]
	}
	rows, err := tx.Query(ctx, blockersSQL, n.Name, keys, end.rank, end.number)
	if err != nil {
		return all, err
	}
	var one blocker
	var key string
	var document []byte
	_, err = pgx.ForEachRow(rows, []any{&one.offset, &one.rank, &key, &document}, func() error {
		all.add(one, key, document)
		return nil
	})
	if err != nil {
		return all, err
	}
	rows, err = tx.Query(ctx, elsewhereSQL, n.Name, keys)
	if err != nil {
		return all, err
	}
	_, err = pgx.ForEachRow(rows, []any{&one.offset, &one.rank, &key}, func() error {
		all.elsewhere[key] = one
		return nil
	})
	return all, err
}

func (all blockers) add(one blocker, key string, document []byte) {
	put := func(in map[string]blocker, name string) {
		if earlier, has := in[name]; !has || one.rank < earlier.rank {
			in[name] = one
		}
	}
	if key != "" {
		put(all.byKey, key)
		return
	}
	valuesOf(gjson.ParseBytes(document), "", func(path, text string) { put(all.byValue, path+"="+text) })
}

// of returns the blocker of a row. One with an illegible key has the row's value wherever the row has its key.
func (all blockers) of(r *decode.Row) (one blocker, found bool) {
	one, found = all.byKey[string(r.Order)]
	if len(all.byValue) == 0 {
		return one, found
	}
	keyValues(r, func(name string) {
		if other, has := all.byValue[name]; has && (!found || other.rank < one.rank) {
			one, found = other, true
		}
	})
	return one, found
}

// keyValues passes on the values of a row's message that its key may be made of, each with its path.
func keyValues(r *decode.Row, see func(string)) {
	key := string(r.Order)
	valuesOf(gjson.ParseBytes(r.Line.Text), "", func(path, text string) {
		if endsIn(key, text) || endsIn(text, key) {
			see(path + "=" + text)
		}
	})
}

// endsIn reports whether a name is an id, or a category and that id.
func endsIn(name, id string) bool {
	category, found := strings.CutSuffix(name, id)
	return found && (category == "" || strings.ContainsAny(category[len(category)-1:], "-_:/$#. "))
}

// valuesOf passes on the texts and numbers of a message, also from JSON inside a text.
func valuesOf(v gjson.Result, path string, see func(path, text string)) {
	const deepest = 4
	if strings.HasPrefix(v.Str, "{") {
		v = gjson.Parse(v.Str)
	}
	switch text := decode.Written(v); {
	case v.IsObject() && strings.Count(path, "\x00") < deepest:
		v.ForEach(func(name, member gjson.Result) bool {
			valuesOf(member, path+"\x00"+name.Str, see)
			return true
		})
	case (v.Type == gjson.String || v.Type == gjson.Number) && text != "":
		see(path, text)
	}
}

// heldBack reports whether a rejected message has held back the key that it turns out to have.
func (r Reject) heldBack(row *decode.Row) (held bool) {
	if !r.holds || r.key != "" {
		return r.holds && r.key == string(row.Order)
	}
	keyValues(row, func(string) { held = true })
	return held
}

// holds reports whether a fault holds back the key of its message: only if a retry may give it its place.
func (n *session) holds(f fault) bool {
	switch f.Code {
	case value.CodeLate, value.CodeSameVersion, value.CodePositionTaken:
		return false
	case value.CodeBadJSON, value.CodeUTF8, value.CodeNUL, value.CodeUnsupported:
		return n.config.Topic == "" // a row can be corrected, a record not
	case value.CodeOtherContent:
		return n.config.Topic == "" && !f.edited
	}
	return true
}

// hold marks the rows that wait for a stored blocker, or for a fault before them. It reports whether it marked any.
func (n *session) hold(b batch, stored blockers, faults map[int64]fault) (marked bool) {
	if len(faults)+len(stored.byKey)+len(stored.byValue)+len(stored.elsewhere) == 0 {
		return false
	}
	placeOf := func(index int64, r *decode.Row) int64 {
		if b.Unordered {
			return r.At.Micros
		}
		return index
	}
	own := newBlockers()
	for i, f := range faults {
		if n.holds(f) {
			own.add(blocker{b.Messages[i].Offset, placeOf(i, &f.row)}, f.key, b.Messages[i].Document)
		}
	}
	for i := range b.Rows {
		r := &b.Rows[i]
		if _, faulty := faults[r.Line.Number]; faulty || r.Version != 0 || r.Held != nil {
			continue
		}
		one, found := own.of(r)
		if m := b.Messages[r.Line.Number]; !found || one.rank > placeOf(r.Line.Number, r) {
			one, found = stored.of(r)
			// A message that is read again may be the blocker itself, or come before it.
			found = found && (n.reading != rereading && !m.Again || one.rank < m.Rank || one.rank == m.Rank && !m.Sole)
		}
		if other, has := stored.elsewhere[string(r.Order)]; !found && has && other.rank < b.timeOf(r.Line.Number, r) {
			one, found = other, true
		}
		if found {
			marked, r.Held = true, value.Faultf(value.CodeHeld,
				"order %s waits for the rejected message at %s, whose version this event could take: "+
					"retry or dismiss that one",
				"o pedido %s espera pela mensagem rejeitada em %s, cuja versão este evento poderia tomar: "+
					"tente-a de novo ou dispense-a",
				value.Excerpt(r.Order), one.offset)
		}
	}
	return marked
}

var errOvertaken = errors.New("an event has taken the version of a rejected one")

// appendHolding appends what no rejected message holds back. The archive's own rejects show only in an attempt.
func (n *session) appendHolding(ctx context.Context, tx pgx.Tx, b batch, live bool) (out []archive.Outcome, err error) {
	if !slices.ContainsFunc(b.Rows, func(r decode.Row) bool { return r.Version == 0 }) {
		return n.append(ctx, tx, b, live)
	}
	stored, err := n.readBlockers(ctx, tx, b)
	if err != nil {
		return nil, err
	}
	n.hold(b, stored, b.faults(nil))
	for {
		err := pgx.BeginFunc(ctx, tx, func(tx pgx.Tx) (err error) {
			out, err = n.append(ctx, tx, b, live)
			if err == nil && n.hold(b, stored, b.faults(out)) {
				return errOvertaken
			}
			return err
		})
		if !errors.Is(err, errOvertaken) {
			return out, err
		}
	}
}
