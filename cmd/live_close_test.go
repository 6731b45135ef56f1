package cmd

import (
	"strings"
	"testing"

	"reprise.dev/reprise/batch/status"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/pgtest"
)

func TestLive_DismissAndForget(t *testing.T) {
	t.Parallel()
	s := newStorySite(t, ledger.Keep, "")
	s.archive(5)
	s.exec(`update evento_arquivado set ocorrido_em = now() - interval '1 day';
		insert into reprocessamento_checkpoint values ('ao-vivo', 3, now() - interval '1 hour');
		insert into reprocessamento_falha select 'ao-vivo', i, 'ev-' || i, 'P', 'x' from generate_series(1, 2) i`)
	s.finds([]status.Kind{status.LiveLag, status.LivePoison}, "run", "--once")
	if out := s.run("doctor").out; !strings.Contains(out, "2 events wait for the live consumer") {
		t.Error(out)
	}
	s.want(exitUsage, "live", "dismiss", "--note", "a test")
	s.want(exitUsage, "live", "dismiss", "--positions", "1-2", "--note", "a test")
	s.want(exitUsage, "live", "dismiss", "--positions", "1:2", "--note", " ")
	s.want(exitRefused, "live", "dismiss", "--positions", "1:2", "--note", "a test", "--handler", "other")
	s.want(exitDone, "live", "dismiss", "--positions", "1:1", "--note", "a test")
	s.want(exitRefused, "live", "dismiss", "--positions", "1:1", "--note", "again")
	out := s.want(exitDone, "live", "failures").out
	if strings.Contains(out, "ev-1") || !strings.Contains(out, "ev-2") {
		t.Error(out)
	}
	s.want(exitDone, "live", "dismiss", "--positions", "1:2", "--note", "a test")
	s.exec(`insert into ao_vivo values ('ao-vivo')`)
	s.want(exitRefused, "live", "forget", "comissao")
	s.exec(`update ao_vivo set visto_em = 'epoch', em_dia_em = 'epoch'`)
	s.finds([]status.Kind{status.LiveLag}, "status")
	s.want(exitDone, "live", "forget", "comissao")
	s.want(exitRefused, "live", "forget", "comissao")
	s.finds(nil, "status")
}

// TestRelease_LiveFailures: the upgrade closes the failures that an apply has repaired since, and lets only the roles
// that send add a gap.
func TestRelease_LiveFailures(t *testing.T) {
	t.Parallel()
	s := releaseStory(t, "testdata/releases/a9b1d1b")
	const failures = `grant select, insert on reprocessamento_falha to %s`
	operator, _ := pgtest.Role(t, s.pool, failures)
	consumer, _ := pgtest.Role(t, s.pool, failures, `grant insert on efeito_aplicado to %s`)
	s.must(pgtest.Unguarded(t.Context(), s.pool, `
		insert into reprocessamento (id, manipulador, modo, estado, particoes, politica, faixa, terminado_em)
		values ('repair', 'mails', 'aplicar', 'concluido', 1, '{}', '[1,2]', now())`))
	s.exec(`insert into reprocessamento_falha values ('ao-vivo/mails', 1, 'repaired', 'P', 'x', 'epoch'),
		('ao-vivo/mails', 2, 'later', 'P', 'x', now()), ('ao-vivo/mails', 3, 'outside', 'P', 'x', 'epoch'),
		('ao-vivo/texts', 1, 'other', 'P', 'x', 'epoch')`)
	s.expect(exitDone, "migrate")
	const closed = `select string_agg(evento_id, ' ') from reprocessamento_falha where encerrada_por = 'repair'`
	if got := s.text(closed); got != "repaired" {
		t.Errorf("closed: %s", got)
	}
	for role, want := range map[string]int{operator: 0, consumer: 1} {
		if s.int(`select has_table_privilege($1, 'ao_vivo_lacuna', 'insert')::int`, role) != want {
			t.Errorf("%s may add gaps: want %d", role, want)
		}
	}
}
