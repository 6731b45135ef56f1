package source

import (
	"cmp"
	"context"
	"crypto/sha256"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/importer/decode"
	"reprise.dev/reprise/batch/importer/value"
	"reprise.dev/reprise/batch/internal/archive"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/bilingual"
)

// fault is why something of a message is not archived, with what is legible of it.
type fault struct {
	*value.Fault
	row     decode.Row
	key, id string // "": illegible, or the message has several
	edited  bool   // see [archive.Outcome]
}

// faults returns a reason for each message of which something is not archived, by its index. out may be nil.
func (b batch) faults(out []archive.Outcome) map[int64]fault {
	faults := map[int64]fault{}
	legible := func(r *decode.Row, why *value.Fault, edited bool) {
		f := fault{why, *r, legibleName(r.Order), legibleName(r.ID), edited}
		if other, has := faults[r.Line.Number]; has && other.key != f.key {
			f.key = ""
		}
		faults[r.Line.Number] = f
	}
	for i, o := range out {
		if o.Fault != nil {
			legible(&b.Rows[i], o.Fault, o.Edited)
		}
	}
	for i := range b.Faulty {
		legible(&b.Faulty[i], nil, false)
	}
	for _, r := range b.Rejects {
		f := faults[r.Line]
		f.Fault = &value.Fault{Code: r.Code, Reason: r.Why}
		faults[r.Line] = f
	}
	maps.DeleteFunc(faults, func(_ int64, f fault) bool { return f.Fault == nil }) // kept with an earlier part
	return faults
}

func legibleName(name []byte) string {
	if len(name) > ledger.MaxName || !utf8.Valid(name) || strings.ContainsRune(string(name), 0) {
		return ""
	}
	return string(name)
}

// digest identifies a message among the rejects.
func (b batch) digest(i int64) []byte {
	sum := sha256.Sum256(append([]byte(b.Messages[i].Offset+"\x00"), b.Messages[i].Document...))
	return sum[:]
}

// erased tells which faults are of events that a purge has erased. Nothing of those is kept.
func erased(ctx context.Context, tx pgx.Tx, faults map[int64]fault) (map[int64]bool, error) {
	indexes := slices.Sorted(maps.Keys(faults))
	rows := make([]decode.Row, len(indexes))
	for i, index := range indexes {
		rows[i] = faults[index].row
	}
	found, err := archive.Erased(ctx, tx, rows)
	is := map[int64]bool{}
	for i := range found {
		is[indexes[i]] = true
	}
	return is, err
}

const (
	// A row that was rejected before, and has changed since, is kept once more, unless it was dismissed or only waits.
	keepSQL = `
		insert into fonte_mensagem
			(fonte, geracao, resumo, lugar, codigo, motivo, documento, pedido_id, evento_id, retem, ordem, passado)
		select $1, $2, resumo, lugar, codigo, case when documento is not null then array[en, pt] end, documento,
			nullif(pedido, ''), nullif(evento, ''), retem, ordem, passado
		from unnest($3::bytea[], $4::text[], $5::text[], $6::text[], $7::text[], $8::bytea[], $9::text[], $10::text[],
			$11::bool[], $12::bigint[], $13::bigint[])
			u(resumo, lugar, codigo, en, pt, documento, pedido, evento, retem, ordem, passado)
		where not ($14 and exists (
			select from fonte_mensagem m
			where m.fonte = $1 and m.ordem = u.ordem and u.ordem <> 0 and m.lugar = u.lugar and m.codigo = u.codigo
				and m.evento_id is not distinct from nullif(u.evento, '') and (m.documento is null or m.codigo = 'held')))
		on conflict do nothing
		returning codigo, documento is not null`

	archivedSQL = `delete from fonte_mensagem where fonte = $1 and resumo = $2`
	// One that has not held its key back so far cannot begin now: later events may have passed it.
	rejectedSQL = `
		update fonte_mensagem set codigo = $3, motivo = $4, retem = retem and $5,
			pedido_id = coalesce(pedido_id, nullif($6, '')), evento_id = coalesce(nullif($7, ''), evento_id)
		where fonte = $1 and resumo = $2 and documento is not null`
)

