package breaks

import (
	"fmt"
	"net/http"
	"strings"
)

// shape is a kind of right file. Its function draws the values, and adds the steps.
type shape struct {
	name string
	// since is the first release that can run the shape, if that is not firstWithFiles.
	since version
	// inSample is the upgrade that a sampled run plays, if the shape is about one.
	inSample upgrade
	draw     func(d *draft)
}

const firstWithStrict version = "0.7.0"

// shapes has one line for each kind of file. A seed takes the line of its remainder.
var shapes = []shape{
	{name: "refund, note and mail", inSample: whileSending, draw: drawRefundNoteAndMail},
	{name: "plain parameters", inSample: afterRun, draw: drawPlainParameters},
	{name: "undo", inSample: upgrade{before: "plan undo"}, draw: drawUndo},
	{name: "float8 times numeric", inSample: whileSending, draw: drawFee},
	{name: "real into numeric", inSample: afterPlan, draw: drawPrice},
	{name: "timestamp from a date on", inSample: whileSending, draw: func(d *draft) { drawDays(d, ">=") }},
	{name: "timestamp equal to a date", inSample: afterPlan, draw: func(d *draft) { drawDays(d, "=") }},
	{name: "array into text", inSample: afterPlan, draw: drawLabel},
	{name: "column named account", inSample: afterRun, draw: drawAccountColumn},
	{name: "columns named like the export's", draw: drawExportColumns},
	{name: "running balance", inSample: afterPlan, draw: drawRunningBalance},
	{name: "total in each line", inSample: whileSending, draw: drawTotalInLines},
	{name: "total of a whole table", draw: drawTotalOfOneBill},
	{name: "total in a parent", draw: drawTotalInParent},
	{name: "statement without a parameter", draw: drawStaleCache},
	{name: "success with an empty error", draw: drawEmptyError},
	{name: "success with error code 0", inSample: afterPlan, draw: drawErrorCodeZero},
	{name: "success with ok and errors", draw: drawOkWithErrors},
	{name: "success that says no", draw: drawSaysNo},
	{name: "scattered unlisted statuses", draw: func(d *draft) { drawUnlisted(d, 4, 6, 8) }},
	{name: "three unlisted statuses in a row", draw: func(d *draft) { drawUnlisted(d, 6, 7, 8) }},
	{name: "resend and repair", draw: func(d *draft) { drawResend(d) }},
	{name: "resend and pass", inSample: upgrade{before: passAct.name}, draw: func(d *draft) { drawResend(d, passAct) }},
	{name: "row that goes wrong again", draw: drawReturnedRow},
	{name: "recover beside an uncertain step", draw: drawRecover},
	{name: "strict with typed parameters", since: firstWithStrict, inSample: afterPlan, draw: drawStrictTypes},
	{name: "strict with siblings", since: firstWithStrict, draw: drawStrictSiblings},
	{name: "strict with equal bodies", since: firstWithStrict, draw: drawStrictEqualBodies},
	{name: "strict with a running balance", since: firstWithStrict, draw: drawStrictRunningBalance},
	{name: "two amounts for the same rows", draw: drawAmountsForOneBill},
	{name: "read with a default", since: firstWithStrict, draw: func(d *draft) { drawRead(d, `.body["gift"] // null`) }},
	{name: "read of a member that may be absent", since: firstWithStrict, draw: func(d *draft) { drawRead(d, `.body["gift"]`) }},
	{name: "mail that will not be delivered", since: firstWithStrict, draw: drawUndeliveredMail},
	{name: "export with a failed refund", since: firstWithStrict, draw: drawExportWithFailure},
}

const noteStatement = "update orders set refund_id = @refund_receipt where id = @id and refund_id is null"

