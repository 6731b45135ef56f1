package cmd

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"reprise.dev/reprise/batch/record"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
)

// newRepair is a story whose orders all have a wrong commission, and whose applies send nothing.
func newRepair(t *testing.T, orders int) *story {
	t.Helper()
	s := repairOn(newSite(t, ledger.Keep, ""))
	s.spoil(orders)
	return s
}

func repairOn(site *site) *story {
	site.configure(`mode = "aplicar"`, `mode = "suprimir"`)
	return &story{site: site, dir: site.t.TempDir()}
}

func (s *story) spoil(orders int) {
	s.exec(`insert into evento_arquivado (posicao, id, tipo, pedido_id, versao, payload, ocorrido_em)
		select n, 'ev-' || n, 'pedido.pago', 'P-' || n, 1, '{"valorCentavos": 10000, "percentual": 5}', '2026-10-14'
		from generate_series(1, $1::int) n`, orders)
	s.exec(`insert into comissao (pedido_id, valor_centavos, versao_evento) select pedido_id, 1, versao from evento_arquivado`)
}

func (s *story) repaired() int {
	return s.int(`select count(*) from comissao where valor_centavos <> 1`)
}

// holdOrder locks an order's row as a transaction of the application does.
func (s *story) holdOrder(order string) pgx.Tx {
	s.t.Helper()
	tx, err := s.pool.Begin(s.t.Context())
	s.must(err)
	s.t.Cleanup(func() { _ = tx.Rollback(context.Background()) })
	_, err = tx.Exec(s.t.Context(), `update comissao set atualizado_em = now() where pedido_id = $1`, order)
	s.must(err)
	return tx
}

func (s *story) awaitReason(id, part string) {
	s.t.Helper()
	s.waitUntil(id+" waits for "+part, func() bool {
		return s.int(`select count(*) from reprocessamento where id = $1 and strpos(espera, $2) > 0`, id, part) > 0
	})
}

func (s *story) awaitExit(cmd *exec.Cmd, errout *output, code int) {
	s.t.Helper()
	_ = cmd.Wait() // ProcessState has the exit code
	if got := cmd.ProcessState.ExitCode(); got != code {
		s.t.Fatalf("%v: exit %d, want %d\n%s", cmd.Args[1:], got, code, errout.String())
	}
}

// TestP24_Apply_GivesWay: the application holds one row and then takes another of the same apply, and is no victim.
func TestP24_Apply_GivesWay(t *testing.T) {
	t.Parallel()
	s := newRepair(t, 30)
	s.expect(exitDone, "replay queue --id fix --positions 1:30 --apply")
	for _, line := range []string{"replay run fix", "replay revert fix --confirm fix"} {
		app := s.holdOrder("P-9")
		before := s.repaired()
		work, _, errout := s.begin(line)
		s.awaitReason("fix", "the row of P-9 in comissao")
		s.expect(exitDone, "replay show fix", "the row of P-9 in comissao")
		if n := s.repaired(); n != map[int]int{0: 29, 30: 1}[before] {
			t.Errorf("%s: %d orders are repaired beside the busy one", line, n)
		}
		_, err := app.Exec(t.Context(), `update comissao set atualizado_em = now() where pedido_id = 'P-1'`)
		s.must(err)
		s.must(app.Commit(t.Context()))
		s.awaitExit(work, errout, exitDone)
		if n := s.repaired(); n != 30-before {
			t.Errorf("%s: %d orders are repaired at the end", line, n)
		}
		r := decode[record.Progress](t, s.expect(exitDone, "replay show fix --json").out).Replay
		if !r.Waiting.IsZero() || r.Reverting {
			t.Errorf("%s: at the end it waits for %q; reverting: %t", line, r.Waiting, r.Reverting)
		}
	}
}

