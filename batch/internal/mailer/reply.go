package mailer

import (
	"regexp"
	"strings"
)

// Stage is how far a mail came.
type Stage int

// The stages.
const (
	Session    Stage = iota // connection, encryption, login, sender: the same for every mail
	Recipients              // they are being named
	Offered                 // the text
	Ended                   // the final dot may have left
)

// Result is the end of the dialogue.
type Result struct {
	Stage Stage
	Code  int // of the server's last reply; 0: none came
	Reply string
}

var (
	// Servers may keep their verdict on a sender until a recipient is named, as Postfix does, or until the final dot.
	// The codes are those of RFC 3463 and RFC 4954 for a sender's address and login, and Gmail's for the daily limit.
	// The words are those of Postfix and Exim, and of Microsoft 365 for its limits.
	senderCode  = regexp.MustCompile(`^([45]\.1\.[78]|[45]\.7\.[89]|5\.4\.5)\b`)
	senderWords = regexp.MustCompile(
		`: (Helo command|Client host|Sender address) rejected: |Sender verify failed|SubmissionQuotaExceededException`)
	// A reply may repeat the address, whose text a recipient chooses.
	repeated = regexp.MustCompile(`(?s)<.*>`)
	// The classes of addresses and mailboxes.
	recipientCode = regexp.MustCompile(`^4\.[12]\.\d`)
)

// systemCode begins the enhanced codes about the server itself.
const systemCode = "4.3."

// Replies whose numbers say more than their class.
const (
	mailboxBusy   = 450
	loginRequired = 530
	loginRefused  = 535
)

// AboutSender reports whether the server refuses this sender, and so would refuse every mail alike.
func (r Result) AboutSender() bool {
	if r.Code < 400 {
		return false
	}
	return r.Stage == Session && r.Code >= 500 || r.Code == loginRequired || senderCode.MatchString(r.Reply) ||
		senderWords.MatchString(repeated.ReplaceAllString(r.Reply, ""))
}

// AboutRecipient reports whether the server puts a mail off because of a recipient's address or mailbox.
func (r Result) AboutRecipient() bool {
	if r.Stage == Session || r.Code/100 != 4 || r.AboutSender() || strings.HasPrefix(r.Reply, systemCode) {
		return false
	}
	return recipientCode.MatchString(r.Reply) ||
		r.Stage == Recipients && (r.Code == mailboxBusy || strings.Contains(r.Reply, ": Recipient address rejected: "))
}

// LoginRefused reports whether the server has rejected the password or the token.
func (r Result) LoginRefused() bool { return r.Code == loginRefused }
