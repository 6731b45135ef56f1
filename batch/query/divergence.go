package query

import (
	"context"
	"fmt"
	"io"
	"strconv"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/batch/base/export"
	"reprise.dev/reprise/batch/record"
)

const divergencesSQL = `
	select chave as key, pedido_id as order_id, coalesce(enviado::text, '') as sent,
		coalesce(enviaria::text, '') as would_send, coalesce(correcao, '') as correction, em_duvida as unsure
	from reprocessamento_divergencia where execucao_id = $1 and chave > $2 order by chave limit $3`

// Divergences lists the effects that were sent, or may have been, with another value; sorted by key, after the given
// one.
func (s *Reader) Divergences(ctx context.Context, id, after string, limit int) ([]record.Divergence, error) {
	list, err := db.Collect(ctx, s.pool, pgx.RowToStructByName[record.Divergence], divergencesSQL, id, after, limit)
	if err != nil {
		return nil, fmt.Errorf("effects sent with another value in %s: %w", id, err)
	}
	return list, nil
}

// ExportDivergences writes all effects that were sent, or may have been, with another value than the replay would send,
// as "csv" or "json" (one object a line). The columns have the names of the objects' members.
func (s *Reader) ExportDivergences(ctx context.Context, id, format string, w io.Writer) error {
	var write func(record.Divergence) error
	flush := func() error { return nil }
	switch format {
	case "json":
		enc := export.NewJSON(w)
		write = func(d record.Divergence) error { return enc.Encode(d) }
	case "csv", export.ExcelBR:
		c := export.NewCSVAs(w, format)
		c.Text("Key", "OrderID", "Sent", "WouldSend", "Correction", "Unsure")
		if err := c.End(); err != nil {
			return err
		}
		write = func(d record.Divergence) error {
			c.Text(d.Key, d.OrderID, d.Sent, d.WouldSend, d.Correction, strconv.FormatBool(d.Unsure))
			return c.End()
		}
		flush = c.Flush
	default:
		return fmt.Errorf("export as %q: use csv, excel-br or json: %w", format, record.ErrUsage)
	}
	return exportPages(func(after *record.Divergence) ([]record.Divergence, error) {
		key := ""
		if after != nil {
			key = after.Key
		}
		return s.Divergences(ctx, id, key, exportPage)
	}, write, flush)
}
