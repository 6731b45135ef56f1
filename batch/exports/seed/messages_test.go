package seed_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"reprise.dev/reprise/batch/exports/exportfile"
	"reprise.dev/reprise/batch/exports/seed"
	"reprise.dev/reprise/batch/record"
)

// exportCase is a story with events, each as NAME TIME RECIPIENT, and with files that a form feed separates.
type exportCase struct {
	name, events, files string
	match               string // It has the column of the recipient, and after a comma that of the amount.
	notSent             string
	ledger, says        string
}

func (x *texts) begin(c exportCase) seed.Options {
	x.stories++
	for event := range strings.SplitSeq(c.events, ";") {
		fields := strings.SplitN(event, " ", 3)
		x.archive(fields[0], must(time.ParseDuration(fields[1])), fmt.Sprintf(`{"to":%q,"cents":1100}`, fields[2]))
	}
	recipient, amount, hasAmount := strings.Cut(cmp.Or(c.match, "To"), ",")
	log := seed.Log{Match: map[string]string{"to": recipient}}
	if hasAmount {
		log.Match["cents"] = amount
	}
	return seed.Options{
		Logs: map[string]seed.Log{"sms": log}, Meanings: exportfile.Meanings{NotSent: strings.Fields(c.notSent)},
		Scope: &record.Scope{From: new(x.at(0)), To: new(x.at(9 * 24 * time.Hour))}, StopIfUnclear: true, Apply: true, Note: "n",
		Handlers: payloadsAsTexts(), Files: x.files(c.files),
	}
}

// files also writes the story's day for DAY, and the seconds since 1970 of its beginning for EPOCH.
func (x *texts) files(texts string) (paths []string) {
	texts = strings.NewReplacer("DAY", x.at(0).Format(time.DateOnly), "EPOCH", fmt.Sprint(x.at(0).Unix())).Replace(texts)
	for text := range strings.SplitSeq(texts, "\f") {
		paths = append(paths, x.file(text))
	}
	return paths
}

func playExports(t *testing.T, cases []exportCase) {
	t.Parallel()
	x := newTexts(t)
	x.stories = 100 // A number of seconds is recognised only from late 2001 on.
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			r, err := seed.Run(t.Context(), x.pool, x.begin(c))
			said := fmt.Sprintln(err, r.Rejects, r.Notes, r.Unclear, "incomplete", len(r.Incomplete))
			if log := r.Logs["sms"]; log != nil {
				a := log.Account
				said += fmt.Sprintln("account", a.Matched, a.WithoutEffect, a.WithoutMessage, "uncovered", a.Before, a.InGaps, a.After)
				for _, review := range log.Reviews {
					said += review.Cause + " "
				}
				for _, pair := range a.Closest {
					said += pair.Values["To"] + "|" + pair.Line.Values["To"] + " "
				}
			}
			if got := x.ledger(); got != c.ledger || !strings.Contains(said, c.says) {
				t.Errorf("the ledger has %q, want %q and %q: %s", got, c.ledger, c.says, said)
			}
		})
	}
}

// Each header comes with a line that matches event z.
const (
	withReceipts    = "To,At,event,message_id\nz,@1s,delivered,m9\n"
	withoutReceipts = "To,At,event\nz,@1s,delivered\n"
	oneEvent        = "z 0s z;a 0s a"
	twoEvents       = oneEvent + ";b 6h a"
)

