package archive

import (
	"bytes"
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/events/decode"
)

const (
	columns = `posicao, id, tipo, pedido_id, versao, payload, ocorrido_em, historico, original, metadados_origem`
	copySQL = `copy evento_arquivado (` + columns + `) from stdin with (format binary)`

	originSQL = `
		insert into evento_origem (origem, evento_id) select * from unnest($1::text[], $2::text[])
		on conflict do nothing`

	// ignoreSQL stores the runs of consecutive positions, cut at the table's blocks.
	ignoreSQL = `
		insert into posicao_ignorada (de, ate)
		select min(p), max(p)
		from (select p, p - dense_rank() over (order by p) as trecho from unnest($1::bigint[]) p) n
		group by trecho, p >> 10 order by 1
		on conflict do nothing`
)

// keptBuffer is the largest buffer that serves the next batch.
const keptBuffer = 8 << 20

// write stores the new rows, and the origins of all that are archived.
func (a *Appender) write(ctx context.Context, tx pgx.Tx, rows []decode.Row, out []Outcome, news bool) (err error) {
	var origins, ids []string
	var known []int64
	erased, err := Erased(ctx, tx, rows)
	if err != nil {
		return err
	}
	a.buf.Begin()
	empty := len(a.buf)
	for i := range rows {
		r, o := &rows[i], &out[i]
		if blank, is := erased[i]; is {
			r = new(*r)
			r.Payload, r.Original, r.Metadata = blank.Payload, nil, blank.Metadata
		}
		if o.New {
			a.encode(r, o, news)
		} else if a.Dry {
			known = append(known, o.Position)
		}
		if n := namesOf(r); o.Fault == nil && n.Origin != "" && n.Offset != string(o.ID) {
			origins, ids = append(origins, n.Origin), append(ids, string(o.ID))
		}
	}
	if len(a.buf) > empty {
		a.buf.End()
		_, err = tx.Conn().PgConn().CopyFrom(ctx, bytes.NewReader(a.buf), copySQL)
	}
	if cap(a.buf) > keptBuffer {
		a.buf = nil
	}
	switch {
	case err != nil:
	case a.Dry:
		_, err = tx.Exec(ctx, copyKnownSQL, known)
	case len(origins) > 0:
		_, err = tx.Exec(ctx, originSQL, origins, ids)
	}
	return err
}

func (a *Appender) encode(r *decode.Row, o *Outcome, news bool) {
	b := &a.buf
	b.Row(len(decode.AllNames))
	b.Bigint(o.Position)
	b.Text(o.ID)
	b.Text(r.Kind)
	b.Text(r.Order)
	b.Bigint(o.Version)
	b.JSONB(r.Payload)
	b.Timestamptz(r.At.Micros)
	if news {
		b.Null()
	} else {
		b.Bool(true)
	}
	for _, optional := range [...][]byte{r.Original, r.Metadata} {
		if optional == nil {
			b.Null()
		} else {
			b.JSONB(optional)
		}
	}
}

// Ignore records positions at which a log has no event, so that they are not taken for lost ones.
func Ignore(ctx context.Context, tx pgx.Tx, positions []int64) error {
	if len(positions) == 0 {
		return nil
	}
	if _, err := tx.Exec(ctx, ignoreSQL, positions); err != nil {
		return fmt.Errorf("record ignored positions: %w", err)
	}
	return nil
}
