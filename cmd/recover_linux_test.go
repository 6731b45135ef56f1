package cmd

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/provider/faultprovider"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema"
	"reprise.dev/reprise/schema/devserver"
	"reprise.dev/reprise/schema/pgtest"
)

// TestP1_Recover: the database is restored to a state before the last effects were sent. Nothing is sent until a person
// states which effects are in doubt; those are not sent without a decision, and later ones are.
func TestP1_Recover(t *testing.T) {
	t.Parallel()
	const known, all = 10, 30
	for name, bringBack := range map[string]func(*site, *devserver.Server) (then func()){
		"an earlier moment, on a new timeline": earlierMoment,
		"a dump, in another server":            dumpedElsewhere,
		"a dump, over the same database":       dumpedInPlace,
		"a standby that was behind":            standbyBehind,
		"a snapshot of the same disk":          diskSnapshot,
	} {
		t.Run(name, func(t *testing.T) {
			wholeMatrixCase(t, strings.HasPrefix(name, "a dump"))
			s := newSite(t, ledger.Keep, "")
			server := pgtest.Server(t)
			s.moveTo(server.URL(pgtest.Database))
			s.archive(all)
			s.want(exitDone, "recover") // nothing is in doubt
			s.want(exitDone, "replay", "queue", "--id", "before", "--positions", fmt.Sprintf("1:%d", known), "--apply")
			s.want(exitDone, "replay", "run", "before")
			restore := bringBack(s, server)
			s.want(exitDone, "replay", "queue", "--id", "lost", "--positions", fmt.Sprintf("1:%d", all), "--apply")
			s.want(exitDone, "replay", "run", "lost")
			restore()

			s.want(exitDone, "replay", "queue", "--id", "again", "--positions", fmt.Sprintf("1:%d", all), "--apply")
			if r := s.want(exitPartial, "run", "--once"); !strings.Contains(r.out, "reprise recover") {
				t.Errorf("it does not say what to do: %s", r.out)
			}
			if r := s.want(exitError, "doctor"); !strings.Contains(r.out, "✗ continuity") {
				t.Error(r.out)
			}
			if r := s.want(exitRefused, "recover", "--since", "2026-12-01", "--note",
				"restored"); !strings.Contains(r.errout, "again") {
				t.Errorf("the apply that was not finished covers earlier events: %s", r.errout)
			}
			s.want(exitPartial, "recover", "--since", "2026-10-01", "--note", "restored the backup")
			s.want(exitRefused, "recover", "--nothing-lost", "--note", "once more")
			s.want(exitPartial, "run", "--once")
			if n := s.int(`select count(*) from efeito_aplicado where estado = 'incerto' and motivo = 'restaurado'`); n != all-known {
				t.Errorf("%d effects are in doubt, want %d", n, all-known)
			}
			// One of the lost time that comes into the archive now, and one of later.
			s.exec(`insert into evento_arquivado select $1 + g, 'ev-' || $1 + g, 'pedido.pago', 'P-' || $1 + g, 1,
				'{"valorCentavos":10000,"percentual":5}', case g when 1 then now() - interval '1 hour' else now() end
				from generate_series(1, 2) g`, all)
			s.want(exitDone, "replay", "queue", "--id", "later", "--positions", fmt.Sprintf("%d:%d", all+1, all+2),
				"--apply")
			s.want(exitPartial, "replay", "run", "later")
			for p := 1; p <= all+2; p++ {
				want := int64(1)
				if p == all+1 {
					want = 0
				}
				if n := s.provider.Requests(fmt.Sprintf("ev-%d:%s", p, notify)); int64(n) != want {
					t.Errorf("position %d was sent %d times, want %d", p, n, want)
				}
			}
			s.want(exitDone, "verify", "--chain")
		})
	}
}

func (s *site) moveTo(url string) {
	s.t.Helper()
	s.url = url
	s.pool.Close()
	var err error
	if s.pool, err = schema.Open(context.Background(), url,
		schema.Options{MaxConns: 4, ApplicationName: "test"}); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(s.pool.Close)
}

// earlierMoment copies the server's data now, and lets them be recovered to this moment later.
func earlierMoment(s *site, server *devserver.Server) func() {
	s.t.Helper()
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "reprise-restored-")
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = os.RemoveAll(dir) })
	s.must(server.Stop(ctx))
	s.program("cp", "-a", server.Dir()+"/.", dir)
	s.must(server.Start(ctx))
	s.program("cp", "-a", filepath.Join(dir, "data", "PG_VERSION"), filepath.Join(dir, "data", "recovery.signal"))
	return func() {
		s.must(server.Stop(ctx))
		restored, err := devserver.New(devserver.Options{
			Dir: dir, TCP: true, NoSync: true,
			Settings: map[string]string{"restore_command": "false", "hot_standby": "off"},
		})
		s.must(err)
		s.must(restored.Start(ctx))
		s.t.Cleanup(func() { s.must(restored.Stop(ctx)) })
		s.moveTo(restored.URL(pgtest.Database))
	}
}

// dumpedElsewhere dumps the database now, and restores that into another server later.
func dumpedElsewhere(s *site, server *devserver.Server) func() {
	s.t.Helper()
	programs, dump := s.programs(server), filepath.Join(s.t.TempDir(), "dump.sql")
	s.program(filepath.Join(programs, "pg_dump"), "--no-owner", "-f", dump, server.URL(pgtest.Database))
	return func() {
		s.must(inTime(server.Stop))
		url := pgtest.NewEmptyURL(s.t)
		s.program(filepath.Join(programs, "psql"), "-q", "-v", "ON_ERROR_STOP=1", "-f", dump, url)
		s.moveTo(url)
	}
}