func drawRefundNoteAndMail(d *draft) {
	d.selects("email, cents", "refund_id is null")
	d.refunds(`receipt = "id"`)
	d.statement("note", noteStatement)
	d.step("mail", `per = "email"`, `url = "PROVIDER/mail"`, oneOf(d, "",
		`request = '{body: {to: .content.email, cents: ([.content.rows[].cents] | add)}}'`,
		`request = '{body: {to: .content.email, refunds: [.content.rows[].refund_receipt]}}'`))
}

// drawPlainParameters writes each type into a column of the same type, where no release converts anything.
func drawPlainParameters(d *draft) {
	columns := []string{"cents", "rate", "price", "placed_at", "tags", "email", "extra", "is_gift"}
	d.random.Shuffle(len(columns), func(i, j int) { columns[i], columns[j] = columns[j], columns[i] })
	columns = columns[:4+d.random.IntN(5)]
	names := strings.Join(columns, ", ")
	d.table("create table copies as select id, %s from orders limit 0", names)
	d.selects(names, oneOf(d, "true", "id not in (select id from copies)"))
	d.statement("copy", fmt.Sprintf("insert into copies values (@id, @%s)", strings.Join(columns, ", @")))
}

func drawUndo(d *draft) {
	d.selects("cents", "refund_id is null")
	d.refunds(`receipt = "id"`, "[step.undo]", `url = "PROVIDER/reverse"`, `request = '{body: {refund: refund_receipt}}'`)
	d.statement("note", noteStatement, `undo = "update orders set refund_id = null where id = @id"`)
	d.ownActs = undoActs
}

var undoActs = []act{
	{name: "plan undo", line: repairLine + " --undo"},
	{name: "undo", line: repairLine + " --undo --yes"},
}

// drawFee rounds a half, which PostgreSQL does upwards for a numeric, and to the even number for a float8. One rate
// is computed, and lies below a quarter only in its 17th digit.
func drawFee(d *draft) {
	d.table("update orders set rate = 0.35::float8 - 0.1::float8 where id = %d", 1+d.random.IntN(8))
	d.selects("rate", "fee is null")
	d.statement("fee", "update orders set fee = round(cents * @rate) where id = @id")
	d.typedParameter = "@rate"
}

// drawPrice has seven digits, of which PostgreSQL keeps six when it converts a real.
func drawPrice(d *draft) {
	d.selects("price", "amount is null")
	d.statement("amount", "update orders set amount = @price where id = @id")
	d.typedParameter = "@price"
}

func drawDays(d *draft, operator string) {
	d.table(`create table daily as select id as order_id, day, 0 as cents
		from orders, unnest('{2026-10-13,2026-10-14,2026-10-15}'::date[]) day`)
	d.selects("placed_at", "true")
	d.statement("book", fmt.Sprintf("update daily set cents = cents + %d where order_id = @id and day %s @placed_at",
		1+d.random.IntN(500), operator))
	d.typedParameter = "@placed_at"
}

func drawLabel(d *draft) {
	d.selects("tags", "label is null")
	d.statement("label", "update orders set label = @tags where id = @id")
	d.typedParameter = "@tags"
}

func drawAccountColumn(d *draft) {
	d.table("create table accounts as select distinct account as id, 0 as balance from orders")
	d.selects("account, cents::int", "true")
	d.statement("credit", "update accounts set balance = balance + @cents where id = @account")
}

func drawExportColumns(d *draft) {
	d.selects(`email as "new values", charge as "label undo outcome", cents as "label undo receipt",
		family as "label undo time", charge as "read outcome", account, email as "row standing"`, "label is null")
	d.statement("label", "update orders set label = 'x' where id = @id",
		`undo = "update orders set label = null where id = @id"`)
}

func drawRunningBalance(d *draft) {
	d.isInSequence = true
	d.selects("bill, cents::int", "true")
	d.statement("balance", "update orders set total = total - @cents where bill = @bill and id >= @id")
}

func drawTotalInLines(d *draft) {
	d.table(`insert into orders (id, bill, cents, total, label)
		select id, 2 + id %% 2, 100, 500, 'right' from generate_series(101, 110) id`)
	drawTotalOfOneBill(d)
}

