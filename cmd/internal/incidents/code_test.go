package incidents_test

import "fmt"

// The refunds are counted in bookings, so that a second one shows even if another error happens to cancel it out.
const createTablesSQL = `
	create table accounts (id text primary key, balance bigint not null, bookings int not null,
		frozen boolean not null);
	create table bills (id bigserial primary key, account text not null, net bigint not null, total bigint not null,
		created_at timestamptz not null);
	create view october as select * from bills;
	create table phones (account text primary key, phone text not null);
	create table overcharges (bill bigint primary key, cents bigint not null)`

// Where the query finds the amount.
const (
	readsPayload = "payload"
	readsTable   = "table"
	// The team has listed the amounts in a table that no statement changes.
	readsList = "list"
)

// code is one version of the repair's configuration.
type code struct {
	source     string // the table or view that stands for the events
	reads      string
	mendsBills bool // the statement also corrects the bill, which a query may read
	sendsTexts bool
	isChained  bool // the text comes after the refund

	hasWrongSign bool
	surplus      int // a wrong query adds it to each amount
	// correctingProvider is that of the refund's correction, or "" without corrections.
	correctingProvider string
	edition            int // it changes a comment in the query
}

const configFormat = `
[run]
workers = 2
[sources.%[1]s]
table = "public.%[1]s"
cursor = "id"
rows = { type = "%[1]s", id = "id", time = "created_at" }
[handlers.bills]
events = ["%[1]s"]
query = '''
	select e.id as event_id, effect.kind, effect.content -- edition %[2]d
	from reprise_events e, jsonb_populate_record(null::bills, e.payload) copy
	join bills live on live.id = copy.id join phones p on p.account = copy.account
	left join overcharges listed on listed.bill = copy.id,
	lateral (select %[3]s as cents) owed, lateral (values
		('refund', jsonb_build_object('account', copy.account, 'bill', copy.id, 'cents', owed.cents + %[4]d)),
		('sms', jsonb_build_object('to', p.phone, 'cents', owed.cents + %[4]d))) effect(kind, content)
	where owed.cents > 0 and (%[5]t or effect.kind = 'refund')'''
[providers.books]
statement = '''%[6]s update accounts set balance = balance %[7]s @cents, bookings = bookings + 1
	where id = @account and not frozen'''
[providers.differences]
statement = "update accounts set balance = balance + @told.cents::bigint - @true.cents::bigint where id = @true.account"
[providers.texts]
url = %[8]q
refused_statuses = [422]
[effects.refund]
mode = "apply"
provider = "books"
%[9]s
[effects.sms]
mode = "apply"
provider = "texts"
%[10]s`

func (c code) config(providerURL string) string {
	amount := map[string]string{
		readsPayload: "copy.total - copy.net", readsTable: "live.total - live.net", readsList: "listed.cents",
	}[c.reads]
	var mending, ofRefund, ofText string
	sign := "-"
	if c.hasWrongSign {
		sign = "+"
	}
	if c.mendsBills {
		mending = "with mended as (update bills set total = net where id = @bill)"
	}
	if c.isChained {
		ofText = "after = 'refund'\n"
	}
	if c.correctingProvider != "" {
		const correctionFormat = "correction = '%s-fix'\n[effects.%[1]s-fix]\nmode = 'apply'\nprovider = '%s'"
		ofRefund = fmt.Sprintf(correctionFormat, "refund", c.correctingProvider)
		ofText += fmt.Sprintf(correctionFormat, "sms", "texts")
	}
	return fmt.Sprintf(configFormat, c.source, c.edition, amount, c.surplus, c.sendsTexts, mending, sign, providerURL,
		ofRefund, ofText)
}

// nightlyConfig is what cron has. Its handler reads the same events and knows the same kind, but wants nothing here.
func nightlyConfig(handler, providerURL string) string {
	return fmt.Sprintf(`
[handlers.%s]
events = ["bills"]
query = "select id as event_id, 'sms' as kind, payload as content from reprise_events where false"
[providers.texts]
url = %q
refused_statuses = [422]
[effects.sms]
mode = "apply"
provider = "texts"
`, handler, providerURL)
}
