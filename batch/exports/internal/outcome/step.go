package outcome

import (
	"strings"

	"reprise.dev/reprise/batch/base/heading"
	"reprise.dev/reprise/batch/base/value"
)

// Step is what one line of an export says of its message.
type Step string

// The steps of a delivery.
const (
	Unfinished Step = "unfinished" // The message is in a queue, and may yet leave.
	Accepted   Step = "accepted"   // The provider has taken it.
	Delivered  Step = "delivered"  // This is any other success, and a line without a status.
	Reaction   Step = "reaction"   // The recipient has opened it, clicked or complained.
	Failed     Step = "failed"
	// Withheld is a line that a person calls not sent, by a column that is no status. It may be of other traffic.
	Withheld Step = "withheld"
	// PassedOver is a line that a person calls not sent, although its status is no failure. It undoes no other line.
	PassedOver Step = "passed-over"
)

// CountsAsSent reports whether a line with this step is among those that a seed has accepted.
func (s Step) CountsAsSent() bool { return s != Failed && s != Withheld && s != PassedOver }

// providerWords are the statuses of SendGrid, Twilio, Postmark, Mailgun, Amazon SES and Stripe, after [heading.Fold].
var providerWords = map[Step]string{
	Unfinished: " queued sending scheduled pending requiresaction deferred delayed deliverydelay transient ",
	Accepted:   " processed accepted send sent ",
	Delivered:  " delivered delivery succeeded paid ",
	Reaction: " open opened click clicked linkclicked spamreport spamcomplaint complaint complained unsubscribe " +
		"unsubscribed groupunsubscribe groupresubscribe subscription subscriptionchanged ",
	Failed: " failed undelivered canceled bounce bounced hardbounce softbounce permanentbounce transientbounce " +
		"undeterminedbounce block blocked drop dropped reject rejected renderingfailure ",
}

// StepOf returns what a status means at a provider, or "" for any other text.
func StepOf(status string) Step {
	word := " " + heading.Fold(status) + " "
	for step, words := range providerWords {
		if strings.Contains(words, word) {
			return step
		}
	}
	return ""
}

// Line is what a line of an export tells beside its effect.
type Line struct {
	Delivery
	// Cells has those cells of a log's line that no setting names, and that are no status. It lasts until the next line.
	Cells []Token
	// Times has each time of a line whose time of sending is not known yet.
	Times []Time
}

// Time is the time in a column. It is 0 if Fault says why it cannot be read.
type Time struct {
	Column         string
	Micros         int64
	Fault          *value.Fault
	HasAssumedZone bool
}

// Delivery is how the delivery of a line's message stands. Many lines have the same.
type Delivery struct {
	Step Step
	// Status has the words by which the step was judged, or none.
	Status string
	// IsFinal says that the status is a provider's own word for the end of a delivery.
	IsFinal bool
	// HasAssumedZone says that nothing has stated the zone of the line's time.
	HasAssumedZone bool
	// IsWholeDay says that the line has a date, and no time of day.
	IsWholeDay bool
	// IsReversal says that the line is not sent by a word such as "RefundFailed", "refund_failure" or "reversed".
	IsReversal bool
}

// Token is a cell.
type Token struct{ Column, Value string }

// IsToken reports whether a value could be an id.
func IsToken(value string) bool {
	const longestToken = 200
	return len(value) <= longestToken && strings.ContainsAny(value, "123456789") && !strings.Contains(value, " ")
}

// IsNamedID reports whether a value is like "re_abc", which is an id even without a digit.
func IsNamedID(value string) bool {
	return strings.Contains(value, "_") && !strings.Contains(value, " ")
}

// IsPlaceholder reports whether a value is what some programs write for nothing.
func IsPlaceholder(value string) bool {
	mayBeOne := len(value) <= len("never") || value[0] == '-' || value[4] == '-' // This spares most cells the pattern.
	return value == "0" || (mayBeOne && placeholderForm().MatchString(value))
}

// IsTime reports whether a value looks like a date, a time of day, or the seconds since 1970.
func IsTime(value string) bool { return timeForm().MatchString(value) }

// StepOfItem is [StepOf] for an item that a look-up has found. One in the provider's queue is as far as a request gets that
// is answered, but a word that nobody knows shows nothing.
func StepOfItem(status string) Step {
	switch step := StepOf(status); {
	case step == Failed, Failure().MatchString(heading.Fold(status)):
		return Failed
	case step != "", Success().MatchString(heading.Fold(status)):
		return Accepted
	}
	return Unfinished
}
