package cmd

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/base/db"
	"reprise.dev/reprise/ledger"
	"reprise.dev/reprise/schema/devserver"
	"reprise.dev/reprise/schema/pgtest"
)

// everydayCommand is one step of an operator's day. Each builds on those before it.
type everydayCommand struct {
	name    string // "": the line
	prepare func(*site)
	line    string
	lineOf  func(*site) string // in place of a line that differs from site to site
	exit    int
	says    string // shows that the work was done
	spares  string // a part of the statements that it must not run at all
	// needsStatistics says that without them the planner may read the command's whole period, which is all history.
	needsStatistics bool
	polls           bool // it runs the job engine, which repeats statements for as long as the work takes
}

func everydayCommands(today time.Time) []everydayCommand {
	ago := func(days int) string { return dateBefore(today, days) }
	do := func(s *site, lines ...string) {
		for _, line := range lines {
			s.want(exitDone, strings.Fields(line)...)
		}
	}
	const orderID = (lastEventID - eventsPerDay*5/2) / 2 // of three days ago
	order, check := fmt.Sprint("order-", orderID), "nightly-"+ago(3)+".2"
	return slices.Concat([]everydayCommand{
		{name: "pass with a check", line: "run --once", says: "clean", polls: true},
		{name: "idle pass", line: "run --once --verbose", says: "nothing was queued"},
		{name: "next idle pass", line: "run --once", spares: "select count(*) from evento_arquivado"},
		{line: "status"},
		{line: "status --metrics"},
		{line: "doctor", exit: exitError, says: "fsync is off"},
		{line: "report --night"},
		{line: "review list"},
		{line: "effects"},
		{line: "schedule checks"},
		{line: "change show"},
		{line: "verify --last 2d"},
		{name: "explain", line: "explain " + order},
		{name: "history", line: "history " + order},
		{name: "refused source reset", line: "source reset outbox --note mistake", exit: exitRefused},
		{name: "pass after a deploy", line: "run --once", polls: true, prepare: func(s *site) {
			s.configure(".payload.cents * 5", "5 * .payload.cents")
		}},
		{name: "approve", line: "replay approve --id mend " + check, prepare: func(s *site) {
			s.exec(`update fees set cents = cents + 1 where abs(id - $1) < $2`, orderID, eventsPerDay/5)
			do(s, "schedule run nightly --day "+ago(3))
			s.want(exitPartial, "run", "--once")
		}},
		{name: "apply of a day", line: "run --once", says: "mend", polls: true},
		{name: "revert", line: "replay revert mend --confirm mend"},
		{name: "replay of one order", line: "replay run one", polls: true, needsStatistics: true, prepare: func(s *site) {
			do(s, "replay queue --id one --order "+farApartOrder+" --from "+ago(oldDays)+" --to "+ago(0))
		}},
		{
			name: "pass while an apply waits", line: "run --once", exit: exitPartial, says: "behind", polls: true,
			prepare: func(s *site) {
				queue := "replay queue --apply --to " + ago(3) + " --from "
				do(s, queue+ago(4)+" --id held", "replay run held")
				s.must(pgtest.Unguarded(s.t.Context(), s.pool,
					`update reprocessamento set estado = 'pausado', terminado_em = null, resumo = null
					where id = 'held'`))
				do(s, queue+ago(20)+" --id behind") // A wide scope tempts the planner to walk the whole archive.
			},
		},
		{name: "ordered apply of a long-lived key", line: "replay run newer", polls: true, prepare: func(s *site) {
			do(s, "replay cancel behind", "replay cancel held")
			s.configure("ordered = false", "ordered = true")
			queueFiveEvents(s, "newer")
		}},
		{name: "purge --key", line: "purge --apply --key " + order},
		{name: "purge of one more day", line: "purge --older-than 34d --apply", prepare: func(s *site) {
			do(s, "purge --older-than 35d --apply")
			s.exec(`vacuum analyze`)
		}},
		{
			name: "recover", line: "recover --note restored --backup " + ago(1) + "T22:00", needsStatistics: true,
			prepare: func(s *site) { s.run("recover", "--snapshot") },
		},
	}, commandsAfterRepairs(today))
}

// queueFiveEvents queues an apply of new events of the long-lived key.
func queueFiveEvents(s *site, id string, flags ...string) {
	s.exec(`insert into outbox (key, type, payload, at)
		select $1, 'Paid', '{"cents": 1000}', now() from generate_series(1, 5)`, longLivedKey)
	s.want(exitDone, "source", "pull")
	last := s.int(`select max(posicao) from evento_arquivado`)
	positions := fmt.Sprintf("%d:%d", last-4, last)
	s.want(exitDone, append([]string{"replay", "queue", "--id", id, "--apply", "--positions", positions}, flags...)...)
}

// TestCost_TenTimesTheHistory runs the everyday commands on two sites whose recent days are the same. It compares each
// statement by itself, because at this size a scan of a whole table would vanish in the sum of a large command.
func TestCost_TenTimesTheHistory(t *testing.T) {
	pgtest.SkipIfSampled(t, "TestCost_FlatOverHistory")
	t.Parallel()
	for name, statistics := range map[string]string{"with statistics": `select`, "without": forgetStatisticsSQL} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			compareYoungWithOld(t, statistics)
		})
	}
}

