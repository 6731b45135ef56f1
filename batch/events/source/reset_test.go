package source_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/events/source"
	"reprise.dev/reprise/schema/pgtest"
)

// TestCost_RefusedReset: no refusal reads the source, and the usual ones do not read the archive either.
func TestCost_RefusedReset(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.exec(`alter table evento_arquivado set (autovacuum_enabled = off);
		insert into outbox (id, aggregateid) select n, n from generate_series(1, 5000) n`)
	_, err := s.source().Pull(t.Context(), nil)
	s.must(err)
	s.exec(`analyze evento_arquivado`)
	refuse := func(why string) {
		_, err := s.source().Reset(t.Context(), source.Resetting{
			Note:    "wrong key",
			Watch:   func(int64, int64) { t.Errorf("%s: the source was read before the refusal", why) },
			Results: func(context.Context, pgx.Tx, string, []string) error { return errors.New("an open finding") },
		})
		if err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("got %v, want %q", err, why)
		}
	}
	refuse("an open finding")
	for _, c := range []struct{ why, sql string }{
		{"in doubt", `insert into efeito_duvida (desde, ate, tipos, efeitos, posicoes)
			values (now(), now(), '{}', '{}', '{[3,4)}')`},
		{"consumer theirs", `insert into reprocessamento_checkpoint values ('theirs', 5)`},
		{"has effect", `insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id)
			select id || ':mail', id, 'mail', 'reservado', 'ao-vivo' from evento_arquivado where posicao > 4000`},
	} {
		s.exec(`set local session_replication_role = replica;` + c.sql)
		if blocks := pgtest.Blocks(t, s.pool, "evento_arquivado", func() { refuse(c.why) }); blocks > 30 {
			t.Errorf("%s: read %d blocks of the archive, want at most 30", c.why, blocks)
		}
	}
}
