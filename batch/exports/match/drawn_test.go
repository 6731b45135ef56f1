package match_test

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/exports/match"
	"reprise.dev/reprise/batch/record"
)

var (
	drawnExports = flag.Int("exports", 60, "number of drawn exports")
	firstSeed    = flag.Int("exports.from", 1, "seed of the first one")
)

// booking is something that the provider has done, or has failed to do.
type booking struct {
	id, reference, customer, status string
	cents                           int
	at                              time.Time
}

// outage is a drawn run of refunds, with what the provider has really done.
type outage struct {
	*rand.Rand
	*world
	style    string
	bookings []booking
	// receipts has the provider's id for each uncertain refund that has arrived. isPaid also has those done by hand.
	receipts map[string]string
	isPaid   map[string]bool
	// earlierStep has the bookings of another kind, which each row had just before its refund.
	earlierStep []booking
	// hasOtherSums says that support has refunded something else of some charges.
	hasOtherSums bool
	// flaws lists what may keep an effect unclear.
	flaws   []string
	options match.Options
}

func (o *outage) chance(percent int) bool { return o.IntN(100) < percent }

func (o *outage) flaw(name string, percent int) bool {
	isDrawn := o.chance(percent)
	if isDrawn {
		o.flaws = append(o.flaws, name)
	}
	return isDrawn
}

func pick[T any](o *outage, choices ...T) T { return choices[o.IntN(len(choices))] }

func (o *outage) book(reference, customer string, cents int, after time.Duration) booking {
	return booking{fmt.Sprintf("re_%08x", o.Uint32()), reference, customer, "succeeded", cents, o.began.Add(after)}
}

func (o *outage) drawRefunds() {
	o.style = pick(o, "charge", "order", "key", "customer")
	rows := 2 + o.IntN(40)
	pace := pick(o, 50*time.Millisecond, 2*time.Second, 40*time.Second)
	sharesCustomers := o.flaw("shared customers", 30)
	hasEarlierStep := o.flaw("earlier step", 25)
	hasHandwork := o.flaw("by hand", 30)
	hasFailures := o.flaw("failures", 20)
	o.hasOtherSums = o.flaw("other sums", 20)
	answersHaveIDs := o.chance(70)
	answerTo := func(b booking) string { return map[bool]string{true: b.id, false: "none"}[answersHaveIDs] }
	doneShare := pick(o, 0, 30, 70)
	for i := range rows {
		id := i + 1
		cents := 1 + o.IntN(60)
		after := time.Duration(i) * pace
		event := fmt.Sprint("coupon/", id)
		charge := fmt.Sprintf("ch_%06x", o.Uint32()>>8)
		customer := fmt.Sprintf("c%d@example.com", id)
		if sharesCustomers {
			customer = fmt.Sprintf("c%d@example.com", o.IntN(rows/2+1))
		}
		refund := attempt{event: event, after: after, content: fmt.Sprintf(
			`{"id": %d, "charge": %q, "email": %q, "cents": %d, "reason": "COUPON10"}`, id, charge, customer, cents)}
		reference := map[string]string{"charge": charge, "order": strconv.Itoa(id), "key": refund.key()}[o.style]
		if hasEarlierStep {
			step := o.book(strings.Replace(reference, ":refund", ":cancel", 1), customer, cents, after)
			o.earlierStep = append(o.earlierStep, step)
			o.tried(attempt{event: event, kind: "cancel", content: refund.content, after: after, receipt: answerTo(step)})
		}
		booked := o.book(reference, customer, cents, after+pick(o, 0, time.Second, 3*time.Second))
		switch {
		case i > 1 && o.chance(doneShare):
			refund.receipt = answerTo(booked)
			o.bookings = append(o.bookings, booked)
		case i == 0 || o.chance(50):
			booked.at = booked.at.Add(pick(o, 0, 0, 4*time.Minute))
			o.receipts[refund.key()] = booked.id
			o.isPaid[refund.key()] = true
			o.bookings = append(o.bookings, booked)
		case hasFailures && o.chance(40):
			booked.status = "failed"
			o.bookings = append(o.bookings, booked)
		case o.hasOtherSums && o.style != "key" && o.chance(40): // It has the attempt's time, and is not what is owed.
			booked.cents += 100
			o.bookings = append(o.bookings, booked)
		case hasHandwork && o.chance(40):
			// Support knows the charge, the order and the customer, but it has no key.
			o.isPaid[refund.key()] = o.style != "key"
			if o.style != "key" {
				o.bookings = append(o.bookings, o.book(reference, customer, cents,
					time.Duration(rows)*pace+20*time.Minute))
			}
		case o.chance(30) && o.style != "key":
			o.bookings = append(o.bookings, o.book(reference, customer, cents, -time.Duration(3+o.IntN(200))*time.Hour))
		}
		o.tried(refund)
	}
	for i, after := range []time.Duration{
		-2 * time.Hour, 3 * time.Second, 3 * time.Minute, 310 * time.Second,
		2 * time.Hour,
	} {
		// Under another sort of id, a line with an effect's amount and time might be that effect's.
		form := map[string]string{"charge": "ch_z%dz", "order": "%d", "key": "other-%d:refund"}[o.style]
		stray := o.book(fmt.Sprintf(form, 9000+i), fmt.Sprintf("other%d@example.com", i), 1+o.IntN(60), after)
		o.bookings = append(o.bookings, stray)
		o.earlierStep = append(o.earlierStep, stray)
	}
	if hasEarlierStep && o.flaw("wrong list", 30) {
		o.bookings = o.earlierStep
	} else if hasEarlierStep && o.chance(70) {
		o.options.Kind = "refund"
	}
}

