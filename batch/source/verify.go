package source

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/db"
	"reprise.dev/reprise/batch/importer/value"
	"reprise.dev/reprise/batch/message"
)

// Verification compares the messages that a source still has, up to its cursor, with the archive.
type Verification struct {
	Source    string
	Read      int64
	Missing   int64    // neither archived nor among the rejects
	Different int64    // archived with another content
	Rejected  int64    // kept for a person, dismissed, or erased
	Examples  []Reject // of the missing and different ones
	Behind    int64    `json:"-"` // estimate of the messages that are left to read
}

// Well reports whether each message is accounted for.
func (v Verification) Well() bool { return v.Missing+v.Different == 0 }

const mostExamples = 20

// An outbox marks its rows after they were rejected.
const keptSQL = `
	select u.i, true from unnest($2::bigint[], $3::bytea[], $4::bigint[], $5::text[]) u(i, resumo, ordem, evento)
	where (select true from fonte_mensagem m where m.fonte = $1 and m.resumo = u.resumo)
		or u.ordem <> 0 and (select true from fonte_mensagem m
			where m.fonte = $1 and m.ordem = u.ordem and m.evento_id is not distinct from nullif(u.evento, '') limit 1)`

// Verify reads the source again. It needs no lease and writes nothing. watch may be nil.
func (s *Source) Verify(ctx context.Context, watch func(Verification)) (Verification, error) {
	v := Verification{Source: s.Name}
	err := s.reread(ctx, func(n *session, b batch) error {
		v.Read, v.Behind = v.Read+int64(len(b.Messages)), b.Behind
		if watch != nil {
			watch(v)
		}
		return db.Snapshot(ctx, s.pool, func(tx pgx.Tx) error { return n.compare(ctx, tx, b, &v) })
	})
	return v, err
}

// Repair reads the source again up to its cursor, and archives what is missing as history. watch may be nil.
func (s *Source) Repair(ctx context.Context, watch func(Report)) (Report, error) {
	r := Report{Source: s.Name}
	err := s.reread(ctx, func(n *session, b batch) error {
		n.report.Behind = b.Behind
		n.place(&b)
		err := n.store(ctx, b, false, nil)
		if r = n.report; watch != nil {
			watch(r)
		}
		return err
	})
	return r, err
}

func (s *Source) reread(ctx context.Context, take func(*session, batch) error) error {
	n, err := s.visit(ctx)
	if err != nil {
		return err
	}
	if n.Cursor == nil {
		return errNeverPulled
	}
	n.reading = rereading
	return n.read(ctx, s.config.log(s.pool).Reread, true, func(b batch) error {
		if b.Waiting != nil { // a part proves nothing
			return b.Waiting
		}
		return take(n, b)
	})
}

func (n *session) compare(ctx context.Context, tx pgx.Tx, b batch, v *Verification) error {
	out, err := n.appender.Compare(ctx, tx, b.Rows)
	if err != nil {
		return err
	}
	for i, o := range out {
		if o.New {
			out[i].Fault = value.Faultf(value.CodeMissing, "event %s is not archived", "o evento %s não está arquivado",
				string(o.ID))
		}
	}
	faults := b.faults(out)
	indexes := slices.Sorted(maps.Keys(faults))
	var digests [][]byte
	var ranks []int64
	var ids []string
	for _, i := range indexes {
		digests, ranks, ids = append(digests, b.digest(i)), append(ranks, b.Messages[i].Rank), append(ids, faults[i].id)
	}
	gone, err := erased(ctx, tx, faults)
	if err != nil {
		return err
	}
	kept, err := db.Pairs[int64, bool](ctx, tx, keptSQL, n.Name, indexes, digests, ranks, ids)
	for _, i := range indexes {
		f, m := faults[i], b.Messages[i]
		switch {
		case kept[i], gone[i]:
			v.Rejected++
			continue
		case f.Code == value.CodeOtherContent:
			v.Different++
		default:
			v.Missing++
		}
		if len(v.Examples) < mostExamples {
			v.Examples = append(v.Examples,
				Reject{Offset: m.Offset, Code: f.Code, Reason: message.Of(f.Reason), Document: string(m.Document)})
		}
	}
	return err
}
