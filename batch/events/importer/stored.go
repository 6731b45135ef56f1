package importer

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/value"
	"reprise.dev/reprise/batch/events/archive"
	"reprise.dev/reprise/batch/events/decode"
	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/schema/bilingual"
)

// legacy says how a file continues what the release with schema 6 imported. That release named orders without their
// category, took the keys of messages as written, and archived a message without unwrapping the event in it.
type legacy struct {
	Bare     bool // all imports of the file's format left the category out
	Orders   bool // orders of that format may be archived under their former names
	Messages bool // messages may be archived whole

	Past decode.Past `db:"-"`
}

// bareKeys marks the record of an import that left the category out as well.
const bareKeys = " [keys without category]"

// legacySQL reads the records of imports. $1: the file's format; $2: bareKeys.
const legacySQL = `
	select coalesce(bool_and(old or marked) filter (where format = $1), false)
			and $1 in ('debezium', 'kurrentdb', 'messagedb', 'nats') as bare,
		coalesce(bool_or(old and format = $1), false) as orders,
		coalesce(bool_or(old and format in ('debezium', 'kcat', 'nats')), false) as messages
	from (
		select substring(formato from '^(?:mapping \w+ over )?(\w+)') as format, strpos(formato, $2) > 0 as marked,
			papel is null as old -- the database has recorded the role ever since
		from importacao where importados > 0) i`

func (r *run) legacyOf(ctx context.Context, f *decode.Format) (legacy, error) {
	if r.pool == nil { // a sample is decoded before there is an archive
		return legacy{}, nil
	}
	base := f.Name[strings.LastIndexByte(f.Name, ' ')+1:] // of a mapping, the format under it
	l, err := db.One[legacy](ctx, r.pool, legacySQL, base, bareKeys)
	if hasCode(err, pgerrcode.InsufficientPrivilege) { // a role may import without reading who else did
		l, err = legacy{Orders: true, Messages: true}, nil
	}
	if err != nil {
		return l, fmt.Errorf("read the earlier imports: %w", err)
	}
	l.Bare = l.Bare && r.o.Key != decode.KeyCategory
	l.Orders = l.Orders && f.Categories && r.o.Key == decode.KeyDefault && r.o.Category == ""
	if r.mapped != nil {
		l.Past, err = archive.PastOf(ctx, r.pool, r.mapped.Name(), r.mapped.Digest())
	}
	return l, err
}

// splitSQL finds the first event whose order is archived under its former name only. $1: former names; $2: today's.
const splitSQL = `
	select former, today from unnest($1::text[], $2::text[]) as n(former, today)
	where (select true from evento_arquivado where pedido_id = former limit 1)
	  and (select true from evento_arquivado where pedido_id = today limit 1) is null
	limit 1`

// refuseSplit stops a file that would continue an archived order under another name, and so make two of it.
func (r *run) refuseSplit(ctx context.Context, p *parcel) error {
	var former, today []string
	for i := range p.rows {
		row := &p.rows[i]
		if row.Former != nil && row.Former.Order != "" && row.Former.Order != string(row.Order) {
			former, today = append(former, row.Former.Order), append(today, string(row.Order))
		}
	}
	if len(former) == 0 {
		return nil
	}
	var was, is string
	switch err := r.pool.QueryRow(ctx, splitSQL, former, today).Scan(&was, &is); {
	case db.IsNoRows(err):
		return nil
	case err != nil:
		return fmt.Errorf("look for archived orders: %w", err)
	}
	same, other := decode.KeyID, decode.KeyCategory
	if !strings.HasSuffix(is, was) {
		same, other = decode.KeyRaw, decode.KeyID
	}
	return inFile(bilingual.Errorf(
		"%w: %s: the archive has order %s, as an earlier version named it, and this import would name it %s. "+
			"Say whether that is one order (--key %s) or two (--key %s)",
		"%w: %s: o arquivo de eventos tem o pedido %s, como uma versão anterior o chamava, e esta importação o "+
			"chamaria de %s. Diga se isso é um pedido só (--key %s) ou dois (--key %s)",
		record.ErrUsage, p.file.Name, value.Excerpt(was), value.Excerpt(is), same, other,
	))
}

const wholeSQL = `select id, payload::text from evento_arquivado where id = any($1::text[])`

// dropArchivedMessages counts an event as repeated if its whole message is archived. The content decides together with
// the id, because a topic that was made anew repeats its offsets.
func (r *run) dropArchivedMessages(ctx context.Context, p *parcel) error {
	var ids []string
	for i := range p.rows {
		if former := p.rows[i].Former; former != nil && former.ID != "" {
			ids = append(ids, former.ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	found, err := db.Collect(ctx, r.pool, pgx.RowToStructByName[struct{ ID, Payload string }], wholeSQL, ids)
	if err != nil {
		return fmt.Errorf("look for archived messages: %w", err)
	}
	payloads := make(map[string]string, len(found))
	for _, e := range found {
		payloads[e.ID] = e.Payload
	}
	p.rows = slices.DeleteFunc(p.rows, func(row decode.Row) bool {
		if row.Former == nil || !sameJSON(payloads[row.Former.ID], row.Former.Payload) {
			return false
		}
		p.repeats++
		r.shared.Remark("an earlier version archived its whole message; it is not archived again",
			"uma versão anterior arquivou a mensagem inteira; ele não é arquivado de novo")
		return true
	})
	return nil
}

func sameJSON(one, other string) bool {
	var a, b any
	return json.Unmarshal([]byte(one), &a) == nil && json.Unmarshal([]byte(other), &b) == nil && reflect.DeepEqual(a, b)
}