// compareYoungWithOld runs a statement about the statistics before each command.
func compareYoungWithOld(t *testing.T, statistics string) {
	t.Helper()
	server, today := countingServer(t), dayAtItsNoon(t)
	young := newAgedSite(t, server.URL("young"), today, youngDays)
	old := newAgedSite(t, server.URL("old"), today, oldDays)
	for _, c := range everydayCommands(today) {
		// This is outside the subtest, so that -run leaves out no step.
		before, after := c.measure(young, statistics), c.measure(old, statistics)
		t.Run(cmp.Or(c.name, c.line), func(t *testing.T) {
			t.Logf("%v after %d days, %v after %d", totalCost(before), youngDays, totalCost(after), oldDays)
			for sql, cost := range after {
				if c.spares != "" && strings.Contains(sql, c.spares) {
					t.Errorf("runs %.300s", sql)
				}
				isKnown := c.needsStatistics || looksAtEachReplay.MatchString(sql)
				isExcused := isKnown && statistics == forgetStatisticsSQL
				if !isExcused && !takesSample.MatchString(sql) && c.grows(sql, before[sql], cost) {
					t.Errorf("grows from %v to %v: %.300s", before[sql], cost, sql)
				}
			}
		})
	}
}

// statementCost is what all calls of a statement took, with its functions and triggers.
type statementCost struct{ Calls, Buffers int }

func (c statementCost) String() string {
	return fmt.Sprintf("%d calls and %d buffers", c.Calls, c.Buffers)
}

// looksAtEachReplay finds the statements that are known to look at each kept replay, but not at its events.
var looksAtEachReplay = regexp.MustCompile(strings.Join([]string{
	`select numero, execucao_id, restante from verificacao`, // a revert, at the checks that it may reopen
	`filter \(where reprocessamento_retido`,                 // doctor, at what could be removed
	`as name, simulation.manipulador as handler`,            // the status, at the newest 200 findings
	`delete from efeito_devido debt`,                        // an apply, at those that may owe something
	`from expurga_efeitos_de_replays`,                       // a purge, at the lists of effects
}, "|"))

// takesSample finds the statements that read up to 10,000 events at each end of the archive. The young one has fewer.
var takesSample = regexp.MustCompile(`order by posicao desc limit \$\d+\) event where tipo`)

// grows reports whether a statement costs more on the old site than deeper indexes and chance explain.
func (c everydayCommand) grows(sql string, young, old statementCost) bool {
	const (
		factor     = 2
		coldStart  = 400 // buffers of the catalogue, for the first call on a connection; the archive has 1,200
		perReplay  = 4   // buffers
		spareCalls = 15  // for more connections and heartbeats
		sparePolls = oldDays / 2
	)
	spareBuffers := coldStart
	if looksAtEachReplay.MatchString(sql) {
		spareBuffers += perReplay * oldDays * old.Calls
	}
	readsMore := old.Buffers > factor*young.Buffers+spareBuffers
	eachCallReadsMore := old.Buffers/old.Calls > factor*young.Buffers/max(young.Calls, 1)+spareBuffers
	if !c.polls {
		return readsMore || old.Calls > factor*young.Calls+spareCalls
	}
	// A busy machine adds calls, but makes none dearer. No poll reads the archive as often as a loop over all days.
	walksArchive := strings.Contains(sql, "evento_arquivado") && old.Calls > factor*young.Calls+sparePolls
	return (readsMore && eachCallReadsMore) || walksArchive
}

func totalCost(costs map[string]statementCost) (total statementCost) {
	for _, c := range costs {
		total.Calls += c.Calls
		total.Buffers += c.Buffers
	}
	return total
}

const statementCostsSQL = `
	select regexp_replace(query, '\s+', ' ', 'g'),
		jsonb_build_object('Calls', sum(calls), 'Buffers', sum(shared_blks_hit + shared_blks_read))
	from counting.pg_stat_statements
	where dbid = (select oid from pg_database where datname = current_database()) and query !~ 'pg_stat_statements'
	group by 1`

// measure runs the command, and returns its costs by statement.
func (c everydayCommand) measure(s *site, statistics string) map[string]statementCost {
	s.t.Helper()
	if c.prepare != nil {
		c.prepare(s)
	}
	if c.lineOf != nil {
		c.line = c.lineOf(s)
	}
	s.exec(statistics)
	s.exec(`select counting.pg_stat_statements_reset()`)
	if r := s.want(c.exit, strings.Fields(c.line)...); !strings.Contains(r.out, c.says) {
		s.t.Fatalf("reprise %s does not say %q:\n%s", c.line, c.says, r.out)
	}
	costs, err := db.Pairs[string, statementCost](s.t.Context(), s.pool, statementCostsSQL)
	if err != nil || len(costs) == 0 {
		s.t.Fatalf("no statement of reprise %s was counted: %v", c.line, err)
	}
	return costs
}

// countingServer returns a server with pg_stat_statements, and with the empty databases "young" and "old".
func countingServer(t *testing.T) *devserver.Server {
	t.Helper()
	server := pgtest.Server(t)
	s := newSiteOn(t, server.URL(pgtest.Database), ledger.Keep, "")
	s.exec(`alter system set shared_preload_libraries = pg_stat_statements`)
	// Plans must not depend on when a vacuum comes, or on which rows it samples.
	s.exec(`alter system set autovacuum = off`)
	s.exec(`alter system set default_statistics_target = 300`)
	s.exec(`create database young`)
	s.exec(`create database old`)
	s.pool.Close()
	s.must(server.Stop(t.Context()))
	s.must(server.Start(t.Context()))
	return server
}
