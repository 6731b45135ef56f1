package incidents_test

import (
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"reprise.dev/reprise/schema/failpoint"
)

// TestP29_AuthorIncidents requires that a repair whose file is edited, copied and renamed calls itself complete only if
// the bank's books have what the present file owes, or a person has answered for each row that differs.
func TestP29_AuthorIncidents(t *testing.T) {
	var help string
	var readHelp sync.Once
	playIncidents(t, createPurchasesSQL, func(s *site) []string {
		readHelp.Do(func() {
			_, ofRepair := s.run(call{args: []string{"repair", "--help"}})
			_, ofResend := s.run(call{args: []string{"review", "resend", "--help"}})
			help = ofRepair + ofResend
			s.story = nil
		})
		played := &authorIncident{
			site: s, dice: rand.New(rand.NewPCG(uint64(s.seed), 29)), folder: s.t.TempDir(), help: help,
			books: &books{blocked: map[int]bool{}}, toldGroups: map[string]bool{}, newestPlans: map[string]meaning{},
			advisedResends: map[string]int{},
		}
		server := httptest.NewServer(played.books)
		defer server.Close()
		played.bankURL = server.URL
		played.play()
		return played.met
	})
}

// authorIncident is one drawn story of a repair file whose author makes mistakes.
type authorIncident struct {
	*site
	dice            *rand.Rand
	books           *books
	bankURL, folder string
	canary, help    string
	layout          layout
	met             []string

	present actor
	// former is the file from before the last change of its meaning, which a runner may still have.
	former          actor
	namesThatRan    []string
	filesThatRan    []actor
	hasEditedColumn bool
	// hasWaivedSequence says that a person has approved a plan whose rows are out of sequence.
	hasWaivedSequence bool
	// newestPlans has, by name, the file of the plan that was shown last. It lacks a name for which that is in doubt.
	newestPlans map[string]meaning

	purchases    []*purchase
	seenBookings int
	toldGroups   map[string]bool
	// advisedResends counts how often each refused step was resent because the repair said so.
	advisedResends map[string]int
}

func (i *authorIncident) play() {
	i.begin()
	for left := 2 + i.dice.IntN(3); left > 0; left-- {
		i.playStep()
	}
	i.say("THE END")
	if right := (meaning{when: whenByCard}); i.present.meaning != right {
		i.edit(func(e *edition) { e.meaning = right })
	}
	i.finishAllNames()
	if *incidentCount == 1 {
		i.t.Log("\n" + strings.Join(i.story, "\n"))
	}
}

// begin draws the site. Some stories begin with a wrong file that is mended after its canary.
func (i *authorIncident) begin() {
	i.canary = fmt.Sprint(i.dice.IntN(3))
	i.layout = layout{
		finds:      pick(i, findsUnrepaid, findsUnrepaid, findsUnrepaid, findsTwins, findsTwins, findsAll),
		flagsFirst: i.oneIn(2), hasSubquery: i.oneIn(2), reversesRefunds: !i.oneIn(4),
		keepsSequence: i.seed%6 == 0,
	}
	i.say("canary %s, %+v", i.canary, i.layout)
	for count := 3 + i.dice.IntN(2); len(i.purchases) < count; {
		i.addOrder()
	}
	i.present = actor{name: "coupon", edition: edition{meaning: meaning{when: whenByCard}}}
	i.former = i.present
	isWrong := i.oneIn(3)
	if isWrong {
		i.makeMistake()
	}
	switch i.dice.IntN(6) {
	case 0:
		i.repair("")
	case 1:
		i.followAdvice()
	case 2, 3:
		i.refuse()
	default:
		i.stopAfterCanary()
	}
	if isWrong && !i.oneIn(3) {
		i.mend()
	}
}

// finishAllNames ends each repair that has run, the present one first. A name that would repeat the steps of another
// gets a second turn once that one has ended.
func (i *authorIncident) finishAllNames() {
	names := []string{i.present.name}
	for _, name := range i.namesThatRan {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	hasEnded := func(name string) bool {
		i.present.name = name
		return i.followAdvice()
	}
	for range 2 {
		names = slices.DeleteFunc(names, hasEnded)
	}
	if len(names) == 0 {
		i.requireQuietStatus()
	}
}

// hasFlag lets an earlier build be judged by the answers that it has.
func (i *authorIncident) hasFlag(flag string) bool {
	return *otherBinary == "" || strings.Contains(i.help, flag+" ")
}

func (i *authorIncident) oneIn(chances int) bool { return i.dice.IntN(chances) == 0 }

func pick[T any](i *authorIncident, choices ...T) T { return choices[i.dice.IntN(len(choices))] }

func (i *authorIncident) drawKill() string {
	point := pick(i, failpoint.AfterPlan, failpoint.BeforeReserve, failpoint.AfterReserve, failpoint.RequestWritten,
		failpoint.AfterCall, failpoint.AfterRecord, failpoint.BeforeCheckpoint, failpoint.BeforeConclude)
	at := fmt.Sprint(point, ":", 1+i.dice.IntN(4))
	i.say("  killed at %s", at)
	return at
}

func (i *authorIncident) drawRareKill() string {
	if i.oneIn(4) {
		return i.drawKill()
	}
	return ""
}