// A row that stays busy does not keep a pass, and with it the next sweep, for ever.
func TestP24_Pass_LeavesABusyApply(t *testing.T) {
	t.Parallel()
	s := newRepair(t, 3)
	s.env = append(s.env, "REPRISE_RUN_GIVE_UP_AFTER=1s")
	app := s.holdOrder("P-2")
	s.expect(exitDone, "replay queue --id fix --positions 1:3 --apply")
	if r := s.call("run --once"); !strings.Contains(r.out, "the row of P-2") || s.repaired() != 2 {
		t.Fatalf("exit %d with %d repaired orders:\n%s%s", r.code, s.repaired(), r.out, r.errout)
	}
	s.must(app.Commit(t.Context()))
	s.call("run --once")
	if s.state("fix") != "concluido" || s.repaired() != 3 {
		t.Errorf("after the next pass it is %s, with %d repaired orders", s.state("fix"), s.repaired())
	}
}

// TestP24_Live_GivesWay: the consumer keeps the order of its events, names the row, and sends each effect once.
func TestP24_Live_GivesWay(t *testing.T) {
	t.Parallel()
	s := &story{site: newSite(t, ledger.Keep, ""), dir: t.TempDir()}
	s.spoil(5)
	app := s.holdOrder("P-3")
	live, _, errout := s.begin("live --from 0")
	s.waitUntil("the consumer names the row", func() bool {
		return s.int(`select count(*) from ao_vivo where espera like '%the row of P-3%'`) > 0
	})
	s.wantRequests(map[string]int{effectKey(1): 1, effectKey(2): 1})
	_, err := app.Exec(t.Context(), `update comissao set atualizado_em = now()`)
	s.must(err)
	s.must(app.Commit(t.Context()))
	s.waitUntil("the consumer has gone on", func() bool {
		return s.int(`select count(*) from reprocessamento_checkpoint where ultima_posicao = 5`) > 0
	})
	s.must(live.Process.Signal(syscall.SIGTERM))
	s.awaitExit(live, errout, exitDone)
	s.wantRequests(map[string]int{effectKey(1): 1, effectKey(2): 1, effectKey(3): 1, effectKey(4): 1, effectKey(5): 1})
	s.expect(exitDone, "verify --fail-on-difference")
}

// TestP7_P8_KilledBetweenBatches: an apply and a revert go on where they were, and count each order once.
func TestP7_P8_KilledBetweenBatches(t *testing.T) {
	t.Parallel()
	const orders = 30
	s := newRepair(t, orders)
	s.expect(exitDone, "replay queue --id fix --positions 1:30 --apply --rows-per-second 100") // ten rows a batch
	kill := func(line string, repaired int) {
		t.Helper()
		usual := s.env
		s.env = append(s.env, "REPRISE_FAILPOINT="+failpoint.AfterBatch+":2")
		if r := s.call(line); r.code != -1 || s.repaired() != repaired {
			t.Fatalf("%s: exit %d with %d repaired orders, want a kill at %d\n%s", line, r.code, s.repaired(), repaired, r.errout)
		}
		s.env = usual
	}
	kill("replay run fix", 20)
	s.expect(exitDone, "replay show fix", "20 of 30 events", "20 read = 20 written")
	r := decode[record.Replay](t, s.expect(exitDone, "replay run fix --json").out)
	if sum := r.Summary; sum.Written != orders || !sum.Balanced() || s.repaired() != orders {
		t.Fatalf("%d orders are repaired; the account: %+v", s.repaired(), sum)
	}

	kill("replay revert fix --confirm fix", 10)
	s.exec(`update reprocessamento set atualizado_em = now() - interval '2 minutes'`)
	s.expect(exitPartial, "status", "the revert of fix has not ended; 20 orders", "reprise replay revert fix --confirm fix")
	s.expect(exitDone, "replay revert fix", "20 of these are restored already")
	s.expect(exitDone, "replay revert fix --confirm fix", "30 orders are as before fix\n")
	if out := s.call("status").out; strings.Contains(out, "has not ended") || s.repaired() != 0 {
		t.Errorf("%d orders are still repaired; the status:\n%s", s.repaired(), out)
	}
	recorded := s.text(`select string_agg(decisao || ' ' || nota, ', ' order by id) from efeito_revisao`)
	if want := "iniciar-reversao 0, iniciar-reversao 20, reverter 30"; recorded != want {
		t.Errorf("the chain has %q, want %q", recorded, want)
	}
	s.expect(exitDone, "verify --chain")
}