func drawTotalOfOneBill(d *draft) {
	d.isInSequence = true
	d.selects("bill", "label is null")
	d.statement("line", fmt.Sprintf("update orders set cents = %d, label = 'x' where id = @id", 1+d.random.IntN(99)))
	d.statement("total", "update orders set total = (select sum(cents) from orders where bill = @bill) where bill = @bill")
}

func drawTotalInParent(d *draft) {
	d.isInSequence = true
	d.table("create table families as select distinct family as id, 0 as total from orders")
	d.selects("family", "label is null")
	d.statement("line", fmt.Sprintf("update orders set cents = %d, label = 'x' where id = @id", 1+d.random.IntN(99)))
	d.statement("total",
		"update families set total = (select sum(cents) from orders where family = @family) where id = @family")
}

func drawStaleCache(d *draft) {
	d.isInSequence = true
	d.table("create table cache as select id, false as stale from generate_series(1, %d) id", 25+d.random.IntN(20))
	d.selects("cents", "label is null")
	d.statement("line", "update orders set label = 'x' where id = @id")
	d.statement("cache", "update cache set stale = true")
}

// drawAnswer has a step without a receipt, so that the answer's body alone can put it in doubt.
func drawAnswer(d *draft, answers ...string) {
	d.conduct.answer = oneOf(d, answers...)
	d.selects("cents", "label is null")
	d.refunds()
	d.statement("label", "update orders set label = 'x' where id = @id")
}

func drawEmptyError(d *draft) {
	drawAnswer(d, `{"errors": false}`, `{"errors": 0}`, `{"error": ""}`, `{"errors": {}}`, `{"errors": []}`,
		`{"error": null, "success": true}`)
}

func drawErrorCodeZero(d *draft) {
	drawAnswer(d, `{"error": {"code": 0}}`, `{"updated": 1, "error": {"code": 0, "message": "OK"}}`)
}

func drawOkWithErrors(d *draft) {
	drawAnswer(d, `{"ok": true, "errors": {"email": []}}`, `{"ok": true, "errors": {"email": [], "name": []}}`)
}

func drawSaysNo(d *draft) {
	drawAnswer(d, `{"ok": false}`, `{"success": false}`, `{"errors": ["too late"]}`, `{"error": {"code": 7}}`)
}

// drawUnlisted needs failures that follow each other on one side of requestsBeforeUpgrade, because each run
// counts them anew.
func drawUnlisted(d *draft, rows ...int) {
	d.conduct = conduct{failedRows: rows, failedStatus: oneOf(d, http.StatusNotFound, http.StatusGone)}
	d.isInSequence = true
	d.selects("cents", "refund_id is null")
	d.refunds(`receipt = "id"`)
	d.statement("note", noteStatement)
}

var passAct = act{name: "pass", line: "--config fix.toml run --once"}

// drawResend gives the decision no file, as the manual of 0.6.0 does.
func drawResend(d *draft, beforeRepair ...act) {
	d.conduct = conduct{failedRows: []int{4 + d.random.IntN(3), 8}, failedStatus: http.StatusPaymentRequired}
	d.selects("cents", "refund_id is null")
	d.refunds(`receipt = "id"`, "refused_statuses = [402]")
	d.statement("note", noteStatement)
	d.ownActs = append([]act{{name: "resend", line: "review resend --all --note funded", endsFailures: true}},
		beforeRepair...)
	d.ownActs = append(d.ownActs, act{name: "plan rest", line: planAct.line}, act{name: "rest", line: runAct.line})
}

func drawReturnedRow(d *draft) {
	d.selects("cents", "refund_id is null")
	d.refunds(`receipt = "id"`)
	d.statement("note", noteStatement)
	d.ownActs = []act{{
		name: "second run", line: runAct.line,
		beforeSQL: fmt.Sprint("update orders set refund_id = null where id = ", 1+d.random.IntN(8)),
	}}
}