// drawSelection returns the bookings that a hurried person has exported.
func (o *outage) drawSelection() []booking {
	lines := slices.SortedFunc(slices.Values(o.bookings), func(a, b booking) int { return a.at.Compare(b.at) })
	if o.flaw("begins late", 15) {
		lines = lines[o.IntN(len(lines)/2):]
	}
	// What support has done after the export is in no export, so only a list without handwork is cut.
	if !slices.Contains(o.flaws, "by hand") && o.flaw("ends early", 20) {
		lines = lines[:len(lines)-o.IntN(len(lines)/2)]
	}
	if o.chance(15) {
		lines = append(lines, lines[len(lines)/2:]...)
	}
	if o.chance(50) {
		slices.Reverse(lines)
	}
	return lines
}

func (o *outage) drawClock() (write func(time.Time) string) {
	zone := time.FixedZone("", pick(o, -3, 0, 1)*3600)
	skew := time.Duration(0)
	if o.flaw("skew", 25) {
		skew = time.Duration(o.IntN(80)-40) * time.Second
	}
	layout := pick(o, time.RFC3339, time.RFC3339Nano, time.DateTime, "2006-01-02 15:04 -0700", "epoch")
	switch {
	case layout != time.DateTime:
	case o.flaw("no zone", 30):
	case o.flaw("wrong zone", 20):
		o.options.Zone = time.FixedZone("", pick(o, -4, -1, 2)*3600)
	default:
		o.options.Zone = zone
	}
	return func(at time.Time) string {
		if layout == "epoch" {
			return strconv.FormatInt(at.Add(skew).Unix(), 10)
		}
		return at.Add(skew).In(zone).Format(layout)
	}
}

func (o *outage) drawFile() (text string) {
	lines := o.drawSelection()
	clock := o.drawClock()
	columns := map[string]func(int, booking) string{
		pick(o, "id", "Refund ID", "Ref"): func(_ int, b booking) string { return b.id },
		pick(o, "Created", "when"):        func(_ int, b booking) string { return clock(b.at) },
		"Status":                          func(_ int, b booking) string { return b.status },
	}
	if o.chance(30) {
		columns["#"] = func(i int, _ booking) string { return strconv.Itoa(i + 1) }
	}
	if o.style != "customer" {
		columns[pick(o, "Reference", "Memo")] = func(_ int, b booking) string { return b.reference }
	}
	if o.style == "customer" || o.chance(40) {
		columns["Customer"] = func(_ int, b booking) string { return b.customer }
	}
	if o.chance(60) || o.hasOtherSums {
		columns[pick(o, "Amount", "Refunded", "Betrag")] = func(_ int, b booking) string { return strconv.Itoa(b.cents) }
	}
	if o.chance(30) {
		columns["Campaign"] = func(int, booking) string { return "COUPON10" }
	}
	if o.chance(25) {
		columns["Charged at"] = func(_ int, b booking) string { return clock(b.at.Add(-time.Duration(30+b.cents) * time.Hour)) }
	}
	names := slices.Sorted(maps.Keys(columns))
	o.Shuffle(len(names), reflect.Swapper(names))
	separator := pick(o, ",", ";", "\t", "json")
	if separator != "json" {
		text = strings.Join(names, separator) + "\n"
	}
	for i, booked := range lines {
		var cells []string
		object := map[string]string{}
		for _, name := range names {
			object[name] = columns[name](i, booked)
			cells = append(cells, object[name])
		}
		if written, _ := json.Marshal(object); separator == "json" {
			text += string(written) + "\n"
		} else {
			text += strings.Join(cells, separator) + "\n"
		}
	}
	return text
}

// TestP1_Match_DrawnExports judges each decision by what the provider has done. A list without a flaw must also leave
// nothing unclear.
func TestP1_Match_DrawnExports(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	var decided, unclear, refused int
	for seed := *firstSeed; seed < *firstSeed+*drawnExports; seed++ {
		w.rows = nil
		o := &outage{
			Rand: rand.New(rand.NewPCG(uint64(seed), 1)), world: w, receipts: map[string]string{},
			isPaid: map[string]bool{},
		}
		o.drawRefunds()
		text := o.drawFile()
		preview, err := w.match("list", text, o.options)
		var faults []string
		if err != nil && (len(o.flaws) == 0 || !errors.Is(err, record.ErrUsage)) {
			faults = append(faults, err.Error())
		}
		for _, effect := range preview.Arrived.Effects {
			if own := o.receipts[effect.Key]; own == "" || (effect.Receipt != "" && effect.Receipt != own) {
				faults = append(faults, fmt.Sprintf("%s is confirmed with %q, and the provider has %q", effect.Key, effect.Receipt, own))
			}
		}
		for _, effect := range preview.Absent.Effects {
			if o.isPaid[effect.Key] {
				faults = append(faults, effect.Key+" is paid twice")
			}
		}
		if len(o.flaws) == 0 && len(preview.Doubts) > 0 {
			faults = append(faults, fmt.Sprint("needless doubts: ", preview.Doubts))
		}
		if faults != nil {
			t.Errorf("-exports.from %d (%s, %q, %v): %s\n%s", seed, o.style, o.flaws, preview.Links, strings.Join(faults, "; "), text)
		}
		decided += len(preview.Arrived.Effects) + len(preview.Absent.Effects)
		unclear += len(preview.Unclear.Effects)
		if err != nil {
			refused++
		}
	}
	t.Logf("%d effects decided, %d unclear; %d lists refused", decided, unclear, refused)
}
