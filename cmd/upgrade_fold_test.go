package cmd

import (
	"testing"
	"time"
)

// TestRelease_AcceptedFold: an earlier release has accepted a fold's new rate without storing values. The effects
// of later events leave with the numbers of their rows, whoever writes first.
func TestRelease_AcceptedFold(t *testing.T) {
	t.Parallel()
	for name, write := range map[string]func(s *story){
		"an apply": func(s *story) {
			s.expect(exitDone, "replay queue --id next --handler balances --positions 8:8 --apply --accept change")
			s.expect(exitDone, "replay run next")
		},
		"the live consumer": func(s *story) {
			live := s.background("live", "--handler", "balances", "--from", "7")
			s.until(`exists (select from efeito_aplicado where chave = 'ev-8:statement' and estado = 'concluido')
				or exists (select from reprocessamento_falha where posicao = 8)`)
			_ = live.cmd.Process.Kill()
			live.wait(time.Minute)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newStory(t)
			s.write("reprise.toml", "# The host that migrates does not have the handlers.")
			s.inherit("testdata/releases/739d7d2/decided")
			s.expect(exitDone, "migrate", "has not stored its values yet")
			s.deployDecided(acceptedCode)
			s.exec(`insert into evento_arquivado values (8, 'ev-8', 'credit', 'ana', 3, '{"cents": 100}', now())`)
			write(s)
			s.wantText(`select concat_ws(' ', total, (select conteudo from efeito_aplicado where evento_id = 'ev-8'))
				from balances where id = 'ana'`, `400 {"total": 400}`)
			s.wantRequests(map[string]int{"ev-8:statement": 1})
		})
	}
	t.Run("the migration", func(t *testing.T) {
		t.Parallel()
		s := newStory(t)
		s.deployDecided(acceptedCode)
		s.inherit("testdata/releases/739d7d2/decided")
		s.expect(exitDone, "migrate")
		s.wantText(`select string_agg(valores::text, ' ') from excecao_valor where chave = 'ana'`, `{"total": 200}`)
	})
}