func drawRecover(d *draft) {
	d.conduct = conduct{failedRows: []int{4 + d.random.IntN(5)}, failedStatus: http.StatusInternalServerError}
	d.selects("cents", "true")
	d.refunds(`receipt = "id"`)
	d.ownActs = []act{
		{name: "snapshot", line: "recover --snapshot"},
		{name: "recover", line: "--config fix.toml recover --note restored --backup NOW"},
	}
}

// drawAmountsForOneBill takes each row's amount off the total that every row of the bill has.
func drawAmountsForOneBill(d *draft) {
	d.isInSequence = true
	d.selects("bill, cents", "true")
	d.statement("total", "update orders set total = total - @cents where bill = @bill")
}

// drawRead skips the rows for which a condition on the provider's answer holds.
func drawRead(d *draft, condition string) {
	d.selects("charge, cents", "true")
	d.steps = append(d.steps, fmt.Sprintf(`
[[read]]
url = "PROVIDER/charges"
request = '{path: "/\(.content.charge)"}'
columns = 'if %s then "a gift" else {} end'
`, condition))
	d.refunds(`receipt = "id"`)
}

func drawStrictTypes(d *draft) {
	drawFee(d)
	drawPrice(d)
	drawDays(d, ">=")
	drawLabel(d)
	d.typedParameter = "" // A strict file gets no advice.
}

// drawStrictSiblings flags a few rows for each planned one, and each of them once.
func drawStrictSiblings(d *draft) {
	d.selects("family", "id <= 4")
	d.statement("flag", "update orders set label = 'x' where family = @family")
	d.hasRequest = false
}

// drawStrictEqualBodies sends one body to a path of each row's own.
func drawStrictEqualBodies(d *draft) {
	d.selects("charge", "id > 6 and cents > 0 or id <= 4")
	d.step("purge", `url = "PROVIDER/purge"`, busyStatuses,
		`request = '{path: "/\(.content.charge | @uri)", body: {all: true}}'`)
}

// drawStrictRunningBalance accepts the fault that a strict file has had since its first release.
func drawStrictRunningBalance(d *draft) {
	drawRunningBalance(d)
	d.ownActs = []act{{name: "accept", line: repairLine + " --accept fault:shared-rows --yes"}}
}

func drawUndeliveredMail(d *draft) {
	d.conduct.answer = `{"ErrorCode": 0, "MessageID": "RECEIPT",
		"Message": "Message OK, but will not deliver to these inactive addresses: old@example.com."}`
	d.hasRequest = false
	d.selects("charge", "true")
	d.step("mail", `like = "postmark"`, `url = "PROVIDER/email"`, `headers = { X-Postmark-Server-Token = "env:TOKEN" }`,
		`request = '{body: {To: "\(.content.charge)@example.com", Cc: "old@example.com", Subject: "Your order"}}'`)
}

// drawExportWithFailure finds two more orders after the first run. One of support's refunds for them has failed.
func drawExportWithFailure(d *draft) {
	d.selects("charge, cents, placed_at as time", "refund_id is null")
	d.refunds(`receipt = "id"`, `log = { match = { charge = "Charge" }, within = "7d", receipt = "Refund" }`)
	d.statement("note", noteStatement)
	d.otherFiles = map[string]string{"refunds.csv": `Refund,Charge,Created,Record Type
re_a,ch_101,2026-10-14T12:00:00Z,SentForRefund
re_b,ch_102,2026-10-14T12:05:00Z,RefundFailed
`}
	const line = "repair fix.toml --sent refunds.csv --sent-is-complete"
	d.ownActs = []act{
		{name: "plan with export", line: line, beforeSQL: `insert into orders (id, charge, cents, placed_at)
			select id, 'ch_' || id, id, '2026-10-14T11:00Z' from generate_series(101, 102) id`},
		{name: "run with export", line: line + " --yes"},
	}
}