func TestP27_Seed_Messages(t *testing.T) {
	const three = "z 0s z;a 0s a;b 0s b;c 0s c"
	progress := func(column string) string {
		return "To,At,event," + column + "\nz,@1s,sent,x1\nz,@2s,delivered,x1\nb,@1s,sent,x2\nb,@2s,delivered,x2\n" +
			"c,@1s,sent,x3\nc,@2s,delivered,x3\n"
	}
	playExports(t, []exportCase{
		{name: "steps", events: oneEvent, files: withReceipts + "a,@9h,open,m1\na,@3h,delivered,m1\na,@1s,processed,m1", ledger: "a= z=", says: "column message_id has the receipts"},
		{name: "a bounce", events: oneEvent, files: withReceipts + "a,@1s,delivered,m1\na,@50h,bounce,m1", ledger: "z=", says: "account 1 0 0"},
		{name: "a failure in the same second", events: oneEvent, files: withReceipts + "a,@1s,sent,m1\na,@1s,undelivered,m1", ledger: "z="},
		{name: "two ends at once", events: oneEvent, files: withReceipts + "a,@1s,delivered,m1\na,@1s,bounce,m1", ledger: "a? z=", says: "open-outcome"},
		{name: "a failure without a time", events: oneEvent, files: withReceipts + "a,@1s,sent,m1\na,,failed,m1", ledger: "a? z="},
		{name: "bounced and opened", events: oneEvent, files: withReceipts + "a,@1s,sent,m1\na,@2s,bounce,m1\na,@9m,open,m1", ledger: "a? z="},
		{name: "delivered after a failure", events: oneEvent, files: withReceipts + "a,@1s,failed,m1\na,@2h,delivered,m1", ledger: "a= z="},
		{name: "a second try", events: oneEvent, files: withReceipts + "a,@1s,sent,m1\na,@9m,bounce,m1\na,@5m,sent,m2", ledger: "a= z="},
		{name: "a bounce without its recipient", events: oneEvent, files: withReceipts + "a,@1s,sent,m1\n,@5s,bounce,m1", ledger: "z="},
		{name: "one receipt for two recipients", events: oneEvent + ";b 0s b", files: withReceipts + "a,@1s,sent,m1\nb,@1s,sent,m1\nb,@5s,bounce,m1", ledger: "a= z="},
		{name: "queued", events: oneEvent, files: withReceipts + "a,@1s,queued,m1", ledger: "a? z="},
		{name: "a step that a person calls not sent", events: oneEvent, files: withReceipts + "a,@1s,delivered,m1\na,@5s,open,m1", notSent: "event=open", ledger: "a= z="},
		{name: "a failure that a person names", events: oneEvent, files: withReceipts + "a,@1s,sent,m1\na,@5s,lost,m1", notSent: "event=lost", ledger: "z="},
		{name: "the opening of an earlier mail", events: twoEvents, files: withReceipts + "a,@1s,delivered,m1\na,@6h9m,open,m1", ledger: "a= z="},
		{name: "an opening alone", events: oneEvent, files: withReceipts + "z,@5m,open,m9\na,@9m,open,m1", ledger: "a? z=", says: "only-opened"},
		{name: "opened as a status", events: twoEvents, files: withReceipts + "a,@1s,opened,m1\na,@6h,opened,m2", ledger: "a= b= z="},
		{name: "no receipts: an opening", events: twoEvents, files: withoutReceipts + "a,@1s,delivered\na,@5m,open\na,@6h9m,open", ledger: "a= b? z="},
		{name: "no receipts: a later failure", events: oneEvent, files: withoutReceipts + "a,@1s,sent\na,@3h,undelivered", ledger: "a? z="},
		{name: "no receipts: the next one fails", events: twoEvents, files: withoutReceipts + "a,@1s,delivered\na,@6h,undelivered", ledger: "a= z="},
		{name: "receipts under any name", events: three, files: progress("ref") + "a,@1s,sent,x4\na,@2s,failed,x4", ledger: "b= c= z=", says: "column ref has"},
		{name: "the id of a customer", events: twoEvents, files: "To,At,event,ref\nz,@1s,delivered,k9\na,@1s,delivered,k1\na,@6h,failed,k1", ledger: "a= z="},
		{name: "the id of a line", events: oneEvent, files: "To,At,event,id\nz,@1s,delivered,e1\na,@1s,sent,e2\na,@5s,failed,e3", ledger: "a? z="},
		{name: "the id of a template", events: twoEvents, files: withReceipts + "a,@1s,delivered,m1\na,@6h,delivered,m1", ledger: "a= b= z="},
		{name: "keys: a bounce", events: oneEvent, files: "key,sent_at,status,receipt\n#z:sms,@1s,sent,\n#a:sms,@1s,sent,m1\n#a:sms,@5s,bounce,m1", notSent: "status=bounce", ledger: "z="},
		{name: "keys: no receipts", events: oneEvent, files: "key,sent_at,status\n#z:sms,@1s,failed\n#z:sms,@2s,sent\n#a:sms,@1s,sent\n#a:sms,@5s,failed", notSent: "status=failed", ledger: "a? z="},
		{name: "keys: no times", events: oneEvent, files: "key,status\n#a:sms,sent\n#a:sms,failed", notSent: "status=failed", ledger: "a=", says: "which came last"},
	})
}

