package cmd

import (
	"bufio"
	"errors"
	"flag"
	"io"
	"testing"
	"time"

	"reprise.dev/reprise/ledger"
)

var backfillRows = flag.Int("backfill-rows", 11_000, "rows that TestBackfill pulls")

// TestBackfill pulls several pages within the memory limit, and logs its speed beside that of COPY, piped from the same
// table into the same archive. COPY gets its positions and versions for free.
func TestBackfill(t *testing.T) {
	t.Parallel()
	fullOnly(t, "volume")
	for _, c := range []struct {
		sourceTable
		fill, columns string
	}{
		{
			outboxTable, `(aggregatetype, aggregateid) select 'order', i / 4`,
			`seq, id, type, aggregatetype || '-' || aggregateid, seq, payload, created_at, null`,
		},
		{
			messageDBTable, `(stream_name, position, type, data, metadata)
				select 'order-' || i / 4, i % 4, 'pedido.pago', ` + paidPayload + `, '{"tenant": "north"}'`,
			`global_position, id, type, stream_name, position + 1, data, time, metadata`,
		},
	} {
		t.Run(c.cursor, func(t *testing.T) {
			shop, config := c.create(t)
			s, ctx := newSite(t, ledger.Keep, config), t.Context()
			_, err := shop.Exec(ctx, "insert into "+c.table+c.fill+" from generate_series(1, $1::int) i", *backfillRows)
			s.must(err)
			_, err = shop.Exec(ctx, "vacuum analyze "+c.table)
			s.must(err)
			s.want(exitDone, "config", "check") // builds the program
			from, err := shop.Acquire(ctx)
			s.must(err)
			defer from.Release()
			to, err := s.pool.Acquire(ctx)
			s.must(err)
			defer to.Release()

			began := time.Now()
			read, write := io.Pipe()
			go func() {
				out := bufio.NewWriterSize(write, 64<<10)
				_, err := from.Conn().PgConn().CopyTo(ctx, out, "copy (select "+c.columns+" from "+c.table+") to stdout")
				_ = write.CloseWithError(errors.Join(err, out.Flush()))
			}()
			_, err = to.Conn().PgConn().CopyFrom(ctx, read,
				"copy evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em, metadados_origem) from stdin")
			s.must(err)
			copied := time.Since(began)
			s.exec("truncate evento_arquivado")

			began = time.Now()
			s.residentAtMost(mostResident, "source", "pull")
			pulled := time.Since(began)
			t.Logf("pull %s, COPY %s: %.2f of its speed", pulled, copied, copied.Seconds()/pulled.Seconds())
			if n := s.int("select count(*) from evento_arquivado"); n != *backfillRows {
				t.Errorf("%d events", n)
			}
		})
	}
}
