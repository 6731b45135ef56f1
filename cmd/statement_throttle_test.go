package cmd

import (
	"testing"
	"time"
)

// TestP24_Throttle_HoldsStatements: no statement runs while the lag is unknown, and a change reaches a running repair.
func TestP24_Throttle_HoldsStatements(t *testing.T) {
	t.Parallel()
	s := billingSite(t, bookADifference)
	repair := s.background("repair", "--positions", "1:6", "--nothing-sent", "--yes", "--max-replica-lag", "1s")
	s.until(`exists (select from reprocessamento where espera like '%no replica is connected%')`)
	s.wantText(balancesSQL, wrongBalances)
	apply := s.text(`select id from reprocessamento where modo = 'aplicar'`)
	s.want(exitDone, "replay", "throttle", apply, "--max-replica-lag", "0")
	if code := repair.wait(time.Minute); code != exitDone {
		t.Fatalf("exit %d\n%s%s", code, repair.out, repair.errout)
	}
	s.wantText(balancesSQL, rightBalances)
}

// TestP24_Throttle_CountsTheRowsOfStatements: each statement writes six rows, so it uses up six seconds.
func TestP24_Throttle_CountsTheRowsOfStatements(t *testing.T) {
	t.Parallel()
	s := billingSite(t, bookADifference)
	s.configure(`where id = @account"`, `where @account > 0"`+"\nconcurrency = 1")
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:6", "--apply", "--rows-per-second", "1")
	run := s.background("replay", "run", "a")
	s.until(`exists (select from reprocessamento where espera like '%throttled to 1 row a second%')`)
	s.until(`(select count(*) >= 2 from efeito_aplicado where estado = 'concluido')`)
	s.wantText(`select (second - first > '5 seconds')::text from (
		select atualizado_em, lead(atualizado_em) over (order by atualizado_em) from efeito_aplicado
		order by 1 limit 1) effects(first, second)`, "true")
	s.want(exitDone, "replay", "throttle", "a", "--rows-per-second", "0")
	if code := run.wait(time.Minute); code != exitDone {
		t.Fatalf("exit %d\n%s%s", code, run.out, run.errout)
	}
	s.wantText(`select min(balance)::text from accounts`, "-100")
}
