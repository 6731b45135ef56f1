package mailer

import (
	"net/mail"
	"strings"

	"reprise.dev/reprise/schema/lazy"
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

	namesSender    bool // the reply has the sender's address
	namesRecipient bool
}

// Servers may keep their verdict on a sender until a recipient is named, as Postfix does, or until the final dot, as
// hosted services do.
var senderCode = lazy.Regexp(`^(` + strings.Join([]string{
	`[45]\.1\.[78]`,         // the sender's address: RFC 3463
	`[45]\.7\.(8|9|11|13)`,  // the login and its account: RFC 4954 and RFC 5248
	`5\.7\.2[0-7]`,          // DKIM, SPF and the DNS of the sender's domain: RFC 7372 and RFC 7505
	`5\.4\.5`,               // Gmail's daily limit
	`5\.2\.25[1-5]`,         // Microsoft 365 throttles the sender,
	`5\.7\.(60|70[58]|750)`, // or bars its address or its tenant
}, "|") + `)\b`)

// These services give no code of their own for a sender.
var senderWords = lazy.Regexp(strings.Join([]string{
	`: (Helo command|Client host|Sender address) rejected: `, // Postfix
	`Sender verify failed`, // Exim
	`Submission\S*QuotaExceededException|SendAsDeniedException`, // Microsoft 365
	`verified Sender Identity`,                                  // SendGrid
	`Sending (is )?(paused|suspended) for this `,                // Amazon SES
	`sender domain not verified`,                                // SMTP2GO
}, "|"))

var (
	// A reply may repeat the address, whose text a recipient chooses.
	repeated = lazy.Regexp(`(?s)<.*>`)
	// The classes of addresses and mailboxes.
	recipientCode = lazy.Regexp(`^4\.[12]\.\d`)
	// The codes of RFC 3463 for a recipient's address or mailbox, and for the size, the number of recipients and the
	// form of one mail.
	mailCode = lazy.Regexp(`^5\.(1\.([1-6]|10)|2\.[1-4]|3\.4|5\.3|6\.\d+)\b`)
	// What a reply has in the form of an address.
	addressLike = lazy.Regexp(`[^\s<>()\[\],;:'"]+@[\pL\pN.-]*[\pL\pN]`)
)

const (
	systemCode     = "4.3." // begins the enhanced codes about the server itself
	policyCode     = "5.7." // begins those about security and policy
	recipientWords = ": Recipient address rejected: "
)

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
	beforeAnyRecipient := r.Stage == Session && r.Code >= 500
	namesOnlySender := r.Stage >= Offered && r.Code >= 500 && r.namesSender && !r.aboutThisMail()
	ownWords := addressLike().ReplaceAllString(repeated().ReplaceAllString(r.Reply, ""), "")
	return beforeAnyRecipient || namesOnlySender || r.Code == loginRequired || senderCode().MatchString(r.Reply) ||
		senderWords().MatchString(ownWords)
}

// MayBeAboutSender reports whether a refusal leaves open if it is about this mail or about every mail of the sender.
// The answer to a recipient is about that recipient, unless it only cites a policy, as "Relay access denied" does.
func (r Result) MayBeAboutSender() bool {
	if r.Stage == Recipients {
		return strings.HasPrefix(r.Reply, policyCode) && !strings.Contains(r.Reply, recipientWords)
	}
	return !r.aboutThisMail()
}

func (r Result) aboutThisMail() bool { return r.namesRecipient || mailCode().MatchString(r.Reply) }

// names reports whether the reply has one of the addresses.
func (r Result) names(addresses ...*mail.Address) bool {
	for _, named := range addressLike().FindAllString(r.Reply, -1) {
		for _, a := range addresses {
			if strings.EqualFold("<"+named+">", path(a)) {
				return true
			}
		}
	}
	return false
}

// AboutRecipient reports whether the server puts a mail off because of a recipient's address or mailbox.
func (r Result) AboutRecipient() bool {
	if r.Stage == Session || r.Code/100 != 4 || r.AboutSender() || strings.HasPrefix(r.Reply, systemCode) {
		return false
	}
	return recipientCode().MatchString(r.Reply) ||
		r.Stage == Recipients && (r.Code == mailboxBusy || strings.Contains(r.Reply, recipientWords))
}

// LoginRefused reports whether the server has rejected the password or the token.
func (r Result) LoginRefused() bool { return r.Code == loginRefused }