func TestP27_Seed_CouldBe(t *testing.T) {
	const refunds = "To,Amount,At\nz,1100,@1s\n"
	playExports(t, []exportCase{
		{name: "a national number", events: "z 0s z;a 0s (415) 555-0104", files: withoutReceipts + "+14155550104,@1s,sent", ledger: "a? z=", says: "account 1 0 0"},
		{name: "two spellings in the table", events: "a 0s (415) 555-0104;b 0s +14155550104", files: "To,At\n+14155550104,@1s", ledger: "a? b?"},
		{name: "a name", events: "a 0s a@x.org", files: "To,At\nAnn <a@X.org>,@1s", ledger: "a="},
		{name: "two recipients", events: "z 0s z;a 0s a@x.org;b 0s b@x.org", files: withoutReceipts + `"a@x.org, b@x.org",@1s,sent`, ledger: "a? b? z="},
		{name: "a late reference", events: "z 190h z;a 0s ch_1", files: "To,At\nz,@190h\nch_1,@200h", ledger: "a? z=", says: "outside-span"},
		{name: "a later mail", events: "z 0s z;a 0s a@x.org;b 0s b@x.org", files: withoutReceipts + "q@x.org,@1s,sent\nb@x.org,@99h,sent", ledger: "z=", says: "b@x.org|b@x.org a@x.org|q@x.org"},
		{name: "a second try after days", events: oneEvent, files: withReceipts + "a,@1s,failed,m1\na,@30h,delivered,m2", ledger: "z=", says: "account 1 1 1"},
		{name: "no plus sign in any line", events: "a 0s +14155550104", files: "To,At\n14155550104,@1s", says: `has to = "+14155550104". Have your query`},
		{name: "dollars", events: "z 0s z;a 0s ch_1;b 0s ch_2", match: "To,Amount", files: refunds + "ch_1,11.00,@48h\nch_3,11.00,@1s", ledger: "a? z=", says: "account 1 1 1"},
		{name: "both ends", events: "a 0s a;b 100h b;c 100h5m c;d 101h d;e 102h e;f 200h f", files: "To,At\nb,@100h\nd,@101h\ne,@102h", ledger: "b= d= e=", says: "account 3 0 3 uncovered 1 0 1"},
	})
}

