package breaks

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var (
	seedCount = flag.Int("breaks", 0, "draw this `number` of files, and play every upgrade; 0: a sample")
	firstSeed = flag.Int("breaks.from", 0, "the first `seed`")
)

// TestRelease_Breaks requires that right files end under today's program as they do under each release.
func TestRelease_Breaks(t *testing.T) {
	t.Parallel()
	releases := buildReleases(t)
	if len(releases) == 0 {
		return
	}
	today := buildToday(t)
	isSample := *seedCount == 0
	count := *seedCount
	if isSample {
		count = len(shapes)
	}
	for seed := *firstSeed; seed < *firstSeed+count; seed++ {
		c := comparison{job: drawJob(seed), today: today}
		c.again = fmt.Sprintf("go test ./cmd/internal/breaks -v -run Breaks/drawn -breaks 1 -breaks.from %d", seed)
		c.moments = c.job.upgrades()
		if isSample {
			c.moments = slices.DeleteFunc(c.moments, func(one upgrade) bool { return one != shapeOf(seed).inSample })
		}
		t.Run(fmt.Sprintf("drawn %d %s", seed, c.job.shape), func(t *testing.T) { c.run(t, releases) })
	}
	for _, release := range releases {
		for i, example := range manualJobs(t, release) {
			c := comparison{job: example, today: today, moments: example.upgrades(), mustSucceed: true}
			c.again = "go test ./cmd/internal/breaks -v -run Breaks/manual -breaks 1"
			if isSample && i > 0 {
				c.moments = nil
			}
			t.Run(fmt.Sprintf("manual %s %s", release, example.shape), func(t *testing.T) { c.run(t, []program{release}) })
		}
	}
}

// comparison is all plays of one job.
type comparison struct {
	job     job
	today   program
	moments []upgrade
	// mustSucceed is for a job in which nothing fails, so that two plays cannot agree by both doing nothing.
	mustSucceed bool
	// again is the command that repeats the comparison.
	again string
}

func (c comparison) run(t *testing.T, releases []program) {
	t.Parallel()
	todays := playAlone(t, c.job, c.today)
	for _, release := range releases {
		if !release.has(c.job.since) {
			continue
		}
		t.Run(release.String(), func(t *testing.T) {
			released := playAlone(t, c.job, release)
			c.requireWork(t, released)
			meant := exceptionFor(release, c.job)
			t.Run("new repair", func(t *testing.T) {
				if c.judge(t, released, todays, meant.aspects) == 0 && meant.words != "" {
					t.Errorf("today's program ends as %s does, although the table has the exception %q", release, meant.words)
				}
			})
			if release.version == lastUntyped && c.job.typedParameter != "" {
				t.Run("advised cast", func(t *testing.T) {
					c.judge(t, released, playAlone(t, withAdvisedCast(t, c.job, todays.plan), c.today), nil)
				})
			}
			if meant.sparesBegun {
				meant.aspects = nil
			}
			for _, moment := range c.moments {
				t.Run(moment.String(), func(t *testing.T) {
					c.judge(t, released, playUpgraded(t, c.job, release, c.today, moment), meant.aspects)
				})
			}
		})
	}
	if t.Failed() {
		t.Logf("%s\n-- again\n%s", c.job, c.again)
	}
}

// lastUntyped is the last release that passed each parameter as a quoted literal.
const lastUntyped version = "0.6.0"

// advisedCast leaves out the example of a changed value, which may follow in parentheses.
var advisedCast = regexp.MustCompile(`(?m)doubt:converted-value: .*\. For [^:]+: (.*?@.*?)(?: \(@.* → .*\))?$`)

// withAdvisedCast edits the file as the plan's warning says.
func withAdvisedCast(t *testing.T, j job, plan string) job {
	t.Helper()
	advice := advisedCast.FindStringSubmatch(plan)
	if advice == nil {
		t.Fatalf("the plan names no cast for %s:\n%s", j.typedParameter, plan)
	}
	t.Logf("the plan advises %s", advice[1])
	j.file = strings.ReplaceAll(j.file, j.typedParameter, advice[1])
	return j
}

// requireWork fails for a job that a release cannot even plan, since two refusals would be equal too.
func (c comparison) requireWork(t *testing.T, released outcome) {
	t.Helper()
	done := strconv.Itoa(exitDone)
	ofRun := released.exitOf(runAct)
	hasRun := ofRun == done || (!c.mustSucceed && ofRun == strconv.Itoa(exitPartial))
	if released.exitOf(planAct) != done || !hasRun || len(released.seen[subject{ofExport, `"id"`}]) == 0 {
		t.Fatalf("the release does not do the job:\n%s", released.transcript)
	}
}

// judge reports each difference that is not excused, and counts all. A table often differs after each later act too, so
// it spells out only the first difference of each aspect.
func (c comparison) judge(t *testing.T, released, got outcome, excused []aspect) (differences int) {
	t.Helper()
	var (
		names, diffs []string
		spelledOut   []aspect
	)
	found := got.differencesFrom(released)
	for _, one := range found {
		if slices.Contains(excused, one.aspect) {
			continue
		}
		names = append(names, one.subject.String())
		if !slices.Contains(spelledOut, one.aspect) {
			spelledOut = append(spelledOut, one.aspect)
			diffs = append(diffs, fmt.Sprintf("%s (-release +today):\n%s", one.subject, one.diff))
		}
	}
	if len(names) > 0 {
		t.Errorf("a break in: %s\n%s", strings.Join(names, "; "), strings.Join(diffs, ""))
	}
	if len(names) > 0 || *seedCount == 1 {
		t.Logf("-- the release alone\n%s-- with today's program\n%s", released.transcript, got.transcript)
	}
	return len(found)
}
