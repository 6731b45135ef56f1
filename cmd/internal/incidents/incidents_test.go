package incidents_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"reprise.dev/reprise/cmd/internal/storydb"
	"reprise.dev/reprise/schema/pgtest"
)

var (
	incidentCount = flag.Int("incidents", 12, "number of incidents to play; fewer in a sampled run")
	firstSeed     = flag.Int("incidents.from", 1, "seed of the first incident")
	workerCount   = flag.Int("incidents.workers", 3, "incidents at a time")
	otherBinary   = flag.String("incidents.binary", "", "the program to run; default: a build of this checkout")
	keepsSessions = flag.Bool("incidents.warm", false, "keep the database's sessions from one command to the next")
)

// TestP25_Incidents requires that a repair calls itself complete only if each customer has exactly what is owed, that
// nobody gets anything twice, and that the advice of a repair ends at the right values.
func TestP25_Incidents(t *testing.T) {
	playIncidents(t, createTablesSQL, func(s *site) []string {
		played := newIncident(s)
		played.play()
		return played.met
	})
}

// playIncidents plays a story for each seed. play returns the steps and the needs that it has met.
func playIncidents(t *testing.T, createTables string, play func(*site) []string) {
	if os.Getenv("REPRISE_PGTEST_MODE") != "" {
		t.Skip("the usual run plays the incidents")
	}
	if pgtest.IsSampled() {
		*incidentCount = 3
	}
	program := storydb.NewProgram(t, *otherBinary, createTables, "-tags", "failpoint")
	began := time.Now()
	var taken atomic.Int64
	var workers sync.WaitGroup
	var countsLock sync.Mutex
	counts := map[string]int{}
	for worker := range min(*workerCount, *incidentCount) {
		database := storydb.NewDatabase(t, program, worker, *keepsSessions || pgtest.IsSampled())
		workers.Go(func() {
			for number := taken.Add(1); number <= int64(*incidentCount); number = taken.Add(1) {
				seed := *firstSeed + int(number) - 1
				t.Run(fmt.Sprint(seed), func(t *testing.T) {
					met := play(newSite(t, program, database, seed))
					countsLock.Lock()
					defer countsLock.Unlock()
					for _, name := range met {
						counts[name]++
					}
				})
			}
		})
	}
	workers.Wait()
	t.Logf("%.1f s an incident", time.Since(began).Seconds()/float64(*incidentCount))
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%5d × %s", counts[name], name)
	}
}

// incident is one drawn story: the team's site, and the model of what is owed there.
type incident struct {
	*site
	dice      *rand.Rand
	customers []*customer
	code      code
	// formerCode is the configuration from before the last edit, which a daemon may still have.
	formerCode code
	// hasRunningApply says that a killed process may have left an apply that any pass would take up.
	hasRunningApply bool
	met             []string // the steps that were played, and the needs that were followed
}

func newIncident(s *site) *incident {
	i := &incident{site: s, dice: rand.New(rand.NewPCG(uint64(s.seed), 25))}
	i.code = code{
		source: "bills", reads: drawFrom(i, []string{readsPayload, readsPayload, readsTable}),
		mendsBills: i.oneIn(3), sendsTexts: !i.oneIn(3), isChained: i.oneIn(2),
	}
	i.formerCode = i.code
	return i
}

func (i *incident) play() {
	i.say("%+v", i.code)
	i.begin()
	for left := 2 + i.dice.IntN(3); left > 0; left-- {
		next := i.drawStep()
		i.say("%s", strings.ToUpper(next.name))
		i.met = append(i.met, next.name)
		next.play(i)
	}
	i.say("THE END")
	i.followAdviceToTheEnd()
	if *incidentCount == 1 {
		i.t.Log("\n" + strings.Join(i.story, "\n"))
	}
}

func (i *incident) oneIn(chances int) bool { return i.dice.IntN(chances) == 0 }

func drawFrom[T any](i *incident, choices []T) T { return choices[i.dice.IntN(len(choices))] }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