// TestP27_Seed_Providers has made-up rows in the columns and words of each provider. Only "match" describes them.
func TestP27_Seed_Providers(t *testing.T) {
	const (
		mails    = "a 0s a@x.org;b 0s b@x.org;c 0s c@x.org"
		sendGrid = "processed,message_id,event,api_key_id,recv_message_id,subject,email,reason,outbound_ip,attempt,url,type,is_unique\n" +
			"DAY 00:00:01.000,Q1.f-1.0,processed,k7,Q1,Hi,a@x.org,,,,,,\nDAY 00:00:01.000,Q1.f-1.1,processed,k7,Q1,Hi,b@x.org,,,,,,\n" +
			"DAY 00:00:02.000,Q1.f-1.0,deferred,k7,Q1,Hi,a@x.org,421 later,127.0.0.1,1,,,\n" +
			"DAY 00:20:00.000,Q1.f-1.0,delivered,k7,Q1,Hi,a@x.org,250 OK,127.0.0.1,,,,\n" +
			"DAY 00:30:00.000,Q1.f-1.0,open,k7,Q1,Hi,a@x.org,,,,,,true\nDAY 00:31:00.000,Q1.f-1.0,click,k7,Q1,Hi,a@x.org,,,,/p,,false\n" +
			"DAY 00:00:09.000,Q1.f-1.1,bounce,k7,Q1,Hi,b@x.org,550 unknown,,,,bounce,\nDAY 00:00:01.000,Q2.f-1.0,drop,k7,Q2,Hi,c@x.org,Invalid,,,,,"
		postmarkPage = `{"TotalCount":2,"Messages":[{"MessageID":"%s1","Recipient":"%[1]s@x.org","ReceivedAt":"@1s","Status":"Sent"}]}`
		mailgunPage  = `{"items":[{"id":"e1","event":"accepted","recipient":"a@x.org","timestamp":EPOCH.5,"message":{"headers":{"message-id":"1@x"}}},
			{"id":"e2","event":"delivered","recipient":"a@x.org","timestamp":EPOCH.9,"message":{"headers":{"message-id":"1@x"}}}],"paging":{"next":"/2"}}`
	)
	firstPage := fmt.Sprintf(postmarkPage, "a")
	playExports(t, []exportCase{
		{name: "SendGrid", events: mails, match: "email", files: sendGrid, ledger: "a=", says: "were read as UTC"},
		{name: "SendGrid in another zone", events: mails, match: "email", files: strings.ReplaceAll(sendGrid, "DAY 00", "DAY 03"), says: "name the zone with --zone"},
		{
			name: "Twilio", events: "a 0s +14155550101;b 0s +14155550102;c 0s +14155550103", ledger: "a= c?", says: "account 1 0 0",
			files: "From,To,Body,Status,SentDate,ApiVersion,NumSegments,ErrorCode,AccountSid,Sid,Direction,Price,PriceUnit\n" +
				"+14155550100,+14155550101,Hi,delivered,@1s,1999-04-01,1,0,AC1,SM1,outbound-api,-0.0079,USD\n" +
				"+14155550100,+14155550102,Hi,undelivered,@1s,1999-04-01,1,30003,AC1,SM2,outbound-api,-0.0079,USD\n" +
				"+14155550100,+14155550103,Hi,queued,@1s,1999-04-01,1,,AC1,SM3,outbound-api,,USD\n" +
				"+14155550101,+14155550100,STOP,received,@9s,1999-04-01,1,0,AC1,SM4,inbound,-0.0079,USD",
		},
		{
			name: "Postmark", events: mails, match: "Email Address", ledger: "a=", says: "column Date & Time",
			files: "Message ID,Status,Email Address,Subject,Tag,Date & Time,Bounce reason\n1-a,Opened,a@x.org,Hi,,DAY 13:48:09 +1200,\n" +
				"2-b,Bounced,b@x.org,Hi,,DAY 12:00:09 +1200,No such user\n1-a,Delivered,a@x.org,Hi,bill,DAY 12:00:08 +1200,\n" +
				"1-a,Processed,a@x.org,Hi,,DAY 12:00:03 +1200,\n2-b,Processed,b@x.org,Hi,,DAY 12:00:03 +1200,",
		},
		{
			name: "Mailgun", events: mails, match: "recipient", ledger: "a= c=",
			files: "id,@timestamp,event,severity,recipient,message.headers.message-id\ne1,@1s,accepted,,a@x.org,1@x\ne2,@2s,delivered,,a@x.org,1@x\n" +
				"e3,@1s,accepted,,b@x.org,2@x\ne4,@2s,failed,permanent,b@x.org,2@x\ne5,@1s,accepted,,c@x.org,3@x\ne6,@2s,failed,temporary,c@x.org,3@x",
		},
		{
			name: "SES", events: mails, match: "destination", ledger: "a= c?",
			files: "messageid,sendtimestamp,destination,last_delivery_event,last_engagement_event,bounce_sub_type,delivered,bounced,opened\n" +
				"01-a,DAY 00:00:01.000,a@x.org,DELIVERY,OPEN,,true,false,true\n01-b,DAY 00:00:01.000,b@x.org,PERMANENT_BOUNCE,,General,false,true,false\n" +
				"01-c,DAY 00:00:01.000,c@x.org,SEND,,,false,false,false",
		},
		{
			name: "events of SES", events: mails, match: "destination", ledger: "a=",
			files: "eventType,timestamp,messageId,destination\nSend,@1s,01-a,a@x.org\nDelivery,@2s,01-a,a@x.org\nSend,@1s,01-b,b@x.org\nBounce,@9s,01-b,b@x.org",
		},
		{
			name: "Stripe", events: mails, match: "Customer Email", ledger: "a= c=",
			files: "id,Created date (UTC),Amount,Amount Refunded,Currency,Captured,Decline Reason,Description,Status,Customer ID,Customer Email\n" +
				"ch_1,DAY 00:00:14,11.00,0.00,usd,true,,Bill,Paid,cus_1,a@x.org\nch_2,DAY 00:00:14,11.00,0.00,usd,false,lost_card,,Failed,,b@x.org\n" +
				"ch_3,DAY 00:01,11.00,0.00,usd,true,,,Paid,,c@x.org",
		},
		{name: "a page of Postmark", events: mails, match: "Recipient", files: firstPage + "\f" + firstPage, ledger: "a=", says: "incomplete 1"},
		{name: "all pages of Postmark", events: mails, match: "Recipient", files: firstPage + "\f" + fmt.Sprintf(postmarkPage, "b"), ledger: "a= b=", says: "incomplete 0"},
		{name: "a page of Mailgun", events: mails, match: "recipient", files: mailgunPage, ledger: "a=", says: "incomplete 1"},
		{name: "all pages of Mailgun", events: mails, match: "recipient", files: mailgunPage + "\f" + `{"items":[],"paging":{"next":"/3"}}`, ledger: "a=", says: "incomplete 0"},
		{name: "a bare date", events: mails, files: "To,Day\na@x.org,DAY", ledger: "a="},
		{name: "no time", events: mails, files: "To,Day,Due\na@x.org,DAY,DAY", says: "has no time of day"},
	})
}