// keep stores rejected messages, and counts those that are new.
func (n *session) keep(ctx context.Context, tx pgx.Tx, b batch, out []archive.Outcome, r *Report) error {
	faults := b.faults(out)
	if n.reading == retrying {
		return n.settle(ctx, tx, b, faults, r)
	}
	if len(faults) == 0 {
		return nil
	}
	gone, err := erased(ctx, tx, faults)
	if err != nil {
		return err
	}
	var digests, documents [][]byte
	var offsets, codes, english, portuguese, keys, ids []string
	var holds []bool
	var ranks, passed []int64
	for _, i := range b.inOrder(faults) {
		f, m := faults[i], b.Messages[i]
		if gone[i] {
			m.Document = nil
		}
		why := both(n.reason(f))
		digests, documents = append(digests, b.digest(i)), append(documents, m.Document)
		offsets = append(offsets, m.Offset)
		holds = append(holds, n.holds(f) && (n.reading == following || f.Code == value.CodeHeld))
		codes, english, portuguese = append(codes, f.Code), append(english, why[0]), append(portuguese, why[1])
		keys, ids = append(keys, f.key), append(ids, f.id)
		ranks, passed = append(ranks, m.Rank), append(passed, b.timeOf(i, &f.row))
	}
	rows, err := tx.Query(ctx, keepSQL, n.Name, b.Generation, digests, offsets, codes, english, portuguese, documents,
		keys, ids, holds, ranks, passed, n.reading == rereading)
	if err != nil {
		return err
	}
	var code string
	var open bool
	kept, err := pgx.ForEachRow(rows, []any{&code, &open}, func() error {
		if open {
			r.reject(code)
		} else {
			r.Ignored++
		}
		return nil
	})
	if n.reading == rereading {
		r.RejectedBefore += int64(len(faults)) - kept.RowsAffected()
	}
	return err
}

func (r *Report) reject(code string) {
	r.Rejected++
	if code == value.CodeHeld {
		r.Held++
	}
}

// inOrder returns the indexes of faults in the order in which a retry takes their messages.
func (b batch) inOrder(faults map[int64]fault) []int64 {
	return slices.SortedFunc(maps.Keys(faults), func(i, j int64) int {
		if b.Unordered {
			return cmp.Or(cmp.Compare(faults[i].row.At.Micros, faults[j].row.At.Micros), cmp.Compare(i, j))
		}
		return cmp.Compare(i, j)
	})
}

// reason adds the remedy that only a source has.
func (n *session) reason(f fault) error {
	switch {
	case n.config.Topic != "":
	case f.Code == value.CodeOtherContent && !f.edited:
		return bilingual.Errorf(
			`%w; if the table was restored and gives its ids again, set a new id_prefix, and run "source accept" and "source retry"`,
			`%w; se a tabela foi restaurada e repete seus ids, defina outro id_prefix, e execute "source accept" e "source retry"`,
			f.Reason)
	case f.Code == value.CodeLate && n.reading == retrying && f.row.Place != nil && f.row.Unplaced:
		return bilingual.Errorf(
			`%w; "source retry --as-newest" puts it last, and "source dismiss" gives it up; only if the table has it `+
				`after those events, "source pull --again" archives it`,
			`%w; "source retry --as-newest" o põe por último, e "source dismiss" desiste dele; só se a tabela o tem `+
				`depois desses eventos, "source pull --again" o arquiva`,
			f.Reason)
	}
	return f.Reason
}

// settle removes the retried messages that are archived now, and gives the others their new reasons.
func (n *session) settle(ctx context.Context, tx pgx.Tx, b batch, faults map[int64]fault, r *Report) error {
	var statements pgx.Batch
	for i := range int64(len(b.Messages)) {
		f, is := faults[i]
		if !is {
			statements.Queue(archivedSQL, n.Name, b.digest(i))
			continue
		}
		r.reject(f.Code)
		holds := n.holds(f) && (b.kept[i].key != "" || f.key == "" || b.kept[i].heldBack(&f.row))
		statements.Queue(rejectedSQL, n.Name, b.digest(i), f.Code, both(n.reason(f)), holds, f.key, f.id)
	}
	return tx.SendBatch(ctx, &statements).Close()
}
