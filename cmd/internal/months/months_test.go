package months_test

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

	"reprise.dev/reprise/schema/pgtest"
)

var (
	monthCount  = flag.Int("months", 3, "number of months to play; one in a sampled run")
	firstSeed   = flag.Int("months.from", 1, "seed of the first month")
	workerCount = flag.Int("months.workers", 3, "months at a time; a pass waits for much of its time")
	otherBinary = flag.String("months.binary", "", "the program to run; default: a build of this checkout")

	keepsSessions = flag.Bool("months.warm", false, "keep the database's sessions and plans from one command to the next")
)

// TestP16_Months requires that the status is well only if nothing that was compared is wrong, that nothing harmless
// alarms, that the program writes and sends no false value, and that its remedies end at the right values.
func TestP16_Months(t *testing.T) {
	if os.Getenv("REPRISE_PGTEST_MODE") != "" {
		t.Skip("the usual run plays the months")
	}
	if pgtest.IsSampled() {
		*monthCount, *keepsSessions = 1, true
	}
	program := newProgram(t)
	began := time.Now()
	var takenMonths atomic.Int64
	var workers sync.WaitGroup
	var countsLock sync.Mutex
	stepCounts := map[string]int{}
	for worker := range min(*workerCount, *monthCount) {
		database := newDatabase(t, program, worker)
		workers.Go(func() {
			for number := takenMonths.Add(1); number <= int64(*monthCount); number = takenMonths.Add(1) {
				seed := *firstSeed + int(number) - 1
				t.Run(fmt.Sprint(seed), func(t *testing.T) {
					playedSteps := newMonth(t, database, seed).play()
					countsLock.Lock()
					defer countsLock.Unlock()
					for _, name := range playedSteps {
						stepCounts[name]++
					}
				})
			}
		})
	}
	workers.Wait()
	t.Logf("%.1f s a month", time.Since(began).Seconds()/float64(*monthCount))
	for _, name := range slices.Sorted(maps.Keys(stepCounts)) {
		t.Logf("%5d × %s", stepCounts[name], name)
	}
}

// month is one drawn story: the team's site, and the model of what is right there.
type month struct {
	*site
	*model
	dice *rand.Rand

	daysAgo     int          // the day on which new events occur
	checkedDays map[int]bool // the days that have had a check
	queuedDays  map[int]bool // the days that the next pass checks
	newDeploy   bool         // the next pass compares the code with the past
	deployCount int
	repairCount int // the repair files that have run

	// answersOvertaken says that a person has let a mail follow a later one, during the present step.
	answersOvertaken bool

	sourceWasReset     bool
	erasedDuringChange bool // a key was erased while a deploy had an open finding

	// comparedDifferences are the differences that the program has had the chance to find, and that no decision names.
	comparedDifferences map[difference]finder
	// acknowledgedDifferences need not be reported again before the next check of their day.
	acknowledgedDifferences []difference
	// differencesAtPass are those that existed at the last pass, whether it had to compare them or not.
	differencesAtPass []difference

	lastStatus      status
	madeByBug       map[string]bool // by finding: the code was wrong when the status first had it
	changeWasClosed bool            // the last pass left no finding of a deploy, with the right code and without lag
	doubtWasLeft    bool            // a person has acknowledged a change, and has not trusted its code
	overruledCode   *code           // an earlier version, against which a person has decided
}

func newMonth(t *testing.T, database *database, seed int) *month {
	m := &month{
		site:                newSite(t, database, seed),
		dice:                rand.New(rand.NewPCG(uint64(seed), 0)),
		daysAgo:             dayBeforeSpan,
		checkedDays:         map[int]bool{},
		queuedDays:          map[int]bool{},
		madeByBug:           map[string]bool{},
		comparedDifferences: map[difference]finder{},
	}
	m.model = newModel(code{fold: m.oneIn(2), quotesTotal: m.oneIn(2), rate: 1})
	m.hasSparseVersions = m.intended.fold && m.oneIn(2)
	return m
}

// play returns the names of the steps that it has played.
func (m *month) play() (playedSteps []string) {
	m.begin()
	for length := 8 + m.dice.IntN(7); len(playedSteps) < length; {
		next := m.drawStep()
		m.say("%s", strings.ToUpper(next.name))
		next.play(m)
		m.answersOvertaken = m.answersOvertaken && m.applyWaits()
		playedSteps = append(playedSteps, next.name)
	}
	m.end()
	if *monthCount == 1 {
		m.t.Log("\n" + strings.Join(m.story, "\n"))
	}
	return playedSteps
}

// begin gives the team a past, part of which is older than the days that a deploy is compared with.
func (m *month) begin() {
	m.say("fold: %t; the text quotes the total: %t", m.intended.fold, m.intended.quotesTotal)
	firstCode := m.intended
	if m.oneIn(6) {
		firstCode.bug = m.drawBug()
	}
	m.deploy(firstCode)
	m.newDeploy = false // The first version has nothing to be compared with.
	if m.codeIsRight() && m.oneIn(5) {
		m.beginWithoutLedger()
	} else {
		m.archiveDay()
		m.catchUp()
	}
	m.ordinaryDay()
}

// end repairs all that is left, and requires the proof.
func (m *month) end() {
	m.say("THE END")
	m.settleEverything()
	m.requireRightRecord()
	m.requireVerifyAgrees()
}

func (m *month) oneIn(chances int) bool { return m.dice.IntN(chances) == 0 }

func drawFrom[T any](m *month, choices []T) T { return choices[m.dice.IntN(len(choices))] }