// dumpedInPlace dumps the database now, and later loads that over it, so that server and database stay the same.
func dumpedInPlace(s *site, server *devserver.Server) func() {
	s.t.Helper()
	programs, dump := s.programs(server), filepath.Join(s.t.TempDir(), "backup.dump")
	url := server.URL(pgtest.Database)
	s.program(filepath.Join(programs, "pg_dump"), "--format=custom", "-f", dump, url)
	return func() {
		s.program(filepath.Join(programs, "pg_restore"), "--clean", "--if-exists", "--exit-on-error", "-d", url, dump)
		s.moveTo(url)
	}
}

// standbyOf returns a running standby that has all that the server has now.
func (s *site) standbyOf(server *devserver.Server) *devserver.Server {
	s.t.Helper()
	dir, err := os.MkdirTemp("", "reprise-standby-")
	s.must(err)
	s.t.Cleanup(func() { _ = os.RemoveAll(dir) })
	s.program(filepath.Join(s.programs(server), "pg_basebackup"), "--checkpoint=fast", "--write-recovery-conf",
		"-D", filepath.Join(dir, "data"), "-d", server.URL("postgres"))
	s.program("cp", "-a", filepath.Join(server.Dir(), "password"), dir)
	s.program("chown", "-R", "--reference", filepath.Join(server.Dir(), "data"), filepath.Join(dir, "data"))
	standby, err := devserver.New(devserver.Options{Dir: dir, TCP: true, NoSync: true})
	s.must(err)
	s.t.Cleanup(func() { s.must(inTime(standby.Stop)) })
	s.must(standby.Start(context.Background()))
	s.waitUntil("the standby has what the server has", func() bool {
		return s.int(`select count(*) from pg_stat_replication
			where state = 'streaming' and replay_lsn >= pg_current_wal_flush_lsn()`) == 1
	})
	return standby
}

// standbyBehind streams to a standby until now, and promotes that later.
func standbyBehind(s *site, server *devserver.Server) func() {
	s.t.Helper()
	ctx := context.Background()
	standby := s.standbyOf(server)
	s.must(standby.Stop(ctx))
	return func() {
		s.must(server.Stop(ctx))
		s.must(standby.Start(ctx))
		s.moveTo(standby.URL(pgtest.Database))
		s.exec(`select pg_promote()`)
	}
}

// diskSnapshot copies the server's disk now, and puts that in its place later: only a person can tell.
func diskSnapshot(s *site, server *devserver.Server) func() {
	s.t.Helper()
	ctx := context.Background()
	data := filepath.Join(server.Dir(), "data")
	s.must(server.Stop(ctx))
	s.program("cp", "-a", data, data+".snapshot")
	s.must(server.Start(ctx))
	return func() {
		s.must(server.Stop(ctx))
		s.must(os.RemoveAll(data))
		s.must(os.Rename(data+".snapshot", data))
		s.must(server.Start(ctx))
		s.moveTo(server.URL(pgtest.Database))
		s.want(exitPartial, "recover", "--snapshot")
	}
}

// programs is the folder of the server's programs.
func (s *site) programs(server *devserver.Server) string {
	s.t.Helper()
	if named := os.Getenv("REPRISE_PG_BIN"); named != "" {
		return named
	}
	pid, _ := server.Running(context.Background())
	postgres, err := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid))
	s.must(err)
	return filepath.Dir(postgres)
}

// program runs a program of the system.
func (s *site) program(name string, args ...string) {
	s.t.Helper()
	if out, err := pgtest.Command(s.t, name, args...).CombinedOutput(); err != nil {
		s.t.Fatalf("%s: %v\n%s", name, err, out)
	}
}

// TestP1_Recover_WaitingEffects: a replica falls behind while effects wait behind an uncertain one. They leave on the
// primary, and the replica is promoted. Their events are older than the lag.
func TestP1_Recover_WaitingEffects(t *testing.T) {
	t.Parallel()
	s := newSite(t, ledger.Keep, "[commission]\nordered = true")
	server := pgtest.Server(t)
	s.moveTo(server.URL(pgtest.Database))
	s.archive(4)
	s.exec(`update evento_arquivado set pedido_id = 'P', versao = posicao + 10`)
	s.provider.Script(effectKey(1), faultprovider.ActThenDrop)
	s.want(exitDone, "replay", "queue", "--id", "a", "--positions", "1:4", "--apply")
	s.want(exitPartial, "replay", "run", "a")
	confirm := func(position int) {
		s.want(exitDone, "review", "decide", effectKey(position), "confirm", "--note", "delivered", "--force")
	}
	lagsSince := time.Now().UTC().Format(time.RFC3339)
	promote := standbyBehind(s, server)
	confirm(1)
	s.want(exitDone, "run", "--once")
	promote()

	if r := s.want(exitPartial, "recover", "--backup", lagsSince, "--note", "fail-over"); !strings.Contains(r.out, "4 effects") {
		t.Error(r.out)
	}
	confirm(1)
	s.want(exitPartial, "run", "--once")
	for position := 2; position <= 4; position++ {
		confirm(position)
	}
	s.want(exitDone, "run", "--once")
	if n := s.provider.Totals(); n.Deliveries != 4 || n.Twice != 0 {
		t.Errorf("%+v", n)
	}
	s.want(exitDone, "verify")
}
