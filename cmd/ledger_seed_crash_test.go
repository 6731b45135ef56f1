package cmd

import (
	"fmt"
	"testing"
	"time"

	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/failpoint"
	"reprise.dev/reprise/schema/pgtest"
)

// TestP1_Seed_Killed among the sent effects, or among the unknown ones, and repeated: the ledger has each effect once,
// none is missing, and the chain of decisions is valid.
func TestP1_Seed_Killed(t *testing.T) {
	pgtest.SkipIfSampled(t, "TestP1_P8_RepairGuide_Killed")
	t.Parallel()
	const told, unknown, events = 100_000, 12_000, 120_000
	lines := make([]string, told+1)
	lines[0] = "key"
	for i := 1; i <= told; i++ {
		lines[i] = effectKey(i)
	}
	export := seedFile(t, "delivered.csv", lines...)
	for name, c := range map[string]struct{ hit, told, unknown int }{
		"sent effects":     {2, 40_000, 0},
		"effects in doubt": {7, told, 10_000},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, ledger.Keep, "")
			s.archive(events)
			at := func(event int) string {
				return time.Date(2026, 10, 14, 12, 0, event, 0, time.UTC).Format(time.RFC3339)
			}
			args := []string{
				"ledger", "seed", export, "--json", "--unknown-from", at(told + 1), "--unknown-to", at(told + unknown + 1),
			}
			report := func(code int, more ...string) seed.Report {
				t.Helper()
				return decode[seed.Report](t, s.want(code, append(args, more...)...).out)
			}
			wantLedger := func(told, unknown int) {
				t.Helper()
				done := s.int(`select count(*) from efeito_aplicado e join evento_arquivado a on a.id = e.evento_id
					where e.estado = 'concluido' and a.posicao <= $1`, told)
				doubted := s.int(`select count(*) from efeito_aplicado where estado = 'incerto' and motivo = 'sem-registro'`)
				if all := s.int(`select count(*) from efeito_aplicado`); done != told || doubted != unknown || all != told+unknown {
					t.Errorf("the ledger has %d effects: %d went out, %d are in doubt; want %d and %d", all, done, doubted, told, unknown)
				}
			}
			if r := report(exitPartial); r.New != told || r.Doubted != unknown {
				t.Errorf("a dry run counts %d that went out and %d in doubt", r.New, r.Doubted)
			}

			apply := []string{"--apply", "--note", "export of the 14th"}
			s.env = []string{fmt.Sprintf("REPRISE_FAILPOINT=%s:%d", failpoint.MidSeed, c.hit)}
			if r := s.run(append(args, apply...)...); r.code != -1 {
				t.Fatalf("not killed: exit %d\n%s%s", r.code, r.out, r.errout)
			}
			s.env = nil
			written := s.int(`select count(*) from efeito_aplicado where estado = 'concluido'`)
			if written != c.told || s.int(`select count(*) from efeito_aplicado where estado = 'incerto'`) != c.unknown {
				t.Errorf("%d effects were written before it was killed", written)
			}

			dry := report(exitPartial)
			if dry.Effects() != told || dry.Known != int64(c.told) || dry.Doubted != int64(unknown-c.unknown) {
				t.Errorf("what is left, as a dry run counts it: %+v", dry)
			}
			r := report(exitPartial, apply...)
			if r.New != dry.New || r.Known != dry.Known || r.Doubted != dry.Doubted {
				t.Errorf("%+v was written, and counted before %+v", r, dry)
			}
			wantLedger(told, unknown)
			if r = report(exitDone, apply...); r.New != 0 || r.Known != told || r.Doubted != 0 {
				t.Errorf("once more: %+v", r)
			}
			wantLedger(told, unknown)
			s.want(exitDone, "verify", "--chain")
		})
	}
}