// An apply that is resumed ends its revert, which must not undo what is written anew.
func TestRevert_EndedByResume(t *testing.T) {
	t.Parallel()
	s := newRepair(t, 3)
	s.exec(`update evento_arquivado set payload = '{}' where posicao = 3`)
	s.expect(exitDone, "replay queue --id fix --positions 1:3 --apply")
	s.expect(exitPartial, "replay run fix")
	app := s.holdOrder("P-2")
	revert, _, errout := s.begin("replay revert fix --confirm fix")
	s.awaitReason("fix", "the row of P-2")
	s.expect(exitDone, "replay resume fix")
	s.awaitExit(revert, errout, exitRefused)
	s.must(app.Commit(t.Context()))
	s.expect(exitPartial, "replay run fix")
	if n := s.repaired(); n != 2 {
		t.Errorf("%d orders are repaired, want 2", n)
	}
	s.expect(exitDone, "replay revert fix --confirm fix", "2 orders are as before")
}

// TestThrottle_Rate: the database's own stamps show the rate, and a change reaches a running apply and a revert.
func TestThrottle_Rate(t *testing.T) {
	t.Parallel()
	const orders = 2000
	s := newRepair(t, orders)
	s.expect(exitDone, fmt.Sprintf("replay queue --id sim --positions 1:%d", orders))
	s.expect(exitDone, "replay run sim")
	s.expect(exitUsage, "replay throttle sim --rows-per-second 5", "a simulation writes no row")
	s.env = append(s.env, "REPRISE_RUN_ROWS_PER_SECOND=7")
	s.expect(exitDone, "replay approve sim --id fix", "at most 7 rows a second")
	s.expect(exitUsage, "replay throttle fix", "--rows-per-second")
	s.expect(exitUsage, "replay throttle fix --rows-per-second -1", "negative")
	s.expect(exitDone, "replay throttle fix --max-replica-lag 1ns", "at most 7 rows a second; replicas at most")
	s.expect(exitDone, "replay throttle fix --rows-per-second 10 --max-replica-lag 0", "at most 10 rows a second\n")

	run, _, errout := s.begin("replay run fix")
	s.awaitReason("fix", "throttled to 10 rows a second")
	s.waitUntil("six rows are written", func() bool { return s.repaired() >= 6 })
	// A slow machine only widens the gaps, so this bound is no measurement.
	span := s.int(`select (extract(epoch from max(atualizado_em) - min(atualizado_em)) * 1000)::int
		from (select atualizado_em from comissao where valor_centavos <> 1 order by 1 limit 6) first`)
	if time.Duration(span)*time.Millisecond < 300*time.Millisecond {
		t.Errorf("six rows were written within %d ms", span)
	}
	s.expect(exitDone, "replay throttle fix --rows-per-second 0", "none")
	s.awaitExit(run, errout, exitDone)

	revert, _, errout := s.begin("replay revert fix --confirm fix --rows-per-second 1")
	s.awaitReason("fix", "throttled to 1 row a second")
	s.expect(exitDone, "replay throttle fix --rows-per-second 0")
	s.awaitExit(revert, errout, exitDone)
	if n := s.repaired(); n != 0 {
		t.Errorf("%d orders are still repaired", n)
	}
}

// Rows that are right already are not written, so they use up none of the rate.
func TestThrottle_RightRowsAreFree(t *testing.T) {
	t.Parallel()
	s := newRepair(t, 20)
	s.exec(`update comissao set valor_centavos = 500`)
	s.expect(exitDone, "replay queue --id fix --positions 1:20 --apply --rows-per-second 1")
	s.expect(exitDone, "replay run fix")
	if n := s.int(`select count(grava_apos) from reprocessamento`); n != 0 {
		t.Error("rows that were right have used up the rate")
	}
}
