package number

import (
	"bytes"
	"context"
	"unicode/utf8"

	"reprise.dev/reprise/batch/events/decode"
)

const (
	heldTableSQL = `
		create temporary table importacao_retida (pedido_id text collate "C", arquivo int, linha bigint)`
	heldSQL = `insert into importacao_retida select p, $1, l from unnest($2::text[], $3::bigint[]) u(p, l)`

	// Like repeated events, held ones get no numbers. They are those without a value in difere.
	holdSQL = `
		insert into importacao_repetida
		select o.n, r.arquivo, r.linha, null
		from importacao_ordem o
		join (select distinct on (pedido_id) * from importacao_retida order by pedido_id, arquivo, linha) r
			using (pedido_id)
		where o.versao is null and not exists (select from evento_arquivado a where a.id = o.id collate "default")
		on conflict (n) do update set arquivo = excluded.arquivo, linha = excluded.linha, difere = null`
)

// Hold keeps back the new events of the orders of rejected rows: they would take the versions that those need once they
// are corrected. Nobody corrects the entries of a log, so those hold nothing.
func (s *Stage) Hold(ctx context.Context, file int, rejected []decode.Row) error {
	var orders []string
	var lines []int64
	for _, r := range rejected {
		if r.Place != nil && r.Log == "" && r.Version == 0 && utf8.Valid(r.Order) && bytes.IndexByte(r.Order, 0) < 0 {
			orders, lines = append(orders, string(r.Order)), append(lines, r.Line.Number)
		}
	}
	if len(orders) == 0 {
		return nil
	}
	if !s.holds {
		if err := s.do(ctx, heldTableSQL); err != nil {
			return err
		}
		s.holds = true
	}
	return s.do(ctx, heldSQL, file, orders, lines)
}
