package cmd

import (
	"net/http"
	"strings"
	"testing"
)

// These tests play three kinds of incident. Each file may have as many lines as a plain script takes for the same job.

func (s *couponShop) wantLinesAtMost(most int) {
	s.t.Helper()
	lines := strings.FieldsFunc(textOfFile(s.t, s.path), func(r rune) bool { return r == '\n' })
	if len(lines) > most {
		s.t.Errorf("the file has %d lines, and the script %d", len(lines), most)
	}
}

func TestRepairFile_WrongCoupon(t *testing.T) {
	s := newWinterShop(t, textOfFile(t, "manual/repair.md"))
	s.wantLinesAtMost(24)
	s.edit(`like = "stripe"`, `like = "stripe"`+"\nrefused_statuses = [422]")
	s.answer("amount=1000&charge=ch_40", http.StatusUnprocessableEntity)
	s.want(exitPartial, s.args("--yes")...)
	s.review("discard", "--all")
	s.repairs(exitDone, "", "--yes")
	s.wantText(`select count(refund_id)::text from public.orders`, "39")
	refunds := strings.Fields(s.got("/v1/refunds"))
	if mails := strings.Fields(s.got("/send")); len(refunds) != 39 || len(mails) != 30 {
		t.Errorf("%d refunds and %d mails", len(refunds), len(mails))
	}
	wantPhrases(t, s.got("/send"), `{"cents":700,"to":"k11@example.com"}`)
}

func TestRepairFile_MailOutage(t *testing.T) {
	s := newCouponShop(t)
	s.env = []string{"MAIL_AUTHORIZATION=Bearer secret"}
	s.write(`rows = "select id, email, 'Order ' || id as subject, placed_at as time from orders where placed_at::date = '2026-10-14'"
[[step]]
name = "mail"
url = "URL/mail"
secret = "env:MAIL_AUTHORIZATION"
request = '{body: "\(.content.email):\(.content.id)"}'
log = { match = { email = "to_email", subject = "subject" }, time = "last_event_time" }`)
	s.wantLinesAtMost(7)
	sent := seedFile(t, "activity.csv", "to_email,subject,last_event_time", "k1,Order 1,2026-10-14T12:00:05Z",
		"k2,Order 4,2026-10-14T12:00:07Z", "k4,Order 7,2026-10-14T12:00:09Z")
	s.want(exitDone, "repair", s.path, "--sent-is-complete", "--sent", sent, "--yes")
	s.wantGot("/mail", "k1:2 k2:3 k3:5 k3:6 k4:8")
}

func TestRepairFile_WrongDueDate(t *testing.T) {
	s := newCouponShop(t)
	s.exec(`create table invoices as select g as id, date '2026-10-14' as issued, date '2026-10-14' as due
		from generate_series(1, 300) g; alter table invoices add primary key (id)`)
	s.write(`rows = "select id, due from invoices where issued = '2026-10-14' and due = issued"
[[step]]
name = "due"
statement = "update invoices set due = issued + 30 where id = @id and due = @due"
undo = "update invoices set due = @due where id = @id and due = issued + 30"`)
	s.wantLinesAtMost(6)
	s.want(exitDone, "repair", s.path)
	s.exec(`update invoices set due = '2026-12-01' where id in (100, 200)`)
	s.repairs(exitPartial, "left-rows=100,200", "--yes")
	s.want(exitDone, "repair", s.path, "--yes")
	s.wantText(`select string_agg(due || ' ' || rows, ', ' order by due) from (
		select due, count(*) as rows from invoices group by 1) dates`, "2026-11-13 298, 2026-12-01 2")
}
